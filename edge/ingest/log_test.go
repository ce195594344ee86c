package ingest_test

import (
	"bytes"
	"context"
	"sync"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/ingest"
)

// memoryLog is a fake journal that records the appended events.
type memoryLog struct {
	mu     sync.Mutex
	events []event.Event
	ids    map[string]uint64
	err    error
}

func (l *memoryLog) Append(_ context.Context, ev *event.Event) (journal.Appended, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.err != nil {
		return journal.Appended{}, l.err
	}
	if seq, ok := l.ids[ev.DedupKey()]; ok {
		return journal.Appended{Seq: seq, Duplicate: true}, nil
	}
	kept := *ev
	kept.Payload = bytes.Clone(ev.Payload)
	l.events = append(l.events, kept)
	if l.ids == nil {
		l.ids = map[string]uint64{}
	}
	l.ids[ev.DedupKey()] = uint64(len(l.events))
	return journal.Appended{Seq: uint64(len(l.events))}, nil
}

func (l *memoryLog) AppendAll(ctx context.Context, events []*event.Event) ([]journal.Appended, error) {
	return appendEach(ctx, l, events)
}

// appendEach implements AppendAll with a fake log's Append.
func appendEach(ctx context.Context, log ingest.Appender, events []*event.Event) (stored []journal.Appended, err error) {
	for _, ev := range events {
		at, err := log.Append(ctx, ev)
		if err != nil {
			return stored, err
		}
		stored = append(stored, at)
	}
	return stored, nil
}

func (l *memoryLog) all() []event.Event {
	l.mu.Lock()
	defer l.mu.Unlock()
	return append([]event.Event(nil), l.events...)
}

// nowhere accepts and discards every event.
type nowhere struct{}

func (nowhere) Append(context.Context, *event.Event) (journal.Appended, error) {
	return journal.Appended{Seq: 1}, nil
}

func (l nowhere) AppendAll(ctx context.Context, events []*event.Event) ([]journal.Appended, error) {
	return appendEach(ctx, l, events)
}
