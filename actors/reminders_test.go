package actors_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/queue/submit"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster/clock"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

const (
	floristMail   = "rosa@florist.test"
	floristPerson = "supplierId=1"
)

// chasing is a node with a clock that the test sets, a florist who gets mail, and a planner who gets mail.
type chasing struct {
	*node
	mail    *vendors.Email
	planner *vendors.Email
	policy  messaging.Reminders
}

func newChasing(t *testing.T, policy messaging.Reminders) *chasing {
	t.Helper()
	return newChasingAt(t, "2027-06-05T23:00:00+02:00", policy)
}

func newChasingAt(t *testing.T, at string, policy messaging.Reminders) *chasing {
	t.Helper()
	c := &chasing{policy: policy}
	c.node = startAt(t, at, c.configure)
	c.connectPeople()
	return c
}

func (c *chasing) configure(cfg *actors.Config) {
	cfg.Reminders, cfg.LinkPrefix = c.policy, "https://sync.test/c/"
}

func (c *chasing) connectPeople() {
	c.t.Helper()
	var err1, err2 error
	c.mail, err1 = vendors.StartEmail(c.t.Context(), vendors.Config{})
	c.planner, err2 = vendors.StartEmail(c.t.Context(), vendors.Config{})
	c.check(errors.Join(err1, err2))
	c.simulated("mail", c.mail, func(in *event.Integration, s map[string]any) {
		in.Owner, s["to"] = map[string]string{"supplierId": "1"}, floristMail
	})
	c.simulated("planner", c.planner, func(_ *event.Integration, s map[string]any) { s["to"] = "planner@agency.test" })
	c.route("mail", "supplier:dashboard:{supplierId}", event.Target{})
	c.route("planner", "wedsync:planner:*", event.Target{QuietHours: night})
}

func (c *chasing) check(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// route replaces an integration's mapping.
func (c *chasing) route(id, pattern string, target event.Target) {
	c.t.Helper()
	target.Integration = id
	m := event.Mapping{ID: id, Pattern: pattern, Targets: []event.Target{target}}
	for _, old := range c.registry.Mappings() {
		if old.ID == id {
			m.Revision = old.Revision
		}
	}
	_, err := c.registry.PutMapping(c.t.Context(), m)
	c.check(err)
}

// addWhatsApp gives the florist a second method, which no change in these tests is routed to.
func (c *chasing) addWhatsApp() *vendors.WhatsApp {
	c.t.Helper()
	sim := c.whatsapp(func(in *event.Integration, _ map[string]any) { in.Owner = map[string]string{"supplierId": "1"} })
	c.route("wa", "supplier:dashboard:{supplierId}", event.Target{Types: []string{"wedding.cancelled"}})
	return sim
}

// change tells the florist that a wedding starts at a time on 12 June.
func (c *chasing) change(id, at string) {
	c.t.Helper()
	c.advance(time.Second)
	now := c.now().UTC()
	_, err := c.journal.Append(c.t.Context(), &event.Event{
		V: 1, ID: fmt.Sprint("e", now.Unix()), Channel: "supplier:dashboard:1", Type: "timeline.updated", OccurredAt: now, AcceptedAt: now, Source: "api",
		Payload: json.RawMessage(fmt.Sprintf(`{"coupleId":%q,"coupleName":"Anna & Jonas","ceremonyTime":"2027-06-12T%s:00+02:00"}`, id, at)),
	})
	c.check(err)
}

// florist waits until the florist's row satisfies want, and the wedding has sent its notices.
func (c *chasing) florist(id string, want func(messaging.Row) bool) messaging.Row {
	c.t.Helper()
	c.settle()
	return testkit.Eventually(c.t, "the florist's row of "+id, func() (messaging.Row, bool) {
		w, err := c.Weddings().Get(c.t.Context(), id)
		if err != nil {
			return messaging.Row{Reason: err.Error()}, false
		}
		rows := c.Weddings().Rows(w)
		at := slices.IndexFunc(rows, func(r messaging.Row) bool { return r.Person == floristPerson })
		if at < 0 {
			return messaging.Row{}, false
		}
		return rows[at], len(w.Notices) == 0 && want(rows[at])
	})
}

func reminded(count int) func(messaging.Row) bool {
	return func(r messaging.Row) bool {
		return r.State == tracking.Delivered && r.Reminders == count && !r.NextReminder.IsZero()
	}
}

// elapse sets the clock to the step that follows the given number of reminders.
func (c *chasing) elapse(id string, reminders int) {
	c.t.Helper()
	c.advanceTo(c.florist(id, reminded(reminders)).NextReminder.Add(time.Second))
}

// told waits for an event on a wedding's planner channel, and returns all of them.
func (c *chasing) told(id string) (types []string, last event.PlannerNotice) {
	c.t.Helper()
	c.settle()
	for _, ev := range testkit.Eventually(c.t, "an event for the planner", func() ([]event.Event, bool) {
		all := c.history(event.PlannerChannel + id)
		return all, len(all) > 0
	}) {
		types = append(types, ev.Type)
		c.check(json.Unmarshal(ev.Payload, &last))
	}
	return types, last
}

// mailed returns the text and the token of the florist's nth mail.
func (c *chasing) mailed(n int) (text, token string) {
	c.t.Helper()
	c.settle()
	taken := slices.DeleteFunc(c.mail.Received(), func(r vendors.Receipt) bool { return !r.Taken })
	if len(taken) < n {
		c.t.Fatalf("the florist has %d mails, want at least %d", len(taken), n)
	}
	text = strings.NewReplacer("=\r\n", "", "=\n", "").Replace(string(taken[n-1].Body))
	if m := regexp.MustCompile(`https://sync\.test/c/([\w.-]+)`).FindStringSubmatch(text); m != nil {
		token = m[1]
	}
	return text, token
}

func (c *chasing) answer(token string, a answers.Answer) {
	c.t.Helper()
	c.advance(time.Second)
	w, person, version, err := c.Weddings().Open(c.t.Context(), token)
	c.check(err)
	c.check(c.Weddings().Answer(c.t.Context(), w.ID, person, version, a))
}

func TestRemindersSurviveARestartAndEndInACall(t *testing.T) {
	t.Parallel()
	c := newChasing(t, messaging.Reminders{Enabled: true})
	c.check(c.Weddings().SetParticipant(t.Context(), "c1", team.Participant{
		ID: "rosa", Name: "Rosa", Role: "florist", Phone: "+491712345678", Owner: facts.Owner{"supplierId": "1"},
	}))
	c.change("c1", "15:00")
	c.elapse("c1", 0)
	if text, token := c.mailed(2); !strings.Contains(text, "Reminder") || !strings.Contains(text, "15:00") || token == "" {
		t.Errorf("the reminder is %s", text)
	}
	due := c.florist("c1", reminded(1)).NextReminder
	c.emptied()
	c.shut()
	c.advanceTo(due.Add(time.Minute))
	c.boot(c.configure)
	c.mailed(3)
	c.elapse("c1", 2)
	want := event.PlannerNotice{
		CoupleID: "c1", CoupleName: "Anna & Jonas", CeremonyTime: "2027-06-12T15:00:00+02:00", Participant: "rosa", Name: "Rosa", Role: "florist",
		Phone: "+491712345678", Email: "rosa@florist.test", State: "delivered", Version: 1, Link: "https://sync.test/admin/wedding/c1",
	}
	if types, got := c.told("c1"); got != want || !slices.Equal(types, []string{event.WeddingCallNeeded}) {
		t.Errorf("the planner got %v: %+v", types, got)
	}
	c.check(c.planner.Wait(t.Context(), 1))
	if events := c.history(event.RemindersChannel + "c1"); len(events) != 2 || len(c.mail.Received()) != 3 {
		t.Errorf("%d reminders and %d mails", len(events), len(c.mail.Received()))
	}
}

// The time at which the quiet hours are checked is later than the time of the step.
func TestReminderIsSentOutsideQuietHours(t *testing.T) {
	t.Parallel()
	c := newChasingAt(t, "2027-06-05T09:00:00+02:00", messaging.Reminders{Enabled: true})
	c.route("mail", "supplier:dashboard:{supplierId}", event.Target{QuietHours: night})
	c.change("c1", "15:00")
	c.elapse("c1", 0)
	c.florist("c1", reminded(1))
	if text, _ := c.mailed(2); !strings.Contains(text, "Reminder") {
		t.Errorf("the reminder is %s", text)
	}
}

// A decline reaches the planner at night and with reminders off, and nobody else.
func TestDeclineReachesOnlyThePlanner(t *testing.T) {
	t.Parallel()
	c := newChasing(t, messaging.Reminders{})
	c.whatsapp(func(*event.Integration, map[string]any) {})
	c.route("wa", "*:*:c1", event.Target{})
	_, err := c.registry.PutMapping(t.Context(), event.Mapping{ID: "owned", Pattern: "wedsync:planner:*", Targets: []event.Target{{Integration: "mail"}}})
	c.check(err)
	c.change("c1", "15:00")
	_, token := c.mailed(1)
	c.answer(token, answers.Answer{Declined: true, Comment: "I am ill", Via: "link"})
	if types, got := c.told("c1"); got.Comment != "I am ill" || got.State != "declined" || !slices.Equal(types, []string{event.WeddingDeclined}) {
		t.Errorf("the planner got %v: %+v", types, got)
	}
	c.check(c.planner.Wait(t.Context(), 1))
	ev := c.history(event.PlannerChannel + "c1")[0]
	if matches := c.registry.Resolve(&ev); len(matches) != 1 {
		t.Errorf("the decline is routed to %d integrations", len(matches))
	}
	if _, err := c.Deliver(t.Context(), "mail", &ev); !errors.Is(err, submit.ErrPassedOver) {
		t.Errorf("sending the decline to a supplier: %v", err)
	}
}

func TestFailuresLeadToTheNextMethodImmediately(t *testing.T) {
	t.Parallel()
	c := newChasing(t, messaging.Reminders{Enabled: true})
	wa := c.addWhatsApp()
	c.mail.Faults().Add(vendors.Fault{Status: 550, Stage: "rcpt"})
	c.change("c1", "15:00")
	c.settle()
	c.check(wa.Wait(t.Context(), 1))
	c.florist("c1", reminded(1))
	var sent struct {
		Reference string `json:"biz_opaque_callback_data"`
	}
	c.check(json.Unmarshal(wa.Received()[0].Body, &sent))
	now := c.now().UTC()
	_, err := c.journal.Append(t.Context(), &event.Event{
		V: 1, ID: "late", Channel: "status", Type: "delivery.status", Source: "webhook:wa", OccurredAt: now, AcceptedAt: now,
		Payload: json.RawMessage(fmt.Sprintf(`{"status":"failed","deliveryId":%q,"reference":%q,"errors":[{"code":131026}]}`, wa.Received()[0].ID, sent.Reference)),
	})
	c.check(err)
	if _, got := c.told("c1"); got.State != "failed" || got.Phone == "" {
		t.Errorf("the planner got %+v", got)
	}
}

func TestReminderBudgetSpansWeddings(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	c := newChasing(t, messaging.Reminders{PerDay: 1})
	for i, id := range []string{"c1", "c2"} {
		c.change(id, "15:00")
		c.mailed(i + 1)
	}
	c.check(c.Weddings().AskAgain(t.Context(), "c1", "1"))
	c.mailed(3)
	c.check(c.Weddings().AskAgain(t.Context(), "c2", "1"))
	if types, _ := c.told("c2"); types[0] != event.WeddingCallNeeded || c.counts("wedsync_reminders_total", "over_budget") != 1 {
		t.Errorf("the planner got %v", types)
	}
	c.florist("c2", func(r messaging.Row) bool { return r.CallNeeded })
	c.advance(24 * time.Hour)
	c.check(c.Weddings().AskAgain(t.Context(), "c2", "1"))
	c.mailed(4)
}

func TestReplayedReminderHasCurrentFacts(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	c := newChasing(t, messaging.Reminders{})
	c.change("c1", "15:00")
	c.mailed(1)
	c.mail.Faults().Add(vendors.Fault{Status: 550, Stage: "rcpt"})
	for i := range 2 {
		c.florist("c1", func(messaging.Row) bool { return true })
		c.check(c.Weddings().AskAgain(t.Context(), "c1", "1"))
		c.settle()
		c.letters(i + 1)
	}
	c.emptied()
	c.mail.Faults().Clear()
	c.change("c1", "17:30")
	c.mailed(2)
	letters := c.letters(2)
	_, err := c.Replay(t.Context(), letters[0].Seq)
	c.check(err)
	text, token := c.mailed(3)
	if !strings.Contains(text, "17:30") {
		t.Errorf("the replay is %s", text)
	}
	c.answer(token, answers.Answer{Via: "link"})
	if _, err := c.Replay(t.Context(), letters[1].Seq); !errors.Is(err, submit.ErrSuperseded) {
		t.Errorf("a replay after the answer: %v", err)
	}
}

func TestTurningRemindersOnPlansUpcomingWeddings(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	c := newChasing(t, messaging.Reminders{})
	c.change("c1", "15:00")
	c.florist("c1", func(r messaging.Row) bool { return r.State == tracking.Delivered && r.NextReminder.IsZero() })
	c.emptied()
	c.policy.Enabled = true
	c.restart(c.configure)
	c.elapse("c1", 0)
	c.mailed(2)
}

// The index is written before the record, so a crash can leave an entry that is due although its record is not.
func TestDueEntryWithoutWorkIsRepaired(t *testing.T) {
	t.Parallel()
	c := newChasing(t, messaging.Reminders{})
	c.change("c1", "15:00")
	c.florist("c1", func(r messaging.Row) bool { return r.State == tracking.Delivered })
	c.check(c.journal.Weddings().SaveEntry(t.Context(), "c1", []byte(`{"due":1}`)))
	c.settle()
	testkit.Eventually(t, "the entry to be written again", func() (any, bool) {
		all, err := c.Weddings().Find(t.Context(), wedding.Query{})
		return all, err == nil && len(all) == 1 && all[0].Due == 0 && all[0].Couple != ""
	})
}

// A node that dies between sending a notice and removing it leaves the notice in the record.
func TestCrashAfterAskingRepeatsNoQuestion(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	c := newChasing(t, messaging.Reminders{PerDay: 1})
	c.change("c1", "15:00")
	c.florist("c1", func(r messaging.Row) bool { return r.State == tracking.Delivered })
	w, err := c.Weddings().Get(t.Context(), "c1")
	c.check(err)
	c.check(w.Reminder().AskAgain(w.Bind(c.Weddings().Directory()), "1", c.now()))
	record, err1 := event.Encode(w)
	entry, err2 := event.Encode(w.Entry())
	c.check(errors.Join(err1, err2))
	for range 2 {
		c.emptied()
		c.placement.set("")
		c.awaitNoShards()
		stored, err := c.journal.Weddings().Get(t.Context(), "c1")
		c.check(err)
		_, err = c.journal.Weddings().Save(t.Context(), "c1", record, stored.Revision)
		c.check(errors.Join(err, c.journal.Weddings().SaveEntry(t.Context(), "c1", entry)))
		c.placement.set("n1")
		c.restart(c.configure)
		c.florist("c1", func(r messaging.Row) bool { return r.Reminders == 1 && !r.CallNeeded })
		c.mailed(2)
	}
	if events := c.history(event.RemindersChannel + "c1"); len(events) != 1 || c.counts("wedsync_reminders_total", "over_budget") != 0 {
		t.Errorf("the notice was published %d times, or charged twice", len(events))
	}
}

func TestClusterRemindersSurviveATakeover(t *testing.T) {
	t.Parallel()
	nodes := newNodes(t)
	nodes.owners("n1")
	c := &chasing{policy: messaging.Reminders{Enabled: true}}
	nodes.clock = clock.NewManual(instant(t, "2027-06-05T12:00:00+02:00"))
	c.node = nodes.join("n1", c.configure)
	c.connectPeople()
	next := nodes.join("n2", c.configure)
	c.awaitShards()
	c.change("c1", "15:00")
	due := c.florist("c1", reminded(0)).NextReminder
	c.emptied()
	goOn := nodes.stop("n1")
	nodes.owners("n2")
	c.node = next
	c.awaitShards()
	goOn() // a frozen node does not settle
	c.advanceTo(due.Add(time.Minute))
	c.elapse("c1", 1)
	c.elapse("c1", 2)
	if types, _ := c.told("c1"); len(types) != 1 || len(c.history(event.RemindersChannel+"c1")) != 2 {
		t.Errorf("the planner got %v after %d reminders", types, len(c.history(event.RemindersChannel+"c1")))
	}
}
