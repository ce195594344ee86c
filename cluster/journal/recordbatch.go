package journal

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/stream"
)

// The records of deliveries that finish at about the same time are written together. A single node puts them in one
// message. In a shared log, another node may record the same delivery, so each record is a message with its own id.

// manyPrefix begins the message ids of records that are in one message.
const manyPrefix = "many:"

// RecordDeliveries is like Record, for a batch of one node's finished deliveries. On error it returns the
// records that may not have been stored. Retry only those, because the deduplication window of the others may
// pass in the meantime.
func (j *Journal) RecordDeliveries(ctx context.Context, rs []*event.Record) (left []*event.Record, err error) {
	if len(rs) > 1 && j.Alone() {
		id, one := inOne(rs)
		err := j.Record(ctx, id, one)
		if err == nil {
			return nil, nil
		}
		if !errors.Is(err, ErrTooLarge) {
			return rs, err
		}
	}
	const doing = "recording deliveries"
	if err := j.disk.Check(datadir.FinishWork); err != nil {
		return rs, fmt.Errorf("%s: %w", doing, err)
	}
	msgs, err := recordMessages(rs)
	if err != nil {
		return rs, err
	}
	if len(rs) > 1 && j.jet.Replicated() {
		if _, err := j.writeBatch(ctx, msgs); err == nil {
			j.recorded.Notify()
			return nil, nil
		}
		// One may be stored already, or there may be no room for all. Write each separately, without the batch headers.
		if msgs, err = recordMessages(rs); err != nil {
			return rs, err
		}
	}
	left = rs
	err = j.withEviction(ctx, streamRecords, func(ctx context.Context) error {
		failed, err := j.writer.PublishAll(ctx, msgs)
		msgs, left = pick(msgs, failed), pick(left, failed)
		return err
	})
	if len(left) < len(rs) {
		j.recorded.Notify()
	}
	return left, j.fail(doing, err)
}

// inOne combines records into one, and returns a message id that depends only on them.
func inOne(rs []*event.Record) (id string, one *event.Record) {
	ids := sha256.New()
	one = &event.Record{V: rs[0].V, Node: rs[0].Node, Deliveries: make([]*event.DeliveryRecord, len(rs))}
	for i, r := range rs {
		one.Deliveries[i] = r.Delivery
		_, _ = io.WriteString(ids, r.Delivery.MessageID()+"\n")
	}
	return manyPrefix + base64.RawURLEncoding.EncodeToString(ids.Sum(nil)[:16]), one
}

func recordMessages(rs []*event.Record) ([]*nats.Msg, error) {
	msgs := make([]*nats.Msg, len(rs))
	for i, r := range rs {
		data, err := encode(r)
		if err != nil {
			return nil, err
		}
		msgs[i] = stream.NewMessage(recordSubject, r.Delivery.MessageID(), data)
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

// recordsOf returns the records in a message.
func recordsOf(m *jetstream.RawStreamMsg) []event.RecordEntry {
	first := event.RecordEntry{Seq: m.Sequence, At: m.Time, Data: m.Data}
	r, err := event.DecodeRecord(m.Data)
	if err != nil {
		return []event.RecordEntry{first} // the reader reports the error
	}
	all := r.Each()
	entries := make([]event.RecordEntry, len(all))
	entries[0] = first
	for i, r := range all {
		entries[i].Seq, entries[i].At, entries[i].Record = m.Sequence, m.Time, r
	}
	return entries
}
