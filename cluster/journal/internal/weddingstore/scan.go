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
	visited := map[string]bool{} // a record that is saved meanwhile moves to the end
	_, err := s.scan(ctx, RecordPrefix+"*", 0, func(seq uint64, subject string, body []byte) error {
		r, err := recordOf(body, seq)
		if err != nil {
			s.jet.Undecodable(Records, seq, subject, err)
			return nil
		}
		id := r.Key
		if visited[id] {
			return nil
		}
		visited[id] = true
		if r, err = s.withOverlay(ctx, weddingKey(id), r); err != nil {
			return s.fail("reading", id, ignoreMissing(err))
		}
		return do(id, r.Data)
	})
	return err
}

// visitor gets one message of the records' stream.
type visitor func(seq uint64, subject string, body []byte) error

// scan calls do for the messages with a subject after a sequence, and stops at its first error. It returns the last sequence.
func (s *Store) scan(ctx context.Context, subject string, after uint64, do visitor) (last uint64, err error) {
	scan := &weddingScan{Store: s, subject: subject, do: do, last: after}
	for idle := false; !idle && cmp.Or(err, scan.stopped) == nil; {
		idle, err = scan.consume(ctx)
	}
	for end := false; !end && cmp.Or(err, scan.stopped) == nil; {
		end, err = scan.readTail(ctx)
	}
	return scan.last, cmp.Or(scan.stopped, s.jet.Fail("reading the weddings", err))
}

// weddingScan is the state of one scan.
type weddingScan struct {
	*Store
	subject string
	do      visitor
	stopped error // of do
	last    uint64
}

// consume visits records until the consumer is idle or must be replaced. Paging through the whole stream would be much
// slower, because the server counts the remaining messages for each page.
func (w *weddingScan) consume(ctx context.Context) (idle bool, err error) {
	ctx, end := context.WithCancel(ctx)
	defer end()
	c, err := w.jet.Feed(ctx, Records, w.subject, jsclient.From(w.last+1))
	if err != nil {
		return false, err
	}
	defer c.Close()
	for idle = c.Pending == 0; !idle && w.stopped == nil; {
		m, err := c.Next(ctx)
		if m == nil || !c.Take(m) { // after a heartbeat or a lost message, a new consumer knows whether any records remain
			return false, err
		}
		w.visit(c.Passed, m.Subject, m.Data)
		idle = jsclient.Remaining(m.Reply) == 0
	}
	return idle, nil
}

// readTail visits one page of records, and reports whether it was the last. A consumer can be idle while a replaced
// record is still on its way to the end of the stream.
func (w *weddingScan) readTail(ctx context.Context) (end bool, err error) {
	var page []*jetstream.RawStreamMsg
	err = w.jet.Scan(ctx, Records, w.subject, w.last, tailPage, func(m *jetstream.RawStreamMsg) { page = append(page, m) })
	for _, m := range page {
		w.visit(m.Sequence, m.Subject, m.Data)
	}
	return len(page) < tailPage, err
}

func (w *weddingScan) visit(seq uint64, subject string, body []byte) {
	if w.stopped == nil {
		w.last = seq
		w.stopped = w.do(seq, subject, body)
	}
}
