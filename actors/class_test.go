package actors_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/actors/pipeline/resend"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// publishAs appends a numbered event about a wedding of its own, which begins in three hours if the class is urgent.
func (n *node) publishAs(class priority.Class, prefix, lane string, number int) {
	n.t.Helper()
	now := n.now().UTC()
	begins, id := now.AddDate(0, 6, 0), fmt.Sprint(lane, "-", number)
	if class == priority.Urgent {
		begins = now.Add(3 * time.Hour)
	}
	_, err := n.journal.Append(n.t.Context(), &event.Event{
		V: event.Version, ID: id, Channel: prefix + lane, Type: "timeline.updated", Bulk: class == priority.Bulk,
		Payload:    fmt.Appendf(nil, `{"coupleId":%q,"ceremonyTime":%q,"notes":"%s/%d"}`, id, begins.Format(time.RFC3339), lane, number),
		OccurredAt: now, AcceptedAt: now, Source: "api",
	})
	if err != nil {
		n.t.Fatal(err)
	}
}

const studioLanes = "supplier:dashboard:studio:"

// stalledStudio connects a studio that makes one call at a time. Its vendor responds to none until resume is called.
func stalledStudio(t *testing.T, n *node, perSecond float64) (s *sink, resume func()) {
	t.Helper()
	s = newSink(t)
	return s, stallStudioAt(n, s, perSecond)
}

// stallStudioAt is like stalledStudio, for an existing sink.
func stallStudioAt(n *node, s *sink, perSecond float64) (resume func()) {
	resumed := make(chan struct{})
	s.answers(func(receipt) int { <-resumed; return http.StatusOK })
	n.connect("studio", s, func(in *event.Integration) {
		in.Limits = event.Limits{MaxInFlight: 1, PerSecond: perSecond, Burst: 1, Timeout: event.Duration(time.Minute)}
	})
	return func() { close(resumed) }
}

func arrivalOf(all []receipt, note string) int {
	return slices.IndexFunc(all, func(r receipt) bool { return r.note == note })
}

func TestHigherClassesPassALongWorkQueue(t *testing.T) {
	t.Parallel()
	n := start(t, func(c *actors.Config) { c.Buffer = 16 })
	s, resume := stalledStudio(t, n, 1e6)
	for i := range 60 {
		n.publishAs(priority.Bulk, studioLanes, fmt.Sprint("load", i), 0)
	}
	before := n.health("studio", func(h event.Health) bool { return h.Queued == 59 && h.InFlight == 1 && h.Parked >= 44 })
	n.publishAs(priority.Normal, studioLanes, "summer", 0)
	n.publishAs(priority.Bulk, studioLanes, "today", 0)
	n.publishAs(priority.Urgent, studioLanes, "today", 1)
	n.publishAs(priority.Bulk, studioLanes, "today", 2)
	n.health("studio", func(h event.Health) bool {
		return h.Parked == before.Parked+4 && h.Waiting == before.Waiting+3
	})
	resume()
	got := s.wait(t, 64)
	inOrder(t, got)
	for _, note := range []string{"today/1", "summer/0"} {
		if at := arrivalOf(got, note); at > 10 {
			t.Errorf("%s arrived after %d others", note, at)
		}
	}
	if at := arrivalOf(got, "today/2"); at < 40 {
		t.Errorf("the bulk delivery behind the urgent one arrived after only %d others", at)
	}
	n.emptied()
}

func TestChangePassesABackfill(t *testing.T) {
	t.Parallel()
	n := start(t)
	since := n.now().Add(-time.Minute)
	s := newSink(t)
	n.connect("studio", s)
	for i := range 30 {
		n.publishAs(priority.Normal, studioLanes, fmt.Sprint("old", i), 0)
	}
	n.results(30)
	resume := stallStudioAt(n, s, 1e6) // a new address would also be sent each wedding
	if _, err := n.Backfill(t.Context(), "studio", resend.Backfill{Run: "again", Since: since, Until: n.now()}); err != nil {
		t.Fatal(err)
	}
	n.publishAs(priority.Normal, studioLanes, "summer", 0)
	n.health("studio", func(h event.Health) bool { return h.Waiting+h.InFlight == 31 })
	resume()
	if at := arrivalOf(s.wait(t, 61)[30:], "summer/0"); at > 5 {
		t.Errorf("the change arrived after %d deliveries of the backfill", at)
	}
}

func TestOwnRateLimitStarvesNoClass(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := start(t)
	s, resume := stalledStudio(t, n, 100)
	for class := priority.Bulk; class <= priority.Urgent; class++ {
		for i := range 25 {
			n.publishAs(class, studioLanes, fmt.Sprint(class.String(), i), 0)
		}
	}
	n.health("studio", func(h event.Health) bool { return h.Waiting+h.InFlight == 75 })
	resume()
	got := map[string]int{}
	for _, r := range s.wait(t, 75)[3:28] {
		got[strings.TrimRight(r.lane(), "0123456789")]++
	}
	if got["urgent"] < 18 || got["normal"] == 0 || got["bulk"] == 0 {
		t.Errorf("25 calls went to %v; want most for urgent deliveries, and some for each other class", got)
	}
}

func TestAccountRateServesClassesInOrder(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := startAt(t, inMay)
	a := newSMSAccount(t, n)
	a.store(func(in *event.Integration) { in.Limits = event.Limits{PerSecond: 0.1, Burst: 1} })
	classes := slices.Concat(slices.Repeat([]priority.Class{priority.Bulk}, 4), slices.Repeat([]priority.Class{priority.Normal}, 11),
		[]priority.Class{priority.Urgent, priority.Urgent})
	letters := map[string]string{}
	for i, class := range classes {
		id, to := fmt.Sprint("phone", i), fmt.Sprintf("+155500001%02d", i)
		letters[to] = class.String()[:1]
		a.put(event.Integration{ID: id, Vendor: "sms", Account: "texts", Settings: fmt.Appendf(nil, `{"to":%q}`, to)})
		a.route(id, nil)
		n.publishAs(class, "news:", id, 0)
		n.settle()
	}
	var order strings.Builder
	for i := range classes {
		if sent := a.sent.Load(); sent != int64(i+1) {
			t.Fatalf("%d messages were sent, but the limit allows %d", sent, i+1)
		}
		order.WriteString(letters[*a.lastTo.Load()])
		n.advance(10 * time.Second)
	}
	if want := "bbuunnnnnnnnnbnnb"; order.String() != want { // the first two had their reservations
		t.Errorf("the classes arrived in the order %s, want %s", &order, want)
	}
}
