package journal_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/workqueue"
)

func appendEntries(t *testing.T, q *workqueue.Queue, integration string, events ...uint64) (entries []event.QueueEntry) {
	t.Helper()
	var ds []*event.Delivery
	for _, seq := range events {
		ds = append(ds, newDelivery(seq, integration))
	}
	positions, err := q.Append(t.Context(), "id", ds)
	must(t, err)
	for i, d := range ds {
		entries = append(entries, event.QueueEntry{Seq: positions[i], Delivery: d})
	}
	return entries
}

func eventsIn(page workqueue.Page) (events []uint64) {
	for _, e := range page.Entries {
		events = append(events, e.Delivery.EventSeq)
	}
	return events
}

func TestReadAppendedSkipsNoEntry(t *testing.T) {
	t.Parallel()
	j, ctx := open(t), t.Context()
	for name, c := range map[string]struct {
		foreign uint64 // the event that another writer enqueues
		limit   int
		reads   bool
	}{
		"alone":   {0, 10, false},
		"before":  {1, 10, true},
		"between": {2, 10, true},
		"no-room": {0, 2, true},
	} {
		q, all := j.Work.Queue(name), []uint64{1, 2, 3}
		_, err := q.Read(ctx, 0, 10)
		must(t, err)
		var own []event.QueueEntry
		for _, seq := range all {
			if seq == c.foreign {
				must(t, j.Work.Enqueue(ctx, newDelivery(seq, name)))
			} else {
				own = append(own, appendEntries(t, q, name, seq)...)
			}
		}
		var page workqueue.Page
		n, err := j.BulkReads(func() {
			page, err = q.ReadAppended(ctx, 0, c.limit, own)
			must(t, err)
		})
		must(t, err)
		want := all[:min(c.limit, len(all))]
		if !slices.Equal(eventsIn(page), want) || page.More != (c.limit < len(all)) || page.Cursor != page.Entries[len(want)-1].Seq {
			t.Errorf("%s: got the events %v in %+v, want %v", name, eventsIn(page), page, want)
		}
		if (n > 0) != c.reads {
			t.Errorf("%s: the entries were read %d times", name, n)
		}
	}
}

func TestClusterReadsAShortQueueWithoutAConsumer(t *testing.T) {
	t.Parallel()
	n := startTrio(t)
	j, nc := n.nodes[0], n.client(0)
	var events []uint64
	for length := range uint64(7) {
		name := fmt.Sprint("crm", length)
		consumers, err := nc.SubscribeSync("$JS.API.CONSUMER.CREATE.DL.*.*.*." + name)
		must(t, err)
		must(t, nc.Flush())
		q := j.Work.Queue(name)
		appendEntries(t, q, name, events...)
		for _, limit := range []int{2, 4, 5, 10} {
			page, err := q.Read(t.Context(), 0, limit)
			must(t, err)
			if want := events[:min(limit, len(events))]; !slices.Equal(eventsIn(page), want) {
				t.Errorf("limit %d: got %v, want %v", limit, eventsIn(page), want)
			}
		}
		must(t, nc.Flush())
		if created, _, _ := consumers.Pending(); (created > 0) != (length > 3) {
			t.Errorf("a queue of %d entries needed %d consumers", length, created)
		}
		events = append(events, length+1)
	}
}
