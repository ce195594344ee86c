package main

import (
	"context"
	"fmt"
	"strconv"
	"time"
)

// idle measures the startup time and memory of an idle node.
func idle(ctx context.Context, n *node) ([]row, error) {
	pause := time.NewTimer(5 * time.Second) // until the garbage from startup has been released
	defer pause.Stop()
	select {
	case <-pause.C:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	mb, err := n.rss()
	return []row{
		{"start to ready, empty store", n.up.Round(time.Millisecond).String(), "< 1 s"},
		{"idle node, resident memory", fmt.Sprintf("%.0f MB", mb), "< 80 MB"},
	}, err
}

// configured measures a node with 100,000 integrations, 1,000 of which get events.
func configured(ctx context.Context, n *node) ([]row, error) {
	v, err := startVendor(ctx, false)
	if err != nil {
		return nil, err
	}
	defer v.close()
	const integrations, active = 100_000, 1_000
	if err := n.connectMany(ctx, integrations, v.url); err != nil {
		return nil, err
	}
	if err := n.mapAll(ctx); err != nil {
		return nil, err
	}
	for round := range 10 {
		for i := range active {
			if err := n.publish(ctx, "s"+strconv.Itoa(i), "x", fmt.Sprintf("r%d-%d", round, i)); err != nil {
				return nil, err
			}
		}
	}
	if err := v.wait(ctx, 10*active); err != nil {
		return nil, err
	}
	mb, err := n.rss()
	return []row{{"100,000 integrations configured, 1,000 active, resident memory", fmt.Sprintf("%.0f MB", mb), "< 400 MB"}}, err
}

// dedupExpiry is the log's deduplication window, plus the time that an idle node needs to free the expired IDs.
const dedupExpiry = 13 * time.Minute

// backlog measures the memory and restart time of a node with a million pending deliveries for a vendor that is
// down.
func backlog(ctx context.Context, b *bench) ([]row, error) {
	n, v, err := b.sharedBy(1).connected(ctx, false)
	if err != nil {
		return nil, err
	}
	defer v.close()
	defer func() { _ = n.stop(context.WithoutCancel(ctx)) }()
	v.broken.Store(true)
	if err := n.connect(ctx, "stuck", v.url+"/stuck"); err != nil {
		return nil, err
	}
	if err := floodTo(ctx, many.clients, []*node{n}, "x", 1_000_000, func(_ context.Context, i int64) (supplier, lane string) {
		return "stuck", "l" + strconv.FormatInt(i%500, 10)
	}); err != nil {
		return nil, err
	}
	fresh, err := n.rss()
	if err != nil {
		return nil, err
	}
	wait := time.NewTimer(dedupExpiry)
	defer wait.Stop()
	select {
	case <-wait.C:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	old, err := n.rss()
	if err != nil {
		return nil, err
	}
	if err := n.Stop(ctx); err != nil {
		return nil, err
	}
	if err := n.restart(ctx, b); err != nil {
		return nil, err
	}
	after, err := n.rss()
	return []row{
		{"a million pending deliveries, resident memory", fmt.Sprintf("%.0f MB; %.0f MB right after publishing, %.0f MB after a restart", old, fresh, after), "< 300 MB"},
		{"restart to ready, with that backlog", n.up.Round(time.Millisecond).String(), "< 2 s"},
	}, err
}
