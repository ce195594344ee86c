package resend

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/admission"
	"github.com/wedsync/wedsync/actors/internal/logsearch"
	"github.com/wedsync/wedsync/actors/internal/submit"
	"github.com/wedsync/wedsync/actors/internal/weddings"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
)

// Backfill has the same fields as actors.Backfill, which documents them.
type Backfill struct {
	Run    string
	Since  time.Time
	Until  time.Time
	After  uint64
	DryRun bool
}

// BackfillPart has the same fields as actors.BackfillPart, which documents them.
type BackfillPart struct {
	Events     []BackfillCount
	Sent       int
	Superseded int
	Dead       int
	Next       uint64
}

// BackfillCount has the same fields as actors.BackfillCount, which documents them.
type BackfillCount struct {
	Channel string
	Type    string
	Events  int
}

// Limits on one part of a run.
const (
	backfillSends = 300
	backfillReads = 20_000
	backfillPage  = 200
)

// Backfill sends one part of a backfill run to an integration, and returns once the deliveries are durable.
func (s *Service) Backfill(ctx context.Context, id string, b Backfill) (BackfillPart, error) {
	var part BackfillPart
	entry, ok := s.Registry.Lookup(id)
	if !ok {
		return part, fmt.Errorf("%w: %q", routing.ErrUnknown, id)
	}
	if entry.Integration.Disabled {
		return part, fmt.Errorf("%w: %q: %s", admission.ErrPassedOver, id, event.ReasonDisabled)
	}
	f := &backfill{Backfill: b, service: s, entry: entry, counts: map[BackfillCount]int{}, part: &part}
	err := f.run(ctx)
	for _, b := range f.batches { // only now, so that the weddings know that the newer events follow the older ones
		if failed := s.Writer.Store(ctx, b); failed != nil {
			err = failed
			break
		}
	}
	if part.Sent > 0 && !b.DryRun {
		s.Writer.Wake(ctx, id)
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

// backfill is the state of one call to Service.Backfill.
type backfill struct {
	Backfill
	service *Service
	entry   *registry.Entry
	first   uint64 // sequence number of the first event in the range
	end     uint64 // sequence number of the first event after the range
	counts  map[BackfillCount]int
	part    *BackfillPart
	batches []*submit.Batch
}

func (f *backfill) run(ctx context.Context) (err error) {
	if f.first, err = logsearch.AcceptedAt(ctx, f.service.Journal, f.Since.Add(-logsearch.Skew)); err != nil {
		return err
	}
	if f.end, err = logsearch.AcceptedAt(ctx, f.service.Journal, f.Until); err != nil {
		return err
	}
	last, err := logsearch.AcceptedAt(ctx, f.service.Journal, f.Until.Add(logsearch.Skew))
	if err != nil {
		return err
	}
	after := max(f.After, f.first-1)
	for read := 0; after+1 < last; {
		entries, err := f.service.Journal.HistoryFrom(ctx, "**", after, backfillPage)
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
				f.resend(ctx, ev)
			}
			after = entry.Seq
			if read++; read >= backfillReads || f.part.Sent+f.part.Dead >= backfillSends {
				f.part.Next = after
				return nil
			}
		}
	}
	return nil
}

// resend creates an event's deliveries to the integration.
func (f *backfill) resend(ctx context.Context, ev *event.Event) {
	now := f.service.Now().UTC()
	b := f.service.Writer.NewBatch(ev)
	matches, _ := f.service.Admission.Admit(f.entry, ev, false) // most events in the range are for other integrations
	for _, match := range matches {
		d, skipped, err := f.service.Router.Route(match, ev, now)
		if skipped != "" {
			continue
		}
		d.ID, d.Run, d.Replay, d.Critical = event.AddressedID(d.ID, f.Run), f.Run, 1, true
		if err != nil {
			b.Fail(d, err, now)
			continue
		}
		if f.service.Weddings.Resend(ctx, ev, weddings.Routed{Match: match, Delivery: d}, weddings.Resend{UpTo: f.end, DryRun: f.DryRun}) {
			f.part.Superseded++
			continue
		}
		b.Deliveries = append(b.Deliveries, d)
	}
	f.part.Sent += len(b.Deliveries)
	f.part.Dead += len(b.Letters)
	if len(b.Deliveries) > 0 {
		f.counts[BackfillCount{Channel: ev.Channel, Type: ev.Type}]++
	}
	if !f.DryRun && !b.Empty() {
		f.batches = append(f.batches, &b)
	}
}
