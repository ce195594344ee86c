package stream

import (
	"context"
	"errors"
	"fmt"
	"net"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/synadia-io/orbit.go/jetstreamext"
)

// Sentinel errors, for use with errors.Is.
var (
	ErrFull        = errors.New("the log is full")
	ErrUnavailable = errors.New("the log is unavailable")
	ErrClosed      = errors.New("the log is closed")
	ErrNotFound    = errors.New("not found in the log")
	ErrConflict    = errors.New("changed concurrently by another writer")
	ErrTooLarge    = errors.New("too large for the log")
)

// JetStream error codes that nats.go has no names for; see errors.json of nats-server.
const (
	codeAccountResources  jetstream.ErrorCode = 10002 // resource limits exceeded for account
	codeInsufficient      jetstream.ErrorCode = 10023
	codeSequenceNotFound  jetstream.ErrorCode = 10043
	codeMemoryResources   jetstream.ErrorCode = 10028
	codeStorageResources  jetstream.ErrorCode = 10047
	codeMessageTooLarge   jetstream.ErrorCode = 10054
	codeDeleteFailed      jetstream.ErrorCode = 10057 // the description gives the cause
	codeStoreFailed       jetstream.ErrorCode = 10077 // the description names the limit that was reached
	codeWrongLastSequence jetstream.ErrorCode = 10071
	codeDuplicateUnderway jetstream.ErrorCode = 10158 // a message with this id is still being stored
)

// Wrap prefixes err with the operation that failed and adds the sentinel error that KindOf finds for it. The
// original error stays in the chain. Wrap returns nil if err is nil.
func Wrap(doing string, err error) error {
	if err == nil {
		return nil
	}
	if kind := KindOf(err); kind != nil {
		if errors.Is(err, nats.ErrReconnectBufExceeded) { // misleading, because the reconnect buffer is disabled
			err = nats.ErrDisconnected
		}
		return fmt.Errorf("%s: %w: %w", doing, kind, err)
	}
	return fmt.Errorf("%s: %w", doing, err)
}

// KindOf returns the sentinel error that corresponds to a NATS error. It returns nil if none applies, including
// when err is already one of the sentinels.
func KindOf(err error) error {
	var api *jetstream.APIError
	var socket *net.OpError
	switch {
	case errors.Is(err, ErrClosed), errors.Is(err, ErrUnavailable), errors.Is(err, context.Canceled):
		return nil
	case errors.As(err, &api):
		return kindOfCode(api)
	case errors.Is(err, nats.ErrMaxPayload):
		return ErrTooLarge
	case errors.Is(err, jetstream.ErrKeyNotFound), errors.Is(err, jetstream.ErrMsgNotFound),
		errors.Is(err, jetstreamext.ErrNoMessages):
		return ErrNotFound
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, nats.ErrTimeout),
		errors.Is(err, nats.ErrNoResponders), errors.Is(err, nats.ErrNoServers),
		errors.Is(err, nats.ErrConnectionClosed), errors.Is(err, nats.ErrConnectionReconnecting),
		errors.Is(err, nats.ErrReconnectBufExceeded), errors.Is(err, nats.ErrDisconnected),
		errors.Is(err, jetstream.ErrNoStreamResponse), errors.As(err, &socket):
		return ErrUnavailable
	}
	return nil
}

func kindOfCode(api *jetstream.APIError) error {
	switch api.ErrorCode {
	case codeAccountResources, codeInsufficient, codeMemoryResources, codeStorageResources:
		return ErrFull
	case codeStoreFailed:
		switch api.Description {
		case "maximum bytes exceeded", "maximum messages exceeded", "maximum messages per subject exceeded":
			return ErrFull
		case "message too large":
			return ErrTooLarge
		}
		return ErrUnavailable
	case codeDeleteFailed:
		if api.Description == "no message found" || api.Description == "deleted message" {
			return ErrNotFound
		}
		return ErrUnavailable
	case codeMessageTooLarge:
		return ErrTooLarge
	case codeDuplicateUnderway:
		return ErrUnavailable
	case codeWrongLastSequence, jetstream.JSErrCodeStreamWrongLastSequenceConstant:
		return ErrConflict
	case jetstream.JSErrCodeMessageNotFound, codeSequenceNotFound:
		return ErrNotFound
	}
	if api.Code >= 500 {
		return ErrUnavailable
	}
	return nil
}

// undecided turns the conflict of a repeated write with one that is not committed yet into ErrUnavailable. The other write may
// be its own earlier attempt, which the caller cannot read back until then.
func undecided(err error) error {
	if api, ok := errors.AsType[*jetstream.APIError](err); ok && api.ErrorCode == jetstream.JSErrCodeStreamWrongLastSequenceConstant {
		return fmt.Errorf("%w: an earlier write is still being replicated", ErrUnavailable)
	}
	return err
}
