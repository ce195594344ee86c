package main

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// These measure the main job: events that come by HTTP, on channels, until a vendor has them. A window bounds how many are
// published and not delivered, so that accepting and delivering keep pace. The same load goes to a bare server, which
// writes each event into a synced log and then calls the vendor: the ratio of both is comparable between machines.

const (
	windowChannels    = 512
	windowConnections = 64
	windowEvents      = 50_000
)

// through is what came of a run with a window.
type through struct {
	rate, cpu float64 // events a second; processor seconds of the target for 1,000
	rss       float64 // MB, the most after any turn
}

func (t through) String() string {
	return fmt.Sprintf("%.0f/s, %.2f s, %.0f MB", t.rate, t.cpu, t.rss)
}

// deliveries compares a node with the bare server: one integration and 200, with 200 and 1,000 events under way.
func deliveries(ctx context.Context, b *bench) ([]row, error) {
	var rows []row
	for _, integrations := range []int{1, 200} {
		for _, under := range []int{200, 1000} {
			runs, err := inTurns(ctx, under, b.one(integrations), bareSide)
			if err != nil {
				return nil, err
			}
			run, bare := runs[0], runs[1]
			rows = append(rows,
				row{fmt.Sprintf("%d integrations, %d under way: a second, processor time per 1,000, memory", integrations, under), run.String(), "< 200 MB"},
				row{"  a bare server with a synced log", bare.String(), ""},
				row{"  the node's rate and processor time by the bare server's", fmt.Sprintf("%.2f, %.1f", run.rate/bare.rate, run.cpu/bare.cpu), ">= 0.7, <= 2"},
			)
		}
	}
	return rows, nil
}

// lasting measures a node after more than ten minutes at 1,000 events a second: for so long it knows their ids.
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
		{"then, intended to delivered, p99", quantile(runs[0].deliver, 99).String(), "< 5 ms"},
		{"processors that the node uses", fmt.Sprintf("%.2f", runs[0].processors()), ""},
	}, nil
}

// connectWebhooks adds so many integrations of the vendor webhook, each with the channels of a supplier.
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

// inTurns measures sides with so many events under way, after a warm-up.
func inTurns(ctx context.Context, under int, starts ...startSide) ([]through, error) {
	sides, stop, err := startSides(ctx, false, starts...)
	defer stop()
	if err != nil {
		return nil, err
	}
	uses, err := takeTurns(sides, func(i, turn int) error {
		return flow(ctx, sides[i].targets, sides[i].vendor, prefixOf(turn), windowEvents/turns, under)
	})
	if err != nil {
		return nil, err
	}
	runs := make([]through, len(sides))
	for i, u := range uses {
		runs[i] = through{rate: windowEvents / u.took.Seconds(), cpu: u.cpu.Seconds() * 1000 / windowEvents, rss: u.rss}
	}
	return runs, nil
}

// flow publishes events and returns when the vendor has all of them or, if no integration leads there, when they are accepted.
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

// channel is where an event is published: each of the channels leads to one integration.
func (v *vendor) channel(i int64) (supplier, lane string) {
	c := i % windowChannels
	return "s" + strconv.FormatInt(c%int64(v.integrations), 10), "x" + strconv.FormatInt(c, 10)
}
