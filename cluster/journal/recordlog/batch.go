package recordlog

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Records that arise at about the same time share a message. The log deduplicates only whole messages, so it has a record
// twice if the work was repeated after a crash or a takeover. Readers must count only the first one.
//
// A message has one event.Record, which may be a batch of deliveries. Since format 2, it can also have an array of records.

// manyPrefix begins the message ids of records that are in one message.
const manyPrefix = "many:"

// RecordDeliveries stores a batch of one node's records, each with a Delivery or a Confirmation, and returns when they
// are durable. On error it returns the records that may not have been stored. Retry only those, because the
// deduplication window of the others may pass in the meantime.
func (rl *RecordStore) RecordDeliveries(ctx context.Context, rs []*event.Record) (left []*event.Record, err error) {
	if len(rs) > 1 {
		id, one := inOne(rs)
		err := rl.write(ctx, id, one, datadir.FinishWork)
		if err == nil {
			return nil, nil
		}
		if !errors.Is(err, stream.ErrTooLarge) {
			return rs, err
		}
	}
	const doing = "recording deliveries"
	if err := rl.cfg.Disk.Check(datadir.FinishWork); err != nil {
		return rs, fmt.Errorf("%s: %w", doing, err)
	}
	msgs, err := recordMessages(rs)
	if err != nil {
		return rs, err
	}
	left = rs
	err = rl.cfg.Space.WithEviction(ctx, layout.Records, func(ctx context.Context) error {
		failed, err := rl.cfg.Writer.PublishAll(ctx, msgs)
		msgs, left = pick(msgs, failed), pick(left, failed)
		return err
	})
	if len(left) < len(rs) {
		rl.recorded.Notify()
	}
	return left, rl.cfg.Jet.Fail(doing, err)
}

// recordID returns the id by which the log deduplicates the record of a delivery or a confirmation.
func recordID(r *event.Record) string {
	if r.Confirmation != nil {
		return r.Confirmation.ID
	}
	return r.Delivery.MessageID()
}

// inOne returns the content of one message with all records, and a message id that depends only on them.
func inOne(rs []*event.Record) (id string, content any) {
	ids := sha256.New()
	deliveries := make([]*event.DeliveryRecord, len(rs))
	for i, r := range rs {
		deliveries[i] = r.Delivery
		_, _ = io.WriteString(ids, recordID(r)+"\n")
	}
	id = manyPrefix + base64.RawURLEncoding.EncodeToString(ids.Sum(nil)[:16])
	if slices.Contains(deliveries, nil) {
		return id, rs
	}
	return id, &event.Record{V: rs[0].V, Node: rs[0].Node, Deliveries: deliveries}
}

func recordMessages(rs []*event.Record) ([]*nats.Msg, error) {
	msgs := make([]*nats.Msg, len(rs))
	for i, r := range rs {
		data, err := layout.Encode(r)
		if err != nil {
			return nil, err
		}
		msgs[i] = stream.NewMessage(layout.RecordSubject, recordID(r), data)
	}
	return msgs, nil
}

// pick returns the elements at the given indexes.
func pick[T any](all []T, indexes []int) []T {
	picked := make([]T, len(indexes))
	for i, at := range indexes {
		picked[i] = all[at]
	}
	return picked
}

// DecodeRecords decodes the content of a message. It returns no records if the content is invalid.
func DecodeRecords(data []byte) (all []*event.Record) {
	if r, err := event.DecodeRecord(data); err == nil {
		return r.Each()
	}
	invalid := func(r *event.Record) bool { return r == nil || r.Delivery == nil && r.Confirmation == nil }
	if event.Decode(data, &all) != nil || slices.ContainsFunc(all, invalid) {
		return nil
	}
	return all
}

// RecordsOf returns the records in a message.
func RecordsOf(m *jetstream.RawStreamMsg) []event.RecordEntry {
	first := event.RecordEntry{Seq: m.Sequence, At: m.Time, Data: m.Data}
	all := DecodeRecords(m.Data)
	if len(all) == 0 {
		return []event.RecordEntry{first} // the reader reports the error
	}
	entries := make([]event.RecordEntry, len(all))
	entries[0] = first
	for i, r := range all {
		entries[i].Seq, entries[i].At, entries[i].Record = m.Sequence, m.Time, r
	}
	return entries
}

// RecordOthers writes the records of a message again, except those at the given indexes.
func (rl *RecordStore) RecordOthers(ctx context.Context, seq uint64, but []int) error {
	// Ask the leader. A lagging replica may still have the message, with records that an earlier erasure has removed.
	m, err := rl.cfg.Jet.Find(ctx, layout.Records, jsclient.At(seq))
	if err != nil || m.Seq == 0 {
		return err
	}
	var others []*event.Record
	for i, entry := range RecordsOf(&jetstream.RawStreamMsg{Sequence: m.Seq, Data: m.Data, Time: m.Time}) {
		if !slices.Contains(but, i) {
			others = append(others, entry.Record)
		}
	}
	if len(others) > 1 {
		id, one := inOne(others)
		return rl.write(ctx, id, one, datadir.EraseData)
	}
	for _, r := range others {
		if err := rl.write(ctx, recordID(r), r, datadir.EraseData); err != nil {
			return err
		}
	}
	return nil
}
