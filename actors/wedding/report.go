package wedding

import (
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// Report describes a step in the life of a delivery. It may be repeated.
type Report struct {
	Step    Step          `json:"step"`
	To      []Address     `json:"to"`
	Content event.Content `json:"content"`
	Outcome event.Outcome `json:"outcome,omitempty"` // for StepFailed
	Reason  string        `json:"reason,omitempty"`
	// Defer, for StepDelivered, lets the record be stored later. The sender then keeps the delivery's durable source
	// until it has repeated the report for the [Wedding.Unreported] recipients, and the record is stored.
	Defer bool `json:"defer,omitempty"`
}

// Step is a transition in the diagram of the package's documentation.
type Step string

// The steps of a delivery.
const (
	StepBegin     Step = "begin" // skips the delivery if it is superseded
	StepRefused   Step = "refused"
	StepDelivered Step = "delivered"
	StepFailed    Step = "failed"
)

// Effect is what the sender of a Report must do.
type Effect struct {
	Store       bool // store the record first
	Superseded  bool // skip the delivery
	Corrections []Correction
}

// Report notes a step of a delivery at each of its recipients. When a delivery finishes, the result has the corrections
// for its facts, including those that waited for it.
func (w *Wedding) Report(m *Report, now time.Time) (e Effect) {
	e.Superseded = m.Step == StepBegin && len(m.To) > 0 &&
		!slices.ContainsFunc(m.To, func(to Address) bool { return !w.Peek(to).Superseded(w.Personal(w.Peek(to), m.Content)) })
	for _, to := range m.To {
		r := w.Recipient(to)
		c := w.Personal(r, m.Content)
		facts := c.Facts
		switch {
		case e.Superseded:
			r.Skip(c)
		case m.Step == StepBegin:
			e.Store = r.Begin(c) || e.Store
			continue
		case m.Step == StepRefused:
			r.Refused(c)
			continue
		case m.Step == StepDelivered:
			r.Delivered(c, now)
			w.Heard(r, c, now)
		default:
			r.Fail(c, m.Outcome, m.Reason)
			if c.Correction != "" { // the same correction would fail again, without end
				facts = slices.DeleteFunc(slices.Clone(facts), func(f event.Fact) bool { return !r.Owed[f.Name].Stamp.After(f.Stamp) })
			}
		}
		if len(facts) > 0 {
			e.Corrections = append(e.Corrections, w.Corrections(r, facts)...)
		}
		e.Store = !m.Defer || len(e.Corrections) > 0
	}
	return e
}

// repeatsKept is the length of Recipient.Repeats.
const repeatsKept = 8

// Unreported returns the recipients at which a deferred report was lost before it was stored. The stored record always has
// the delivery as pending, and whoever loads it after a loss calls [Wedding.Doubt].
//
// It goes on returning them after the report has been repeated, because the response with its corrections may be lost too.
func (w *Wedding) Unreported(m *Report) []Address {
	id := hash(fmt.Sprint(m.Content.Events, m.Content.Correction))
	return slices.DeleteFunc(slices.Clone(m.To), func(to Address) bool {
		r := w.Peek(to)
		if !slices.Contains(r.Repeats, id) && slices.ContainsFunc(r.Pending, func(p *Pending) bool { return p.Doubted && p.belongsTo(m.Content) }) {
			r.Repeats = append(slices.Clone(r.Repeats[max(len(r.Repeats)+1-repeatsKept, 0):]), id)
		}
		return !slices.Contains(r.Repeats, id)
	})
}

// Calling reports whether an attempt has begun whose result may still be reported.
func (w *Wedding) Calling() bool {
	return slices.ContainsFunc(w.Recipients, func(r *Recipient) bool {
		return slices.ContainsFunc(r.Pending, func(p *Pending) bool { return p.Open && !p.Doubted })
	})
}
