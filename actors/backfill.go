package actors

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
)

// Backfill selects past events to send to an integration again.
type Backfill struct {
	Run    string    // ID of the run; repeating a run produces the same delivery IDs
	Since  time.Time // start of the range of acceptance times, inclusive
	Until  time.Time // end of the range, exclusive
	After  uint64    // continue after this event, given by Next of the previous part; 0 for the first part
	DryRun bool      // count the events without sending them
}

// BackfillPart is the result of one part of a backfill run.
type BackfillPart struct {
	Events     []BackfillCount `json:"events" nullable:"false" doc:"Number of events sent, by channel and type."`
	Sent       int             `json:"sent" doc:"Number of deliveries. An event has one delivery for each recipient."`
	Superseded int             `json:"superseded" doc:"Number of deliveries skipped because the recipient already has a newer update on the same subject."`
	Dead       int             `json:"dead" doc:"Number of events that could not be encoded for the vendor. They became dead letters."`
	Next       uint64          `json:"next,omitempty" doc:"To continue, repeat the request with after set to this value and the same run, since and until. Absent when the run is complete."`
}

// BackfillCount is the number of events sent for one channel and event type.
type BackfillCount struct {
	Channel string `json:"channel"`
	Type    string `json:"type"`
	Events  int    `json:"events"`
}

// Limits on one part of a run.
const (
	backfillSends = 300
	backfillReads = 20_000
	backfillPage  = 200
	// backfillSkew widens time ranges. The log is in append order, but acceptance times come from the clocks of
	// different nodes.
	backfillSkew = time.Minute
)

// Backfill sends one batch of past events to an integration, using the current mappings. It returns once the
// deliveries are durable.
//
// Events are sent in order and regardless of quiet hours, even if they were sent before. Each run uses new delivery
// IDs, so that a recipient does not discard them as duplicates. An event is skipped if the recipient gets a newer
// update on the same subject from after the end of the range.
//
// Backfill returns ErrUnknown if the integration does not exist, and ErrPassedOver if it is disabled.
func (s *System) Backfill(ctx context.Context, id string, b Backfill) (BackfillPart, error) {
	part := BackfillPart{Events: []BackfillCount{}}
	entry, ok := s.cfg.Registry.Lookup(id)
	if !ok {
		return part, fmt.Errorf("%w: %q", ErrUnknown, id)
	}
	if entry.Integration.Disabled {
		return part, fmt.Errorf("%w: %q: %s", ErrPassedOver, id, event.ReasonDisabled)
	}
	f := &backfill{Backfill: b, sys: s, entry: entry, counts: map[BackfillCount]int{}, part: &part}
	err := f.run(ctx)
	if part.Sent > 0 && !b.DryRun {
		s.cameFirst(ctx, id)
	}
	for of, n := range f.counts {
		of.Events = n
		part.Events = append(part.Events, of)
	}
	slices.SortFunc(part.Events, func(a, b BackfillCount) int {
		return cmp.Or(cmp.Compare(a.Channel, b.Channel), cmp.Compare(a.Type, b.Type))
	})
	if err != nil {
		return part, fmt.Errorf("actors: backfill %s: %w", id, err)
	}
	return part, nil
}

// backfill is the state of one call to System.Backfill.
type backfill struct {
	Backfill
	sys    *System
	entry  *registry.Entry
	first  uint64 // sequence number of the first event in the range
	end    uint64 // sequence number of the first event after the range
	counts map[BackfillCount]int
	part   *BackfillPart
}

func (f *backfill) run(ctx context.Context) (err error) {
	if f.first, err = f.sys.acceptedAt(ctx, f.Since.Add(-backfillSkew)); err != nil {
		return err
	}
	if f.end, err = f.sys.acceptedAt(ctx, f.Until); err != nil {
		return err
	}
	last, err := f.sys.acceptedAt(ctx, f.Until.Add(backfillSkew))
	if err != nil {
		return err
	}
	after := max(f.After, f.first-1)
	for read := 0; after+1 < last; {
		entries, err := f.sys.cfg.Journal.HistoryFrom(ctx, "**", after, backfillPage)
		if err != nil || len(entries) == 0 {
			return err
		}
		for _, entry := range entries {
			if entry.Seq >= last {
				return nil
			}
			ev := new(event.Event)
			if err := event.Decode(entry.Data, ev); err == nil && !ev.AcceptedAt.Before(f.Since) && ev.AcceptedAt.Before(f.Until) {
				ev.Seq = entry.Seq
				if err := f.resend(ctx, ev); err != nil {
					return err
				}
			}
			after = entry.Seq
			if read++; read >= backfillReads || f.part.Sent >= backfillSends {
				f.part.Next = after
				return nil
			}
		}
	}
	return nil
}

// resend creates an event's deliveries to the integration.
func (f *backfill) resend(ctx context.Context, ev *event.Event) error {
	now := f.sys.cfg.Now().UTC()
	p := &plan{sys: f.sys, event: ev, ordered: true}
	matches, _ := f.sys.admit(f.entry, ev, false) // most events in the range are for other integrations
	for _, match := range matches {
		d, skipped, err := f.sys.router.Route(match, ev, now)
		if skipped != "" {
			continue
		}
		d.ID, d.Run, d.Replay, d.Critical = event.AddressedID(d.ID, f.Run), f.Run, 1, true
		if err != nil {
			p.giveUp(d, err, now)
			continue
		}
		told, err := f.sys.supersededBetween(ctx, ev, d, f.end-1, endOfLog)
		if err == nil && !told && ev.AcceptedAt.Sub(ev.OccurredAt) >= supersedeSame { // the event itself arrived late, so an earlier one may supersede it
			told, err = f.sys.supersededBetween(ctx, ev, d, f.first-1, ev.Seq)
		}
		if err != nil {
			return err
		}
		if told {
			f.part.Superseded++
			continue
		}
		p.deliveries = append(p.deliveries, d)
	}
	f.part.Sent += len(p.deliveries)
	f.part.Dead += len(p.letters)
	if len(p.deliveries) > 0 {
		f.counts[BackfillCount{Channel: ev.Channel, Type: ev.Type}]++
	}
	if f.DryRun || p.empty() {
		return nil
	}
	return p.commit(ctx)
}
