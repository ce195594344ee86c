package logerr

import (
	"context"
	"errors"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/stream"
)

// ReportEvery is how often a log that is being opened says what it is waiting for.
const ReportEvery = 5 * time.Second

// Retry repeats a step of opening the log while its error is temporary. It logs the message every five seconds.
func Retry(ctx context.Context, log zerolog.Logger, message string, step func() error, temporary func(error) bool) error {
	for loggedAt := time.Now(); ; {
		err := step()
		if !temporary(err) || ctx.Err() != nil {
			return err
		}
		if time.Since(loggedAt) > ReportEvery {
			loggedAt = time.Now()
			log.Warn().AnErr("because", err).Msg(message)
		}
		backoff.Sleep(ctx, 200*time.Millisecond)
	}
}

// IsTransient reports whether err will go away once the other nodes are running or have finished their setup.
func IsTransient(err error) bool {
	for _, transient := range []error{
		stream.ErrUnavailable, stream.ErrConflict, stream.ErrNotFound, ErrRestoring,
		jetstream.ErrStreamNameAlreadyInUse, jetstream.ErrStreamNotFound, jetstream.ErrBucketExists, jetstream.ErrBucketNotFound,
	} {
		if errors.Is(err, transient) {
			return true
		}
	}
	return HasCode(err, CodeNoPeers)
}
