package retention

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/internal/space"
	"github.com/wedsync/wedsync/cluster/journal/layout"
)

// Most pending deliveries contain their request body, and can be sent without their event. A delivery needs events if
// its body is built later: it is part of a digest, or it is Unencoded.
//
// A digest can stay open for hours, and a misconfigured integration can stay so for days. Neither may keep the log
// from making room for everyone else. A needed event is therefore copied to the work stream before it is removed.
// EventAt and Erase find it there, and it is deleted when no delivery needs it any more.

// copyRequests is the number of concurrent requests for copying events and checking the work stream.
const copyRequests = 16

// copyNeededEvents copies the needed events from first to end-1. It returns the sequence below which events may now
// be removed. If that is less than end, the error says why.
func (en *Enforcer) copyNeededEvents(ctx context.Context, first, end uint64) (uint64, error) {
	inRange := func(seq uint64) bool { return first <= seq && seq < end }
	needed, copies, err := en.work.find(ctx, en.Jet, inRange)
	if err != nil {
		return first, err
	}
	for _, seq := range copies {
		delete(needed, seq)
	}
	for batch := range slices.Chunk(slices.Sorted(maps.Keys(needed)), copyRequests) {
		err := en.Scheduled.CheckRoom(ctx) // copies must not use the room that releasing scheduled deliveries needs
		if err == nil {
			en.copied = true
			err = forEach(ctx, batch, en.copyEvent)
		}
		if err != nil {
			return batch[0], fmt.Errorf("copying event %d, which a pending delivery needs: %w", batch[0], err)
		}
	}
	return end, nil
}

// copyEvent copies an event to the work stream, if the event still exists.
func (en *Enforcer) copyEvent(ctx context.Context, seq uint64) error {
	m, err := en.Jet.Find(ctx, layout.Events, jsclient.At(seq))
	if err != nil || m.Seq == 0 {
		return err
	}
	if err := en.Disk.Check(datadir.FinishWork); err != nil {
		return err
	}
	at, err := en.Conns.Writer.Publish(ctx, layout.CopySubject(seq), "", m.Data)
	if err == nil {
		err = en.Syncer.Stream(ctx, layout.Work, at.Seq)
	}
	if err != nil {
		return err
	}
	// If the event is gone now, either an erasure has missed this copy, or another node has made its own.
	if exists, err := en.Space.HasEvent(ctx, seq); err != nil || exists {
		return err
	}
	return en.Space.RemoveAs(ctx, layout.Work, at.Seq, space.Overwrite)
}

// removeUnneededCopies deletes the copies that no pending delivery needs. first is the start of the event stream.
func (en *Enforcer) removeUnneededCopies(ctx context.Context, first uint64) error {
	newest, err := en.Jet.Newest(ctx, layout.Work, layout.CopyPrefix+"*")
	if err != nil {
		return err
	}
	if newest == 0 {
		en.copied = false
		en.work.forget(first)
		return nil
	}
	needed, copies, err := en.work.find(ctx, en.Jet, func(seq uint64) bool { return seq < first })
	if err != nil {
		return err
	}
	maps.DeleteFunc(copies, func(_, seq uint64) bool { return needed[seq] })
	return en.Space.RemoveWork(ctx, slices.Collect(maps.Keys(copies)))
}

// workIndex lists the entries of the work stream that need events or are copies of events. It reads each entry of
// the stream once.
type workIndex struct {
	entries map[uint64]workEntry // by position in the work stream; some may have been deleted since
	read    uint64               // the last position that was read
}

type workEntry struct {
	events []uint64
	isCopy bool
}

// find returns the selected events that pending deliveries need, and the copies of selected events by their position
// in the work stream.
func (x *workIndex) find(ctx context.Context, jet *jsclient.Client, selected func(seq uint64) bool) (needed map[uint64]bool, copies map[uint64]uint64, err error) {
	// A delivery that moves is stored again before it is deleted. In this order, one of its two entries is found.
	if err := x.dropDeleted(ctx, jet, selected); err != nil {
		return nil, nil, err
	}
	if err := x.readNew(ctx, jet); err != nil {
		return nil, nil, err
	}
	needed, copies = map[uint64]bool{}, map[uint64]uint64{}
	for position, e := range x.entries {
		for _, seq := range e.events {
			switch {
			case !selected(seq):
			case e.isCopy:
				copies[position] = seq
			default:
				needed[seq] = true
			}
		}
	}
	return needed, copies, nil
}

// dropDeleted drops the entries of selected events that are no longer in the work stream.
func (x *workIndex) dropDeleted(ctx context.Context, jet *jsclient.Client, selected func(seq uint64) bool) error {
	var positions []uint64
	for position, e := range x.entries {
		if slices.ContainsFunc(e.events, selected) {
			positions = append(positions, position)
		}
	}
	var mu sync.Mutex
	return forEach(ctx, positions, func(ctx context.Context, position uint64) error {
		m, err := jet.Find(ctx, layout.Work, jsclient.At(position))
		if err != nil || m.Seq > 0 {
			return err
		}
		mu.Lock()
		defer mu.Unlock()
		delete(x.entries, position)
		return nil
	})
}

// readNew adds the entries that were stored since the last call. An entry that was deleted before it was read may
// have moved to the end of the stream, so readNew continues until it has read a range without gaps.
func (x *workIndex) readNew(ctx context.Context, jet *jsclient.Client) error {
	for {
		last, err := jet.LastSequence(ctx, layout.Work)
		if err != nil {
			return err
		}
		if x.entries == nil || last < x.read { // an external server has lost the end of the stream
			*x = workIndex{entries: map[uint64]workEntry{}}
		}
		missing := last - x.read
		if missing == 0 {
			return nil
		}
		err = jet.Scan(ctx, layout.Work, ">", x.read, int(missing), func(m *jetstream.RawStreamMsg) {
			if m.Sequence <= last {
				x.add(m)
				missing--
			}
		})
		if err != nil || missing == 0 {
			return err
		}
		x.read = last
	}
}

func (x *workIndex) add(m *jetstream.RawStreamMsg) {
	x.read = m.Sequence
	if seq := layout.CopiedEvent(m.Subject); seq > 0 {
		x.entries[m.Sequence] = workEntry{events: []uint64{seq}, isCopy: true}
	} else if events := neededEvents(m.Data); len(events) > 0 {
		x.entries[m.Sequence] = workEntry{events: events}
	}
}

// forget drops the entries whose events are all below first.
func (x *workIndex) forget(first uint64) {
	maps.DeleteFunc(x.entries, func(_ uint64, e workEntry) bool { return slices.Max(e.events) < first })
}

// neededEvents returns the events that a stored delivery needs.
func neededEvents(data []byte) []uint64 {
	if !bytes.Contains(data, []byte(`"digest"`)) && !bytes.Contains(data, []byte(`"unencoded"`)) { // avoids decoding most deliveries
		return nil
	}
	d, err := layout.DecodeDelivery(data)
	switch {
	case err != nil: // the shard's leaseholder reports undecodable deliveries
		return nil
	case d.Unencoded:
		return append(d.Digest, d.EventSeq)
	}
	return d.Digest
}

// forEach calls do for each sequence, copyRequests at a time, and returns the first error.
func forEach(ctx context.Context, seqs []uint64, do func(context.Context, uint64) error) error {
	all, ctx := job.WithContext(ctx)
	all.SetLimit(copyRequests)
	for _, seq := range seqs {
		all.Go(func() error { return do(ctx, seq) })
	}
	return all.Wait()
}
