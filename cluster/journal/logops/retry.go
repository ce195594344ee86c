package logops

import (
	"context"
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/lease"
	"github.com/wedsync/wedsync/cluster/stream"
)

// The delays between attempts to use the log. They grow slowly, so that little time is lost after an election.
const (
	minPause = 50 * time.Millisecond
	MaxPause = 2 * time.Second
)

// RetryFunc calls request until it succeeds, ctx is done or the lease is lost. request must be safe to repeat. what
// describes it in warnings.
type RetryFunc = func(ctx context.Context, what string, request func(context.Context) error) error

// Budget limits a node's retries while the log is unavailable. *journal.Journal implements it.
type Budget interface {
	Repeat(ctx context.Context, do func(context.Context) error) error
}

// NewRetry returns a RetryFunc that counts each retry, and logs some.
func NewRetry(budget Budget, log zerolog.Logger, retries prometheus.Counter) RetryFunc {
	return func(ctx context.Context, what string, request func(context.Context) error) error {
		var waited, warnAt time.Duration
		var err error
		for {
			if errors.Is(err, stream.ErrUnavailable) {
				err = budget.Repeat(ctx, request)
			} else {
				err = request(ctx)
			}
			if err == nil || ctx.Err() != nil || errors.Is(err, lease.ErrLost) {
				return err
			}
			retries.Inc()
			wait := min(minPause+waited/8, MaxPause)
			if waited >= warnAt {
				warnAt = waited + MaxPause
				log.Warn().Err(err).Dur("again_in", wait).Msgf("%s: the log request failed; retrying", what)
			}
			waited += wait
			if !backoff.Sleep(ctx, wait) {
				return ctx.Err()
			}
		}
	}
}
