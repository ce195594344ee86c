package eraser

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/internal/space"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/recordlog"
	"github.com/wedsync/wedsync/cluster/stream"
)

// eraseRecords erases the selected records. If a message also contains other records, they are first written
// again in a new message. A crash between the two steps can leave them stored twice.
func (er *Eraser) eraseRecords(ctx context.Context, s Selection, only bool) (count int, err error) {
	found, err := er.selectRecords(ctx, s)
	for _, in := range found {
		count += len(in.indexes)
	}
	if err != nil || only {
		return count, err
	}
	erased := 0
	for _, in := range slices.Backward(found) {
		if len(in.indexes) < in.of {
			err = er.Records.RecordOthers(ctx, in.seq, in.indexes)
		}
		if err == nil {
			err = er.Space.RemoveAs(ctx, layout.Records, in.seq, space.Overwrite)
		}
		if err != nil {
			return erased, fmt.Errorf("after %d of %d: %w", erased, count, err)
		}
		erased += len(in.indexes)
	}
	return erased, nil
}

// recordSelection identifies the selected records of one message.
type recordSelection struct {
	seq     uint64
	indexes []int
	of      int // total number of records in the message
}

// selectRecords returns the selected records, with each receipt after its delivery. A receipt can precede its
// delivery in the log if the delivery was rewritten. The selection is then asked about the receipt a second
// time.
func (er *Eraser) selectRecords(ctx context.Context, s Selection) (found []recordSelection, err error) {
	passed := map[string][]uint64{} // sequences of unselected receipts, by delivery id
	var again []uint64
	ask := func(m *jetstream.RawStreamMsg) {
		entries := recordlog.RecordsOf(m)
		in := recordSelection{seq: m.Sequence, of: len(entries)}
		for i, entry := range entries {
			switch r := entry.Record; {
			case r == nil:
			case s.Record(r):
				in.indexes = append(in.indexes, i)
				if r.Delivery != nil {
					again = append(again, passed[r.Delivery.ID]...)
					delete(passed, r.Delivery.ID)
				}
			case r.Receipt != nil:
				passed[r.Receipt.DeliveryID] = append(passed[r.Receipt.DeliveryID], m.Sequence)
			}
		}
		if len(in.indexes) > 0 {
			found = append(found, in)
			s.reportRecords(entries, in.indexes)
		}
	}
	if err := er.Jet.Scan(ctx, layout.Records, layout.RecordSubject, 0, 1<<62, ask); err != nil {
		return found, err
	}
	for _, seq := range again {
		switch m, err := er.Jet.Get(ctx, layout.Records, seq); {
		case err == nil:
			ask(m)
		case !errors.Is(err, stream.ErrNotFound): // a missing message was removed in the meantime
			return found, err
		}
	}
	return found, nil
}

func (s Selection) reportRecords(entries []event.RecordEntry, indexes []int) {
	if s.Found == nil {
		return
	}
	for _, i := range indexes {
		data := entries[i].Data
		if len(entries) > 1 {
			data, _ = layout.Encode(entries[i].Record) // cannot fail: the record was decoded from JSON
		}
		s.Found("records", data)
	}
}
