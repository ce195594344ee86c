package main

import (
	"context"
	"strconv"
	"time"
)

// A machine's speed changes from one minute to the next. So what is compared is started together, and gets its load in short turns.

const turns = 5

// target takes events by HTTP and delivers them to a vendor.
type target interface {
	publisher() (*publisher, error)
	cpu() (time.Duration, error)
	rss() (float64, error)
	stop(ctx context.Context) error
}

// side is one of those that are compared: a server or a cluster, with a vendor of its own.
type side struct {
	targets []target
	vendor  *vendor
}

// startSide starts the targets of a side, which call its vendor. Also with an error, it leaves in the side what it has started.
type startSide func(ctx context.Context, s *side) error

// startSides starts all. stop is to be called also after an error.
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

// one is a node whose channels' events go to so many integrations, each to one of them.
func (b *bench) one(integrations int) startSide {
	return func(ctx context.Context, s *side) error {
		n, err := b.start(ctx)
		if err != nil {
			return err
		}
		s.targets = []target{n}
		return n.connectWebhooks(ctx, s.vendor, integrations)
	}
}

// three is a cluster of three nodes with so many integrations.
func (b *bench) three(integrations int) startSide {
	return func(ctx context.Context, s *side) error {
		t, err := b.startTrio(ctx)
		if err != nil {
			return err
		}
		s.targets = []target{t[0], t[1], t[2]}
		return t[0].connectWebhooks(ctx, s.vendor, integrations)
	}
}

func bareSide(ctx context.Context, s *side) error {
	server, err := startBare(ctx, s.vendor.url)
	if server != nil {
		s.targets = []target{server}
	}
	return err
}

// use is what a side's turns took together.
type use struct {
	took, cpu time.Duration
	rss       float64 // MB, the most after any turn
}

func (u use) processors() float64 { return u.cpu.Seconds() / u.took.Seconds() }

// takeTurns loads one side after the other, again and again. Turn 0 warms them up, and does not count.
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

// prefixOf begins the ids of a turn's events.
func prefixOf(turn int) string { return "t" + strconv.Itoa(turn) + "-" }

// allCPU is the processor time that the targets have used together.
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

// largest is the resident memory of the target that has most, in MB.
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
