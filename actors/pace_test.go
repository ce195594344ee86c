package actors_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// flooded is a node on which Lena gets texts about her wedding on 18 September, where the caterer and the band work.
type flooded struct {
	*node
	t       *testing.T
	account *smsAccount
}

// suppliersDecide lets suppliers change the facts that they could otherwise only propose.
func suppliersDecide(c *actors.Config) {
	c.FactOwners = map[string]string{facts.Start: "anyone", facts.Place: "anyone", facts.GuestCount: "anyone"}
}

func newFlooded(t *testing.T, now string, rules event.Target, options ...func(*actors.Config)) *flooded {
	t.Helper()
	f := &flooded{t: t, node: startAt(t, now, append(options, suppliersDecide)...)}
	f.account = newSMSAccount(t, f.node)
	f.account.put(f.hers(false))
	rules.Integration = "hers"
	f.mapTo("hers", "couple:*:*", rules)
	for _, id := range []string{"caterer", "band"} {
		if err := f.Weddings().SetParticipant(t.Context(), "lena4", team.Participant{ID: id, Owner: facts.Owner{"supplierId": id}}); err != nil {
			t.Fatal(err)
		}
	}
	f.say("", `"venue":"Boathouse",`+startsAt(12))
	return f
}

func (f *flooded) hers(unpaced bool) event.Integration {
	return event.Integration{
		ID: "hers", Vendor: "sms", Account: "texts", Owner: map[string]string{"coupleId": "lena4"}, Settings: []byte(`{"to":"+15550000003"}`),
		Limits: event.Limits{PerSecond: 1e6, Burst: 1e6, Unpaced: unpaced}, // the clock is frozen
	}
}

func (f *flooded) mapTo(id, pattern string, target event.Target) {
	f.t.Helper()
	if _, err := f.registry.PutMapping(f.t.Context(), event.Mapping{ID: id, Pattern: pattern, Targets: []event.Target{target}}); err != nil {
		f.t.Fatal(err)
	}
}

func startsAt(hour int) string {
	return fmt.Sprintf(`"ceremonyTime":"2027-09-18T%02d:00:00+02:00"`, hour)
}

// say publishes a timeline update by a supplier, or by the product. It waits for the message, which would otherwise include the next.
func (f *flooded) say(supplier, payload string) {
	f.announce(news{payload: aboutLena + payload, supplier: supplier})
	f.settle()
}

// burst lets the caterer use up her messages in a row. Lena then holds 17:00.
func (f *flooded) burst() {
	for i := range answers.PaceBurst {
		f.say("caterer", startsAt(13+i))
	}
	f.sent(6)
}

// sent checks that exactly count texts were sent, and returns the last.
func (f *flooded) sent(count int64) string {
	f.t.Helper()
	f.settle()
	if got := f.account.sent.Load(); got != count {
		f.t.Fatalf("%d texts were sent, want %d", got, count)
	}
	return *f.account.last.Load()
}

func (f *flooded) held(count uint64) {
	f.t.Helper()
	f.settle()
	if all, err := f.journal.Work.Scheduled.Counts(f.t.Context(), "hers"); all["hers"].Count != count {
		f.t.Fatalf("%d deliveries are held, want %d: %v", all["hers"].Count, count, err)
	}
}

// row waits for the state of Lena's row.
func (f *flooded) row(want tracking.State) {
	f.t.Helper()
	f.record("lena4", func(w *wedding.Wedding) bool {
		return slices.ContainsFunc(f.Weddings().Rows(w), func(r messaging.Row) bool { return r.Integration == "hers" && r.State == want })
	})
}

func (f *flooded) shows(text string, parts ...string) {
	f.t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			f.t.Errorf("the text lacks %q: %s", part, text)
		}
	}
}

const inMay = "2027-05-03T10:00:00+02:00"

func TestFloodLeavesTheBudgetToOthers(t *testing.T) {
	t.Parallel()
	f := newFlooded(t, inMay, event.Target{}, messagesPerDay(6))
	f.burst()
	f.say("caterer", startsAt(9))
	f.held(1)
	f.advance(time.Minute)
	if l := f.letters(1)[0].Letter; l.Reason != event.ReasonBudget {
		t.Errorf("the dead letter: %+v", l)
	}
	f.say("", `"venue":"Orangery"`)
	f.shows(f.sent(7), "Orangery")
	f.say("band", `"guestCount":77`)
	f.shows(f.sent(8), "77")
}

func TestSystemsGetEveryEventOfAFlood(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	f := newFlooded(t, inMay, event.Target{})
	f.burst()
	crm := f.desk(lenaUpdates)
	for place := range strings.FieldsSeq("A B C D E F G H") {
		f.say("caterer", `"venue":"`+place+`"`)
	}
	crm.await("A B C D E F G H")
	f.held(8)
}

func TestOtherAuthorsPassAFlood(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	f := newFlooded(t, inMay, event.Target{})
	f.burst()
	for i := range 30 { // more than the wedding's history has
		f.say("caterer", startsAt(8+i%3))
	}
	f.held(30)
	f.row(tracking.StatePending)
	f.say("", `"venue":"Orangery"`)
	f.shows(f.sent(7), "Ceremony: 10:00 (was 17:00)", "Orangery")
	f.say("band", `"guestCount":77`)
	f.shows(f.sent(8), "77")
	f.stored(t, 30)

	f.restart(suppliersDecide)
	f.say("caterer", startsAt(11))
	f.held(31)
	f.advance(time.Minute)
	f.shows(f.sent(9), "Ceremony: 11:00 (was 10:00)", "Orangery")
	f.row(tracking.Delivered)
	f.emptied()
	f.sent(9)
}

func TestFloodEndsOnTheCurrentValue(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	for name, c := range map[string]struct {
		steps []news // after Lena has got 17:00
		held  uint64
		sent  int64  // before the wait
		want  string // the text after it; empty for none
	}{
		"back where it began": {[]news{{supplier: "caterer", payload: startsAt(9)}, {supplier: "caterer", payload: startsAt(17)}}, 2, 6, ""},
		"back, after the planner's change": {
			[]news{{supplier: "caterer", payload: startsAt(9)}, {payload: startsAt(10)}, {supplier: "caterer", payload: startsAt(17)}}, 2, 7, "Ceremony: 17:00 (was 10:00)",
		},
		"back, after another message has shown a value in between": {
			[]news{{supplier: "caterer", payload: startsAt(9)}, {payload: `"venue":"Orangery"`}, {supplier: "caterer", payload: startsAt(17)}}, 2, 7, "Ceremony: 17:00 (was 09:00)",
		},
		"one change that the planner's has passed": {[]news{{supplier: "caterer", payload: startsAt(9)}, {payload: `"venue":"Orangery"`}}, 1, 7, ""},
		"overruled by the planner": {
			[]news{{supplier: "caterer", payload: startsAt(9)}, {supplier: "caterer", payload: startsAt(8)}, {payload: startsAt(10)}}, 2, 7, "",
		},
		"without facts": {
			[]news{{supplier: "caterer", kind: "client.message", payload: `"message":"Soup?"`}, {supplier: "caterer", kind: "client.message", payload: `"message":"Salad?"`}},
			2, 6, "2 updates",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFlooded(t, inMay, event.Target{})
			f.burst()
			for _, e := range c.steps {
				e.payload = aboutLena + e.payload
				f.announce(e)
				f.settle()
			}
			f.held(c.held)
			f.sent(c.sent)
			f.stored(t, c.held)
			f.advance(time.Minute)
			f.emptied()
			if c.want != "" {
				c.sent++
			}
			f.shows(f.sent(c.sent), c.want)
			f.row(tracking.Delivered)
		})
	}
}

func TestFloodInQuietHoursBecomesOneMessage(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	f := newFlooded(t, "2027-05-03T23:00:00+02:00", event.Target{QuietHours: night})
	for i := range 12 {
		f.say("caterer", startsAt(7+i))
		f.held(uint64(i + 2))
		f.advance(20 * time.Second)
	}
	f.advance(9 * time.Hour)
	f.emptied()
	f.shows(f.sent(1), "18:00", "Boathouse")
}

func TestFloodOnTheWeddingDayWaitsAMinuteAtMost(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	f := newFlooded(t, "2027-09-18T07:00:00+02:00", event.Target{})
	f.burst()
	for i := range 4 {
		f.say("caterer", startsAt(9))
		f.say("caterer", startsAt(10+i))
		f.held(2)
		f.advance(time.Minute)
		f.shows(f.sent(int64(7+i)), fmt.Sprintf("Ceremony: %d:00", 10+i))
		f.emptied()
	}
}

func TestProductAndUnpacedIntegrationsAreNotPaced(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	f := newFlooded(t, inMay, event.Target{})
	for i := range 9 {
		f.say("", startsAt(13+i))
	}
	f.sent(10)
	f.account.put(f.hers(true))
	for i := range 9 {
		f.say("caterer", startsAt(8+i))
	}
	f.sent(19)
}

func TestASuppliersEventsArePacedWithoutAWedding(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	caterer := map[string]string{"supplierId": "caterer"}
	for name, from := range map[string]event.Event{
		"webhook":   {Channel: "office:news", Source: event.WebhookSource + "ovens"},
		"key":       {Channel: "office:news", Source: "api", Sender: event.SenderOf(caterer)},
		"forwarded": {Channel: "kitchen:news", Source: "api", Sender: event.SenderOf(caterer)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFlooded(t, inMay, event.Target{})
			f.sent(1)
			f.mapTo("office", "office:news", event.Target{Integration: "texts"})
			f.account.store(func(in *event.Integration) { in.Limits = event.Limits{PerSecond: 1e6, Burst: 1e6} })
			ovens := f.hers(false)
			ovens.ID, ovens.Owner = "ovens", caterer
			f.account.put(ovens)
			f.account.put(event.Integration{ID: "relay", Vendor: "supplier-dashboards", Settings: []byte(`{"channel":"office:news"}`)})
			f.mapTo("kitchen", "kitchen:news", event.Target{Integration: "relay"})
			for i := range 20 {
				ev, now := from, f.now().UTC()
				ev.V, ev.ID, ev.Type, ev.Payload, ev.OccurredAt, ev.AcceptedAt = event.Version, fmt.Sprint("w", i), "oven.checked", []byte(`{}`), now, now
				if _, err := f.journal.Append(t.Context(), &ev); err != nil {
					t.Fatal(err)
				}
			}
			f.sent(6)
			f.stored(t, 15)
			f.advance(time.Minute)
			f.shows(f.sent(7), "15 updates")
		})
	}
}

func TestAccountCeiling(t *testing.T) {
	t.Parallel()
	f := newFlooded(t, inMay, event.Target{})
	f.sent(1)
	f.account.put(f.hers(true))
	ceiling := func(n int) { f.account.store(func(in *event.Integration) { in.Limits.PerDay = n }) }
	spending := func(want string) {
		t.Helper()
		if got, err := f.Spending(t.Context()); err != nil || fmt.Sprint(got) != want {
			t.Errorf("spending: %v, %v; want %s", got, err, want)
		}
	}
	ceiling(10)
	for i := range 7 {
		f.say("caterer", startsAt(13+i))
	}
	f.sent(8)
	spending("[]")
	wantTestReason(t, f.node, "texts", "")
	spending("[{texts 10 8 0}]")

	f.emptied()
	f.restart(suppliersDecide)
	f.say("caterer", startsAt(9)) // the rest is reserved for others
	f.letters(1)
	f.row(tracking.Failed)
	f.say("band", startsAt(10))
	f.say("", startsAt(11))
	f.say("", `"venue":"Orangery"`)
	letters := f.letters(2)
	f.shows(f.sent(11), "11:00")
	wantTestReason(t, f.node, "hers", event.ReasonCeiling)
	spending("[{texts 10 10 3}]")
	if l := letters[1].Letter; l.Reason != event.ReasonCeiling || !strings.Contains(l.Detail, "limits.perDay is 10") {
		t.Errorf("the dead letter: %s: %s", l.Reason, l.Detail)
	}

	f.mapTo("alerts", event.IncidentsChannel, event.Target{Integration: "texts"})
	f.announce(news{channel: event.IncidentsChannel, kind: event.IncidentStarted, payload: `"status":"The account is at its ceiling"`})
	f.shows(f.sent(12), "ceiling")

	ceiling(50)
	spending("[]")
	if _, err := f.Replay(t.Context(), letters[1].Seq); err != nil {
		t.Fatal(err)
	}
	f.shows(f.sent(13), "Orangery")
	ceiling(10)
	f.advance(24 * time.Hour)
	spending("[]")
	wantTestReason(t, f.node, "hers", "")
}
