package readiness_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/brief/brieftest"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/reach"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

const saturday = "2027-02-06T16:00:00+01:00"

// directory reaches every supplier by mail, except the one named "lost".
type directory struct{}

func (d directory) Methods(p *team.Participant) []tracking.Method {
	if m, ok := d.Describe(tracking.Address{Integration: p.Owner[facts.SupplierVar]}); ok {
		return []tracking.Method{m}
	}
	return nil
}

func (d directory) Describe(a tracking.Address) (tracking.Method, bool) {
	return tracking.Method{Address: a, Kind: "email", AddressKind: event.AddressEmail, Name: "Mail"}, d.Exists(a)
}

func (directory) Complete(p *team.Participant, _ []tracking.Method) *team.Participant { return p }

func (directory) Exists(a tracking.Address) bool                    { return a.Integration != "lost" }
func (directory) Mapped(string) bool                                { return true }
func (directory) PossibleDuplicates() []messaging.PossibleDuplicate { return nil }

func newChecker(sn *brief.Snapshot) *readiness.Checker {
	recipients, people := &tracking.Recipients{}, &answers.People{}
	remarks := answers.Remarks{List: new([]*answers.Remark), Last: new(uint64)}
	tracker := &tracking.Tracker{Recipients: recipients, Answers: people, Snapshot: sn, Facts: sn.Facts, Team: sn.Team}
	book := &answers.Book{
		People: people, Remarks: remarks, Notifier: messaging.Queue{List: new([]messaging.Notice), Last: new(uint64)},
		Snapshot: sn, Facts: sn.Facts, Team: sn.Team, Tracker: tracker, Filter: &reach.Filter{Snapshot: sn},
	}
	return &readiness.Checker{
		FactFindings: func() []readiness.Finding { return nil },
		Snapshot:     sn, Facts: sn.Facts, Team: sn.Team, Recipients: recipients, People: people, Book: book,
		Table: &messaging.Table{
			Snapshot: sn, Facts: sn.Facts, Team: sn.Team, Recipients: recipients, Tracker: tracker, People: people, Remarks: remarks, Book: book,
		},
	}
}

// check checks a wedding after one fact has changed. The participants' IDs say how far they have come, and may end with a role.
func check(t *testing.T, fact, value string, ids ...string) *readiness.Readiness {
	t.Helper()
	w := brieftest.New(time.Date(2027, 2, 1, 9, 0, 0, 0, time.UTC))
	first, change := w.Set(facts.Start, "2027-02-06T15:00:00+01:00"), w.Set(fact, value)
	for _, id := range ids {
		supplier, _, _ := strings.Cut(id, ".")
		w.Join(id, supplier)
	}
	checker := newChecker(w.Snapshot())
	for _, p := range w.Team {
		supplier := p.Owner[facts.SupplierVar]
		if supplier == "lost" {
			continue
		}
		r := checker.Recipients.Ensure(tracking.Address{Integration: supplier})
		r.Owner, r.Personal = p.Owner, true
		r.Stated(first.Content(w.Key()))
		if supplier != "behind" {
			r.Stated(change.Content(w.Key()))
		}
		if supplier == "yes" || supplier == "no" {
			if err := checker.Book.Answer(p.PersonKey(), w.Version, answers.Answer{Declined: supplier == "no", At: w.Now}); err != nil {
				t.Fatal(err)
			}
		}
	}
	return checker.Readiness(directory{}, func(string) string { return "" })
}

func preflightOf(all ...*readiness.Readiness) *readiness.Preflight {
	return readiness.NewPreflight(7, collect.Filter(all, func(r *readiness.Readiness) bool { return r != nil }))
}

func TestFindings(t *testing.T) {
	t.Parallel()
	moved := func(ids ...string) *readiness.Readiness { return check(t, facts.Start, saturday, ids...) }
	cancelled := func(ids ...string) *readiness.Readiness { return check(t, facts.Status, facts.Cancelled, ids...) }
	for name, c := range map[string]struct {
		preflight *readiness.Preflight
		want      string // each date's weddings, people, confirmations and problems, followed by the findings
	}{
		"ready":                {preflightOf(moved("yes.dj", "yes.host")), "[{2027-02-06 1 1 1 0}]"},
		"two roles":            {preflightOf(moved("silent.dj", "silent.host")), "[{2027-02-06 1 1 0 1}] unconfirmed:silent.dj"},
		"nobody":               {preflightOf(moved()), "[{2027-02-06 1 0 0 1}] no_participants:participants"},
		"cancelled, and known": {preflightOf(cancelled("yes", "no")), "[]"},
		"cancelled":            {preflightOf(cancelled("no", "behind")), "[{2027-02-06 1 2 1 1}] stale:behind"},
		"people": {
			preflightOf(moved("yes", "silent", "behind", "no", "lost")),
			"[{2027-02-06 1 5 1 4}] unreachable:lost declined:no stale:behind unconfirmed:silent",
		},
		"same day": {
			preflightOf(moved("yes"), moved("yes"), cancelled("yes")),
			"[{2027-02-06 2 2 2 2}] double_booked:yes double_booked:yes",
		},
		"other day": {
			preflightOf(moved("yes"), check(t, facts.Start, "2027-02-07T00:30:00+01:00", "yes")),
			"[{2027-02-06 1 1 1 0} {2027-02-07 1 1 1 0}]",
		},
	} {
		got := fmt.Sprint(c.preflight.Dates)
		for _, r := range c.preflight.Weddings {
			for _, f := range r.Problems {
				got += " " + f.Kind + ":" + f.Subject
				if f.Remedy == "" || f.Detail == "" {
					t.Errorf("%s: %+v lacks its detail or its remedy", name, f)
				}
			}
		}
		if got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestAnUncheckedWeddingCountsDaysWhereItTakesPlace(t *testing.T) {
	t.Parallel()
	now := time.Date(2027, 2, 6, 20, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		start, zone string
		want        int
	}{
		{"2027-02-06", "", 0},
		{"2027-02-06", "Pacific/Auckland", -1},
		{"2027-02-06T15:00:00+13:00", "", -1},
		{"2027-02-07T15:00:00-10:00", "", 1},
	} {
		if r := readiness.Unchecked("w1", "Ida & Bo", c.start, c.zone); r.DaysUntil(r.Day(), now) != c.want {
			t.Errorf("%s %s is in %d days, want %d", c.start, c.zone, r.DaysUntil(r.Day(), now), c.want)
		}
	}
}
