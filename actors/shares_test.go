package actors_test

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/pipeline/resend"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// With parts of smallPart bytes, an owner's default share holds 10 bulky deliveries or 5 bulky dead letters, which
// contain the event too.
const (
	smallPart  = 4 << 20
	smallShare = smallPart / 20
	bulkyBytes = 20_000
)

const ownerLimitsTotal = "wedsync_owner_limits_total"

// withoutShares lets one owner fill the log.
func withoutShares(c *actors.Config) { c.Owners.QueuePercent, c.Owners.DeadPercent = 100, 100 }

func ownedBySupplier(id string) func(*event.Integration) {
	return func(in *event.Integration) { in.Owner = map[string]string{"supplierId": id} }
}

func pausedByAdmin(in *event.Integration) {
	in.Paused = &event.Pause{Reason: "test", By: "test", At: time.Now()}
}

// publishBulky is like publish, with events of about bulkyBytes.
func (n *node) publishBulky(id, lane string, from, count int) {
	n.t.Helper()
	for i := from; i < from+count; i++ {
		n.append(id, lane, fmt.Sprintf("%s-%s-%d", id, lane, i),
			fmt.Sprintf(`{"coupleId":"c1","ceremonyTime":%q,"schedule":[%q],"notes":"%s/%d"}`, n.weddingDay(), strings.Repeat("x", bulkyBytes), lane, i))
	}
}

// admitted waits until each of the studio's count deliveries is either in the work queue or a dead letter, and returns
// the number in the work queue.
func (n *node) admitted(count int) int {
	n.t.Helper()
	return testkit.Eventually(n.t, "each delivery to be pending or dead", func() (int, bool) {
		waiting, err := n.journal.Work.Waiting(n.t.Context(), 0, 1000)
		pending := map[string]bool{}
		for _, w := range waiting {
			if w.Delivery.Integration == "studio" && len(w.Delivery.Body) > bulkyBytes {
				pending[w.Delivery.ID] = true
			}
		}
		return len(pending), err == nil && len(pending)+len(n.letters(0)) == count
	})
}

// refusedForShare returns the dead letters, and checks that all of them are due to a full share of the work queue.
func (n *node) refusedForShare(tenant string) []journal.StoredDeadLetter {
	n.t.Helper()
	letters := n.letters(0)
	for _, l := range letters {
		if l.Letter.Reason != event.ReasonQueueShare || !strings.Contains(l.Letter.Detail, tenant+" has reached the limit owners.queuePercent") {
			n.t.Errorf("a dead letter of %s has the reason %s: %s", l.Letter.Delivery.Integration, l.Letter.Reason, l.Letter.Detail)
		}
	}
	return letters
}

// evictions returns the audit records of evicted dead letters.
func (n *node) evictions() (found []*event.Audit) {
	n.t.Helper()
	entries, err := n.journal.Records(n.t.Context(), 0, 1000, time.Second)
	if err != nil {
		n.t.Fatal(err)
	}
	for _, e := range entries {
		if a := e.Record.Audit; a != nil && a.Action == "dead.evict" {
			found = append(found, a)
		}
	}
	return found
}

// An owner whose system takes nothing fills only its own share, whichever way its deliveries enter the work queue.
func TestQueueShareLimitsOneOwner(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	for _, how := range []string{"parked", "held", "direct"} {
		t.Run(how, func(t *testing.T) {
			t.Parallel()
			testkit.Integration(t)
			clock := &wall{}
			clock.set(t, "2027-06-14T03:00:00+02:00") // the wedding is over everywhere, so quiet hours apply
			n, hers, others := startAs(t, node{workBytes: smallPart, wall: clock}), newSink(t), newSink(t)
			n.connect("other", others, func(in *event.Integration) { in.Owner = nil })
			n.connect("band", others)
			target := event.Target{Integration: "studio"}
			switch how {
			case "parked":
				n.connect("studio", hers, pausedByAdmin)
			case "held":
				n.connect("studio", hers)
				target.QuietHours = night
			case "direct":
				n.connect("studio", hers, slowly)
				n.publish("studio", "warm", 0, 1)
				n.results(1)
				hang := make(chan struct{})
				defer close(hang)
				hers.answers(func(receipt) int { <-hang; return http.StatusOK })
			}
			if _, err := n.registry.PutMapping(t.Context(), event.Mapping{
				ID: "crm", Pattern: "supplier:dashboard:{supplierId}:**", Targets: []event.Target{target, {Integration: "other"}, {Integration: "band"}},
			}); err != nil {
				t.Fatal(err)
			}
			const events = 25
			n.publishBulky("studio", "shared", 0, events)
			admitted, letters := n.admitted(events), n.refusedForShare("supplierId=studio")
			if admitted < 3 || admitted > smallShare/bulkyBytes+1 {
				t.Errorf("%d deliveries of %d bytes were admitted to a share of %d", admitted, bulkyBytes, smallShare)
			}
			if got := n.counts(ownerLimitsTotal, "owners.queuePercent"); got != float64(len(letters)) {
				t.Errorf("the metric counts %v of %d", got, len(letters))
			}
			n.publishBulky("band", "own", 0, 3)
			testkit.Eventually(t, "the deliveries of the others", func() (string, bool) {
				got := others.receipts()
				shared := slices.DeleteFunc(slices.Clone(got), func(r receipt) bool { return r.lane() != "shared" || r.path != "/other" })
				own := slices.DeleteFunc(got, func(r receipt) bool { return r.path != "/band" })
				inOrder(t, shared)
				return fmt.Sprint(len(shared), " and ", len(own)), len(shared) == events && len(own) == 3
			})
		})
	}
}

// A backlog from before the limit counts after a restart, is sent in full, and then frees the share.
func TestQueueShareAfterRestartAndDrain(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	n, s := startSmall(t, smallPart, withoutShares), newSink(t)
	n.connect("studio", s, pausedByAdmin)
	const backlog = 20
	n.publishBulky("studio", "l", 0, backlog)
	n.awaitParked("studio", backlog)
	n.restart()
	n.publishBulky("studio", "l", backlog, 1)
	n.letters(1)
	if letters := n.refusedForShare("supplierId=studio"); len(letters) != 1 {
		t.Fatalf("%d dead letters, want 1", len(letters))
	}
	_, err := n.Backfill(t.Context(), "studio", resend.Backfill{Run: "r", Since: time.Now().Add(-time.Hour), Until: time.Now().Add(time.Hour)})
	if limit, ok := errors.AsType[*event.OwnerLimitError](err); !ok || limit.Setting != "owners.queuePercent" || len(n.letters(1)) != 1 {
		t.Errorf("a backfill returned %v, want the limit and no further dead letters", err)
	}
	_, err = n.Replay(t.Context(), n.letters(1)[0].Seq)
	if _, ok := errors.AsType[*event.OwnerLimitError](err); !ok || len(n.letters(0)) != 1 {
		t.Errorf("a replay returned %v, want the limit and the dead letter kept", err)
	}

	if err := n.registry.Resume(t.Context(), "studio"); err != nil {
		t.Fatal(err)
	}
	inOrder(t, s.wait(t, backlog))
	n.emptied()
	next := 0
	testkit.Eventually(t, "a new delivery to be admitted", func() (int, bool) {
		n.publish("studio", "later", next, 1)
		next++
		return next, len(s.receipts()) > backlog
	})
}

// Only pending deliveries count, so a healthy owner can receive many times its share.
func TestQueueShareIgnoresFinishedDeliveries(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	testkit.Variant(t)
	for _, direct := range []bool{true, false} {
		n, s := startSmall(t, smallPart, func(c *actors.Config) { c.Direct = direct }), newSink(t)
		n.connect("studio", s)
		for sent := 0; sent < 24; sent += 3 {
			n.publishBulky("studio", "l", sent, 3)
			inOrder(t, s.wait(t, sent+3))
			n.emptied()
		}
		if got := n.counts(ownerLimitsTotal); got != 0 {
			t.Errorf("with Direct %v, a limit was reached %v times", direct, got)
		}
	}
}

// An owner's newest dead letters replace its oldest, including those of an integration that it has deleted.
func TestDeadShareEvictsOnlyTheOwnersOldest(t *testing.T) {
	t.Parallel()
	clock := &wall{}
	clock.set(t, "2027-06-14T03:00:00+02:00") // the wedding is over, so no introduction to the second system is dead-lettered too
	clock.run()
	n, s := startAs(t, node{deadBytes: smallPart, wall: clock}), newSink(t)
	s.answers(always(http.StatusUnprocessableEntity))
	n.connect("band", s)
	n.connect("first", s, ownedBySupplier("studio"))
	n.publishBulky("band", "l", 0, 1)
	n.results(1)
	n.publishBulky("studio", "l", 0, 4)
	n.results(5)
	if got := n.evictions(); len(got) != 0 {
		t.Fatalf("%d dead letters were evicted below the limit", len(got))
	}
	if err := n.registry.Delete(t.Context(), "first"); err != nil {
		t.Fatal(err)
	}
	n.connect("second", s, ownedBySupplier("studio"))
	n.publishBulky("studio", "l", 4, 8)
	n.results(13)

	var left []string
	for _, l := range n.letters(0) {
		left = append(left, l.Letter.Delivery.EventID)
	}
	if want := []string{"band-l-0", "studio-l-7", "studio-l-8", "studio-l-9", "studio-l-10", "studio-l-11"}; !slices.Equal(left, want) {
		t.Errorf("the dead letters are %v, want %v", left, want)
	}
	evicted := n.evictions()
	if counted := n.counts(ownerLimitsTotal, "owners.deadPercent"); len(evicted) != 7 || counted != 7 {
		t.Fatalf("%d evictions were recorded and %v counted, want 7", len(evicted), counted)
	}
	if last := evicted[6]; last.Owner["supplierId"] != "studio" || !strings.Contains(last.Detail, event.DeliveryID("supplier:dashboard:studio:l", "studio-l-6", "second")) {
		t.Errorf("the last eviction is recorded as %+v", last)
	}
}

func TestAWebhookWithAnUnknownNameEvictsNothing(t *testing.T) {
	t.Parallel()
	n := startAs(t, node{deadBytes: smallPart, now: time.Now})
	n.connect("studio", newSink(t))
	keep := func(id, reason string) error {
		return n.KeepWebhook(t.Context(), &event.DeadLetter{
			V: event.Version, Reason: reason, Incoming: &event.IncomingWebhook{Raw: make([]byte, smallShare/2)},
			Delivery: event.Delivery{V: event.Version, ID: id, Integration: "studio", Body: []byte("{}")}, Event: event.Event{V: event.Version, Payload: []byte("{}")},
		})
	}
	if err := keep("first", event.ReasonUnknownName); err != nil {
		t.Fatal(err)
	}
	if err := keep("second", event.ReasonUnknownName); !errors.Is(err, journal.ErrFull) || n.letters(1)[0].Letter.Delivery.ID != "first" {
		t.Fatalf("an unknown name in a full share: %v", err)
	}
	if err := keep("refused", "webhook_undecodable"); err != nil || n.letters(1)[0].Letter.Delivery.ID != "refused" {
		t.Errorf("a refused webhook in a full share: %v", err)
	}
}

// Dead letters from before the limit are not purged, and discarding them makes room again.
func TestDeadShareKeepsExistingDeadLetters(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n, s := startAs(t, node{deadBytes: smallPart, now: time.Now}, withoutShares), newSink(t)
	s.answers(always(http.StatusUnprocessableEntity))
	n.connect("studio", s)
	n.publishBulky("studio", "l", 0, 12)
	n.results(12)
	n.restart()
	n.publishBulky("studio", "l", 12, 3)
	n.results(15)
	letters := n.letters(0)
	if len(letters) != 11 && len(letters) != 12 { // sizes differ by a few bytes, which can cost one more
		t.Fatalf("%d dead letters are left of 12", len(letters))
	}
	for _, l := range letters {
		if err := n.journal.RemoveDeadLetter(t.Context(), l.Seq); err != nil {
			t.Fatal(err)
		}
	}
	n.publishBulky("studio", "l", 15, 4)
	n.results(19)
	if got := n.letters(0); len(got) != 4 {
		t.Errorf("%d of 4 new dead letters are left", len(got))
	}
}

// An owner's share holds even if two nodes route the events.
func TestClusterQueueShareSpansNodes(t *testing.T) {
	t.Parallel()
	c, s := newNodes(t), newSink(t)
	c.owners("a", "b")
	for _, name := range []string{"a", "b"} {
		n := &node{t: t, name: name, url: c.server.URL(), keyset: c.keyset, placement: c.placement, now: time.Now, cluster: c, workBytes: smallPart}
		n.boot()
		t.Cleanup(n.shut)
		c.joined = append(c.joined, n)
	}
	a := c.joined[0]
	a.connect("studio", s, pausedByAdmin)
	const lanes = 60 // each node routes more than fits the share
	for i := range lanes {
		a.publishBulky("studio", fmt.Sprint("l", i), 0, 1)
	}
	admitted := a.admitted(lanes)
	a.refusedForShare("supplierId=studio")
	if admitted < 3 || admitted > (smallShare+smallShare/16)/bulkyBytes+2 {
		t.Errorf("%d deliveries of %d bytes were admitted to a share of %d", admitted, bulkyBytes, smallShare)
	}
	if err := a.registry.Resume(t.Context(), "studio"); err != nil {
		t.Fatal(err)
	}
	s.wait(t, admitted)
}
