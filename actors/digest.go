package actors

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"golang.org/x/sync/errgroup"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/cluster/journal"
)

// digestJoiner combines held deliveries into one digest delivery.
type digestJoiner struct{ sys *System }

var _ journal.Joiner = digestJoiner{}

// Join implements journal.Joiner. The digest is based on the last delivery, so its ID is stable for the same events
// and changes if an event is added. If the events cannot be combined, Join returns nil and each delivery is sent
// separately.
func (g digestJoiner) Join(ctx context.Context, ds []*event.Delivery) (*event.Delivery, error) {
	body, err := g.encode(ctx, ds)
	if err != nil {
		if ctx.Err() != nil || errors.Is(err, journal.ErrUnavailable) {
			return nil, err
		}
		g.sys.log.Warn().Err(err).Str("integration", ds[0].Integration).Str("channel", ds[0].Channel).
			Msg("cannot combine updates into a digest; sending them separately")
		return nil, nil
	}
	joined := *ds[len(ds)-1]
	joined.Body, joined.Unencoded, joined.Digest = body, false, nil
	for _, d := range ds {
		joined.Digest = append(joined.Digest, d.EventSeq)
	}
	return &joined, nil
}

func (g digestJoiner) encode(ctx context.Context, ds []*event.Delivery) (_ json.RawMessage, err error) {
	defer routing.Recovered(&err)
	entry, ok := g.sys.cfg.Registry.Lookup(ds[0].Integration)
	if !ok {
		return nil, fmt.Errorf("%w: %q", ErrUnknown, ds[0].Integration)
	}
	conn, err := entry.Connection()
	if err != nil {
		return nil, err
	}
	digester, ok := conn.(adapter.Digester)
	if !ok {
		return nil, errors.New("the vendor does not support digests")
	}
	events := make([]*event.Event, len(ds))
	for i, d := range ds {
		ev, err := g.sys.cfg.Journal.EventAt(ctx, d.EventSeq)
		if err != nil {
			return nil, err
		}
		if events[i], err = g.sys.match(entry, d.Recipient, ev).Event(ev); err != nil {
			return nil, err
		}
	}
	return digester.EncodeDigest(events)
}

// Joined implements journal.Joiner. It records the deliveries that a digest replaced as skipped.
func (g digestJoiner) Joined(ctx context.Context, ds []*event.Delivery) error {
	var all errgroup.Group // write concurrently, because each write waits for the log's replicas
	for _, d := range ds {
		all.Go(func() error {
			r := event.RecordOf(d)
			r.Result = &event.Result{Outcome: event.Skipped, Reason: event.ReasonDigested, FinishedAt: g.sys.cfg.Now().UTC()}
			if err := g.sys.record(ctx, r); err != nil {
				return fmt.Errorf("record the deliveries in a digest: %w", err)
			}
			g.sys.metrics.deliveries.WithLabelValues(d.Vendor, string(event.Skipped)).Inc()
			g.sys.ended(r)
			return nil
		})
	}
	return all.Wait()
}
