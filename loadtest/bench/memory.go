package main

import (
	"fmt"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// idle measures the startup time and memory of an idle node.
func idle(n *node) []row {
	n.Sleep(5 * time.Second) // until the garbage from startup has been released
	return []row{
		{"start to ready, empty store", n.up.Round(time.Millisecond).String(), "< 1 s"},
		{"idle node, resident memory", fmt.Sprintf("%.0f MB", n.rss()), "< 80 MB"},
	}
}

// configured measures a node with 100,000 integrations, 1,000 of which get events.
func configured(n *node) []row {
	const integrations, active = 100_000, 1_000
	v := n.startVendor()
	n.connectAll(v, integrations)
	for round := range 10 {
		for i := range active {
			n.publish("s"+strconv.Itoa(i), "x", fmt.Sprintf("r%d-%d", round, i))
		}
	}
	must.Do(v.taken.await(n.Ctx, 10*active))
	return []row{{"100,000 integrations configured, 1,000 active, resident memory", fmt.Sprintf("%.0f MB", n.rss()), "< 400 MB"}}
}

// dedupExpiry is the log's deduplication window, plus the time that an idle node needs to free the expired IDs.
const dedupExpiry = 13 * time.Minute

// backlog measures the memory and restart time of a node with a million pending deliveries for a vendor that is
// down.
func backlog(b *bench) []row {
	v, n := b.startVendor(), b.sharedBy(1).start()
	n.pileUp(v, 1_000_000)
	fresh := n.rss()
	b.Sleep(dedupExpiry)
	old := n.rss()
	must.Do(n.Stop(b.Ctx))
	n.restart()
	return []row{
		{"a million pending deliveries, resident memory", fmt.Sprintf("%.0f MB; %.0f MB right after publishing, %.0f MB after a restart", old, fresh, n.rss()), "< 300 MB"},
		{"restart to ready, with that backlog", n.up.Round(time.Millisecond).String(), "< 2 s"},
	}
}
