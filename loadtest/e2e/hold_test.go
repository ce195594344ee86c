package e2e_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/natstest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// heldPrefix starts the subjects of held deliveries.
const heldPrefix = "wait."

// connectWithQuietHours routes the test channels to a sink. Events from publishQuiet are held for six hours.
func connectWithQuietHours(ctx context.Context, t *testing.T, node *testNode, s *sink) {
	t.Helper()
	in, secrets := s.Integration(s.id)
	in.Limits.PerSecond, in.Limits.Burst = 1000, 1000
	if err := node.API.Connect(ctx, in, secrets); err != nil {
		t.Fatal(err)
	}
	now := time.Now().UTC()
	quiet := &event.QuietHours{From: now.Add(-time.Hour).Format("15:04"), To: now.Add(6 * time.Hour).Format("15:04"), TimeZone: "UTC"}
	for _, m := range []event.Mapping{
		{ID: "day-" + s.id, Pattern: "e2e:lane:*", When: "(payload.guestCount ?? 0) == 0", Targets: []event.Target{{Integration: s.id}}},
		{ID: "night-" + s.id, Pattern: "e2e:lane:*", When: "(payload.guestCount ?? 0) > 0", Targets: []event.Target{{Integration: s.id, QuietHours: quiet}}},
	} {
		if err := node.API.Map(ctx, m); err != nil {
			t.Fatal(err)
		}
	}
}

// publishQuiet publishes the first event of the first channel, with the field that selects the quiet hours.
func publishQuiet(ctx context.Context, t *testing.T, node *testNode) {
	t.Helper()
	body := strings.Replace(string(paddedEvent(eventID(0, 1), 0)), `"venue":`, `"guestCount":120,"venue":`, 1)
	if err := node.API.Publish(ctx, channelName(0), []byte(body)); err != nil {
		t.Fatal(err)
	}
}

// delayHolds keeps the log from storing held deliveries, while all other requests go through. awaitWrite returns
// once a node has tried to store one. release lets those writes reach the log.
func (l *externalLog) delayHolds(ctx context.Context) (awaitWrite, release func()) {
	l.t.Helper()
	update := func(subjects []string) {
		cfg := l.stream(ctx, workStream).CachedInfo().Config
		cfg.Subjects = subjects
		if _, err := l.js.UpdateStream(ctx, cfg); err != nil {
			l.t.Fatal(err)
		}
	}
	subjects := l.stream(ctx, workStream).CachedInfo().Config.Subjects
	writes := natstest.Listen(l.t, l.conn, heldPrefix+">")
	update(slices.DeleteFunc(slices.Clone(subjects), func(s string) bool { return strings.HasPrefix(s, heldPrefix) }))
	awaitWrite = func() {
		testkit.Eventually(l.t, "the write of a held delivery", func() (int, bool) { return len(writes), len(writes) > 0 })
	}
	release = func() {
		update(subjects)
		for range len(writes) {
			if err := l.conn.PublishMsg(<-writes); err != nil {
				l.t.Fatal(err)
			}
		}
	}
	return awaitWrite, release
}

// TestLongHeldDeliveryIsNotOvertaken routes other channels' events while a hold is being written, so that the
// node sees a log in which nothing is held. The next event of the held lane must still wait.
func TestLongHeldDeliveryIsNotOvertaken(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	ctx := within(t, 5*time.Minute)
	log, crm := newExternalLog(t), newSink(t, "crm")
	node := log.newNode()
	node.start(ctx)
	connectWithQuietHours(ctx, t, node, crm)
	node.deliver(ctx, crm, 1, 1)

	awaitWrite, release := log.delayHolds(ctx)
	publishQuiet(ctx, t, node)
	awaitWrite()
	// These events have no mapping, so they need not wait for the delayed write.
	const routed = "wedsync_events_routed_total"
	for i := range 20 {
		before := node.metric(ctx, routed)
		if err := node.API.Publish(ctx, fmt.Sprint("e2e:other:", i), paddedEvent("other", 0)); err != nil {
			t.Fatal(err)
		}
		testkit.Eventually(t, "another channel's event to be routed", func() (float64, bool) {
			n := node.metric(ctx, routed)
			return n, n > before
		})
	}
	release()
	log.awaitStored(ctx, 1, heldPrefix)

	node.publishNumber(ctx, 0, 2)
	// A delivery that is not held would have arrived before the later events of another lane.
	for n := 2; n <= 5; n++ {
		node.deliver(ctx, crm, 1, n)
	}
	status := node.awaitDelivery(ctx, crm, 0, 2, deliveryStatus.finishedOrPostponed)
	if got := crm.lane(0); len(got) > 0 || !status.postponed() {
		t.Fatalf("while event 1 is held, the vendor got %v; the status of event 2 is %+v", got, status)
	}
	log.awaitStored(ctx, 2, heldPrefix)
}

// TestLongHoldAffectsOnlyItsLane checks that a held delivery does not send other channels' deliveries through the
// work queue, whether they go to the same integration or to another.
func TestLongHoldAffectsOnlyItsLane(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	ctx := within(t, 5*time.Minute)
	log, crm, venue := newExternalLog(t), newSink(t, "crm"), newSink(t, "venue")
	node := log.newNode()
	node.start(ctx)
	connectWithQuietHours(ctx, t, node, crm)
	publishQuiet(ctx, t, node)
	log.awaitStored(ctx, 1, heldPrefix)
	connect(ctx, t, node.API, venue)
	deliver := func(channel int) {
		node.deliver(ctx, crm, channel, 1)
		node.awaitDelivery(ctx, venue, channel, 1, deliveryStatus.finished)
	}
	deliver(1) // both integrations' actors are now running

	// A delivery that is slow for any reason may be queued, so each slow event excuses its two deliveries.
	const idleChannels, slow = 100, 500 * time.Millisecond
	var excused uint64
	before, last := log.lastSeq(ctx, workStream), time.Now()
	for channel := 2; channel < 2+idleChannels; channel++ {
		deliver(channel)
		now := time.Now()
		if now.Sub(last) > slow {
			excused += 2
		}
		last = now
	}
	if writes := log.lastSeq(ctx, workStream) - before; writes > excused {
		t.Errorf("the first events of %d idle channels caused %d writes to the work queue; slow deliveries excuse %d", idleChannels, writes, excused)
	}
	if got := crm.lane(0); len(got) > 0 {
		t.Errorf("the held lane got %v", got)
	}
}
