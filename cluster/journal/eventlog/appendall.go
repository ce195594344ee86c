package eventlog

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/internal/shardbuffer"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/stream"
)

// JetStream's error codes for atomic batches; see errors.json of nats-server.
const (
	codeBatchDisabled   jetstream.ErrorCode = 10174
	codeBatchIncomplete jetstream.ErrorCode = 10176
	codeBatchTooLarge   jetstream.ErrorCode = 10199
	codeBatchDuplicate  jetstream.ErrorCode = 10201
	codeBatchesInFlight jetstream.ErrorCode = 10210
)

// parallelBatches limits a node's unacknowledged batches of events. JetStream stages 50 for a stream.
const parallelBatches = 32

// AppendAll stores the events in the given order, and returns their positions when all are durable. Concurrent
// calls, on any node, have the same order on all the channels that they share. Each event is deduplicated as in
// Append, so repeating a call stores only the missing events.
//
// It fails like Append, and then returns the positions of the leading events that are durable. The others may have
// been stored too, but never without the earlier events that have another id. An invalid event fails the call before
// anything is stored.
//
// There are two exceptions to the common order. The events that a repeated call adds follow whatever was stored in
// between. And a shared log orders each channel separately for a moment after an upgrade from a release
// without atomic batches.
func (el *EventStore) AppendAll(ctx context.Context, events []*event.Event) ([]stream.Ack, error) {
	all := make([]encodedEvent, len(events))
	for i, ev := range events {
		var err error
		if all[i], err = el.prepareEvent(ev); err != nil {
			return nil, err
		}
	}
	if !el.cfg.Jet.Alone {
		return el.writeAtomically(ctx, all, false)
	}
	stored, err := el.writeInOrder(ctx, all)
	var last uint64
	for _, a := range stored {
		last = max(last, a.Seq)
	}
	if err := el.cfg.Syncer.Events(ctx, last); err != nil {
		return nil, el.cfg.Jet.Fail("appending events", err)
	}
	return stored, err
}

// writeInOrder writes a single node's events while no other call writes to their channels. An atomic batch would be
// far slower, because without replicas JetStream stages each batch in files of its own and syncs them.
func (el *EventStore) writeInOrder(ctx context.Context, all []encodedEvent) ([]stream.Ack, error) {
	waiting, cancel := context.WithTimeout(ctx, el.cfg.Jet.Patience+el.cfg.Jet.AckTimeout)
	defer cancel()
	end, err := el.channelOrder.await(waiting, all)
	defer end()
	if err != nil {
		return nil, el.cfg.Jet.Fail("appending events", err)
	}
	// A caller that gives up must not leave an event on only some of its channels.
	return eachPublish(context.WithoutCancel(ctx), all, el.writeCopies)
}

// eachPublish calls write with the copies of each event, and stops at the first failure.
func eachPublish(ctx context.Context, all []encodedEvent, write func(context.Context, []encodedEvent) ([]stream.Ack, error)) ([]stream.Ack, error) {
	stored := make([]stream.Ack, 0, len(all))
	for len(all) > 0 {
		n := copiesOfFirst(all)
		part, err := write(ctx, all[:n])
		stored = append(stored, part...)
		if err != nil {
			return stored, err
		}
		all = all[n:]
	}
	return stored, nil
}

// writeCopies writes the copies of one event on a single node.
func (el *EventStore) writeCopies(ctx context.Context, copies []encodedEvent) ([]stream.Ack, error) {
	if err := el.checkCopies(ctx, copies[1:]); err != nil {
		return nil, err
	}
	if copies[0].Copies > 1 {
		p := new(shardbuffer.Publication)
		defer p.Close()
		for i := range copies {
			copies[i].publication = p
		}
	}
	stored, err := el.writeEach(ctx, copies[:1], false) // it waits for the log, and makes room in it
	if err != nil {
		return nil, err
	}
	others := copies[1:]
	tried, sent := el.tryAll(ctx, others)
	copies[0].publication.Close() // the shards must not wait for retries
	for i, a := range tried {
		if a.Seq == 0 {
			a, err = el.writeEvent(ctx, others[i], i < sent)
		} else {
			err = el.checkDuplicate(ctx, others[i].Event, a)
		}
		if err != nil {
			return stored, err
		}
		stored = append(stored, a)
	}
	return stored, nil
}

// tryAll sends a single node's events without waiting in between, because other calls wait for their channels. It makes
// one attempt, and returns a zero position for each event that may not be stored. It stops sending at a duplicate.
func (el *EventStore) tryAll(ctx context.Context, all []encodedEvent) (stored []stream.Ack, sent int) {
	stored = make([]stream.Ack, len(all))
	var calls []*stream.Call
	for _, e := range all {
		key := e.DedupKey()
		if seq, err := el.cfg.Follower.Lookup(ctx, key); err != nil || seq > 0 {
			break
		}
		defer el.cfg.Follower.Cache.Expect(e.Event, e.data, e.publication)() //nolint:gocritic // all are in flight until the function returns
		c, err := el.cfg.Conns.Writer.Start(ctx, stream.NewMessage(el.cfg.Shards.EventSubject(e.Channel), key, e.data))
		if err != nil {
			break
		}
		calls = append(calls, c)
	}
	for i, c := range calls {
		if a, err := el.cfg.Conns.Writer.Wait(ctx, c); err == nil {
			stored[i] = a
		}
	}
	return stored, len(calls)
}

// writeEach writes the events one after the other, and stops at the first failure.
func (el *EventStore) writeEach(ctx context.Context, all []encodedEvent, repeated bool) ([]stream.Ack, error) {
	stored := make([]stream.Ack, 0, len(all))
	for _, e := range all {
		a, err := el.writeEvent(ctx, e, repeated)
		if err != nil {
			return stored, err
		}
		stored = append(stored, a)
	}
	return stored, nil
}

// writeAtomically writes the events to a shared log in one atomic batch. If JetStream rejects the batch, usually
// because of a duplicate, each publish gets its own batch. A rejected publish is written event by event. repeated
// is true if this call of AppendAll may have stored the events already.
func (el *EventStore) writeAtomically(ctx context.Context, all []encodedEvent, repeated bool) ([]stream.Ack, error) {
	if len(all) < 2 {
		return el.writeEach(ctx, all, repeated)
	}
	last, again, err := el.writeEventBatch(ctx, all)
	repeated = repeated || again
	switch {
	case err == nil:
		stored := make([]stream.Ack, 0, len(all))
		for i := range all {
			stored = append(stored, stream.Ack{Seq: last - uint64(len(all)-1-i)})
		}
		return stored, nil
	case !logerr.HasCode(err, codeBatchDuplicate, codeBatchDisabled, codeBatchTooLarge) && !errors.Is(stream.KindOf(err), stream.ErrTooLarge):
		return nil, el.cfg.Jet.Fail("appending events", err)
	case copiesOfFirst(all) == len(all):
		if logerr.HasCode(err, codeBatchDuplicate) {
			if err := el.checkCopies(ctx, all[1:]); err != nil {
				return nil, err
			}
		}
		return el.writeEach(ctx, all, repeated)
	}
	return eachPublish(ctx, all, func(ctx context.Context, copies []encodedEvent) ([]stream.Ack, error) {
		return el.writeAtomically(ctx, copies, repeated)
	})
}

// writeEventBatch stores all events or none, and returns the last one's sequence. It waits for the log and makes
// room like Append. repeated is true if an attempt got no response.
func (el *EventStore) writeEventBatch(ctx context.Context, all []encodedEvent) (last uint64, repeated bool, err error) {
	size := 0
	for _, e := range all {
		size += len(e.data)
	}
	attempt := func(ctx context.Context) error {
		if err := el.batchSlots.Acquire(ctx, 1); err != nil {
			return err
		}
		defer el.batchSlots.Release(1)
		msgs := make([]*nats.Msg, len(all)) // each attempt adds its own batch headers
		for i, e := range all {
			msgs[i] = stream.NewMessage(el.cfg.Shards.EventSubject(e.Channel), e.DedupKey(), e.data)
			if e.Copies > 1 {
				msgs[i].Header.Set(layout.ShardsHeader, el.shardsOfFirst(all[i:]))
			}
		}
		var err error
		if last, err = el.cfg.Conns.WriteBatch(ctx, msgs); logerr.HasCode(err, codeBatchIncomplete, codeBatchesInFlight) {
			return fmt.Errorf("%w: %w", stream.ErrUnavailable, err)
		}
		_, answered := errors.AsType[*jetstream.APIError](err)
		repeated = repeated || err != nil && !answered
		return err
	}
	err = el.cfg.WithRoom(ctx, size, func() error { return el.cfg.Jet.Retrier.WriteBatch(ctx, el.cfg.Jet.AckTimeout, size, attempt) })
	return last, repeated, err
}

// copiesOfFirst returns the number of leading events that have the same id.
func copiesOfFirst(all []encodedEvent) int {
	n := 1
	for n < len(all) && all[n].ID == all[0].ID {
		n++
	}
	return n
}

// shardsOfFirst returns the ShardsHeader of the first event.
func (el *EventStore) shardsOfFirst(all []encodedEvent) string {
	shards := make([]string, copiesOfFirst(all))
	for i := range shards {
		shards[i] = strconv.Itoa(el.cfg.Shards.Of(all[i].Channel))
	}
	slices.Sort(shards[1:])
	distinct := slices.Compact(shards[1:])
	return strings.Join(shards[:1+len(distinct)], " ")
}
