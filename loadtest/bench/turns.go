package main

import (
	"context"
	"strconv"
	"time"
)

// A machine's speed varies from minute to minute. Setups under comparison therefore start together and take
// short turns under load.

const turns = 5

// target takes events by HTTP and delivers them to a vendor.
type target interface {
	publisher() (*publisher, error)
	cpu() (time.Duration, error)
	rss() (float64, error)
	stop(ctx context.Context) error
}

// side is one setup in a comparison: a server or a cluster, with its own vendor.
type side struct {
	targets []target
	vendor  *vendor
}

// startSide starts a side's targets. Even on error, it records the targets that it started.
type startSide func(ctx context.Context, s *side) error

// startSides starts all sides. The caller must call stop, even after an error.
func startSides(ctx context.Context, note bool, starts ...startSide) (sides []*side, stop func(), err error) {
	stop = func() {
		for _, s := range sides {
			for _, t := range s.targets {
				_ = t.stop(context.WithoutCancel(ctx))
			}
			s.vendor.close()
		}
	}
	for _, start := range starts {
		v, err := startVendor(ctx, note)
		if err != nil {
			return sides, stop, err
		}
		sides = append(sides, &side{vendor: v})
		if err := start(ctx, sides[len(sides)-1]); err != nil {
			return sides, stop, err
		}
	}
	return sides, stop, nil
}

// one starts a single node with the given number of integrations. Each channel is routed to one of them.
func (b *bench) one(integrations int, flags ...string) startSide {
	return func(ctx context.Context, s *side) error {
		n, err := b.sharedBy(integrations).start(ctx, flags...)
		if err != nil {
			return err
		}
		s.targets = []target{n}
		return n.connectWebhooks(ctx, s.vendor, integrations)
	}
}

// three starts a three-node cluster with the given number of integrations.
func (b *bench) three(integrations int) startSide {
	return func(ctx context.Context, s *side) error {
		t, err := b.sharedBy(integrations).startTrio(ctx)
		if err != nil {
			return err
		}
		s.targets = []target{t[0], t[1], t[2]}
		return t[0].connectWebhooks(ctx, s.vendor, integrations)
	}
}

// syncedBare starts the baseline for a node with the default settings, which syncs before it responds.
func syncedBare(ctx context.Context, s *side) error { return s.addBare(ctx, true) }

// unsyncedBare starts the baseline for a node with log.syncAlways=false.
func unsyncedBare(ctx context.Context, s *side) error { return s.addBare(ctx, false) }

func (s *side) addBare(ctx context.Context, synced bool) error {
	server, err := startBare(ctx, s.vendor.url, synced)
	if server != nil {
		s.targets = []target{server}
	}
	return err
}

// use is a side's total resource use over its turns.
type use struct {
	took, cpu time.Duration
	rss       float64 // MB, the maximum after any turn
}

func (u use) processors() float64 { return u.cpu.Seconds() / u.took.Seconds() }

// takeTurns runs load on each side in turn, for several rounds. Turn 0 is a warm-up and is not measured.
func takeTurns(sides []*side, load func(side, turn int) error) ([]use, error) {
	uses := make([]use, len(sides))
	for turn := range 1 + turns {
		for i, s := range sides {
			before, err := allCPU(s.targets)
			if err != nil {
				return nil, err
			}
			begun := time.Now()
			if err := load(i, turn); err != nil {
				return nil, err
			}
			took := time.Since(begun)
			after, err := allCPU(s.targets)
			if err != nil {
				return nil, err
			}
			rss, err := largest(s.targets)
			if err != nil {
				return nil, err
			}
			if u := &uses[i]; turn > 0 {
				*u = use{u.took + took, u.cpu + after - before, max(u.rss, rss)}
			}
		}
	}
	return uses, nil
}

// prefixOf returns the ID prefix for a turn's events.
func prefixOf(turn int) string { return "t" + strconv.Itoa(turn) + "-" }

// allCPU returns the targets' total CPU time.
func allCPU[T target](targets []T) (sum time.Duration, err error) {
	for _, t := range targets {
		used, err := t.cpu()
		if err != nil {
			return 0, err
		}
		sum += used
	}
	return sum, nil
}

// largest returns the highest resident memory of any target, in MB.
func largest[T target](targets []T) (most float64, err error) {
	for _, t := range targets {
		mb, err := t.rss()
		if err != nil {
			return 0, err
		}
		most = max(most, mb)
	}
	return most, nil
}
