package main

import (
	"fmt"
	"os"
	"sync/atomic"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// profileSeconds is the length of the CPU profile. It must be shorter than the timeout of a node's client.
const profileSeconds = 45

// profile writes the CPU profile with which releases are optimized. The node delivers changes and notes in turns, and
// sends events to subscribers.
func profile(b *bench) []row {
	if b.profile == "" {
		must.Failf("name the file with -profile, or run \"make profile\"")
	}
	n := b.start()
	s := b.spread(150, 20, n)
	send := func(body func(string, int) string, turn, count int) {
		b.flow(broadcasting(s, body), prefixOf(turn), count, changesInFlight, changeSuppliers)
	}
	send(timelineBody, 0, changeWeddings)
	room := n.subscribe(1, 200, oneChannel, nil).withPublishers(16)
	var data string
	var recorded atomic.Bool
	b.Together(func() {
		defer recorded.Store(true)
		data = n.get(fmt.Sprint("/api/debug/pprof/profile?seconds=", profileSeconds))
	}, func() {
		for turn := 1; !recorded.Load(); turn += 2 {
			send(noteBody, turn, changeWeddings)
			send(timelineBody, turn+1, changesPerTurn)
			room.flood(1000, 128)
		}
	})
	must.Do(os.WriteFile(b.profile, []byte(data), 0o600))
	return []row{{"the CPU profile in " + b.profile, fmt.Sprintf("%d kB", len(data)/1000), ""}}
}
