package status

import (
	"context"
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
			updates, err := f.Relayed(ctx, ev)
			if err != nil {
				return err
			}
			for _, d := range updates {
				f.addUpdate(d)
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

func (f *progressTracker) addUpdate(d *event.Delivery) {
	if entry, ok := f.Registry.Lookup(d.Integration); ok {
		d.Vendor = entry.Integration.Vendor
	}
	switch {
	case d.ID != "":
		f.progressFor(event.RecordOf(d))
		f.noteAccepted(d.AcceptedAt)
	case f.sees(d.Integration, d.Channel):
		f.due = append(f.due, Progress{
			Channel: d.Channel, Integration: d.Integration, Vendor: d.Vendor, Recipient: d.Recipient, Outcome: Waiting, Reason: reasonUpdateDue,
		})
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
