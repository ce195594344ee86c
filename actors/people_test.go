package actors_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/erasure"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// exportOf returns the items of an export, one on each line.
func (n *node) exportOf(what erasure.Erase) string {
	n.t.Helper()
	var all strings.Builder
	what.Only, what.Records, what.Found = true, true, func(kind string, data []byte) { fmt.Fprintln(&all, kind, string(data)) }
	if _, _, err := n.Erase(n.t.Context(), what); err != nil {
		n.t.Fatal(err)
	}
	return all.String()
}

func (n *node) eraseAll(what erasure.Erase) {
	n.t.Helper()
	var weddings int
	what.Records, what.CountWeddings = true, func(_, left int) { weddings = left }
	if _, left, err := n.Erase(n.t.Context(), what); err != nil || left.Sum()+weddings > 0 {
		n.t.Fatalf("%+v and %d weddings are left, %v", left, weddings, err)
	}
}

// everythingStored returns the weddings and the events.
func (n *node) everythingStored() string {
	n.t.Helper()
	var all strings.Builder
	err := errors.Join(
		n.journal.Weddings().Each(n.t.Context(), func(_ string, data []byte) error { _, err := all.Write(data); return err }),
		n.journal.Eraser.EachEvent(n.t.Context(), func(ev *event.Event) { fmt.Fprintln(&all, ev.ID, string(ev.Payload)) }),
	)
	if err != nil {
		n.t.Fatal(err)
	}
	return all.String()
}

func checkWords(t *testing.T, what, text string, present, absent []string) {
	t.Helper()
	for _, word := range slices.Concat(present, absent) {
		if want := slices.Contains(present, word); strings.Contains(text, word) != want {
			t.Errorf("%s has %q: want %t\n%s", what, word, want, text)
		}
	}
}

// declined returns a node on which the florist has declined the wedding c1, and the token that she used.
func declined(t *testing.T) (*chasing, string) {
	t.Helper()
	c := newChasing(t, messaging.Reminders{})
	c.check(c.Weddings().SetParticipant(t.Context(), "c1", team.Participant{
		ID: "flowers", Name: "Zoë Okafor", Phone: "0171 / 234 56 78", Owner: facts.Owner{"supplierId": "1"},
	}))
	c.change("c1", "15:00")
	_, token := c.mailed(1)
	c.florist("c1", func(r messaging.Row) bool { return r.State == tracking.Delivered })
	c.answer(token, answers.Answer{Declined: true, Comment: "my son is ill", Via: "link"})
	c.told("c1")
	c.florist("c1", func(r messaging.Row) bool { return r.State == tracking.Declined })
	c.check(c.Weddings().Checker().Publish(t.Context(), "daily", &readiness.Preflight{Weddings: []*readiness.Readiness{
		{ID: "c1", Couple: "Anna & Jonas", Problems: []readiness.Finding{
			{Kind: readiness.FindingDeclined, Subject: "Zoë Okafor", Detail: "Cannot make it (my son is ill)."},
			{Kind: readiness.FindingDoubleBooked, Subject: "The Band", Detail: "Also works on the wedding of Li & Omar that day."},
		}},
		{ID: "4711", Couple: "Li & Omar", Problems: []readiness.Finding{{Kind: readiness.FindingUnconfirmed, Subject: "The Band"}}},
	}}))
	return c, token
}

func TestPersonIsExportedAndErasedWithNameAnswerAndLink(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		what   erasure.Erase
		before func(*chasing)
	}{
		"by email": {what: erasure.Erase{Person: strings.ToUpper(floristMail)}},
		"by phone": {what: erasure.Erase{Person: "+49 171 2345678", Country: "DE"}},
		"after her rename": {erasure.Erase{Person: floristMail}, func(c *chasing) {
			c.check(c.Weddings().SetParticipant(t.Context(), "c1", team.Participant{ID: "flowers", Name: "Z. Weber", Owner: facts.Owner{"supplierId": "1"}}))
		}},
		"after her removal": {erasure.Erase{Person: floristMail}, func(c *chasing) { c.check(c.Weddings().Dismiss(t.Context(), "c1", "flowers", nil)) }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n, token := declined(t)
			if c.before != nil {
				c.before(n)
			}
			checkWords(t, "the export", n.exportOf(c.what), []string{"Zoë Okafor", "my son is ill"}, []string{"Omar", "The Band", token})
			n.eraseAll(c.what)
			checkWords(t, "the log", n.everythingStored(), []string{"Jonas", `"flowers"`}, []string{"Okafor", "Weber", "my son", "234 56"})
			checkWords(t, "the couple's export", n.exportOf(erasure.Erase{Wedding: "c1"}), nil, []string{"Okafor", "wedding.declined"})
			if _, _, _, err := n.Weddings().Open(t.Context(), token); !errors.Is(err, facts.ErrNotFound) {
				t.Errorf("opening her link: %v", err)
			}
		})
	}
}

func TestSupplierGetsWorkingLinksAfterAnErasure(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	c, _ := declined(t)
	c.eraseAll(erasure.Erase{Person: floristMail})
	c.change("c1", "16:00")
	_, token := c.mailed(2)
	c.answer(token, answers.Answer{Via: "link"})
	c.florist("c1", func(r messaging.Row) bool { return r.State == tracking.StateConfirmed })
}

func TestErasingOneColleagueKeepsTheOthersAnswerAndLink(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	const colleague = "tom@florist.test"
	c, _ := declined(t)
	c.simulated("tom", c.mail, func(in *event.Integration, s map[string]any) {
		in.Owner, s["to"] = map[string]string{"supplierId": "1"}, colleague
	})
	c.route("tom", "supplier:dashboard:{supplierId}", event.Target{})
	w := c.storedWedding("c1", recordExists)
	hers, his := w.Signer().TokenAt(floristPerson, floristMail), w.Signer().TokenAt(floristPerson, colleague)
	c.answer(his, answers.Answer{Comment: "I will step in", Via: "link", By: colleague})
	c.florist("c1", func(r messaging.Row) bool { return r.State == tracking.StateConfirmed })

	what := erasure.Erase{Person: floristMail}
	checkWords(t, "her export", c.exportOf(what), []string{"my son is ill"}, []string{"step in", colleague})
	c.eraseAll(what)
	checkWords(t, "the log", c.everythingStored(), []string{"step in"}, []string{"Okafor", "my son"})
	for token, want := range map[string]error{hers: facts.ErrNotFound, his: nil} {
		if _, _, _, err := c.Weddings().Open(t.Context(), token); !errors.Is(err, want) {
			t.Errorf("opening a link: %v, want %v", err, want)
		}
	}
}

func TestCouplesExportHasNoCommentsLinksOrOtherCouples(t *testing.T) {
	t.Parallel()
	c, _ := declined(t)
	c.check(c.registry.Pause(t.Context(), "mail", event.Pause{Reason: "testing", By: "admin:x"}))
	c.change("c1", "16:00")
	text := testkit.Eventually(t, "a pending message", func() (string, bool) {
		text := c.exportOf(erasure.Erase{Wedding: "c1"})
		return text, slices.ContainsFunc(strings.Split(text, "\n"), func(line string) bool {
			return strings.HasPrefix(line, "deliveries") && strings.Contains(line, `"integration":"mail"`)
		})
	})
	checkWords(t, "the export", text, []string{"wedding.preflight", "wedding.declined", "double_booked"}, []string{"my son", "Omar", "4711", "sync.test/c/"})

	c.eraseAll(erasure.Erase{Wedding: "4711"})
	checkWords(t, "the log", c.everythingStored(), []string{"Jonas"}, []string{"Omar"})
}

func TestErasureTellsWeddingFromCoupleWithTheSameNumber(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	weddings := []struct{ channel, ids, place string }{
		{"wedding:updates:8", `"weddingId":8,"coupleId":5`, "Barn"},
		{"couple:updates:8", `"weddingId":3,"coupleId":8`, "Loft"},
	}
	for id, erased := range map[string]int{"8": 0, "wedding:8": 0, "5": 0, "couple:8": 1, "3": 1} {
		for first := range weddings {
			t.Run(fmt.Sprint(id, " after wedding ", first), func(t *testing.T) {
				t.Parallel()
				n := start(t)
				for i := range weddings {
					w := weddings[(first+i)%2]
					n.statedAgo(time.Minute, w.channel, w.place+"-1", map[string]string{}, `{`+w.ids+`,"venue":"`+w.place+`"}`)
					n.statedAgo(0, w.channel, w.place+"-2", map[string]string{}, `{"room":"`+w.place+` hall"}`)
					n.statedAgo(0, w.channel, w.place+"-3", facts.Owner{"supplierId": "band"}, `{"venue":"`+w.place+` garden"}`)
					testkit.Eventually(t, "the records", func() (string, bool) {
						text := n.everythingStored()
						return text, strings.Contains(text, `"v":"`+w.place+` hall"`) && strings.Contains(text, `"v":"`+w.place+` garden"`)
					})
				}
				gone, kept := weddings[erased].place, weddings[1-erased].place
				checkWords(t, "the export", n.exportOf(erasure.Erase{Wedding: id}), []string{gone + "-1", gone + "-2", `"statedBy"`}, []string{kept})
				n.eraseAll(erasure.Erase{Wedding: id})
				_, _, err := n.Erase(t.Context(), erasure.Erase{Wedding: id})
				if _, ambiguous := errors.AsType[*event.FieldError](err); ambiguous != (id == "8") {
					t.Errorf("repeating the erasure: %v", err)
				}
				checkWords(t, "the log", n.everythingStored(), []string{kept + "-1", kept + "-2", kept + "-3", `"v":"` + kept + ` hall"`, `"v":"` + kept + ` garden"`}, []string{gone})
			})
		}
	}
}

func TestScrubCoversSecondWeddingsAndConflicts(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	w := &wedding.Wedding{ID: "9", WeddingID: "9", CoupleIDs: []string{"8"}, Strict: true, Notices: []messaging.Notice{
		{Conflict: &facts.Conflict{Fact: "place", OtherValue: "ask ines@flowers.example"}},
		{Conflict: &facts.Conflict{Fact: "place", OtherValue: "Barn"}},
	}}
	for _, c := range []struct {
		id, person       string
		couples, notices int
	}{{"wedding:8", "", 1, 2}, {"couple:8", "", 0, 2}, {"", "ines@flowers.example", 0, 1}} {
		who, err := event.NewDataSubject(c.id, event.BareID, c.person)
		if err != nil {
			t.Fatal(err)
		}
		if w.Privacy().Scrub(who, time.Now()); len(w.CoupleIDs) != c.couples || len(w.Notices) != c.notices {
			t.Errorf("after %+v: %+v", c, w)
		}
	}
}
