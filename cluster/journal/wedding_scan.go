package journal

import (
	"cmp"
	"context"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
)

// tailPage is the number of records in one request for the end of the stream.
const tailPage = 64

// Each calls do for every record, and stops at its first error. do may use the store. Each visits no wedding twice,
// and misses none that exists throughout the call. It keeps the ids in memory, and the records that the server's flow
// control allows.
func (s *WeddingStore) Each(ctx context.Context, do func(id string, data []byte) error) error {
	scan := &weddingScan{j: s.j, do: do, visited: map[string]bool{}}
	var err error
	for idle := false; !idle && cmp.Or(err, scan.stopped) == nil; {
		idle, err = scan.consume(ctx)
	}
	for end := false; !end && cmp.Or(err, scan.stopped) == nil; {
		end, err = scan.readTail(ctx)
	}
	return cmp.Or(scan.stopped, s.j.fail("reading the weddings", err))
}

// weddingScan is the state of one Each call.
type weddingScan struct {
	j       *Journal
	do      func(id string, data []byte) error
	stopped error           // the error that do returned
	visited map[string]bool // a record that is saved meanwhile moves to the end
	last    uint64
}

// consume visits records until the consumer is idle or must be replaced. Paging through the whole stream would be much
// slower, because the server counts the remaining messages for each page.
func (w *weddingScan) consume(ctx context.Context) (idle bool, err error) {
	ctx, end := context.WithCancel(ctx)
	defer end()
	c, msgs, err := w.j.consumeInto(ctx, streamWeddings, weddingPrefix+"*", jsclient.From(w.last+1))
	if err != nil {
		return false, err
	}
	defer c.Close()
	for idle = c.Pending == 0; !idle && !c.Over && w.stopped == nil; {
		select {
		case m := <-msgs:
			switch {
			case jsclient.IsFlowControl(m):
				_ = m.Respond(nil) // all earlier messages have been processed
			case c.Take(m):
				seq, _ := jsclient.Sequences(m.Reply)
				w.visit(seq, m.Subject, m.Data)
				idle = jsclient.Remaining(m.Reply) == 0
			default: // a heartbeat or a lost message; a new consumer knows whether any records remain
				return false, nil
			}
		case <-time.After(max(time.Until(c.Deadline), time.Second)): // the deadline can pass during a slow callback
			return false, nil
		case <-ctx.Done():
			return false, ctx.Err()
		case <-w.j.closed:
			return false, ErrClosed
		}
	}
	return idle, nil
}

// readTail visits one page of records, and reports whether it was the last. A consumer can be idle while a replaced
// record is still on its way to the end of the stream.
func (w *weddingScan) readTail(ctx context.Context) (end bool, err error) {
	var page []*jetstream.RawStreamMsg
	err = w.j.jet.Scan(ctx, streamWeddings, weddingPrefix+"*", w.last, tailPage, func(m *jetstream.RawStreamMsg) { page = append(page, m) })
	for _, m := range page {
		w.visit(m.Sequence, m.Subject, m.Data)
	}
	return len(page) < tailPage, err
}

func (w *weddingScan) visit(seq uint64, subject string, body []byte) {
	w.last = seq
	id, data, err := decodeWedding(body)
	if err != nil {
		w.j.logUndecodable(streamWeddings, seq, subject, err)
	} else if w.stopped == nil && !w.visited[id] {
		w.visited[id] = true
		w.stopped = w.do(id, data)
	}
}
