package ws

import (
	"cmp"
	"errors"
	"net/http"

	"github.com/centrifugal/protocol"

	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/internal/bound"
	"github.com/wedsync/wedsync/edge/problem"
)

// CloseCode is the code in the close frame that the server sends. The SDKs use it to decide whether to reconnect
// (centrifugal/protocol, client.proto, message Disconnect):
//
//	3000-3499, 4000-4499   reconnect, with backoff, and recover
//	3500-3999, 4500-4999   do not reconnect until the application calls connect() again
//	below 3000             reconnect, except 1009
//
// Codes from 3000 to 3999 have the same meaning as in Centrifuge. Codes from 4000 are specific to wedsync.
type CloseCode uint16

// The close codes. 1009 is from RFC 6455, section 7.4.1. The comments in these lists appear in docs/reference/close-codes.md.
const (
	CloseMessageSize    CloseCode = 1009 // a message was larger than ws.maxMessage
	CloseShutdown       CloseCode = 3001 // the node is shutting down
	CloseInternal       CloseCode = 3004 // an internal error occurred
	CloseExpired        CloseCode = 3005 // the token expired and was not refreshed in time; a client that cannot refresh is disconnected at "exp"
	CloseSlow           CloseCode = 3008 // more than ws.clientBuffer was queued for the client
	CloseInsufficient   CloseCode = 3010 // a server-side subscription cannot continue from its position
	CloseReconnect      CloseCode = 3011 // an admin ran "wedsync disconnect --reconnect USER"
	CloseNoPong         CloseCode = 3012 // the client did not respond to a ping in time
	CloseInvalidToken   CloseCode = 3500 // the token is invalid or incomplete, or a refresh changed the user; the node logs the cause
	CloseBadRequest     CloseCode = 3501 // the client violated the protocol
	CloseForced         CloseCode = 3503 // an admin ran "wedsync disconnect USER"
	CloseUserLimit      CloseCode = 3504 // the user exceeded ws.maxPerUser on this node, and this was the oldest connection
	CloseNotAvailable   CloseCode = 3508 // the client used "send", which is not supported
	CloseConnectTimeout CloseCode = 4000 // no connect command arrived in time
)

// Reason returns the reason string for the code. It is never empty and never JSON, because the JavaScript SDK
// always reconnects if the reason is empty, and interprets JSON as an instruction.
func (c CloseCode) Reason() string { return cmp.Or(closeReasons[c], "internal server error") }

var closeReasons = map[CloseCode]string{
	CloseMessageSize:    "message too large",
	CloseShutdown:       "shutdown",
	CloseExpired:        "connection expired",
	CloseSlow:           "slow",
	CloseInsufficient:   "insufficient state",
	CloseReconnect:      "force reconnect",
	CloseNoPong:         "no pong",
	CloseInvalidToken:   "invalid token",
	CloseBadRequest:     "bad request",
	CloseForced:         "force disconnect",
	CloseUserLimit:      "connection limit",
	CloseNotAvailable:   "not available",
	CloseConnectTimeout: "connect timeout",
}

// Codes of error replies. Codes up to 399 are defined by Centrifuge. A higher code is the HTTP status of the
// rejection, and its message begins with an error code from package problem.
const (
	ErrInternal          uint32 = 100 // a temporary error, after which the SDK retries
	ErrUnknownChannel    uint32 = 102 // the name is neither a channel nor a pattern
	ErrPermissionDenied  uint32 = 103 // the token does not allow the command
	ErrAlreadySubscribed uint32 = 105 // the client is already subscribed to the channel
	ErrLimitExceeded     uint32 = 106 // a limit was reached, such as ws.maxSubscriptions
	ErrBadRequest        uint32 = 107 // the command is invalid
	ErrNotAvailable      uint32 = 108 // the command is not available, such as the history or presence of a pattern
	ErrTokenExpired      uint32 = 109 // the token of a connect or a subscribe has expired, so the SDK gets a new one and retries
	ErrExpired           uint32 = 110 // the new token of a refresh has also expired
	ErrUnrecoverable     uint32 = 112 // the position belongs to another epoch
)

// Codes of unsubscribe pushes. After a code below 2500 the SDK stays unsubscribed. After any other code it
// resubscribes and recovers.
const (
	UnsubscribeRevoked      uint32 = 2100 // the refreshed token no longer allows the channel, or its wedding is gone
	UnsubscribeInsufficient uint32 = 2500 // a gap could not be read from the log, or the client's position must be renewed
	UnsubscribeExpired      uint32 = 2501 // the subscription's token expired and was not refreshed in time
)

func replyError(code uint32, message string) *protocol.Error {
	return &protocol.Error{Code: code, Message: bound.Message(message), Temporary: code == ErrInternal}
}

// rejected converts a Publisher error to an error reply. It is the only place that maps rejected events to
// protocol codes. Package problem lists the possible rejections.
func rejected(err error) *protocol.Error {
	var r *ingest.Reject
	if !errors.As(err, &r) || r.Status == http.StatusInternalServerError {
		return replyError(ErrInternal, "internal server error")
	}
	return refusal(r.Code, r.Detail)
}

func refusal(code, detail string) *protocol.Error {
	status := problem.Status(code)
	return &protocol.Error{
		Code:      uint32(status),
		Message:   code + ": " + bound.Message(detail),
		Temporary: status == http.StatusTooManyRequests || status == http.StatusServiceUnavailable,
	}
}
