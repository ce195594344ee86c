package actors

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
)

const (
	// endingsEvery is how long deliveries that arrived are collected before their records are written: one behind the other, they
	// wake fewer goroutines. What a node that is killed has not written is made again.
	endingsEvery  = 10 * time.Millisecond
	endingsAtOnce = 256
)

// endings are direct deliveries that arrived and whose records are not in the log yet. Their lanes go on meanwhile; their events
// stay open.
type endings struct {
	sys     *System
	writing chan struct{} // holds one while some are written
	wake    chan struct{}

	mu      sync.Mutex
	waiting []ending
	tried   int // so many of the first may have been written together: they must be again, for the log to know them
}

func newEndings(sys *System) *endings {
	return &endings{sys: sys, writing: make(chan struct{}, 1), wake: make(chan struct{}, 1)}
}

func (l *endings) add(e ...ending) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.waiting) == 0 {
		l.rouse()
	}
	l.waiting = append(l.waiting, e...)
}

// again has all be written before others, the first ones together as they were.
func (l *endings) again(all []ending, tried int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.waiting, l.tried = append(all, l.waiting...), tried
	l.rouse()
}

func (l *endings) rouse() {
	select {
	case l.wake <- struct{}{}:
	default:
	}
}

// run writes what is added, until ctx ends.
func (l *endings) run(ctx context.Context) {
	for {
		select {
		case <-l.wake:
		case <-ctx.Done():
			return
		}
		if !pause(ctx, endingsEvery) {
			return
		}
		l.write(ctx)
	}
}

// write writes what there is, of all shards. Where ctx ends first, the rest is written later.
func (l *endings) write(ctx context.Context) {
	select {
	case l.writing <- struct{}{}:
		defer func() { <-l.writing }()
	case <-ctx.Done():
		return
	}
	l.mu.Lock()
	all, tried := l.waiting, l.tried
	l.waiting, l.tried = nil, 0
	l.mu.Unlock()
	for all = stillOurs(all); len(all) > 0; tried = 0 {
		some := all[:cmp.Or(tried, min(len(all), endingsAtOnce))]
		err := l.record(ctx, some)
		if errors.Is(err, journal.ErrLost) {
			for _, e := range some {
				e.direct.at.own.unrecorded.Store(true)
			}
			all = stillOurs(all)
			continue
		}
		if err != nil {
			l.again(all, len(some))
			return
		}
		all = all[len(some):]
		for _, e := range some {
			_ = l.sys.persist(ctx, "finishing a delivery", func(context.Context) error { return l.sys.directs.end(e.direct) })
			l.sys.writer.Finished(e.record)
		}
	}
}

// stillOurs leaves out the endings of shards whose records were given up. If a later one of a lane were recorded, the next owner would
// repeat only the earlier one, and the vendor would end with that.
func stillOurs(all []ending) []ending {
	return slices.DeleteFunc(all, func(e ending) bool { return e.direct.at.own.unrecorded.Load() })
}

// record fails with ctx, or with journal.ErrLost where the log refuses the records and their shards have moved. The next owners make
// these deliveries again and record them: written later than the log knows repetitions, they would count twice.
func (l *endings) record(ctx context.Context, some []ending) error {
	records := make([]*event.Record, len(some))
	for i, e := range some {
		l.sys.erased.Anonymize(e.record)
		records[i] = &event.Record{V: event.Version, Node: l.sys.cfg.Node, Delivery: e.record}
	}
	return l.sys.persist(ctx, "recording deliveries", func(ctx context.Context) error {
		var err error
		if records, err = l.sys.cfg.Journal.RecordDeliveries(ctx, records); err == nil || ctx.Err() != nil {
			return err
		}
		moved := true
		for _, e := range some {
			l.sys.noteFull(e.delivery.Integration, err)
			moved = moved && e.direct.at.own.over()
		}
		if moved {
			return journal.ErrLost
		}
		return err
	})
}
