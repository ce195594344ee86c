package journal

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Records of deliveries that ended at about the same time are written together. A log that only this process writes to has them in one
// message, which costs it no more than one record. With others, another node may record the same delivery, and one of an older release
// may read the records: there each is a message under its own id. Copies take these for less in a batch.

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
	if err := j.disk.check(finishWork); err != nil {
		return rs, fmt.Errorf("%s: %w", doing, err)
	}
	msgs, err := recordMessages(rs)
	if err != nil {
		return rs, err
	}
	if len(rs) > 1 && j.replicated() {
		if _, err := j.publishTogether(ctx, msgs); err == nil {
			j.recorded.Notify()
			return nil, nil
		}
		// One may be there already, or there is no room for all. Each goes by itself, without the headers of the batch.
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

// inOne returns records as one, and its message id, which is the same for the same ones.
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

// pick returns those of all that have these indexes.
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
		return []event.RecordEntry{first} // the reader tells what is wrong with it
	}
	all := r.Each()
	entries := make([]event.RecordEntry, len(all))
	entries[0] = first
	for i, r := range all {
		entries[i].Seq, entries[i].At, entries[i].Record = m.Sequence, m.Time, r
	}
	return entries
}

// recordIDs returns the ids of the records in a message.
func recordIDs(m *jetstream.RawStreamMsg) []string {
	id := m.Header.Get(jetstream.MsgIDHeader)
	if !strings.HasPrefix(id, manyPrefix) {
		return []string{id}
	}
	var r struct { // of an event.Record
		Deliveries []struct {
			ID     string `json:"id"`
			Replay int    `json:"replay"`
		} `json:"deliveries"`
	}
	if event.Decode(m.Data, &r) != nil {
		return nil
	}
	ids := make([]string, len(r.Deliveries))
	for i, d := range r.Deliveries {
		ids[i] = event.ResultID(d.ID, d.Replay)
	}
	return ids
}
