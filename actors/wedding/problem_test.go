package wedding_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

func startsAt(start string) said { return update(`"ceremonyTime":"` + start + `"`) }

// problemsOf returns the kind and the subject of each of a wedding's problems.
func problemsOf(w *wedding.Wedding) string {
	var all []string
	for _, p := range w.View(nil).Problems {
		all = append(all, p.Kind+":"+p.Fact)
	}
	return strings.Join(all, " ")
}

func TestUnlikelyDates(t *testing.T) {
	t.Parallel()
	const flagged = "unlikely_date:start"
	for payload, want := range map[string]string{ // they are stated on 1 February 2027
		`"ceremonyTime":"2026-08-15T14:00:00+02:00"`: flagged,
		`"ceremonyTime":"2007-08-15T14:00:00+02:00"`: flagged,
		`"weddingDate":"2072-08-15"`:                 flagged,
		`"ceremonyTime":"2032-02-14T14:00:00+01:00"`: flagged,
		`"ceremonyTime":"2032-01-24T14:00:00+01:00"`: "",
		`"ceremonyTime":"2027-01-31T14:00:00+01:00"`: "",
		`"weddingDate":"2027-02-01"`:                 "",
		`"venue":"Orangery"`:                         "",
	} {
		first := update(payload).statement(1, 1, nil)
		w := mergeAll("w", []*facts.Statement{first})
		if got := problemsOf(w); got != want {
			t.Errorf("%s: got %q, want %q", payload, got, want)
		}
		if dismissed := w.Conflicts().Dismiss(facts.Start); dismissed != (want != "") || problemsOf(w) != "" {
			t.Errorf("%s: dismissing gave %t, and left %q", payload, dismissed, problemsOf(w))
		}
		if w.Merge(merged, startsAt("2019-05-04").statement(20, 2, nil)); problemsOf(w) != flagged {
			t.Errorf("%s: another unlikely date gives %q", payload, problemsOf(w))
		}
		if w.Merge(merged, startsAt("2027-05-08").statement(30, 3, nil)); problemsOf(w) != "" {
			t.Errorf("%s: the corrected date leaves %q", payload, problemsOf(w))
		}
	}
}

func TestExpiryCountsFromTheLaterOfDateAndChange(t *testing.T) {
	t.Parallel()
	for start, from := range map[string]time.Time{"2021-07-03": merged, "2028-07-01": time.Date(2028, 7, 1, 0, 0, 0, 0, time.UTC)} {
		e := mergeAll("w", []*facts.Statement{startsAt(start).statement(1, 1, nil)}).Entry()
		if end := from.Add(wedding.KeptFor); e.Expired(end) || !e.Expired(end.AddDate(0, 0, 1)) {
			t.Errorf("the wedding on %s does not expire after %s", start, end)
		}
	}
}

// onDashboard returns a statement on a supplier's channel.
func (s said) onDashboard(supplier string, seq, minute int) *facts.Statement {
	st := s.statement(seq, minute, nil)
	st.Channel, st.ChannelOwner = "supplier:dashboard:"+supplier, facts.Owner{facts.SupplierVar: supplier}
	return st
}

func TestSurplusIsAProblem(t *testing.T) {
	t.Parallel()
	for subject, c := range map[string]struct {
		limit int
		add   func(w *wedding.Wedding, name string, i int)
	}{
		"participants": {100, func(w *wedding.Wedding, name string, i int) { w.Merge(merged, update("").onDashboard(name, i, 1)) }},
		"bookings": {100, func(w *wedding.Wedding, name string, i int) {
			w.Merge(merged, said{kind: "booking.confirmed", payload: `"bookingId":"` + name + `"`}.statement(i, 1, nil))
		}},
		"channels": {16, func(w *wedding.Wedding, name string, i int) {
			st := update(`"venue":"Orangery"`).statement(i, 1, nil)
			st.Channel = "plans:" + name
			w.Merge(merged, st)
		}},
		"recipients": {200, func(w *wedding.Wedding, name string, i int) {
			w.Track(tracking.Address{Integration: name}, update("").statement(i, 1, nil))
		}},
	} {
		w := &wedding.Wedding{ID: "w"}
		for i := range 2 * c.limit {
			c.add(w, fmt.Sprint("item", i%c.limit), i+1)
		}
		if got := problemsOf(w); got != "" {
			t.Errorf("%s at the limit: %s", subject, got)
		}
		if c.add(w, "straggler", 999); problemsOf(w) != "limit:"+subject || !strings.Contains(w.View(nil).Problems[0].Detail, "straggler") {
			t.Errorf("%s over the limit: %+v", subject, w.View(nil).Problems)
		}
		w.Conflicts().Dismiss(subject)
		if c.add(w, "straggler", 999); problemsOf(w) != "" {
			t.Errorf("%s: a repeated event brought back %s", subject, problemsOf(w))
		}
	}
}
