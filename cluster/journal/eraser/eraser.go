// Package eraser finds a person's data in the log, and overwrites it. It has no state.
package eraser

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/clientsync"
	"github.com/wedsync/wedsync/cluster/journal/internal/disksync"
	"github.com/wedsync/wedsync/cluster/journal/internal/durability"
	"github.com/wedsync/wedsync/cluster/journal/internal/evsubject"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/internal/space"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/recordlog"
	"github.com/wedsync/wedsync/cluster/journal/scheduled"
)

// Eraser erases data from all streams except the wedding streams. It is safe for concurrent use.
type Eraser struct {
	Jet       *jsclient.Client
	Space     *space.Manager
	Syncer    *durability.Syncer
	Scheduled *scheduled.Store
	Records   *recordlog.RecordStore
	Forget    func(seqs []uint64) // is called before events are erased
}

// Selection selects the data to erase.
type Selection struct {
	Event    func(*event.Event) bool    // the event's Seq is set
	Delivery func(*event.Delivery) bool // also called for dead letters, as is Event
	Client   func(id string, at time.Time) bool
	Record   func(*event.Record) bool // called in log order, and again for a receipt that precedes its delivery; nil keeps all records
	// Found, if not nil, receives the stored bytes of every selected item. kind is a JSON field name of Erased.
	Found func(kind string, data []byte)
}

// Erased counts the items that were erased or, in a dry run, would be.
type Erased struct {
	Events      int `json:"events"`
	Deliveries  int `json:"deliveries"` // pending deliveries
	DeadLetters int `json:"deadLetters"`
	Clients     int `json:"clients"` // client sync states and sync results
	Records     int `json:"records"`
}

// Sum returns the total of all counts.
func (e Erased) Sum() int { return e.Events + e.Deliveries + e.DeadLetters + e.Clients + e.Records }

// Add adds the counts of more to e.
func (e *Erased) Add(more Erased) {
	e.Events += more.Events
	e.Deliveries += more.Deliveries
	e.DeadLetters += more.DeadLetters
	e.Clients += more.Clients
	e.Records += more.Records
}

// Erase overwrites and deletes the selected events, pending deliveries, dead letters, client sync data and
// records. If only is true, it just counts them. It scans all such data in the log, page by page.
//
// After an error or a crash, some items remain; call Erase again. This works because Erase deletes events last
// and each kind newest first, so an item that identifies other items outlives them.
func (er *Eraser) Erase(ctx context.Context, s Selection, only bool) (Erased, error) {
	var e Erased
	if s.Record != nil {
		var err error
		if e.Records, err = er.eraseRecords(ctx, s, only); err != nil {
			return e, er.Jet.Fail("erasing from "+layout.Records, err)
		}
	}
	for _, part := range []struct {
		stream, subject, kind string
		count                 *int
		selects               func(seq uint64, data []byte) bool
	}{
		{layout.Work, ">", "deliveries", &e.Deliveries, s.work}, // in one scan, because deliveries move between subjects
		{layout.Dead, "dead.>", "deadLetters", &e.DeadLetters, s.letter},
		{layout.StreamOf(layout.BucketClients), layout.KeysOf(layout.BucketClients), "clients", &e.Clients, s.client},
		{layout.StreamOf(layout.BucketSyncs), layout.KeysOf(layout.BucketSyncs), "clients", &e.Clients, s.client},
		{layout.Events, "ev.>", "events", &e.Events, s.event},
		{layout.Work, layout.CopyPrefix + "*", "events", &e.Events, s.event}, // after the events, which may be moving here
	} {
		n, err := er.erase(ctx, part.stream, part.subject, func(m *jetstream.RawStreamMsg) bool {
			selected := part.selects(cmp.Or(layout.CopiedEvent(m.Subject), m.Sequence), m.Data)
			if selected && s.Found != nil {
				s.Found(part.kind, m.Data)
			}
			return selected
		}, only)
		*part.count += n
		if err != nil {
			return e, er.Jet.Fail("erasing from "+part.stream, err)
		}
	}
	return e, nil
}

// EachEvent calls found for every stored event, oldest first, and then for the removed events that pending
// deliveries need. The event's Seq is set.
func (er *Eraser) EachEvent(ctx context.Context, found func(*event.Event)) error {
	s := Selection{Event: func(ev *event.Event) bool { found(ev); return false }}
	visit := func(m *jetstream.RawStreamMsg) { s.event(cmp.Or(layout.CopiedEvent(m.Subject), m.Sequence), m.Data) }
	err := er.Jet.Scan(ctx, layout.Events, "ev.>", 0, 1<<62, visit)
	if err == nil {
		err = er.Jet.Scan(ctx, layout.Work, layout.CopyPrefix+"*", 0, 1<<62, visit)
	}
	return er.Jet.Fail("reading events", err)
}

func (s Selection) event(seq uint64, data []byte) bool {
	ev, err := layout.DecodeEvent(data)
	if err != nil {
		return false
	}
	ev.Seq = seq
	return s.Event(ev)
}

func (s Selection) letter(_ uint64, data []byte) bool {
	l, err := layout.DecodeLetter(data)
	if err != nil {
		return false
	}
	l.Event.Seq = l.EventSeq
	return s.Delivery(&l.Delivery) || s.Event(&l.Event)
}

func (s Selection) work(_ uint64, data []byte) bool {
	d, err := layout.DecodeDelivery(data)
	return err == nil && s.Delivery(d)
}

// client selects both Client and Synced entries, using the fields that they have in common.
func (s Selection) client(_ uint64, data []byte) bool {
	var c clientsync.Client
	return json.Unmarshal(data, &c) == nil && c.ID != "" && s.Client(c.ID, c.At)
}

func (er *Eraser) erase(ctx context.Context, name, subject string, selects func(*jetstream.RawStreamMsg) bool, only bool) (int, error) {
	var found []uint64
	affected := map[int]bool{} // the shards of the selected scheduled deliveries
	err := er.Jet.Scan(ctx, name, subject, 0, 1<<62, func(m *jetstream.RawStreamMsg) {
		if !selects(m) {
			return
		}
		if found = append(found, m.Sequence); strings.HasPrefix(m.Subject, "wait.") {
			affected[evsubject.Shard(m.Subject)] = true
		}
	})
	if err != nil || only {
		return len(found), err
	}
	defer er.Scheduled.NoticeErased(affected)
	if name == layout.Events && len(found) > 0 {
		er.Forget(found)
	}
	for i := range found {
		if err := er.Space.RemoveAs(ctx, name, found[len(found)-1-i], space.Overwrite); err != nil {
			return i, fmt.Errorf("after %d of %d: %w", i, len(found), err)
		}
	}
	return len(found), er.Syncer.Stream(ctx, name, disksync.All)
}
