package node

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/oklog/run"
	"github.com/rs/zerolog"
)

// lifecycle runs a node's tasks, and closes its components after they have stopped.
type lifecycle struct {
	log      zerolog.Logger
	group    run.Group
	closers  []func(context.Context) // one for each open component, in opening order
	deadline func() context.Context  // the shutdown deadline, which starts on the first call
}

// addShutdown adds a component that runs in the background until shutdown is called.
func (l *lifecycle) addShutdown(name string, shutdown func(context.Context) error) {
	ended := make(chan struct{})
	l.group.Add(func() error { <-ended; return nil }, func(error) {
		if err := shutdown(l.deadline()); err != nil {
			l.log.Warn().Err(err).Str("part", name).Msg("component did not stop in time")
		}
		close(ended)
	})
}

// addTask adds a task that runs until its context is cancelled.
func (l *lifecycle) addTask(run func(context.Context) error) {
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan struct{})
	l.group.Add(func() error {
		defer close(ended)
		return run(ctx)
	}, func(error) { stop(); <-ended })
}

// CloseTimeout is how long each component gets to close in the last phase of a shutdown, after Config.Shutdown.
const CloseTimeout = 10 * time.Second

func (l *lifecycle) onClose(f func(context.Context)) { l.closers = append(l.closers, f) }

// opened registers how to close a component, unless opening it has failed with err. It returns err.
func (l *lifecycle) opened(err error, closer func(context.Context)) error {
	if err == nil {
		l.onClose(closer)
	}
	return err
}

// closeParts closes the open components in reverse order.
func (l *lifecycle) closeParts() {
	for _, f := range slices.Backward(l.closers) {
		ctx, cancel := context.WithTimeout(context.Background(), CloseTimeout)
		f(ctx)
		cancel()
	}
	l.closers = nil
}

// warn logs an error from closing a component.
func (l *lifecycle) warn(part string, err error) {
	if err != nil && !errors.Is(err, context.Canceled) {
		l.log.Warn().Err(err).Str("part", part).Msg("failed to close component")
	}
}

// reportStartEvery is how often a starting node says what it is waiting for.
const reportStartEvery = 10 * time.Second

// reportWait calls wait, and logs what it is waiting for until it returns.
func (l *lifecycle) reportWait(what string, wait func()) {
	log := l.log // the first step replaces it
	done := make(chan struct{})
	var reporting sync.WaitGroup
	defer reporting.Wait()
	defer close(done)
	reporting.Go(func() {
		for began := time.Now(); ; {
			select {
			case <-time.After(reportStartEvery):
				log.Warn().Str("waiting_for", what).Dur("waited", time.Since(began).Round(time.Second)).Msg("still starting")
			case <-done:
				return
			}
		}
	})
	wait()
}
