package actors

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// Backfill says which events an integration is to get again.
type Backfill struct {
	Run    string    // id of the run; the same one again makes the same deliveries
	Since  time.Time // events that were accepted then or later
	Until  time.Time // and before that
	After  uint64    // goes on behind this event: Next of the part before; 0: at the beginning
	DryRun bool      // only counts
}

// BackfillPart is what came of a part of a run.
type BackfillPart struct {
	Events     []BackfillCount `json:"events" nullable:"false" doc:"Number of events sent, by channel and type."`
	Sent       int             `json:"sent" doc:"Number of deliveries. An event has one delivery for each recipient."`
	Superseded int             `json:"superseded" doc:"Number of deliveries skipped because the recipient already has a newer update on the same subject."`
	Dead       int             `json:"dead" doc:"Number of events that could not be encoded for the vendor. They became dead letters."`
	Next       uint64          `json:"next,omitempty" doc:"To continue, repeat the request with after set to this value and the same run, since and until. Absent when the run is complete."`
}

// BackfillCount is how many events of a type on a channel are sent.
type BackfillCount struct {
	Channel string `json:"channel"`
	Type    string `json:"type"`
	Events  int    `json:"events"`
}

// Bounds on one part of a run.
const (
	backfillSends = 300
	backfillReads = 20_000
	backfillPage  = 200
	// Events are in the log by when they were appended, and their times by the clocks of several nodes.
	backfillSkew = time.Minute
)

// Backfill puts a part of the log's events before an integration once more, as the mappings lead there now: in order,
// also those that it was sent before, and at once, whatever the quiet hours. It returns when they are durable. A run's
// deliveries have ids of their own, so that a recipient that remembers ids takes them again. An event is left out where
// something newer of the same thing, from after the run's end, goes to the same recipient. It fails with ErrUnknown, or
// ErrPassedOver where the integration is disabled.
func (s *System) Backfill(ctx context.Context, id string, b Backfill) (BackfillPart, error) {
	part := BackfillPart{Events: []BackfillCount{}}
	entry, ok := s.cfg.Registry.Lookup(id)
	if !ok {
		return part, fmt.Errorf("%w: %q", ErrUnknown, id)
	}
	if entry.Integration.Disabled {
		return part, fmt.Errorf("%w: %q: %s", ErrPassedOver, id, event.ReasonDisabled)
	}
	f := &backfill{Backfill: b, sys: s, id: id, counts: map[BackfillCount]int{}, part: &part}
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

// backfill is a part of a run under way.
type backfill struct {
	Backfill
	sys    *System
	id     string
	first  uint64 // event of the run
	end    uint64 // the first event from after it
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
				if err := f.again(ctx, ev); err != nil {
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

// again makes an event's deliveries to the integration.
func (f *backfill) again(ctx context.Context, ev *event.Event) error {
	now := f.sys.cfg.Now().UTC()
	p := &plan{sys: f.sys, event: ev, ordered: true}
	for _, match := range f.sys.cfg.Registry.Resolve(ev) {
		if match.Entry.Integration.ID != f.id {
			continue
		}
		d, skipped, err := f.sys.router.Route(match, ev, now)
		if skipped != "" {
			continue
		}
		d.ID, d.Run, d.Replay, d.Critical = event.AddressedID(d.ID, f.Run), f.Run, 1, true
		if err != nil {
			p.giveUp(d, err, now)
			continue
		}
		told, err := f.sys.toldBetween(ctx, ev, d, f.end-1, newest)
		if err == nil && !told && ev.AcceptedAt.Sub(ev.OccurredAt) >= supersedeSame { // it came late itself
			told, err = f.sys.toldBetween(ctx, ev, d, f.first-1, ev.Seq)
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
