package contract

import (
	"context"
	"errors"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// ErrUntestable means that the integration has no external vendor, has no sample to test with, or cannot encode it.
var ErrUntestable = errors.New("actors: cannot send a test message")

// Doer performs a call and blocks until it finishes or ctx is done. The result is never nil. Every adapter's
// calls go through a Doer, which restricts the addresses they can reach.
type Doer func(ctx context.Context, call *event.Call) *event.Answer

// Exchanger is a Connection that needs additional requests to perform a call, such as fetching a token first.
type Exchanger interface {
	// Exchange performs the call and any additional requests through do, all bounded by ctx. It returns the
	// call's response, or the response of the additional request that failed.
	Exchange(ctx context.Context, call *event.Call, now time.Time, do Doer) *event.Answer
}

// Exchange performs a call through do, using the connection's Exchange method if it has one.
func Exchange(ctx context.Context, conn Connection, call *event.Call, now time.Time, do Doer) *event.Answer {
	if x, ok := conn.(Exchanger); ok {
		return x.Exchange(ctx, call, now, do)
	}
	return do(ctx, call)
}
