package journal

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/actors/event"
)

// Selection says what is to be erased.
type Selection struct {
	Event    func(*event.Event) bool    // called with its sequence
	Delivery func(*event.Delivery) bool // also of dead letters, beside their events
	Client   func(id string, at time.Time) bool
	Record   func(*event.Record) bool // called in the order of the log, and again with a receipt that came before its delivery; nil: records stay
	// Found is told of all that is selected, as the log has it. The kinds are those of Erased. nil: nobody is.
	Found func(kind string, data []byte)
}

// Erased counts what was erased, or is there to be.
type Erased struct {
	Events      int `json:"events"`
	Deliveries  int `json:"deliveries"` // that waited
	DeadLetters int `json:"deadLetters"`
	Clients     int `json:"clients"` // what is remembered of a client's profile at an integration, and its part in a sync
	Records     int `json:"records"`
}

// Sum is how much it is in all.
func (e Erased) Sum() int { return e.Events + e.Deliveries + e.DeadLetters + e.Clients + e.Records }

// Add counts more.
func (e *Erased) Add(more Erased) {
	e.Events += more.Events
	e.Deliveries += more.Deliveries
	e.DeadLetters += more.DeadLetters
	e.Clients += more.Clients
	e.Records += more.Records
}

// Erase overwrites and deletes the events, the deliveries that wait, the dead letters, what is remembered of
// clients, and the records, where they are selected, or only counts them. It reads all that the log holds of
// these, page by page. The events go last, and of each kind the newest first, so that what tells that others belong
// to it is there until they are gone: after an error, or a crash, some are gone; call it again.
func (j *Journal) Erase(ctx context.Context, s Selection, only bool) (Erased, error) {
	var e Erased
	if s.Record != nil {
		var err error
		if e.Records, err = j.eraseRecords(ctx, s, only); err != nil {
			return e, j.fail("erasing from "+streamRecords, err)
		}
	}
	for _, part := range []struct {
		stream, subject, kind string
		count                 *int
		selects               func(seq uint64, data []byte) bool
	}{
		{streamWork, "dl.>", "deliveries", &e.Deliveries, s.work},
		{streamWork, "park.>", "deliveries", &e.Deliveries, s.work},
		{streamWork, "wait.>", "deliveries", &e.Deliveries, s.work},
		{streamDead, "dead.>", "deadLetters", &e.DeadLetters, s.letter},
		{streamOf(bucketClients), keysOf(bucketClients), "clients", &e.Clients, s.client},
		{streamOf(bucketSyncs), keysOf(bucketSyncs), "clients", &e.Clients, s.client},
		{streamEvents, "ev.>", "events", &e.Events, s.event},
	} {
		n, err := j.erase(ctx, part.stream, part.subject, func(m *jetstream.RawStreamMsg) bool {
			selected := part.selects(m.Sequence, m.Data)
			if selected && s.Found != nil {
				s.Found(part.kind, m.Data)
			}
			return selected
		}, only)
		*part.count += n
		if err != nil {
			return e, j.fail("erasing from "+part.stream, err)
		}
	}
	return e, nil
}

// EachEvent calls found with every event of the log, with its sequence, oldest first.
func (j *Journal) EachEvent(ctx context.Context, found func(*event.Event)) error {
	s := Selection{Event: func(ev *event.Event) bool { found(ev); return false }}
	_, err := j.erase(ctx, streamEvents, "ev.>", func(m *jetstream.RawStreamMsg) bool { return s.event(m.Sequence, m.Data) }, true)
	return j.fail("reading events", err)
}

func (s Selection) event(seq uint64, data []byte) bool {
	ev, err := decodeEvent(data)
	if err != nil {
		return false
	}
	ev.Seq = seq
	return s.Event(ev)
}

func (s Selection) letter(_ uint64, data []byte) bool {
	l, err := decodeLetter(data)
	if err != nil {
		return false
	}
	l.Event.Seq = l.EventSeq
	return s.Delivery(&l.Delivery) || s.Event(&l.Event)
}

func (s Selection) work(_ uint64, data []byte) bool {
	d, err := decodeDelivery(data)
	return err == nil && s.Delivery(d)
}

// client selects by what Client and Synced have in common.
func (s Selection) client(_ uint64, data []byte) bool {
	var c Client
	return json.Unmarshal(data, &c) == nil && c.ID != "" && s.Client(c.ID, c.At)
}

func (j *Journal) erase(ctx context.Context, name, subject string, selects func(*jetstream.RawStreamMsg) bool, only bool) (int, error) {
	var found []uint64
	err := j.scan(ctx, name, subject, 0, 1<<62, func(m *jetstream.RawStreamMsg) {
		if selects(m) {
			found = append(found, m.Sequence)
		}
	})
	if err != nil || only {
		return len(found), err
	}
	if name == streamEvents && j.Alone() {
		j.acked.erased(found)
	}
	for i := range found {
		if err := j.removeAs(ctx, name, found[len(found)-1-i], overwrite); err != nil {
			return i, fmt.Errorf("after %d of %d: %w", i, len(found), err)
		}
	}
	return len(found), nil
}
