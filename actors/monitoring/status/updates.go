package status

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/backoff"
)

// reasonUpdateDue is the reason of an update that has not been created yet.
const reasonUpdateDue = "update_due"

// While updates are due, the pause between reads of their wedding doubles from the first of these to the second.
const (
	firstPoll   = 10 * time.Millisecond
	longestPoll = 250 * time.Millisecond
)

// awaitUpdates registers the updates that the events cause. It waits for those that are due to be created, but no longer than until.
func (f *progressTracker) awaitUpdates(ctx context.Context, events []*event.Event, until time.Time) error {
	events = slices.CompactFunc(slices.Clone(events), func(a, b *event.Event) bool { // the copies of one publish
		return a.ID == b.ID && a.Wedding(nil) == b.Wedding(nil)
	})
	pauses := backoff.Backoff{First: firstPoll, Max: longestPoll}
	for {
		f.due = nil
		for _, ev := range events {
			published, due, err := f.PassedOn(ctx, ev)
			if err != nil {
				return err
			}
			for _, update := range published {
				f.addEvent(update)
			}
			for _, update := range due {
				f.addDue(update)
			}
		}
		if len(f.due) == 0 || !time.Now().Before(until) {
			return nil
		}
		if !backoff.Sleep(ctx, min(pauses.Next(), time.Until(until))) {
			return ctx.Err()
		}
	}
}

// ErrUnapplied reports that an event has no pending deliveries, but that its wedding may still lack it.
var ErrUnapplied = errors.New("the event has not been applied to its wedding yet")

// awaitApplied waits until the events' weddings have stored them, but no longer than until. A wedding that is available stores
// an event before it is sent, so one that was delivered needs no wait.
func (s *Service) awaitApplied(ctx context.Context, events []*event.Event, all []Progress, until time.Time) error {
	pauses := backoff.Backoff{First: firstPoll, Max: longestPoll}
	for _, ev := range events {
		sent := func(p Progress) bool {
			return p.Outcome == event.Delivered && p.EventID == ev.ID && p.Channel == ev.Channel
		}
		for !slices.ContainsFunc(all, sent) {
			unapplied, err := s.Unapplied(ctx, ev)
			if err != nil {
				return err
			}
			if !unapplied {
				break
			}
			if !time.Now().Before(until) || !backoff.Sleep(ctx, min(pauses.Next(), time.Until(until))) {
				return cmp.Or(ctx.Err(), ErrUnapplied)
			}
		}
	}
	return nil
}

// addDue registers the deliveries of an update that is not in the log yet.
func (f *progressTracker) addDue(ev *event.Event) {
	for _, match := range f.Registry.Resolve(ev) {
		if in := &match.Entry.Integration; f.sees(in.ID, ev.Channel) {
			f.due = append(f.due, Progress{
				Channel: ev.Channel, Integration: in.ID, Vendor: in.Vendor, Recipient: match.Recipient, Outcome: Waiting, Reason: reasonUpdateDue,
			})
		}
	}
}

// withDue adds the updates that are due to a list. It leaves out a recipient that already has a pending delivery, of which
// the wedding may not know yet.
func (f *progressTracker) withDue(all []Progress) []Progress {
	for _, due := range f.due {
		pending := slices.ContainsFunc(all, func(p Progress) bool {
			return !p.Ended() && p.Integration == due.Integration && p.Recipient == due.Recipient
		})
		if !pending {
			all = append(all, due)
		}
	}
	return all
}
