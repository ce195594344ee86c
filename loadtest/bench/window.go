package main

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// These measurements cover the main path, from an HTTP publish to the vendor. A window limits the events that
// are published but not yet delivered, so that publishing cannot outrun delivery. The same load goes to the bare
// server, and the ratio between the two results is comparable across machines.

const (
	windowChannels    = 512
	windowConnections = 64
	windowEvents      = 50_000
)

// windowResult is the result of a run with a window.
type windowResult struct {
	rate, cpu float64 // events a second; the target's CPU seconds per 1,000 events
	rss       float64 // MB, the maximum after any turn
}

func (u use) per(events int) windowResult {
	return windowResult{rate: float64(events) / u.took.Seconds(), cpu: u.cpu.Seconds() * 1000 / float64(events), rss: u.rss}
}

func (t windowResult) String() string {
	return fmt.Sprintf("%.0f/s, %.2f s, %.0f MB", t.rate, t.cpu, t.rss)
}

// deliveries compares a node with the bare server, using 1 and 200 integrations and 200 and 1,000 events in
// flight. Both sync before they respond.
func deliveries(ctx context.Context, b *bench) ([]row, error) {
	var rows []row
	for _, integrations := range []int{1, 200} {
		for _, under := range []int{200, 1000} {
			runs, err := inTurns(ctx, under, b.one(integrations), syncedBare)
			if err != nil {
				return nil, err
			}
			run, bare := runs[0], runs[1]
			rows = append(rows,
				row{fmt.Sprintf("%d integrations, %d in flight: rate, CPU time per 1,000, memory", integrations, under), run.String(), "< 200 MB"},
				row{"  a bare server with a synced log", bare.String(), ""},
				row{"  the node's rate and CPU time relative to the bare server", fmt.Sprintf("%.2f, %.1f", run.rate/bare.rate, run.cpu/bare.cpu), "rate >= 0.5"},
			)
		}
	}
	return rows, nil
}

// unsynced compares a node that has log.syncAlways=false with a bare server that does not sync.
func unsynced(ctx context.Context, b *bench) ([]row, error) {
	starts := []startSide{b.one(1, "--set", "log.syncAlways=false"), unsyncedBare}
	runs, err := inTurns(ctx, 1000, starts...)
	if err != nil {
		return nil, err
	}
	sides, stop, err := startSides(ctx, true, starts...)
	defer stop()
	if err != nil {
		return nil, err
	}
	paced, err := steadily(ctx, sides...)
	if err != nil {
		return nil, err
	}
	run, bare := runs[0], runs[1]
	return []row{
		{"log.syncAlways=false, 1 integration, 1000 in flight: rate, CPU time per 1,000, memory", run.String(), "< 200 MB"},
		{"  a bare server with an unsynced log", bare.String(), ""},
		{"  the node's rate and CPU time relative to the bare server", fmt.Sprintf("%.2f, %.1f", run.rate/bare.rate, run.cpu/bare.cpu), ""},
		{"log.syncAlways=false, at 1,000/s: scheduled to delivered, p99", quantile(paced[0].deliver, 99).String(), ""},
		{"  a bare server with an unsynced log", quantile(paced[1].deliver, 99).String(), ""},
	}, nil
}

// lasting measures a node after eleven minutes at 1,000 events a second, when its ten-minute deduplication
// window is full.
func lasting(ctx context.Context, b *bench) ([]row, error) {
	n, v, err := b.connected(ctx, true)
	if err != nil {
		return nil, err
	}
	defer v.close()
	defer func() { _ = n.stop(context.WithoutCancel(ctx)) }()
	if _, err := pace(ctx, n, v, "b", 1000, 11*time.Minute); err != nil {
		return nil, err
	}
	runs, err := steadily(ctx, &side{[]target{n}, v})
	if err != nil {
		return nil, err
	}
	return []row{
		{"at 1,000/s for eleven minutes: memory", fmt.Sprintf("%.0f MB", runs[0].rss), "< 200 MB"},
		{"after that: scheduled to delivered, p99", quantile(runs[0].deliver, 99).String(), "< 8 ms"},
		{"cores used by the node", fmt.Sprintf("%.2f", runs[0].processors()), ""},
	}, nil
}

// connectWebhooks adds webhook integrations, each mapped to one supplier's channels.
func (n *node) connectWebhooks(ctx context.Context, v *vendor, integrations int) error {
	for i := range integrations {
		id := "s" + strconv.Itoa(i)
		err := n.api.Connect(ctx, event.Integration{
			ID: id, Vendor: "webhook", Category: event.PhotographyCRM, Owner: map[string]string{"supplierId": id}, Settings: json.RawMessage(fmt.Sprintf(`{"url":%q}`, v.url)),
			Limits: event.Limits{PerSecond: 1_000_000, Burst: 1_000_000},
		}, event.Secrets{"signing": {event.SecretOf(signing)}})
		if err != nil {
			return err
		}
		if err := n.api.Map(ctx, event.Mapping{ID: id, Pattern: "supplier:dashboard:" + id + ":**", Targets: []event.Target{{Integration: id}}}); err != nil {
			return err
		}
	}
	v.integrations = integrations
	return nil
}

// inTurns measures each side after a warm-up, with at most under events in flight.
func inTurns(ctx context.Context, under int, starts ...startSide) ([]windowResult, error) {
	return inTurnsOf(ctx, windowEvents, under, starts...)
}

// inTurnsOf is like inTurns, with the given number of events for each side.
func inTurnsOf(ctx context.Context, events, under int, starts ...startSide) ([]windowResult, error) {
	sides, stop, err := startSides(ctx, false, starts...)
	defer stop()
	if err != nil {
		return nil, err
	}
	uses, err := takeTurns(sides, func(i, turn int) error {
		return flow(ctx, sides[i].targets, sides[i].vendor, prefixOf(turn), int64(events/turns), under)
	})
	if err != nil {
		return nil, err
	}
	runs := make([]windowResult, len(sides))
	for i, u := range uses {
		runs[i] = u.per(events)
	}
	return runs, nil
}

// flow publishes events and returns when the vendor has all of them. If there is no integration, it returns when
// all are accepted.
func flow(ctx context.Context, targets []target, v *vendor, prefix string, count int64, under int) error {
	if v.integrations == 0 {
		return floodTo(ctx, windowConnections, targets, prefix, count, func(_ context.Context, i int64) (supplier, lane string) {
			return "nobody", "x" + strconv.FormatInt(i%windowChannels, 10)
		})
	}
	room := make(chan struct{}, under)
	v.release.Store(&room)
	defer v.release.Store(nil)
	end := v.taken.Load() + count
	err := floodTo(ctx, windowConnections, targets, prefix, count, func(ctx context.Context, i int64) (supplier, lane string) {
		select {
		case room <- struct{}{}:
		case <-ctx.Done():
		}
		return v.channel(i)
	})
	if err != nil {
		return err
	}
	return v.wait(ctx, end)
}

// channel returns the channel for event i. Each channel is routed to one integration.
func (v *vendor) channel(i int64) (supplier, lane string) {
	c := i % windowChannels
	return "s" + strconv.FormatInt(c%int64(v.integrations), 10), "x" + strconv.FormatInt(c, 10)
}
