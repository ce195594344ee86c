package season_test

import (
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/loadtest/vendors"
)

// evidence is everything that the checks know about one supplier and one wedding.
type evidence struct {
	booking
	wedding wedding
	row     row // the zero value if the table has none for her

	inbox       []message
	feedEntries []entry
	calls       []crmCall
	refused     bool // her mailbox has refused a mail for good
	mayRepeat   bool // a response may have been lost
}

// A row is a line of the planner's table.
type row struct {
	Kind, Name, State string
	NeedsAttention    bool
	Remarks           []remark
}

type remark struct{ Text string }

// A finding is a failed check.
type finding struct {
	check    string
	problem  string
	evidence *evidence // nil for the SLO's counts
}

// judge runs all checks. Nothing may be held or retried any more.
func (w *world) judge() (findings []finding) {
	w.observe()
	for _, wed := range w.weddings {
		for _, b := range wed.bookings {
			findings = append(findings, w.gather(wed, b).judge()...)
		}
	}
	if w.features.has(slo) {
		for _, t := range w.tallies() {
			findings = append(findings, t.judge()...)
		}
	}
	return findings
}

func (w *world) gather(wed *wedding, b *booking) *evidence {
	e := &evidence{
		booking:     *b,
		wedding:     *wed,
		inbox:       w.inbox(b.supplier, wed),
		feedEntries: readCalendar(strings.NewReader(w.browse("GET "+b.feed, nil).ok().body)),
	}
	e.calls = filter(w.crmCalls(), func(c crmCall) bool { return c.Channel == b.channel() && surnameIn(c.WeddingID) == wed.surname })
	for _, r := range filter(w.mail.Received(), func(r vendors.Receipt) bool { return mailboxOf(r) == b.email }) {
		e.refused = e.refused || r.Status == smtpMailboxFull
		e.mayRepeat = e.mayRepeat || r.Status == 0
	}
	for _, r := range list[row](&w.stage, wed.path()+"/recipients") {
		if r.Kind != "system" && r.Name == b.name {
			e.row = r
		}
	}
	return e
}

func (e *evidence) judge() (findings []finding) {
	for _, c := range checks {
		if problem := c.run(e); problem != "" {
			findings = append(findings, finding{check: c.name, problem: problem, evidence: e})
		}
	}
	return findings
}

// plannerIsWarned reports whether the table shows, for a real reason, that she may be misinformed. Her own remarks do not count.
func (e *evidence) plannerIsWarned() bool {
	if e.refused && slices.Contains([]string{"failed", "unreachable", "declined"}, e.row.State) {
		return true
	}
	return e.wedding.hadTwin && e.row.NeedsAttention && len(e.written) == 0
}

// contrast describes the named facts, or returns "" if there are none.
func contrast(holder string, held, truth facts, names []string) string {
	var parts []string
	for _, name := range names {
		parts = append(parts, fmt.Sprintf("%s %s %q instead of %q", holder, name, held[name], truth[name]))
	}
	return strings.Join(parts, "; ")
}

// failedChecks returns the sorted names of the checks.
func failedChecks(findings []finding) (names []string) {
	for _, f := range findings {
		names = append(names, f.check)
	}
	slices.Sort(names)
	return slices.Compact(names)
}
