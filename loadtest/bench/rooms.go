package main

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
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
	node       *node
	rooms      int
	clients    *audience
	publishers *wsPublishers
	start      time.Time         // the origin of the times in events
	timing     atomic.Bool       // the clients record latencies
	latencies  [][]time.Duration // by client

	kb        float64 // per client
	took, cpu time.Duration
}

// rooms measures many channels with a few clients each. With -before, the two builds take turns.
func rooms(ctx context.Context, b *bench) ([]row, error) {
	builds := []*bench{b}
	if b.before != "" {
		old, err := b.earlier(ctx)
		if err != nil {
			return nil, err
		}
		builds = append(builds, old)
	}
	var sides []*roomSide
	for _, build := range builds {
		s := &roomSide{rooms: b.rooms, start: time.Now()}
		var err error
		if s.kb, err = roomMemory(ctx, *build, b.rooms); err != nil {
			return nil, err
		}
		defer s.close(context.WithoutCancel(ctx)) //nolint:gocritic // all sides must stay open for the turns below
		if err := s.open(ctx, build); err != nil {
			return nil, err
		}
		sides = append(sides, s)
	}
	for turn := range 1 + turns {
		for _, s := range sides {
			if err := s.turn(ctx, turn > 0); err != nil {
				return nil, err
			}
		}
	}
	what := fmt.Sprintf("edge: %d channels x %d clients: rate, CPU time per message, p99 at %[1]d events/s, memory per client", b.rooms, roomSize)
	rows := []row{{what, sides[0].String(), "<= 13 KB"}}
	if len(sides) > 1 {
		now, old := sides[0], sides[1]
		rows = append(rows, row{"  the earlier build", old.String(), ""}, row{
			"  the rate and CPU time relative to the earlier build",
			fmt.Sprintf("%.2f, %.2f", old.took.Seconds()/now.took.Seconds(), now.cpu.Seconds()/old.cpu.Seconds()), "",
		})
	}
	return rows, nil
}

// roomMemory returns the resident memory per client in KB. Like room, it runs its node with a lower GOGC.
func roomMemory(ctx context.Context, b bench, rooms int) (float64, error) {
	b.env = []string{"GOGC=50"}
	n, err := b.start(ctx)
	if err != nil {
		return 0, err
	}
	defer func() { _ = n.stop(context.WithoutCancel(ctx)) }()
	empty, err := n.rss()
	if err != nil {
		return 0, err
	}
	a := newAudience(n.address(), rooms*roomSize, rooms, (&roomSide{rooms: rooms}).channel, nil)
	defer closeAll(a.all)
	if err := connectAll(ctx, a.all); err != nil {
		return 0, err
	}
	full, err := n.rss()
	return (full - empty) * 1024 / float64(len(a.all)), err
}

func (s *roomSide) channel(i int) string { return "bench:room:" + strconv.Itoa(i%s.rooms) }

// open starts the node and connects its clients. The caller must call close, even after an error.
func (s *roomSide) open(ctx context.Context, b *bench) (err error) {
	if s.node, err = b.start(ctx); err != nil {
		return err
	}
	s.latencies = make([][]time.Duration, s.rooms*roomSize)
	s.clients = newAudience(s.node.address(), len(s.latencies), s.rooms, s.channel, func(i int, push []byte) {
		if s.timing.Load() {
			s.latencies[i] = append(s.latencies[i], time.Since(s.start)-sentAt(push))
		}
	})
	if err := connectAll(ctx, s.clients.all); err != nil {
		return err
	}
	s.publishers, err = newWSPublishers(ctx, s.node.address(), roomLinks)
	return err
}

// sentAt returns the time in the "at" field of a push's payload.
func sentAt(push []byte) time.Duration {
	_, text, _ := bytes.Cut(push, []byte(`"payload":{"at":`))
	text, _, _ = bytes.Cut(text, []byte(","))
	at, _ := strconv.ParseInt(string(text), 10, 64)
	return time.Duration(at)
}

func (s *roomSide) close(ctx context.Context) {
	if s.publishers != nil {
		s.publishers.close()
	}
	if s.node != nil {
		closeAll(s.clients.all)
		_ = s.node.stop(ctx)
	}
}

// turn measures the rate under full load, and then the latency under a steady load.
func (s *roomSide) turn(ctx context.Context, measured bool) error {
	before, err := s.node.cpu()
	if err != nil {
		return err
	}
	s.clients.received.Store(0)
	begun := time.Now()
	channel := func(i int64) string { return s.channel(int(i)) }
	if err := s.publishers.flood(ctx, int64(floodEvents*s.rooms), int64(2*s.rooms), channel, s.clients); err != nil {
		return err
	}
	took := time.Since(begun)
	after, err := s.node.cpu()
	if err != nil || !measured {
		return err
	}
	s.took, s.cpu = s.took+took, s.cpu+after-before
	if err := s.pace(ctx); err != nil {
		return err
	}
	if err := s.clients.wrong.Load(); err != nil {
		return *err
	}
	return nil
}

// pace publishes on a schedule. The clients measure latency from each event's scheduled time.
func (s *roomSide) pace(ctx context.Context) error {
	s.clients.received.Store(0)
	s.timing.Store(true)
	defer s.timing.Store(false)
	events, gap, begun := pacedEvents*s.rooms, time.Second/time.Duration(s.rooms), time.Now()
	g, gctx := errgroup.WithContext(ctx)
	for link := range roomLinks {
		g.Go(func() error {
			for i := link; i < events; i += roomLinks {
				at := begun.Add(time.Duration(i) * gap)
				wait(time.Until(at))
				if err := s.publishers.publish(gctx, link, s.channel(i), fmt.Sprintf(`"at":%d,%s`, at.Sub(s.start), frame256)); err != nil {
					return err
				}
			}
			return nil
		})
	}
	if err := g.Wait(); err != nil {
		return err
	}
	return s.clients.await(ctx, int64(events))
}

func (s *roomSide) String() string {
	messages := float64(turns * floodEvents * s.rooms * roomSize)
	all := slices.Concat(s.latencies...)
	slices.Sort(all)
	return fmt.Sprintf("%.0f messages/s, %.1f µs, %.1f ms, %.1f KB",
		messages/s.took.Seconds(), float64(s.cpu.Microseconds())/messages, all[(len(all)-1)*99/100].Seconds()*1000, s.kb)
}
