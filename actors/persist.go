package actors

import (
	"context"
	"errors"
	"time"

	"github.com/wedsync/wedsync/cluster/journal"
)

// The pauses between tries to write into the log, which double.
const (
	minPause = 50 * time.Millisecond
	maxPause = 2 * time.Second // after an election the work goes on within it
)

// persist writes into the log until it succeeds, with growing pauses, and gives up only with ctx, or a
// lease that is lost: what is being written must not be lost, and may be written twice.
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

// fullFor is for how long an integration is said to wait for room in the log; meanwhile the write is tried again.
const fullFor = 3 * maxPause

// fullLog is what a full log said when it refused how a delivery ended.
type fullLog struct {
	why string
	at  time.Time
}

// noteFull keeps that a full log refused how a delivery of an integration ended, which is not its vendor's fault.
func (s *System) noteFull(integration string, err error) {
	if errors.Is(err, journal.ErrFull) {
		s.full.Store(integration, fullLog{err.Error(), s.cfg.Now()})
	}
}

// logFull says why the log does not take how an integration's deliveries ended; "" when it does.
func (s *System) logFull(integration string) string {
	v, _ := s.full.Load(integration)
	if f, ok := v.(fullLog); ok && s.cfg.Now().Sub(f.at) < fullFor {
		return f.why
	}
	return ""
}
