package season_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/loadtest/vendors"
)

// evidence is everything that the checks know about one supplier and one wedding.
type evidence struct {
	booking
	wedding   wedding
	row       row                // the zero value if the table has none for her
	preflight []preflightProblem // all of the wedding's

	needsPlanner, inPreflightForFirstDay bool // see lookAhead
	bookingEvidence

	today             string // as in factDate
	wroteAt, killedAt []time.Time

	inbox       []message
	feedEntries []entry
	calls       []crmCall
	records     []vendorRecord
	refusals    []message // the mails that her mailbox has refused for good
	retried     []message // the messages, to anybody, that a provider has refused without a reason
	mayRepeat   bool      // a response may have been lost
}

// A row is a line of the planner's table.
type row struct {
	ID, Kind, Name, State string
	Untold                string // the state of the message about her cancelled booking, until it arrives
	Twin                  string // the duplicate that has sent her away
	NeedsAttention        bool
	Retrying              bool
	Remarks               []remark
	Answer                *struct{}
	CallTimes             []time.Time
}

type readiness struct {
	ID                string
	People, Confirmed int
	Problems          []preflightProblem
}

type preflightProblem struct{ Kind, Subject, RowKind, Detail string }

type remark struct {
	Number   uint64
	Text     string
	Outdated bool
}

// A finding is a failed check.
type finding struct {
	check    string
	problem  string
	evidence *evidence // nil if the check is not about one supplier
}

// judge runs all checks. Nothing may be held or retried any more.
func (w *world) judge() (findings []finding) {
	w.observe()
	findings = w.findings
	if w.features.has(restores) {
		findings = append(findings, checkDrained(w.pending(), w.awaitingReview())...)
	}
	for _, wed := range w.weddings {
		for _, e := range w.gather(wed) {
			findings = append(findings, e.judge()...)
		}
		if w.features.has(mirroring) {
			findings = append(findings, w.judgeMirror(wed)...)
		}
	}
	for _, s := range w.newStatuses() {
		findings = append(findings, s.judge()...)
	}
	if w.features.has(slo) {
		for _, t := range w.tallies() {
			findings = append(findings, t.judge()...)
		}
		_, differences := w.ask(question{"vendor", opening, w.now()})
		findings = append(findings, differences...)
	}
	return findings
}

// gather returns the evidence for each of the wedding's bookings.
func (w *world) gather(wed *wedding) (all []*evidence) {
	rows, preflight := w.rows(wed.path()), w.preflight(wed)
	for _, b := range wed.bookings {
		e := w.received(wed, b)
		e.preflight = preflight
		e.records = b.recordsOf(wed)
		e.row = b.rowIn(rows)
		w.lookAhead(e)
		w.lookAtBooking(e)
		all = append(all, e)
	}
	return all
}

// rows returns the planner's table of the wedding at a path, including the removed suppliers on it.
func (w *world) rows(path string) []row {
	table := decode[struct{ Items, Removed []row }](w.call("GET "+path+"/recipients", nil))
	return append(table.Items, table.Removed...)
}

func (s *supplier) rowIn(rows []row) row {
	for _, r := range rows {
		if r.Kind != "system" && r.Name == s.name {
			return r
		}
	}
	return row{}
}

func (w *world) preflight(wed *wedding) []preflightProblem {
	for _, r := range decode[struct{ Weddings []readiness }](w.call("GET /api/preflight?days=90", nil)).Weddings {
		if r.ID == wed.id {
			return r.Problems
		}
	}
	return nil
}

// received returns the part of the evidence that she has herself.
func (w *world) received(wed *wedding, b *booking) *evidence {
	e := &evidence{
		booking:     *b,
		wedding:     *wed,
		today:       w.now().Format(time.DateOnly),
		wroteAt:     w.wroteAt,
		killedAt:    w.killedAt,
		inbox:       w.inbox(b.supplier, wed),
		feedEntries: readCalendar(strings.NewReader(w.browse("GET "+b.feed, nil).ok().body)),
	}
	e.calls = filter(w.crmCalls(), func(c crmCall) bool { return c.Channel == b.channel() && surnameIn(c.WeddingID) == wed.surname })
	hers := func(r vendors.Receipt) bool {
		return mailboxOf(r) == b.email || !b.hired() && mailboxOf(r) == b.leftWith
	}
	for _, r := range filter(w.mail.Received(), hers) {
		if r.Status == smtpMailboxFull {
			e.refusals = append(e.refusals, filter(openMail(r), wed.isSubjectOf)...)
		}
		e.mayRepeat = e.mayRepeat || r.Status == 0
	}
	e.retried = w.refusedMessages()
	for i, m := range e.inbox { // the first copy may have gone to her former address
		e.inbox[i].repeat = m.repeat && slices.ContainsFunc(e.inbox[:i], func(first message) bool { return first.delivery == m.delivery })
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
	if e.phoned && !e.hired() {
		return e.row.State == "" // the planner has acted on the warning
	}
	if e.wedding.hadTwin && e.row.Twin != "" {
		return e.row.NeedsAttention
	}
	return e.missedLastMail() && slices.Contains([]string{"failed", "unreachable", "declined"}, cmp.Or(e.row.Untold, e.row.State))
}

// missedLastMail reports whether no mail has made up for one that her mailbox has refused.
func (e *evidence) missedLastMail() bool {
	if len(e.refusals) == 0 {
		return false
	}
	last := e.refusals[len(e.refusals)-1]
	return !slices.ContainsFunc(e.inbox, func(m message) bool { return !m.isText() && m.at.After(last.at) })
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
