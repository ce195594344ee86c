package core_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/priority"
)

// workQueue has the entry with position n at index n-1. Removed entries are nil.
type workQueue []*event.Delivery

func (q *workQueue) add(class priority.Class, channel string, count int) {
	for range count {
		d := routed(channel, uint64(len(*q)+1))
		d.Urgent, d.Bulk = class == priority.Urgent, class == priority.Bulk
		*q = append(*q, d)
	}
}

func (q *workQueue) page(after uint64, limit int) core.Page {
	page := core.Page{Cursor: after}
	for i, d := range *q {
		if d == nil {
			continue
		}
		page.Total++
		if position := uint64(i + 1); position > after && len(page.Entries) < limit {
			page.Entries, page.Cursor = append(page.Entries, core.Entry{Position: position, Delivery: d}), position
		}
	}
	page.More = len(page.Entries) == limit
	return page
}

func (q *workQueue) step(in *core.Inbox, input core.InboxInput) {
	for _, s := range all[core.Sync](in.Step(input, start())) {
		for _, position := range slices.Concat(s.Remove...) {
			(*q)[position-1] = nil
		}
		scan := q.page(s.ScanAfter, 50)
		result := core.Synced{Page: q.page(s.After, s.Limit), Scan: core.Scan{More: scan.More}}
		for _, e := range scan.Entries {
			result.Scan.Entries = append(result.Scan.Entries, core.Sight(e.Position, e.Delivery))
		}
		for _, position := range s.Fetch {
			result.Fetched = append(result.Fetched, (*q)[position-1])
		}
		q.step(in, result)
	}
}

// drain sends one delivery for each sweep, and returns their channels. It calls erase once the queue has been scanned.
func (q *workQueue) drain(t *testing.T, erase func()) (channels []string) {
	t.Helper()
	in, last := newHarness(core.Retries{}).Inbox, map[string]uint64{}
	q.step(in, core.Look{})
	erase()
	for task := in.Next(start()); task != nil; task = in.Next(start()) {
		d := task.Delivery
		if d.EventSeq <= last[d.Channel] || in.Len() > 3*16 {
			t.Fatalf("sent %d after %d, with %d deliveries in memory", d.EventSeq, last[d.Channel], in.Len())
		}
		last[d.Channel], channels = d.EventSeq, append(channels, d.Channel)
		q.step(in, core.Finish{Task: task})
		q.step(in, core.Sweep{})
	}
	if !in.Idle() || in.Rank() != 0 {
		t.Errorf("the Inbox ends with %d unread deliveries and the rank %v", in.Unread(), in.Rank())
	}
	return channels
}

func TestUrgentDeliveryRaisesItsUnreadBacklog(t *testing.T) {
	t.Parallel()
	var q workQueue
	q.add(priority.Normal, "other", 500)
	q.add(priority.Bulk, "long", 100)
	q.add(priority.Urgent, "long", 1)
	q.add(priority.Urgent, "short", 1)
	got := q.drain(t, func() { clear(q[550:560]) })
	if len(got) != 592 || slices.Index(got, "short") > 1 || slices.Contains(got[105:], "long") {
		t.Errorf("sent %d deliveries, beginning with %v", len(got), got[:110])
	}
}

func TestEarlyDeliveriesDoNotStarveTheUnreadQueue(t *testing.T) {
	t.Parallel()
	var q workQueue
	q.add(priority.Bulk, "load", 40)
	for i := range 1000 {
		q.add(priority.Urgent, fmt.Sprint("today", i), 1)
	}
	got := q.drain(t, func() {})
	if len(got) != 1040 || got[0] == "load" || slices.Contains(got[410:], "load") {
		t.Errorf("sent %d deliveries; want 1040, and every tenth from the load: %v", len(got), got)
	}
}

func TestLightDeliveryPassesAHeavyQueue(t *testing.T) {
	t.Parallel()
	var q workQueue
	for i := range 300 {
		q.add(priority.Normal, fmt.Sprint("burst", i), 1)
	}
	q.add(priority.Normal, "flooded", 50)
	for _, d := range q {
		d.Heavy = true
	}
	q.add(priority.Normal, "flooded", 1)
	q.add(priority.Normal, "quiet", 2)
	got := q.drain(t, func() {})
	if len(got) != 353 || slices.Contains(got[3:], "quiet") || slices.Contains(got[:280], "flooded") {
		t.Errorf("sent %d deliveries; want 353, with the quiet channel first and the flooded one in its turn: %v", len(got), got)
	}
}

func TestHeavyWorkOfOneClassLeavesAnotherLight(t *testing.T) {
	t.Parallel()
	h, heavy := newHarness(core.Retries{}), routed("a", 1)
	heavy.Urgent, heavy.Heavy = true, true
	h.offer(heavy)
	h.offer(routed("b", 2))
	if urgent, normal := h.RankIn(priority.Urgent), h.RankIn(priority.Normal); !urgent.Heavy() || normal.Heavy() {
		t.Errorf("the urgent work has the rank %d and the normal work %d, want only the first to be heavy", urgent, normal)
	}
}
