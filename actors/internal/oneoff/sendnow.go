package oneoff

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/quota"
	"github.com/wedsync/wedsync/actors/registry"
)

// TellNow sends an event to its mapped integrations, regardless of any limits. It skips the delivery IDs in told, and
// adds those that succeed.
func (s *Sender) TellNow(ctx context.Context, ev event.Event, told map[string]bool) error {
	now := s.Now().UTC()
	ev.V, ev.AcceptedAt = event.Version, now
	var mu sync.Mutex
	var all sync.WaitGroup
	var failed []error
	for _, match := range s.Registry.Resolve(&ev) {
		d, skipped, err := s.Router.Route(match, &ev, now)
		mu.Lock()
		done := told[d.ID]
		mu.Unlock()
		in := &match.Entry.Integration
		paused := in.Paused != nil || quota.AccountStopped(quota.AccountOf(s.Registry, in)) != nil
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
func (s *Sender) sendNow(ctx context.Context, match registry.Match, d *event.Delivery) error {
	conn, err := match.Entry.Callable()
	if err != nil {
		return err
	}
	timeout := cmp.Or(time.Duration(match.Entry.Integration.Limits.Timeout), s.Timeout)
	attempt, verdict, _ := s.Exchange(ctx, conn, d, timeout)
	if verdict.Kind == adapter.KindInstead {
		d.Body = verdict.Instead
		attempt, verdict, _ = s.Exchange(ctx, conn, d, timeout)
	}
	if verdict.Kind != adapter.KindDelivered {
		return fmt.Errorf("%s: %s", attempt.Reason, attempt.Detail)
	}
	return nil
}
