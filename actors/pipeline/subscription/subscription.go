// Package subscription follows the log and passes new events to a handler in the same process.
package subscription

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/actors/deps"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/waits"
	"github.com/wedsync/wedsync/cluster/journal/eventlog"
)

// Handler receives an event and the variables that the pattern captured from its channel, or nil if there are none.
// ctx is cancelled when the system or the subscription stops. The handler may keep the event.
type Handler func(ctx context.Context, ev *event.Event, vars map[string]string)

const (
	// subscriptionPage is the number of events read per request.
	subscriptionPage = 256
	// subscriptionPoll is the interval at which a subscription polls the log. Polling is needed because notifications
	// can be lost when the connection to the log drops.
	subscriptionPoll = time.Second
)

// Service starts subscriptions.
type Service struct {
	*deps.Common
	Timeout time.Duration // timeout for starting a subscription
	// Go runs work in a goroutine whose context ends when the system stops. It returns false if the system has stopped.
	Go func(work func(context.Context)) bool
}

// Subscribe calls handler for each new event on a channel that matches pattern. stop waits for a running handler.
func (s *Service) Subscribe(pattern string, handler Handler) (stop func(), err error) {
	p, err := event.ParsePattern(pattern)
	if err != nil {
		return nil, fmt.Errorf("actors: subscribe: %w", err)
	}
	sub := &subscription{Common: s.Common, pattern: p, handler: handler, news: make(chan struct{}, 1)}
	deaf, err := s.Journal.Live(pattern, sub.notice)
	if err != nil {
		return nil, fmt.Errorf("actors: subscribe: %w", err)
	}
	opening, opened := context.WithTimeout(context.Background(), s.Timeout)
	defer opened()
	if _, sub.last, err = s.Journal.Bounds(opening); err != nil {
		deaf()
		return nil, fmt.Errorf("actors: subscribe to %s: %w", pattern, err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan struct{})
	if !s.Go(func(system context.Context) {
		defer close(ended)
		defer deaf()
		defer context.AfterFunc(system, cancel)()
		sub.run(ctx)
	}) {
		cancel()
		deaf()
		return nil, errors.New("actors: subscribe: the system is stopped")
	}
	return func() { cancel(); <-ended }, nil
}

// subscription follows the log for one handler.
type subscription struct {
	*deps.Common
	pattern event.Pattern
	handler Handler
	last    uint64        // sequence number of the last event that was handled or that predates the subscription
	news    chan struct{} // signals that there may be new events
}

// notice is the callback for live entries. It only triggers a read of the log, because live entries can be lost.
func (s *subscription) notice(eventlog.Entry) { waits.Signal(s.news) }

func (s *subscription) run(ctx context.Context) {
	poll := time.NewTicker(subscriptionPoll)
	defer poll.Stop()
	failing := false
	for {
		select {
		case <-s.news:
		case <-poll.C:
		case <-ctx.Done():
			return
		}
		err := s.catchUp(ctx)
		if err != nil && !failing && ctx.Err() == nil {
			s.Log.Warn().Err(err).Stringer("pattern", s.pattern).Msg("a subscription cannot read the log; retrying")
		}
		failing = err != nil
	}
}

// catchUp passes all new events in the log to the handler.
func (s *subscription) catchUp(ctx context.Context) error {
	for {
		entries, err := s.Journal.HistoryFrom(ctx, s.pattern.String(), s.last, subscriptionPage)
		if err != nil {
			return err
		}
		for _, e := range entries {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			s.last = e.Seq
			s.dispatch(ctx, e)
		}
		if len(entries) < subscriptionPage {
			return nil
		}
	}
}

func (s *subscription) dispatch(ctx context.Context, e eventlog.Entry) {
	ev := &event.Event{}
	if err := json.Unmarshal(e.Data, ev); err != nil {
		s.Log.Error().Err(err).Str("channel", e.Channel).Uint64("seq", e.Seq).Msg("skipping a log entry that is not a valid event")
		return
	}
	ev.Seq = e.Seq
	vars, _ := s.pattern.Match(e.Channel)
	s.handler(ctx, ev, vars)
}
