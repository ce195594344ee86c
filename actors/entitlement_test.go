package actors_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/stream"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// laggingBucket is a configuration whose changes reach the node only after it has asked for a mapping.
type laggingBucket struct {
	*buckets.Bucket
	lags  atomic.Bool
	asked chan struct{}
}

func (b *laggingBucket) Watch(ctx context.Context, change func(stream.Change), ready func()) error {
	return b.Bucket.Watch(ctx, func(c stream.Change) {
		if b.lags.Load() {
			select {
			case <-b.asked:
			case <-ctx.Done():
			}
		}
		change(c)
	}, ready)
}

func (b *laggingBucket) Get(ctx context.Context, key string) (stream.Value, error) {
	if key == "mapping.new" && b.lags.Swap(false) {
		close(b.asked)
	}
	return b.Bucket.Get(ctx, key)
}

func directMapping(id, pattern, integration string) event.Mapping {
	return event.Mapping{ID: id, Pattern: pattern, Targets: []event.Target{{Integration: integration}}}
}

// setPaused pauses or resumes integrations.
func (n *node) setPaused(paused bool, ids ...string) {
	n.t.Helper()
	for _, id := range ids {
		n.editIntegration(id, func(in *event.Integration) {
			in.Paused = nil
			if paused {
				in.Paused = &event.Pause{Reason: "check", By: "admin:test", At: n.now()}
			}
		})
	}
}

func (n *node) editIntegration(id string, edit func(*event.Integration)) {
	n.t.Helper()
	entry, _ := n.registry.Lookup(id)
	in := entry.Copy()
	edit(&in)
	if _, err := n.registry.Put(n.t.Context(), in); err != nil {
		n.t.Fatal(err)
	}
}

// wantEndings waits until the integrations have the wanted number of results with each outcome and reason, and no others.
func (n *node) wantEndings(want map[string]int) {
	n.t.Helper()
	count := 0
	for _, each := range want {
		count += each
	}
	testkit.Eventually(n.t, fmt.Sprint("the results ", want), func() (map[string]int, bool) {
		got := map[string]int{}
		for _, r := range n.results(count) {
			if r.Integration != "" { // a participant whom nothing reaches has a result too
				got[fmt.Sprintf("%s %s %s", r.Integration, r.Result.Outcome, r.Result.Reason)]++
			}
		}
		return got, maps.Equal(got, want)
	})
}

func TestPendingDeliveriesFollowTheConfiguration(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	const pattern = "supplier:dashboard:42:*"
	giveTo77 := func(in *event.Integration) { in.Owner["supplierId"] = "77" }
	for name, c := range map[string]struct {
		change func(*node)
		sent   int // of three
		reason string
	}{
		"a deleted mapping": {func(n *node) { n.removeMapping("own") }, 0, routing.ReasonNoMapping},
		"a new owner":       {func(n *node) { n.editIntegration("42", giveTo77) }, 0, event.ReasonOther},
		"a new owner, and a restart": {func(n *node) {
			n.editIntegration("42", giveTo77)
			n.restart()
		}, 0, event.ReasonOther},
		"a new condition": {func(n *node) {
			m := directMapping("own", pattern, "42")
			m.When = `payload.notes != "a/2"`
			n.storeMapping(m)
		}, 2, routing.ReasonNoMapping},
		"a wider pattern": {func(n *node) { n.storeMapping(directMapping("own", "supplier:**", "42")) }, 3, ""},
		"a mapping that is deleted and then replaced": {func(n *node) {
			n.removeMapping("own")
			n.setPaused(false, "42")
			n.health("42", func(h event.Health) bool { return h.State != event.Paused })
			n.storeMapping(directMapping("renamed", pattern, "42"))
		}, 3, ""},
		"no owner any more": {func(n *node) {
			n.editIntegration("42", func(in *event.Integration) { in.Owner, in.Everybody = nil, true })
		}, 3, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n, s, bystander := start(t), newSink(t), newSink(t)
			n.connect("42", s)
			n.connect("9", bystander)
			n.removeMapping("crm")
			n.storeMapping(directMapping("own", pattern, "42"))
			n.storeMapping(directMapping("other", "supplier:dashboard:9:*", "9"))
			n.setPaused(true, "42", "9")
			n.publish("42", "a", 0, 3)
			n.publish("9", "a", 0, 3)
			n.awaitRouted()

			c.change(n)
			n.setPaused(false, "42", "9")
			want := map[string]int{"9 delivered ": 3, "42 delivered ": c.sent, "42 skipped " + c.reason: 3 - c.sent}
			maps.DeleteFunc(want, func(_ string, count int) bool { return count == 0 })
			n.wantEndings(want)
			if got := s.receipts(); len(got) != c.sent {
				t.Errorf("the system got %v, want %d calls", got, c.sent)
			}
			inOrder(t, s.receipts())
			inOrder(t, bystander.wait(t, 3))
		})
	}
}

func TestARetryNeedsAMapping(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	n.connect("42", s)
	removed := make(chan struct{})
	var called atomic.Bool
	s.answers(func(receipt) int {
		called.Store(true)
		<-removed
		return http.StatusServiceUnavailable
	})
	n.publish("42", "a", 0, 1)
	testkit.Eventually(t, "the first attempt", func() (string, bool) { return "", called.Load() })
	n.removeMapping("crm")
	close(removed)
	n.wantEndings(map[string]int{"42 skipped no_mapping": 1})
	if got := s.receipts(); len(got) != 1 {
		t.Errorf("the system got %v, want only the first attempt", got)
	}
}

// Another node routes an event by a mapping that this node has yet to learn of.
func TestALaggingNodeLosesNoDelivery(t *testing.T) {
	t.Parallel()
	lag := &laggingBucket{asked: make(chan struct{})}
	n, s := startAs(t, node{now: time.Now, lag: lag}), newSink(t)
	n.connect("42", s)
	n.removeMapping("crm")
	ev := n.appendFrom("api", "bookings", "e1", "timeline.updated", `{`+ceremony+`,"supplierId":"42","notes":"a/0"}`)
	n.awaitRouted()

	lag.lags.Store(true)
	secrets, err := n.journal.KV(t.Context(), "secrets")
	if err != nil {
		t.Fatal(err)
	}
	sealer, err := registry.NewSealer(n.keyset)
	if err != nil {
		t.Fatal(err)
	}
	current, err := registry.Open(t.Context(), registry.Config{Store: registry.Store{Config: lag.Bucket, Secrets: secrets}, Sealer: sealer})
	if err != nil {
		t.Fatal(err)
	}
	defer current.Close()
	if _, err := current.PutMapping(t.Context(), directMapping("new", "bookings", "42")); err != nil {
		t.Fatal(err)
	}
	d, _, err := (&routing.Router{Registry: current}).Route(current.Resolve(ev)[0], ev, n.now())
	if err != nil {
		t.Fatal(err)
	}
	n.enqueueRouted(d)
	n.wantEndings(map[string]int{"42 delivered ": 1})
	inOrder(t, s.wait(t, 1))
}

// An earlier release stores no basis.
func TestDeliveriesOfAnEarlierReleaseAreChecked(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	n.connect("42", s)
	for i, channel := range []string{"supplier:dashboard:42:a", "supplier:dashboard:77:a", "notes"} {
		n.enqueueRouted(&event.Delivery{
			V: event.Version, ID: fmt.Sprint("dlv_", i), Integration: "42", Vendor: "studiocloud", Channel: channel,
			EventID: fmt.Sprint("e", i), EventSeq: uint64(90 + i), EventType: "timeline.updated",
			AcceptedAt: n.now(), RoutedAt: n.now(), Body: json.RawMessage(`{"special_requests":"a/0"}`),
		})
	}
	n.wantEndings(map[string]int{"42 delivered ": 1, "42 skipped other_owner": 1, "42 skipped no_mapping": 1})
	inOrder(t, s.wait(t, 1))
}

func (n *node) enqueueRouted(d *event.Delivery) {
	n.t.Helper()
	if err := n.journal.Work.Enqueue(n.t.Context(), d); err != nil {
		n.t.Fatal(err)
	}
}

func TestABuiltDigestLeavesOutWhatIsNoLongerRouted(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n, clock, sim := ruled(t, "2027-06-13T12:00:00+02:00", event.Target{Digest: every(time.Second)})
	n.setPaused(true, "wa")
	for i, eventType := range []string{"a", "b", "a"} {
		n.tell(eventType, i)
	}
	n.stored(t, 3)
	clock.set(t, "2027-06-13T12:00:01+02:00")
	n.results(2) // the digest has replaced them
	n.rules("wa", event.Target{Recipients: []string{couple}, Types: []string{"a"}})
	n.setPaused(false, "wa")
	if got, want := told(t, sim, 1)[0], couple+" 2 updates: c1\nA: Room: 0\nA: Room: 2"; got != want {
		t.Errorf("WhatsApp got %q, want %q", got, want)
	}
}
