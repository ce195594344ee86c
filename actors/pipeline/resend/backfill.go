package resend

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/queue/submit"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/cluster/journal/eventlog"
	"github.com/wedsync/wedsync/cluster/journal/logops"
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
	Superseded int             `json:"superseded" doc:"Number of deliveries skipped because the recipient already has newer values of everything in them."`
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
)

// Backfill sends one part of a backfill run to an integration, and returns once the deliveries are durable.
func (s *Service) Backfill(ctx context.Context, id string, b Backfill) (BackfillPart, error) {
	ctx = priority.NewContext(ctx, priority.Bulk)
	var part BackfillPart
	entry, err := s.enabled(id)
	if err != nil {
		return part, err
	}
	f := &backfill{Backfill: b, service: s, entry: entry, counts: map[BackfillCount]int{}, part: &part}
	err = f.run(ctx)
	err = cmp.Or(f.store(ctx), err) // only now, so that the weddings know that the newer events follow the older ones
	for of, n := range f.counts {
		part.Events = append(part.Events, BackfillCount{of.Channel, of.Type, n})
	}
	slices.SortFunc(part.Events, func(a, b BackfillCount) int {
		return cmp.Or(cmp.Compare(a.Channel, b.Channel), cmp.Compare(a.Type, b.Type))
	})
	if err != nil {
		return part, fmt.Errorf("actors: backfill %s: %w", id, err)
	}
	return part, nil
}

// enabled returns an integration unless it is unknown or disabled.
func (s *Service) enabled(id string) (*registry.Entry, error) {
	entry, ok := s.Registry.Lookup(id)
	if !ok {
		return nil, fmt.Errorf("%w: %q", routing.ErrUnknown, id)
	}
	if entry.Integration.Disabled {
		return nil, fmt.Errorf("%w: %q: %s", submit.ErrPassedOver, id, event.ReasonDisabled)
	}
	return entry, nil
}

// backfill is the state of one call to Service.Backfill.
type backfill struct {
	Backfill
	service *Service
	entry   *registry.Entry
	end     uint64 // sequence number of the first event after the range
	counts  map[BackfillCount]int
	part    *BackfillPart
	batches []*submit.Batch
}

func (f *backfill) run(ctx context.Context) error {
	first, err := logops.AcceptedAt(ctx, f.service.Journal, f.Since.Add(-logops.Skew))
	if err != nil {
		return err
	}
	if f.end, err = logops.AcceptedAt(ctx, f.service.Journal, f.Until); err != nil {
		return err
	}
	last, err := logops.AcceptedAt(ctx, f.service.Journal, f.Until.Add(logops.Skew))
	if err != nil {
		return err
	}
	read := 0
	return logops.Each(ctx, f.service.Journal, "**", max(f.After, first-1), last, backfillPage, func(entry eventlog.Entry) bool {
		ev := new(event.Event)
		if err := event.Decode(entry.Data, ev); err == nil && !ev.AcceptedAt.Before(f.Since) && ev.AcceptedAt.Before(f.Until) {
			ev.Seq = entry.Seq
			f.resend(ctx, ev)
		}
		if read++; read >= backfillReads || f.part.Sent+f.part.Dead >= backfillSends {
			f.part.Next = entry.Seq
		}
		return f.part.Next == 0
	})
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
		d.Urgent, d.Bulk = f.service.Weddings.Imminent(d), true
		if err != nil {
			b.Fail(d, err, now)
			continue
		}
		err = f.service.register(ctx, ev, keeper.Routed{Match: match, Delivery: d}, keeper.Resend{UpTo: f.end, DryRun: f.DryRun})
		if errors.Is(err, submit.ErrSuperseded) { // after any other error, it still has its body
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

// store makes the deliveries durable, and wakes their integration.
func (f *backfill) store(ctx context.Context) error {
	if len(f.batches) == 0 {
		return nil
	}
	defer f.service.Writer.Wake(ctx, f.entry.Integration.ID)
	for _, b := range f.batches {
		if err := f.service.Writer.Store(ctx, b); err != nil {
			return err
		}
	}
	return nil
}
