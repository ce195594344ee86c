package journal

import (
	"sync"
	"sync/atomic"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/internal/signal"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
)

// startup tracks the current step of opening the log. Unlike logerr.Retry, it also reports a step that never returns.
type startup struct {
	step atomic.Pointer[string]
}

// waitFor begins a step.
func (s *startup) waitFor(what string) { s.step.Store(&what) }

// report logs the current step regularly, until stop is called.
func (s *startup) report(log zerolog.Logger) (stop func()) {
	s.waitFor("the log's directory")
	done := make(chan struct{})
	var reporting sync.WaitGroup
	reporting.Go(func() {
		for range signal.Ticks(done, logerr.ReportEvery) {
			log.Info().Str("waiting_for", *s.step.Load()).Msg("still opening the log")
		}
	})
	return func() {
		close(done)
		reporting.Wait()
	}
}
