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

// roomSide is a node with its clients, and the totals of its measured turns.
type roomSide struct {
	*audience
	rooms      int
	publishers *wsPublishers

	kb  float64 // per client
	use use
}

// rooms measures many channels with a few clients each. With -before, the two builds take turns.
func rooms(b *bench) []row {
	builds := []*bench{b}
	if b.before != "" {
		builds = append(builds, b.earlier())
	}
	channel := numbered("bench:room:", b.rooms)
	var sides []*roomSide
	for _, build := range builds {
		s := &roomSide{rooms: b.rooms, kb: build.clientMemory(b.rooms, roomSize, channel, 0)}
		n := build.start()
		s.audience, s.publishers = n.subscribe(b.rooms, roomSize, channel, nil), n.wsPublishers(roomLinks)
		b.Cleanup(s.publishers.close)
		sides = append(sides, s)
	}
	for turn := range 1 + turns {
		for _, s := range sides {
			s.turn(turn > 0)
		}
	}
	what := fmt.Sprintf("edge: %d channels x %d clients: rate, CPU time per message, p99 at %[1]d events/s, memory per client", b.rooms, roomSize)
	rows := []row{{what, sides[0].String(), "<= 13 KB"}}
	if len(sides) > 1 {
		now, old := sides[0].use, sides[1].use
		rows = append(rows, row{"  the earlier build", sides[1].String(), ""}, row{
			"  the rate and CPU time relative to the earlier build",
			fmt.Sprintf("%.2f, %.2f", old.took.Seconds()/now.took.Seconds(), now.cpu.Seconds()/old.cpu.Seconds()), "",
		})
	}
	return rows
}

// turn measures the rate under full load, and then the latency under a steady load.
func (s *roomSide) turn(measured bool) {
	u := useOf([]target{s.node.target()}, func() { s.flood(s.publishers, floodEvents*s.rooms, 2*s.rooms) })
	if measured {
		s.use = s.use.plus(u)
		s.pace(s.publishers, pacedEvents*s.rooms, time.Second/time.Duration(s.rooms))
	}
}

func (s *roomSide) String() string {
	messages := float64(turns * floodEvents * s.rooms * roomSize)
	return fmt.Sprintf("%.0f messages/s, %.1f µs, %.1f ms, %.1f KB", messages/s.use.took.Seconds(), float64(s.use.cpu.Microseconds())/messages, s.latency(99), s.kb)
}
