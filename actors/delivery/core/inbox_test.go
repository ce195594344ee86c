package core_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/event"
)

// harness runs an Inbox against an empty log that responds immediately.
type harness struct {
	*core.Inbox
	now     time.Time
	offered uint64
	acks    []uint64
	saved   core.Retries
}

func newHarness(saved core.Retries) *harness {
	h := &harness{now: start(), Inbox: core.NewInbox(core.InboxConfig{
		ID: 1, Capacity: 16, CapacityBytes: 1 << 20, ScheduleKey: (*event.Delivery).Lane,
		Quiet: func(*event.Delivery, time.Time) time.Time { return time.Time{} },
	})}
	h.step(core.Restore{Retries: saved})
	h.step(core.Conditions{Lease: true, Load: true, Accept: true})
	return h
}

func (h *harness) step(input core.InboxInput) {
	effects := h.Step(input, h.now)
	for _, reply := range all[core.Reply](effects) {
		h.acks = append(h.acks, reply.Acks...)
	}
	for _, s := range all[core.Sync](effects) {
		if s.Retries != nil {
			h.saved = *s.Retries
		}
		h.step(core.Synced{})
		if s.Retries != nil {
			h.step(core.Sweep{}) // allows the next save
		}
	}
}

func (h *harness) offer(d *event.Delivery) {
	h.step(core.Offer{Link: core.Link{Number: 1}, Inbox: 1, First: h.offered, Deliveries: []*event.Delivery{d}})
	h.offered++
}

// next advances the clock to the next task and returns it, or nil if there is none.
func (h *harness) next() *core.Task {
	for {
		task := h.Next(h.now)
		h.step(core.Queued{})
		at, ok := h.Wake(h.now)
		if task != nil || !ok {
			return task
		}
		h.now = at
	}
}

// deliver offers a delivery and reports whether it was sent.
func (h *harness) deliver(d *event.Delivery) bool {
	h.offer(d)
	task := h.next()
	if task != nil {
		h.step(core.Finish{Task: task})
	}
	return task != nil
}

func TestDuplicates(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(*event.Delivery)
		sent   bool
	}{
		"an earlier event":                 {func(*event.Delivery) {}, false},
		"another recipient":                {func(d *event.Delivery) { d.Recipient = "bride" }, true},
		"a replay":                         {func(d *event.Delivery) { d.Replay = 1 }, true},
		"a digest":                         {func(d *event.Delivery) { d.Digest = []uint64{2, 3} }, true},
		"a backfill":                       {func(d *event.Delivery) { d.Sequenced = false }, true},
		"a new event with an old sequence": {func(d *event.Delivery) { d.AcceptedAt = start().Add(time.Minute) }, true},
	} {
		h, d := newHarness(core.Retries{}), routed("a", 3)
		c.change(d)
		if !h.deliver(routed("a", 5)) || h.deliver(d) != c.sent {
			t.Errorf("%s: want sent = %t", name, c.sent)
		}
		// A lane that has gone back must continue to its end.
		if want := c.sent && d.Recipient == ""; h.deliver(routed("a", 5)) != want {
			t.Errorf("after %s: want the newest event sent again = %t", name, want)
		}
	}
}

func TestDeliveryWithoutAnEventKeepsTheHistory(t *testing.T) {
	t.Parallel()
	h := newHarness(core.Retries{})
	if !h.deliver(routed("a", 5)) || !h.deliver(&event.Delivery{Channel: "a"}) || h.deliver(routed("a", 5)) {
		t.Error("want the event and the other delivery sent once each")
	}
}

func TestHistoryIsBounded(t *testing.T) {
	t.Parallel()
	for others, repeated := range map[int]bool{4095: false, 8192: true} {
		h := newHarness(core.Retries{})
		h.deliver(routed("a", 1))
		for i := range others {
			h.deliver(routed(fmt.Sprint("b", i), 2))
		}
		if h.deliver(routed("a", 1)) != repeated {
			t.Errorf("after %d other lanes: want repeated = %t", others, repeated)
		}
	}
}

func TestRetryStateSurvives(t *testing.T) {
	t.Parallel()
	retryAt, throttled := start().Add(time.Minute), start().Add(time.Hour)
	for name, c := range map[string]struct {
		input core.InboxInput
		spent int
		at    time.Time
	}{
		"unchanged":          {core.Queued{}, 2, retryAt},
		"with Retry-After":   {core.Throttle{Until: throttled}, 2, throttled},
		"after an outage":    {core.Forgive{}, 0, retryAt},
		"retried on request": {core.RetryNow{}, 2, start()},
	} {
		// The input may reach the first Inbox, or a successor that has not loaded the delivery.
		for target := range 2 {
			h := newHarness(core.Retries{})
			h.offer(routed("a", 1))
			task := h.next()
			task.Retry.Made, task.Retry.Spent = 3, 2
			h.step(core.Postpone{Task: task, Until: retryAt, Failed: true})
			if target == 1 {
				h = newHarness(h.saved)
			}
			h.step(c.input)
			if _, idle := c.input.(core.Queued); target == 0 || !idle {
				h = newHarness(h.saved)
			}
			h.offer(routed("a", 1))
			task = h.next()
			if task.Retry.Made != 3 || task.Retry.Spent != c.spent || !h.now.Equal(c.at) {
				t.Errorf("%s, Inbox %d: sent at %v with %+v, want %v and %d spent", name, target, h.now, task.Retry, c.at, c.spent)
			}
			h.saved = core.Retries{Deliveries: map[string]core.Retry{"not replaced": {}}}
			if h.step(core.Finish{Task: task}); len(h.saved.Deliveries) > 0 {
				t.Errorf("%s, Inbox %d: the state after the last attempt is %+v", name, target, h.saved)
			}
		}
	}
}

func TestRetryStateOfAMissingDeliveryIsDropped(t *testing.T) {
	t.Parallel()
	h := newHarness(core.Retries{Deliveries: map[string]core.Retry{
		"old": {At: start().Add(-73 * time.Hour)}, "recent": {At: start().Add(-71 * time.Hour)},
	}})
	h.step(core.Forgive{})
	if _, kept := h.saved.Deliveries["recent"]; !kept || len(h.saved.Deliveries) != 1 {
		t.Errorf("saved %+v, want only the recent delivery", h.saved)
	}
}

// The copy is a duplicate, but a crash would lose the delivery if its offer were acknowledged.
func TestCopyWaitsForTheDeadLetterOfItsOriginal(t *testing.T) {
	t.Parallel()
	h := newHarness(core.Retries{})
	h.offer(routed("a", 1))
	h.offer(routed("a", 1))
	ending := h.Expire(func(*core.Task) bool { return true })
	if h.step(core.Queued{}); len(ending) != 1 || len(h.acks) > 0 {
		t.Fatalf("%d tasks need a dead letter and %v are acknowledged; want one and none", len(ending), h.acks)
	}
	if h.step(core.Finish{Task: ending[0]}); !slices.Equal(h.acks, []uint64{0, 1}) {
		t.Errorf("acknowledged %v, want both offers in order", h.acks)
	}
}
