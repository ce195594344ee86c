package readiness

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/fact"
)

// PreflightSchedule says when the daily wedding.preflight event is published.
type PreflightSchedule struct {
	At       string // a local time; default 07:00
	TimeZone string // an IANA name; default: the node's time zone
	Days     int    // default 7
}

const clockLayout = "15:04"

// WithDefaults returns the schedule with each zero field set to its default.
func (s PreflightSchedule) WithDefaults() PreflightSchedule {
	s.At, s.Days = cmp.Or(s.At, "07:00"), cmp.Or(s.Days, 7)
	return s
}

// Validate returns an error that names the first invalid field.
func (s PreflightSchedule) Validate() error {
	switch _, err := time.Parse(clockLayout, s.At); {
	case err != nil:
		return fmt.Errorf("the time %q must have the form 07:00", s.At)
	case s.TimeZone != "" && fact.Location(s.TimeZone) == nil:
		return fmt.Errorf("the time zone %q must be a name such as Europe/Berlin", s.TimeZone)
	case s.Days < 1 || s.Days > MaxPreflightDays:
		return fmt.Errorf("the number of days %d must be between 1 and %d", s.Days, MaxPreflightDays)
	}
	return nil
}

// Due returns the local date, and reports whether its preflight is due. The schedule must be valid.
func (s PreflightSchedule) Due(now time.Time) (date string, due bool) {
	now = now.In(cmp.Or(fact.Location(s.TimeZone), time.Local))
	at, _ := time.Parse(clockLayout, s.At)
	return now.Format(time.DateOnly), now.Format(clockLayout) >= at.Format(clockLayout)
}

// PreflightPayload is the payload of the event wedding.preflight.
type PreflightPayload struct {
	Days     int             `json:"days"`
	Weddings int             `json:"weddings"`
	Problems []PreflightLine `json:"problems"`
	Omitted  int             `json:"omitted,omitempty"` // the number of problems that did not fit
}

// PreflightLine is one problem in a PreflightPayload.
type PreflightLine struct {
	Wedding string `json:"wedding"`
	Couple  string `json:"couple"`
	Start   string `json:"start"`
	Kind    string `json:"kind"`
	Subject string `json:"subject"`
	Detail  string `json:"detail"`
	Remedy  string `json:"remedy"`
}

// Payload returns the problems with the most serious kinds first, and otherwise by date. Its JSON has at most size bytes.
func (p *Preflight) Payload(size int) PreflightPayload {
	out := PreflightPayload{Days: p.Days, Weddings: len(p.Weddings), Problems: make([]PreflightLine, 0, p.Problems)}
	for _, r := range p.Weddings {
		for _, f := range r.Problems {
			out.Problems = append(out.Problems, PreflightLine{r.ID, r.Couple, r.Start, f.Kind, f.Subject, f.Detail, f.Remedy})
		}
	}
	order := []string{
		FindingMixed, FindingMoved, FindingUnlikelyDate, FindingDeclined, FindingVacancy, FindingTwin, FindingRemoved,
		FindingUnreachable, FindingFailing, FindingStale,
		FindingConflict, FindingUnreadable, FindingLimit, FindingDoubleBooked, FindingUnconfirmed, FindingUnreviewed,
	}
	slices.SortStableFunc(out.Problems, func(a, b PreflightLine) int { return slices.Index(order, a.Kind) - slices.Index(order, b.Kind) })
	if p.Unheard != nil {
		out.Problems = slices.Insert(out.Problems, 0, p.Unheard.line())
	}
	if p.Unreviewed > 0 {
		out.Problems = slices.Insert(out.Problems, 0, p.reviewLine())
	}
	size -= 100 // for the other fields
	for i, line := range out.Problems {
		text, _ := event.Encode(line) // strings cannot fail
		size -= len(text) + 1
		if size < 0 {
			out.Problems, out.Omitted = out.Problems[:i], len(out.Problems)-i
			break
		}
	}
	return out
}

// reviewLine returns the line that sums up the weddings that await review, including those after the preflight's days.
func (p *Preflight) reviewLine() PreflightLine {
	weddings := "1 upcoming wedding needs"
	if p.Unreviewed > 1 {
		weddings = strconv.Itoa(p.Unreviewed) + " upcoming weddings need"
	}
	return PreflightLine{
		Kind: FindingUnreviewed, Subject: "backup", Remedy: "Check them on the Weddings page, and mark them as reviewed.",
		Detail: "A backup was restored, so " + weddings + " a review. Reminders are paused until then.",
	}
}
