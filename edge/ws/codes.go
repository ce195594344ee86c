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

// The close codes.
//
//	code  reconnects  when
//	1009  no          a message was larger than Config.MaxMessageBytes
//	3001  yes         the node is shutting down
//	3004  yes         an internal error occurred
//	3005  yes         the token expired and was not refreshed in time
//	3008  yes         more than Config.QueueBytes were queued for the client
//	3010  yes         a server-side subscription cannot continue from its position
//	3011  yes         an admin disconnected the user and allowed reconnecting
//	3012  yes         no pong arrived within Config.PongTimeout
//	3500  no          the token is invalid or incomplete, or a refresh changed the user
//	3503  no          an admin disconnected the user
//	3504  no          the user exceeded Config.MaxPerUser, and this was the oldest connection
//	3501  no          the client violated the protocol
//	3508  no          the client used the send command, which is not supported
//	4000  yes         no connect command arrived within Config.ConnectTimeout
const (
	CloseMessageSize    CloseCode = 1009 // RFC 6455 section 7.4.1
	CloseShutdown       CloseCode = 3001
	CloseInternal       CloseCode = 3004
	CloseExpired        CloseCode = 3005
	CloseSlow           CloseCode = 3008
	CloseInsufficient   CloseCode = 3010
	CloseReconnect      CloseCode = 3011
	CloseNoPong         CloseCode = 3012
	CloseInvalidToken   CloseCode = 3500
	CloseBadRequest     CloseCode = 3501
	CloseForced         CloseCode = 3503
	CloseUserLimit      CloseCode = 3504
	CloseNotAvailable   CloseCode = 3508
	CloseConnectTimeout CloseCode = 4000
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
	ErrInternal          uint32 = 100 // temporary: the SDK retries
	ErrUnknownChannel    uint32 = 102 // the name is neither a channel nor a pattern
	ErrPermissionDenied  uint32 = 103 // the token does not allow it
	ErrAlreadySubscribed uint32 = 105
	ErrLimitExceeded     uint32 = 106 // for example Config.MaxSubscriptions
	ErrBadRequest        uint32 = 107
	ErrNotAvailable      uint32 = 108 // rpc, send; history and presence of a pattern
	ErrTokenExpired      uint32 = 109 // on connect or subscribe: the SDK gets a new token and retries
	ErrExpired           uint32 = 110 // on refresh: the new token has also expired
	ErrUnrecoverable     uint32 = 112 // the position belongs to another epoch
)

// Codes of unsubscribe pushes. After a code below 2500 the SDK stays unsubscribed. After any other code it
// resubscribes and recovers.
const (
	UnsubscribeRevoked      uint32 = 2100 // the refreshed token no longer allows the channel, or its wedding is gone
	UnsubscribeInsufficient uint32 = 2500 // a gap could not be read from the log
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
