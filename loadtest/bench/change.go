package main

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"
)

// The product's main job: one change to a wedding reaches each of its suppliers.
const (
	changeSuppliers = 15  // of each wedding
	changeWeddings  = 300 // they share 150 suppliers
	changesPerTurn  = 900
	changesInFlight = 64
)

// change compares a node with the bare server, which syncs once and makes the same signed calls. A second node delivers
// the same number of events without facts.
func change(ctx context.Context, b *bench) ([]row, error) {
	broadcast := func(start startSide, body func(id string, wedding int) string) startSide {
		return func(ctx context.Context, s *side) error {
			err := start(ctx, s)
			for i, t := range s.targets {
				s.targets[i] = broadcasting{t, body}
			}
			return err
		}
	}
	message := func(id string, wedding int) string { return messageBody(id, "w"+strconv.Itoa(wedding)) }
	sides, stop, err := startSides(ctx, false,
		broadcast(b.withSuppliers, timelineBody), broadcast(syncedBare, timelineBody), broadcast(b.withSuppliers, message))
	defer stop()
	if err != nil {
		return nil, err
	}
	uses, err := takeTurns(sides, func(i, turn int) error { return sides[i].change(ctx, prefixOf(turn)) })
	if err != nil {
		return nil, err
	}
	var runs []windowResult
	for _, u := range uses {
		runs = append(runs, u.per(turns*changesPerTurn))
	}
	return []row{
		{fmt.Sprintf("one change to a wedding with %d suppliers: rate, CPU time per 1,000, memory", changeSuppliers), runs[0].String(), ""},
		{"  a bare server that syncs once and makes the same calls", runs[1].String(), ""},
		{"  the same deliveries without facts", runs[2].String(), ""},
		{"  the rate relative to the bare server", fmt.Sprintf("%.2f", runs[0].rate/runs[1].rate), ">= 0.5"},
		{"  the rate relative to deliveries without facts", fmt.Sprintf("%.2f", runs[0].rate/runs[2].rate), ">= 0.8"},
	}, nil
}

// withSuppliers starts a node on which each supplier has a CRM.
func (b *bench) withSuppliers(ctx context.Context, s *side) error {
	n, err := b.start(ctx)
	if err != nil {
		return err
	}
	s.targets = []target{n}
	if err := n.connectMany(ctx, 10*changeSuppliers, s.vendor.url); err != nil {
		return err
	}
	return n.mapAll(ctx)
}

// change publishes one turn's changes, and returns when the vendor has all their deliveries.
func (s *side) change(ctx context.Context, prefix string) error {
	room := make(chan struct{}, changesInFlight*changeSuppliers)
	s.vendor.release.Store(&room)
	defer s.vendor.release.Store(nil)
	end := s.vendor.taken.Load() + changesPerTurn*changeSuppliers
	var entering sync.Mutex
	err := floodTo(ctx, changesInFlight, s.targets, prefix, changesPerTurn, func(ctx context.Context, _ int64) (_, _ string) {
		entering.Lock()
		defer entering.Unlock()
		for range changeSuppliers {
			select {
			case room <- struct{}{}:
			case <-ctx.Done():
			}
		}
		return "", ""
	})
	if err != nil {
		return err
	}
	return s.vendor.wait(ctx, end)
}

// broadcasting is a target whose publishers send each event to all suppliers of a wedding.
type broadcasting struct {
	target
	body func(id string, wedding int) string
}

func (b broadcasting) publisher() (*publisher, error) {
	p, err := b.target.publisher()
	if err != nil {
		return nil, err
	}
	p.path, p.body = "/api/events", func(_, id string) string {
		n := numberIn(id) % changeWeddings
		channels := make([]string, changeSuppliers)
		for i := range channels { // one of ten suppliers for each role
			channels[i] = fmt.Sprintf(`"supplier:dashboard:s%d:x"`, 10*i+(n+i*(n/10))%10)
		}
		return `{"channels":[` + strings.Join(channels, ",") + "]," + b.body(id, n)[1:]
	}
	return p, nil
}
