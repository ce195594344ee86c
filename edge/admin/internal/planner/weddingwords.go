package planner

import (
	"cmp"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/problem"
)

// The planner's pages use these words instead of the API's, which name IDs and reason codes.

func factLabel(name string) string {
	switch d, _ := fact.Named(name); {
	case strings.HasPrefix(name, wedding.BookingPrefix):
		return "Booking"
	case strings.HasPrefix(name, wedding.ItemPrefix):
		return "Schedule"
	case name == wedding.FactStatus:
		return "Wedding"
	case name == outboxSubject:
		return "Planning software"
	default:
		return cmp.Or(d.Label["en"], site.Sentence(d.Words()), site.Sentence(name))
	}
}

// momentOf parses a time or a date. The result is zero if text is neither.
func momentOf(text string) event.Moment {
	m, _ := event.ReadMoment(text)
	return m
}

// longDay formats a wedding's local date, or returns "".
func longDay(start string) string {
	if m := momentOf(start); !m.IsZero() {
		return m.Format("Monday 2 January 2006")
	}
	return ""
}

// timeOfDay formats a wedding's local time, or returns "".
func timeOfDay(start string) string {
	if m := momentOf(start); !m.IsZero() && !m.AllDay {
		return m.Format("15:04")
	}
	return ""
}

// stateTone returns the class and the icon for a row's state.
func stateTone(s wedding.State) string {
	return cmp.Or(map[wedding.State]string{
		wedding.Unreachable: "bad", wedding.Declined: "bad", wedding.Failed: "bad", wedding.NotNotified: "warn", wedding.StateConfirmed: "good",
		wedding.BookingCancelled: "bad",
	}[s], "waiting")
}

// rowTone returns the tone of a row's state. Only participants must confirm or be told.
func rowTone(r *wedding.Row) string {
	switch {
	case isDismissed(r):
		return "warn"
	case r.Twin != "", stateTone(r.State) == "bad":
		return "bad"
	case hasReplied(r):
		return "warn"
	case r.Kind != wedding.KindParticipant && r.State == wedding.Delivered:
		return "good"
	case r.Kind != wedding.KindParticipant && r.State == wedding.NotNotified && len(r.Missing) == 0:
		return "waiting"
	}
	return stateTone(r.State)
}

// rowClass returns the class that highlights a row, or "". A message that only needs reading is not shown as a problem.
func rowClass(r *wedding.Row) string {
	switch {
	case urgency(r) == 0:
		return ""
	case rowTone(r) == "bad":
		return "urgent"
	}
	return "to-read"
}

// isDismissed reports whether the planner has cancelled a supplier's booking, and the supplier knows that.
func isDismissed(r *wedding.Row) bool {
	return r.Cancellation != nil && r.Cancellation.By == wedding.ByPlanner && r.Untold == ""
}

// hasReplied reports whether a row has an unread remark that may contradict its state.
func hasReplied(r *wedding.Row) bool {
	return slices.ContainsFunc(r.Remarks, func(m wedding.Remark) bool {
		return m.Read.IsZero() && (m.Kind == wedding.RemarkReply || m.Kind == wedding.RemarkMaybe)
	})
}

// findingWords says why a person, a system or a fact needs attention.
func findingWords(f *wedding.Finding) string {
	words := map[string]string{
		wedding.FindingConflict:     "The details do not agree.",
		wedding.FindingUnreviewed:   "Recent changes and answers may be missing. Reminders are paused.",
		wedding.FindingUnreadable:   "A new value could not be read.",
		wedding.FindingMoved:        "Somebody may still expect the wedding on this day.",
		wedding.FindingUnlikelyDate: "The date looks like a mistake.",
		wedding.FindingLimit:        limitWords(f.Subject),
		wedding.FindingNobody:       "Nobody has been added, so no supplier hears of changes.",
		wedding.FindingMixed:        mixedWords,
		wedding.FindingVacancy:      vacancyWords,
	}[f.Kind]
	switch {
	case words != "":
		return words
	case f.Kind == wedding.FindingDoubleBooked, f.Kind == wedding.FindingDeclined, f.Kind == wedding.FindingUnreachable, f.Kind == wedding.FindingReplied,
		f.Kind == wedding.FindingSchedule, f.Kind == wedding.FindingRemoved, f.Kind == wedding.FindingTwin: // already in plain words
		return f.Detail
	case f.Reason == wedding.ReasonReleased:
		return f.Detail
	case f.OverLimit:
		return site.OverLimitWords
	case f.State == wedding.Failed:
		return "The latest change did not arrive."
	case f.Kind == wedding.FindingFailing:
		return "The latest change cannot be delivered right now."
	case f.State == wedding.NotNotified:
		return "Has not been told the latest details."
	case f.State == wedding.StatePending:
		return "The message has not arrived yet."
	}
	return "Has the latest details, but has not answered."
}

// answerLabel says what an answer means, if it could be mistaken for a confirmation.
func answerLabel(r *wedding.Row, a *wedding.Answer) string {
	switch {
	case r.Cancellation != nil && a.Declined:
		return "Has declined: "
	case r.Cancellation != nil:
		return "Knows of the cancellation: "
	case r.Twin != "":
		return "Last answer: "
	}
	return ""
}

// answerWords says how an answer was given.
func answerWords(a *wedding.Answer, technical bool) string {
	how := cmp.Or(map[string]string{"phone": "By phone", "reply": "In a reply", "portal": "In the portal", "calendar": "By calendar reply"}[a.Via], "With the link")
	if reach := adapter.ReachByKind(a.Via); reach.Personal() {
		how = "On " + reach.Name
	}
	switch {
	case a.By == "":
	case a.Via == "phone", a.Via == "reply":
		_, key, _ := strings.Cut(a.By, ":")
		name, _, _ := strings.Cut(key, "/")
		return how + ", noted by " + cmp.Or(name, a.By)
	case technical:
		return how + " (" + a.By + ")"
	}
	return how
}

func methodWords(kind string) string { return cmp.Or(adapter.ReachByKind(kind).Name, "System") }

// unreachableWords says why an address does not work.
func unreachableWords(reason string) string {
	return cmp.Or(map[string]string{
		"bounced": "Messages bounce", "complained": "Reported as spam", "opted_out": "Replied STOP", "unsubscribed": "Unsubscribed",
	}[reason], "Does not work")
}

// telURL returns the link that dials a number, or "" if it has no digits.
func telURL(phone string) string {
	if strings.HasPrefix(phone, "+") {
		phone = strings.Replace(phone, "(0)", "", 1) // the trunk prefix is not dialed from abroad
	}
	digits := strings.Map(func(r rune) rune {
		if r == '+' || r >= '0' && r <= '9' {
			return r
		}
		return -1
	}, phone)
	if strings.Trim(digits, "+") == "" {
		return ""
	}
	return "tel:" + digits
}

// hasOtherPhone reports whether a row has a number to call that is not among its contact methods.
func hasOtherPhone(r *wedding.Row) bool {
	return r.Phone != "" && !slices.ContainsFunc(r.Methods, func(m wedding.Method) bool {
		return strings.HasPrefix(m.Contact, "+") && telURL(m.Contact) == telURL(r.Phone)
	})
}

// plainProblem rewords the problems that a planner can run into. It returns other errors, and nil, unchanged.
func plainProblem(err error) error {
	p := problem.Of(err)
	detail := map[string]string{
		problem.WeddingUnknown:         "this wedding does not exist, or its data has been erased.",
		problem.WeddingOver:            "this wedding has already taken place.",
		problem.ParticipantUnknown:     "this person no longer works on the wedding.",
		problem.ParticipantUnreachable: "there is no working address. Correct the address, or call and confirm by phone.",
		problem.ConflictUnknown:        "this has already been settled.",
	}[p.Code]
	if detail == "" {
		return err
	}
	return problem.New(p.Code, "%s", detail)
}
