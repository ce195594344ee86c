package season_test

import (
	"fmt"
	"slices"
	"strings"
)

// checks are the oracle's rules. Each returns a problem, or "" if there is none.
var checks = []struct {
	name string
	run  func(*evidence) string
}{
	{"wedding", (*evidence).checkWedding},
	{"message", (*evidence).checkMessages},
	{"note", (*evidence).checkNotes},
	{"sender", (*evidence).checkSender},
	{"repeat", (*evidence).checkRepeats},
	{"calendar", (*evidence).checkCalendar},
	{"feed", (*evidence).checkFeed},
	{"crm", (*evidence).checkCRM},
	{"row", (*evidence).checkRow},
	{"answer", (*evidence).checkAnswer},
	{"remark", (*evidence).checkRemarks},
}

// checkWedding makes sure that the truth of the other checks is what the planner has entered.
func (e *evidence) checkWedding() string {
	if e.lostItem && !e.plannerIsWarned() {
		return "the merge has taken her item from her"
	}
	stored, entered := e.wedding.view.record(), e.wedding.entered
	return contrast("the wedding has", stored, entered, filter(differences(stored, entered), func(name string) bool {
		_, known := entered[name]
		return known
	}))
}

func (e *evidence) checkMessages() string {
	readHerPageInstead := e.refused && len(mistakes(e.answer.agreed, e.truth)) == 0
	if readHerPageInstead || e.plannerIsWarned() {
		return ""
	}
	b := believe(e.inbox)
	wrong := filter(mistakes(b.facts, e.truth), func(name string) bool { return !e.isBehindLink(b, name) })
	return contrast("she last read", b.facts, e.truth, wrong)
}

// isBehindLink reports whether a text, which has no room for everything, has referred her to her page for a changed detail.
// That never excuses a wrong value that was stated after the change.
func (e *evidence) isBehindLink(b belief, fact string) bool {
	if fact == factStatus || fact == factDate {
		return false
	}
	changed := e.changedAt[fact]
	return b.statedAt[fact].Before(changed) && b.textedAt.After(changed)
}

func (e *evidence) checkNotes() string {
	for _, note := range e.notes {
		arrived := slices.ContainsFunc(e.inbox, func(m message) bool { return strings.Contains(m.text, note) })
		if !arrived && !e.refused {
			return fmt.Sprintf("she never got the note %q", note)
		}
	}
	return ""
}

func (e *evidence) checkSender() string {
	if e.wedding.agency == "" {
		return ""
	}
	for _, m := range e.inbox {
		repliesReachAgency := m.isText() || strings.Contains(m.replyTo, e.wedding.replyTo())
		if m.sender != e.wedding.agency || !repliesReachAgency {
			return fmt.Sprintf("the message of %s is from %q with Reply-To %q, not from the agency", m.at.Format(storyTime), m.sender, m.replyTo)
		}
	}
	return ""
}

func (e *evidence) checkRepeats() string {
	for _, m := range e.inbox {
		if m.repeat && !e.mayRepeat {
			return fmt.Sprintf("she got %q twice", m.headline())
		}
	}
	return ""
}

func (e *evidence) checkCalendar() string {
	if e.email == "" || e.plannerIsWarned() {
		return ""
	}
	var entries []entry
	for _, m := range e.inbox {
		entries = append(entries, m.entries...)
	}
	return e.checkEntries(entries)
}

func (e *evidence) checkFeed() string { return e.checkEntries(e.feedEntries) }

func (e *evidence) checkEntries(entries []entry) string {
	shown, want := appointments(entries, e.wedding.surname), e.wedding.view.appointmentsFor(e.participant)
	if slices.Equal(shown, want) {
		return ""
	}
	return fmt.Sprintf("it shows %q instead of %q", shown, want)
}

func (e *evidence) checkCRM() string {
	jobs, want := openJobs(e.calls), 0
	if e.hasCRM && e.truth[factStatus] == statusOn {
		want = 1
	}
	switch {
	case len(jobs) != want:
		return fmt.Sprintf("it has %d open jobs instead of %d", len(jobs), want)
	case want == 0:
		return ""
	}
	truth := e.wedding.view.record()
	return contrast("it has", jobs[0], truth, differences(jobs[0], truth))
}

// checkRow makes sure that the table lists exactly the team, and that no row still waits for a message.
func (e *evidence) checkRow() string {
	settled := slices.Contains([]string{"delivered", "confirmed", "declined"}, e.row.State)
	switch {
	case e.plannerIsWarned():
		return ""
	case !e.hired() && e.row.State != "":
		return "she was removed, but still has a row"
	case e.row.State == "not_notified" && e.needsNoMessage():
		return ""
	case e.hired() && !settled:
		return fmt.Sprintf("her row stays %q", e.row.State)
	}
	return ""
}

// needsNoMessage reports whether she has not been told of a cancellation, but does not expect to work anyway, as when she has
// joined afterwards.
func (e *evidence) needsNoMessage() bool {
	if e.truth[factStatus] != statusOff || slices.ContainsFunc(tail(e.inbox, 1), message.isCancellation) {
		return false
	}
	return believe(e.inbox).facts[factStatus] == statusOff
}

func (e *evidence) checkAnswer() string {
	switch {
	case e.answer.declined() && e.row.State != "declined":
		return "her decline is lost"
	case e.row.State == "confirmed":
		return contrast("she agreed to", e.answer.agreed, e.truth, mistakes(e.answer.agreed, e.truth))
	case e.answer.version == e.wedding.view.Version && !e.plannerIsWarned():
		return "her confirmation is lost"
	}
	return ""
}

func (e *evidence) checkRemarks() string {
	for _, words := range e.written {
		shown := slices.ContainsFunc(e.row.Remarks, func(r remark) bool { return r.Text == words })
		if !shown || !e.row.NeedsAttention {
			return fmt.Sprintf("her row does not point out %q", words)
		}
	}
	return ""
}
