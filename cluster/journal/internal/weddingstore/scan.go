package weddingstore

import (
	"cmp"
	"context"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
)

// tailPage is the number of records in one request for the end of the stream.
const tailPage = 64

// Each calls do for every record, and stops at its first error. do may use the store. Each visits no wedding twice,
// and misses none that exists throughout the call. It keeps the ids in memory, and the records that the server's flow
// control allows.
func (s *Store) Each(ctx context.Context, do func(id string, data []byte) error) error {
	scan := &weddingScan{Store: s, do: do, visited: map[string]bool{}}
	var err error
	for idle := false; !idle && cmp.Or(err, scan.stopped) == nil; {
		idle, err = scan.consume(ctx)
	}
	for end := false; !end && cmp.Or(err, scan.stopped) == nil; {
		end, err = scan.readTail(ctx)
	}
	return cmp.Or(scan.stopped, s.jet.Fail("reading the weddings", err))
}

// weddingScan is the state of one Each call.
type weddingScan struct {
	*Store
	do      func(id string, data []byte) error
	stopped error           // of do, or of reading an overlay
	visited map[string]bool // a record that is saved meanwhile moves to the end
	last    uint64
}

// consume visits records until the consumer is idle or must be replaced. Paging through the whole stream would be much
// slower, because the server counts the remaining messages for each page.
func (w *weddingScan) consume(ctx context.Context) (idle bool, err error) {
	ctx, end := context.WithCancel(ctx)
	defer end()
	c, err := w.jet.Feed(ctx, Records, RecordPrefix+"*", jsclient.From(w.last+1))
	if err != nil {
		return false, err
	}
	defer c.Close()
	for idle = c.Pending == 0; !idle && w.stopped == nil; {
		m, err := c.Next(ctx)
		if m == nil || !c.Take(m) { // after a heartbeat or a lost message, a new consumer knows whether any records remain
			return false, err
		}
		w.visit(ctx, c.Passed, m.Subject, m.Data)
		idle = jsclient.Remaining(m.Reply) == 0
	}
	return idle, nil
}

// readTail visits one page of records, and reports whether it was the last. A consumer can be idle while a replaced
// record is still on its way to the end of the stream.
func (w *weddingScan) readTail(ctx context.Context) (end bool, err error) {
	var page []*jetstream.RawStreamMsg
	err = w.jet.Scan(ctx, Records, RecordPrefix+"*", w.last, tailPage, func(m *jetstream.RawStreamMsg) { page = append(page, m) })
	for _, m := range page {
		w.visit(ctx, m.Sequence, m.Subject, m.Data)
	}
	return len(page) < tailPage, err
}

func (w *weddingScan) visit(ctx context.Context, seq uint64, subject string, body []byte) {
	w.last = seq
	r, err := recordOf(body, seq)
	if err != nil {
		w.jet.Undecodable(Records, seq, subject, err)
		return
	}
	id := r.Key
	if w.stopped != nil || w.visited[id] {
		return
	}
	w.visited[id] = true
	if r, err = w.withOverlay(ctx, weddingKey(id), r); err != nil {
		w.stopped = w.fail("reading", id, ignoreMissing(err))
		return
	}
	w.stopped = w.do(id, r.Data)
}
