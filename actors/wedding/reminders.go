package wedding

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// ErrUnreachable means that a participant has no working address.
var ErrUnreachable = errors.New("wedding: the participant has no working contact method")

// Reminders says when participants who have not answered are asked again. The zero value turns reminders off.
type Reminders struct {
	Enabled bool
	// The wait before each step is a 24th of the time left until the wedding, within these limits.
	MinWait time.Duration // default 15 min
	MaxWait time.Duration // default 7 days
	Count   int           // reminders before the planner is asked to call; default 2, but one for each contact method
}

// WithDefaults returns the settings with each zero field set to its default.
func (r Reminders) WithDefaults() Reminders {
	r.MinWait, r.MaxWait, r.Count = cmp.Or(r.MinWait, 15*time.Minute), cmp.Or(r.MaxWait, 7*24*time.Hour), cmp.Or(r.Count, 2)
	return r
}

func (r Reminders) wait(left time.Duration) time.Duration {
	return min(max(left/24, r.MinWait), r.MaxWait, left/2)
}

// Chase is the progress of the reminders to one participant.
type Chase struct {
	Question  string    `json:"question"`
	Next      time.Time `json:"next,omitzero"`       // of the next step; zero once the planner has been asked to call
	Used      []Address `json:"used,omitempty"`      // where the reminders went
	Failed    []Address `json:"failed,omitempty"`    // where a message did not arrive
	Hurry     bool      `json:"hurry,omitempty"`     // a message has just failed
	Postponed bool      `json:"postponed,omitempty"` // a further change has delayed the first reminder
}

// The kinds of notices.
const (
	NoticeAsked    = "asked"       // a message with new values has reached a person
	NoticeReminder = "reminder"    // a reminder must be sent
	NoticeCall     = "call_needed" // the planner must call a participant
	NoticeAnswered = "answered"
)

// Notice is something that must be sent or recorded. It is stored with the change that causes it, and removed once it
// has been sent, so a crash can repeat a notice but cannot lose one.
type Notice struct {
	Number  uint64    `json:"number"` // unique within the wedding
	Kind    string    `json:"kind"`
	At      time.Time `json:"at"`
	Version uint64    `json:"version"`
	Person  string    `json:"person"`
	To      Address   `json:"to,omitzero"`
	Answer  *Answer   `json:"answer,omitempty"`
	State   State     `json:"state,omitempty"` // for a call
	Phone   string    `json:"phone,omitempty"` // for a call
}

const maxNotices = 300

func (w *Wedding) notify(n Notice) {
	w.Notified++
	n.Number, n.Version, n.At = w.Notified, w.Version, n.At.UTC()
	if len(w.Notices) >= maxNotices { // the oldest entry of the same person is out of date
		at := max(slices.IndexFunc(w.Notices, func(old Notice) bool { return old.Person == n.Person }), 0)
		w.Notices = slices.Delete(w.Notices, at, at+1)
	}
	w.Notices = append(w.Notices, n)
}

// Sent removes the notices up to the given number.
func (w *Wedding) Sent(number uint64) {
	w.Notices = slices.DeleteFunc(w.Notices, func(n Notice) bool { return n.Number <= number })
}

// Undelivered notes that a message did not reach a person at an address, so that the next one is tried immediately.
func (w *Wedding) Undelivered(key string, a Address) {
	if len(w.ParticipantsOf(key)) == 0 {
		return
	}
	p := w.person(key)
	if p.Chase == nil {
		p.Chase = &Chase{}
	}
	if !slices.Contains(p.Chase.Failed, a) {
		p.Chase.Failed, p.Chase.Hurry = append(p.Chase.Failed, a), true
	}
}

// Remind takes the steps that are due for the participants who have not answered, and returns when the next one is.
// That time is zero if nothing more will become due by itself.
func (w *Wedding) Remind(dir Directory, policy Reminders, now time.Time) (next time.Time) {
	start := w.Start()
	if start.AllDay {
		start.Time = start.Add(12 * time.Hour)
	}
	if !policy.Enabled || w.Private != nil || !now.Before(start.Time) {
		return time.Time{}
	}
	current, wait, seen := w.answerable(), policy.wait(start.Sub(now)), map[string]bool{}
	for _, p := range w.Active() {
		row := w.participantRow(p, dir.Methods(w, p), current)
		if seen[row.Person] || row.Answer != nil {
			continue
		}
		seen[row.Person] = true
		c := w.chase(&row, wait, now)
		if !c.Next.IsZero() && !now.Before(c.Next) {
			w.step(c, &row, policy, start.Time, now)
		}
		if !c.Next.IsZero() && (next.IsZero() || c.Next.Before(next)) {
			next = c.Next
		}
	}
	return next
}

// chase returns a person's Chase, brought up to date. A further change does not restart the reminders, because a series
// of changes would then keep the planner from being told.
func (w *Wedding) chase(row *Row, wait time.Duration, now time.Time) *Chase {
	p, question := w.person(row.Person), questionID(w.askedOf(row.Person))
	switch c := p.Chase; {
	case c == nil || c.Question != "" && c.Question != question && c.Next.IsZero():
		p.Chase = &Chase{Next: now.Add(wait)}
	case c.Question == "" || c.Next.After(now.Add(wait)) && c.Question != question:
		c.Next = now.Add(wait)
	case c.Question != question && len(c.Used) == 0 && c.Next.Before(now.Add(wait/2)) && !c.Postponed:
		c.Next, c.Postponed = now.Add(wait/2), true
	}
	c := p.Chase
	if c.Hurry && !c.Next.IsZero() && (len(c.Used) > 0 || row.State != Delivered && row.State != StatePending) {
		c.Next = now
	}
	c.Question, c.Hurry = question, false
	return c
}

// step sends the next reminder or asks the planner to call. Nobody is reminded of values that no mapping has routed to
// them: that is the planner's decision.
func (w *Wedding) step(c *Chase, row *Row, policy Reminders, start, now time.Time) {
	usable := usableMethods(row.Methods, c.Failed)
	if row.State == NotNotified || len(usable) == 0 || len(c.Used) >= max(policy.Count, len(usable)-1+len(c.Failed)) {
		c.Next = time.Time{}
		w.notify(Notice{Kind: NoticeCall, Person: row.Person, State: row.State, Phone: row.Phone, At: now})
		return
	}
	m := w.nextMethod(usable, c)
	if m.QuietUntil.After(now) && m.QuietUntil.Before(start.Add(-noticeBefore)) {
		c.Next = m.QuietUntil
		return
	}
	c.Used, c.Next = append(c.Used, m.Address), now.Add(policy.wait(start.Sub(now)))
	w.notify(Notice{Kind: NoticeReminder, Person: row.Person, To: m.Address, At: now})
}

func usableMethods(all []Method, failed []Address) []Method {
	return slices.DeleteFunc(slices.Clone(all), func(m Method) bool {
		return m.Kind == KindSystem || m.Unreachable != "" || slices.Contains(failed, m.Address)
	})
}

// nextMethod returns the method that has carried the fewest messages. The change itself counts as one.
func (w *Wedding) nextMethod(methods []Method, c *Chase) Method {
	uses := func(m Method) (n int) {
		if r := w.Peek(m.Address); len(r.Holds)+len(r.Pending) > 0 {
			n++
		}
		for _, used := range c.Used {
			if used == m.Address {
				n += 2
			}
		}
		return n
	}
	return slices.MinFunc(methods, func(a, b Method) int { return uses(a) - uses(b) })
}

// AskAgain sends a participant a reminder now, even if reminders are off or no mapping has routed the current values to
// them. It returns ErrNotFound, ErrOver or ErrUnreachable.
func (w *Wedding) AskAgain(dir Directory, participant string, now time.Time) error {
	at := slices.IndexFunc(w.Active(), func(p *Participant) bool { return p.ID == participant })
	switch {
	case at < 0:
		return ErrNotFound
	case w.Over(now):
		return ErrOver
	}
	p := w.Active()[at]
	usable := usableMethods(dir.Methods(w, p), nil)
	if len(usable) == 0 {
		return ErrUnreachable
	}
	person := w.person(p.PersonKey())
	if person.Chase != nil {
		if working := usableMethods(usable, person.Chase.Failed); len(working) > 0 {
			usable = working
		}
	}
	m := w.nextMethod(usable, cmp.Or(person.Chase, &Chase{}))
	person.Chase = nil // the reminders start again
	if !slices.ContainsFunc(w.Notices, func(n Notice) bool { return n.Kind == NoticeReminder && n.Person == p.PersonKey() }) {
		w.notify(Notice{Kind: NoticeReminder, Person: p.PersonKey(), To: m.Address, At: now})
	}
	return nil
}

// Reminder returns the facts for a reminder to a person, and what that message says about the wedding.
func (w *Wedding) Reminder(key string, now time.Time) (*event.WeddingSummary, event.Content) {
	sum := w.Summary(&Statement{})
	sum.Changes, sum.Token, sum.At = w.Question(key, now).Changes, w.Token(key), now
	if roles := w.ParticipantsOf(key); len(roles) > 0 {
		sum.Withdrawn = w.Withdrawn(roles[0].Owner)
	}
	c := event.Content{Wedding: w.ID, Keep: true}
	for name := range w.askedOf(key) {
		if name == FactStart {
			name = w.startFact()
		}
		if claim := w.Facts[name].Current(); claim.Value != "" {
			c.Facts = append(c.Facts, event.Fact{Name: name, Value: short(name, claim.Value), Stamp: claim.Stamp})
		}
	}
	slices.SortFunc(c.Facts, func(a, b event.Fact) int { return cmp.Compare(a.Name, b.Name) })
	return sum, c
}
