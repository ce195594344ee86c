package actors

import (
	"context"
	"errors"
	"time"

	"github.com/wedsync/wedsync/cluster/journal"
)

// The delays between attempts to use the log, which double.
const (
	minPause = 50 * time.Millisecond
	maxPause = 2 * time.Second
)

// persist calls write until it succeeds, ctx is done or the lease is lost. write must be safe to repeat.
func (s *System) persist(ctx context.Context, what string, write func(context.Context) error) error {
	for wait := minPause; ; wait = min(2*wait, maxPause) {
		err := write(ctx)
		if err == nil || ctx.Err() != nil || errors.Is(err, journal.ErrLost) {
			return err
		}
		s.metrics.retries.Inc()
		s.log.Warn().Err(err).Dur("again_in", wait).Msgf("%s: the log request failed; retrying", what)
		if !pause(ctx, wait) {
			return ctx.Err()
		}
	}
}

// fullFor is how long the health of an integration mentions a refused write. The write is retried sooner.
const fullFor = 3 * maxPause

// fullLog is the error with which a full log refused a delivery's result.
type fullLog struct {
	why string
	at  time.Time
}

// noteFull remembers an error if it means that the log has no room for an integration's results.
func (s *System) noteFull(integration string, err error) {
	if errors.Is(err, journal.ErrFull) {
		s.full.Store(integration, fullLog{err.Error(), s.cfg.Now()})
	}
}

// logFull returns why the log refuses an integration's results, or "" if it does not.
func (s *System) logFull(integration string) string {
	v, _ := s.full.Load(integration)
	if f, ok := v.(fullLog); ok && s.cfg.Now().Sub(f.at) < fullFor {
		return f.why
	}
	return ""
}
