package outreach

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/internal/times"
)

// Reminders describes a person who has not confirmed the brief.
type Reminders struct {
	MinWait, MaxWait time.Duration // limit the wait before each step
	Count            int           // reminders before the planner is asked to call, but one for each method

	Start   time.Time // the earliest time at which the person may expect the wedding
	CallBy  time.Time // when the planner must have been asked to call
	Planned time.Time // when the next step was last found to be due, or zero

	Methods  []Method // those that may work, in order of preference
	Astray   bool     // the person's last message is known not to have arrived
	Newcomer bool     // the person has never been sent anything about the wedding
	Unasked  bool     // the current values were not routed to the person, which is the planner's decision
}

// Method is an address at which a person can be reminded.
type Method struct {
	Reminders  int
	Carried    bool      // the current values have arrived there, or are on their way
	QuietUntil time.Time // the end of its current quiet hours
}

// Step is what is due for a person who has not confirmed.
type Step struct {
	Kind   Kind      // Nothing, Introduction, Reminder or Call
	Method int       // for a reminder, an index into Reminders.Methods
	Next   time.Time // when the following step is due; zero after a call
}

// Next returns the step that is due now.
func (r Reminders) Next(now time.Time) Step {
	due := times.Earlier(r.Planned, r.after(now))
	switch {
	case now.Before(due) && !r.Astray:
		return Step{Next: due}
	case r.Newcomer:
		return Step{Kind: Introduction, Next: r.after(now)}
	case r.Unasked, !now.Before(r.CallBy), r.left() == 0:
		return Step{Kind: Call}
	}
	at := LeastUsed(r.Methods)
	if quiet := r.Methods[at].QuietUntil; quiet.After(now) && quiet.Before(r.Start.Add(-LeadTime)) {
		return Step{Next: times.Earlier(quiet, r.CallBy)}
	}
	r.Methods = slices.Clone(r.Methods)
	r.Methods[at].Reminders++
	return Step{Kind: Reminder, Method: at, Next: r.after(now)}
}

// after returns when the next step is due if one is taken now. The wait is a 24th of the time until the wedding, and leaves room for
// the remaining reminders.
func (r Reminders) after(now time.Time) time.Time {
	wait := min(max(r.Start.Sub(now)/24, r.MinWait), r.MaxWait)
	return now.Add(min(wait, r.CallBy.Sub(now)/time.Duration(r.left()+1)))
}

// left returns the number of reminders before the planner is asked to call.
func (r Reminders) left() int {
	if len(r.Methods) == 0 {
		return 0
	}
	sent, untried := 0, 0
	for _, m := range r.Methods {
		sent += m.Reminders
		if m.uses() == 0 {
			untried++
		}
	}
	return max(r.Count-sent, untried)
}

// LeastUsed returns the index of the first method that has carried the fewest messages. There must be one.
func LeastUsed(methods []Method) (least int) {
	for i, m := range methods {
		if m.uses() < methods[least].uses() {
			least = i
		}
	}
	return least
}

// uses weighs the messages by a method: the change itself counts as one, and a reminder as two.
func (m Method) uses() int {
	if m.Carried {
		return 2*m.Reminders + 1
	}
	return 2 * m.Reminders
}
