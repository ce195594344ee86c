package main

import (
	"fmt"
	"time"
)

const (
	roomSize  = 9  // clients on each channel
	roomLinks = 64 // concurrent publishers
	// In each turn, every room gets floodEvents events as fast as possible, and then pacedEvents at a rate of one a
	// second.
	floodEvents, pacedEvents = 8, 1
)

// rooms measures many channels with a few clients each. With -before, the two builds take turns. Each turn measures the
// rate under full load, and then the latency under a steady load.
func rooms(b *bench) []row {
	builds, channel := []*bench{b}, numbered("bench:room:", b.rooms)
	if b.before != "" {
		builds = append(builds, b.earlier())
	}
	kb, sides, uses := make([]float64, len(builds)), make([]*audience, len(builds)), make([]use, len(builds))
	for i, build := range builds {
		kb[i] = build.clientMemory(b.rooms, roomSize, channel, 0)
		sides[i] = build.start().subscribe(b.rooms, roomSize, channel, nil).withPublishers(roomLinks)
	}
	for turn := range 1 + turns {
		for i, a := range sides {
			if u := useOf([]target{a.node.target()}, func() { a.flood(floodEvents*b.rooms, 2*b.rooms) }); turn > 0 {
				uses[i] = uses[i].plus(u)
				a.pace(pacedEvents*b.rooms, time.Second/time.Duration(b.rooms))
			}
		}
	}
	result := func(i int) string {
		messages, u := float64(turns*floodEvents*b.rooms*roomSize), uses[i]
		return fmt.Sprintf("%.0f messages/s, %.1f µs, %.1f ms, %.1f KB", messages/u.took.Seconds(), float64(u.cpu.Microseconds())/messages, sides[i].latency(99), kb[i])
	}
	what := fmt.Sprintf("edge: %d channels x %d clients: rate, CPU time per message, p99 at %[1]d events/s, memory per client", b.rooms, roomSize)
	rows := []row{{what, result(0), "<= 13 KB"}}
	if len(sides) > 1 {
		relative := fmt.Sprintf("%.2f, %.2f", uses[1].took.Seconds()/uses[0].took.Seconds(), uses[0].cpu.Seconds()/uses[1].cpu.Seconds())
		rows = append(rows, row{"  the earlier build", result(1), ""}, row{"  the rate and CPU time relative to the earlier build", relative, ""})
	}
	return rows
}
