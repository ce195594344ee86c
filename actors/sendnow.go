package actors

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
)

// TellNow sends an event to its mapped integrations immediately, without using the log. It is meant for alerts while
// the log is unavailable. It ignores circuit breakers, rate limits and budgets, and records nothing.
//
// told is the set of delivery IDs to skip, and TellNow adds the deliveries that succeed. Deliveries that fail, are
// paused or fall in quiet hours are left for a later call. The error describes the failures.
func (s *System) TellNow(ctx context.Context, ev event.Event, told map[string]bool) error {
	now := s.cfg.Now().UTC()
	ev.V, ev.AcceptedAt = event.Version, now
	var mu sync.Mutex
	var all sync.WaitGroup
	var failed []error
	for _, match := range s.cfg.Registry.Resolve(&ev) {
		d, skipped, err := s.router.Route(match, &ev, now)
		mu.Lock()
		done := told[d.ID]
		mu.Unlock()
		in := &match.Entry.Integration
		paused := in.Paused != nil || accountStopped(s.accountOf(in)) != nil
		if done || skipped != "" || paused || isQuiet(match.Quiet(ev.Type), now) {
			continue
		}
		all.Go(func() {
			if err == nil {
				err = s.sendNow(ctx, match, d)
			}
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				failed = append(failed, fmt.Errorf("%s: %w", d.Integration, err))
				return
			}
			told[d.ID] = true
		})
	}
	all.Wait()
	return errors.Join(failed...)
}

// isQuiet reports whether now is within the quiet hours.
func isQuiet(hours *event.QuietHours, now time.Time) bool {
	if hours == nil {
		return false
	}
	quiet, err := delivery.NewQuiet(*hours)
	return err == nil && quiet.Until(now).After(now)
}

// sendNow sends one delivery. If the adapter returns a replacement body, it sends that in a second call.
func (s *System) sendNow(ctx context.Context, match registry.Match, d *event.Delivery) error {
	conn, err := match.Entry.Callable()
	if err != nil {
		return err
	}
	timeout := time.Duration(match.Entry.Integration.Limits.Timeout)
	if timeout == 0 {
		timeout = s.cfg.Timeout
	}
	attempt, verdict, _ := s.exchange(ctx, conn, d, timeout)
	if verdict.Kind == adapter.KindInstead {
		d.Body = verdict.Instead
		attempt, verdict, _ = s.exchange(ctx, conn, d, timeout)
	}
	if verdict.Kind != adapter.KindDelivered {
		return fmt.Errorf("%s: %s", attempt.Reason, attempt.Detail)
	}
	return nil
}
