package wedding_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/actors/wedding/weddingtest"
)

// addressBook reaches every participant by mail, except the one named "lost".
type addressBook struct{ weddingtest.Defaults }

func (b addressBook) Methods(_ *wedding.Wedding, p *team.Participant) []tracking.Method {
	if m, ok := b.Describe(tracking.Address{Integration: p.Owner["supplierId"]}); ok {
		return []tracking.Method{m}
	}
	return nil
}

func (addressBook) Describe(a tracking.Address) (tracking.Method, bool) {
	return tracking.Method{Address: a, Kind: "email", AddressKind: event.AddressEmail, Name: "Mail"}, a.Integration != "lost"
}

func (b addressBook) DescribeFor(_ string, a tracking.Address) (tracking.Method, bool) {
	return b.Describe(a)
}

// staffed returns a wedding with participants whose names say how far they have come. A name's second part is a role.
func staffed(t *testing.T, id string, last said, names ...string) *wedding.Wedding {
	t.Helper()
	statements := []*facts.Statement{
		update(`"coupleName":"Ida & Ben","ceremonyTime":"2027-02-06T15:00:00+01:00"`).statement(1, 1, nil),
		last.statement(2, 2, nil),
	}
	w := mergeAll(id, statements)
	for _, name := range names {
		supplier, _, _ := strings.Cut(name, ".")
		p := team.Participant{ID: name, Owner: facts.Owner{"supplierId": supplier}}
		if err := w.Staffing().Set(p, merged); err != nil {
			t.Fatal(err)
		}
		if supplier == "lost" {
			continue
		}
		r := w.Recipients.Ensure(tracking.Address{Integration: supplier})
		r.Owner, r.Personal = p.Owner, true
		if r.Stated(event.Content{Facts: statements[0].Facts}); supplier != "behind" {
			r.Stated(event.Content{Facts: statements[1].Facts})
		}
		if supplier == "yes" || supplier == "no" {
			if err := w.Book().Answer(p.PersonKey(), w.Version, answers.Answer{Declined: supplier == "no", At: merged}); err != nil {
				t.Fatal(err)
			}
		}
	}
	return w
}

func preflightOf(all ...*wedding.Wedding) *readiness.Preflight {
	var checked []*readiness.Readiness
	for _, w := range all {
		if r := w.Checker().Readiness(w.Bind(addressBook{}), func(string) string { return "" }); r != nil {
			checked = append(checked, r)
		}
	}
	return readiness.NewPreflight(7, checked)
}

func TestPreflightHasConflictsAndProblems(t *testing.T) {
	t.Parallel()
	moved := update(`"ceremonyTime":"2027-02-06T16:00:00+01:00"`)
	for name, c := range map[string]struct {
		weddings []*wedding.Wedding
		want     string
	}{
		"conflict": {
			[]*wedding.Wedding{staffed(t, "a", said{source: "webhook:hall", payload: moved.payload})},
			"[{2027-02-06 1 0 0 2}] a:no_participants:participants a:conflict:start",
		},
		"unreadable": {
			[]*wedding.Wedding{staffed(t, "a", update(`"ceremonyTime":"teatime"`))},
			"[{2027-02-06 1 0 0 2}] a:no_participants:participants a:unreadable:start",
		},
	} {
		p := preflightOf(c.weddings...)
		got := fmt.Sprint(p.Dates)
		for _, r := range p.Weddings {
			for _, f := range r.Problems {
				if got += " " + r.ID + ":" + f.Kind + ":" + f.Subject; f.Remedy == "" || f.Detail == "" {
					t.Errorf("%s: %+v", name, f)
				}
			}
		}
		if got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestUpcomingUsesLocalDates(t *testing.T) {
	t.Parallel()
	now := time.Date(2027, 2, 5, 20, 0, 0, 0, time.UTC)
	for start, want := range map[string]bool{
		"2027-02-06T15:00:00+09:00": true, "2027-02-06T15:00:00+01:00": false,
		"2027-02-05T17:00:00+01:00": true, "2027-02-05T09:00:00+01:00": false,
		"2027-02-05": true, "2027-02-06": false,
	} {
		w := staffed(t, "a", update(`"ceremonyTime":"`+start+`"`))
		if w.Snapshot().Upcoming(now, 0) != want || want && !w.Entry().MayBeUpcoming(now, 0) {
			t.Errorf("%s: want %t", start, want)
		}
	}
}

func TestPreflightCoversEveryDayOfWork(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, items{"tent": {Title: "Tent", Time: "09:00", Day: -7, Participants: only("dj")}})
	nineDaysBefore := time.Date(2027, time.June, 3, 10, 0, 0, 0, time.UTC)
	if !s.Snapshot().Upcoming(nineDaysBefore, 2) || !s.Entry().MayBeUpcoming(nineDaysBefore, 2) || s.Snapshot().Upcoming(nineDaysBefore, 1) {
		t.Errorf("upcoming in 2 days: %t; in 1: %t", s.Snapshot().Upcoming(nineDaysBefore, 2), s.Snapshot().Upcoming(nineDaysBefore, 1))
	}
}

func TestDoubleBookingOnAnotherDay(t *testing.T) {
	t.Parallel()
	first := sheetStage(t, saturday, items{"arch": {Title: "Arch", Time: "16:00", Day: -1, Participants: only("florist")}})
	second := sheetStage(t, "2027-06-11T11:00:00+02:00", nil)
	second.ID = "friday"
	var found []string
	for _, r := range preflightOf(first.Wedding, second.Wedding).Weddings {
		for _, f := range r.Problems {
			if f.Kind == readiness.FindingDoubleBooked {
				found = append(found, f.Row+": "+f.Detail)
			}
		}
	}
	want := []string{"florist: Also works on the wedding of w that day.", "florist: Also works on the wedding of friday on 2027-06-11."}
	if !slices.Equal(found, want) {
		t.Errorf("found %q, want %q", found, want)
	}
}

func TestPreflightFindsAnItemWithoutAnybody(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, items{"dance": {Title: "First dance", Time: "21:30", Participants: only("dj")}})
	found := func() bool {
		return slices.ContainsFunc(s.Checker().Readiness(s.Bind(s), func(string) string { return "" }).Problems, func(f readiness.Finding) bool {
			return f.Kind == readiness.FindingSchedule
		})
	}
	before := found()
	if s.Staffing().Remove("dj", s.now); before || !found() {
		t.Errorf("the finding is there with the DJ: %t; and without him: %t", before, found())
	}
}

func TestMovedWeddingStaysInPreflight(t *testing.T) {
	t.Parallel()
	const later = "2027-11-20T15:00:00+01:00"
	for name, c := range map[string]struct {
		move   said
		people []string
		now    time.Time
		want   string
	}{
		"everybody knows": {startsAt(later), []string{"yes", "no"}, merged, ""},
		"some do not": {
			startsAt(later),
			[]string{"yes", "silent", "behind"},
			merged,
			"2027-02-06 moved:start stale:behind unconfirmed:silent",
		},
		"to a day without time": {
			said{kind: "wedding.date_changed", payload: `"weddingDate":"2027-11-20"`},
			[]string{"silent"},
			merged, "2027-02-06 moved:start unconfirmed:silent",
		},
		"into the past": {
			startsAt("2024-02-06T15:00:00+01:00"),
			[]string{"silent"},
			merged,
			"2027-02-06 moved:start unconfirmed:silent unlikely_date:start",
		},
		"by another source": {
			said{source: "webhook:hall", payload: startsAt(later).payload},
			nil, merged,
			"2027-02-06 moved:start conflict:start",
		},
		"old date is not due":    {startsAt(later), []string{"behind"}, merged.AddDate(0, 0, -9), ""},
		"old date has gone past": {startsAt(later), []string{"behind"}, merged.AddDate(0, 0, 9), ""},
	} {
		w, got := staffed(t, "a", c.move, c.people...), ""
		if r := w.Checker().MovedReadiness(w.Bind(addressBook{}), func(string) string { return "" }, c.now, 7); r != nil {
			got = r.Day()
			for _, f := range r.Problems {
				got += " " + f.Kind + ":" + f.Subject
			}
		}
		if former := fmt.Sprint(w.Entry().Former); got != c.want || former != "[2027-02-06]" {
			t.Errorf("%s: got %q, want %q; the former days are %s", name, got, c.want, former)
		}
	}
}
