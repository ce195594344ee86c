package messaging

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Report describes a step in the life of a delivery. It may be repeated.
type Report struct {
	Step    Step               `json:"step"`
	To      []tracking.Address `json:"to"`
	Content event.Content      `json:"content"`
	Outcome event.Outcome      `json:"outcome,omitempty"` // for StepFailed
	Reason  string             `json:"reason,omitempty"`
	// Defer, for StepDelivered, lets the wedding be stored later. The sender then keeps the delivery's durable source until it has
	// repeated the report for the recipients that tracking.Recipients.Unreported returns, and the wedding is stored.
	Defer bool `json:"defer,omitempty"`

	Turn *PendingMessage      `json:"turn,omitempty"` // for StepBegin, asks for the content of a delivery to a person
	Said *tracking.SentValues `json:"said,omitempty"` // for StepDelivered, if a MessageContent was sent

	Refusal *tracking.Refusal `json:"refusal,omitempty"` // for StepRefused, if the planner must see it
	Written *tracking.Written `json:"written,omitempty"` // for StepDelivered, if the request had the current wedding
}

// Step is a stage in the life of a delivery. Package tracking has the diagram.
type Step string

// The steps of a delivery.
const (
	StepBegin     Step = "begin"    // skips the delivery if it is superseded
	StepDeclined  Step = "declined" // a grant was not used; see Recipient.Grant
	StepRefused   Step = "refused"
	StepDelivered Step = "delivered"
	StepFailed    Step = "failed"
)

// Effect is what the sender of a Report must do.
type Effect struct {
	Store       bool // store the wedding first
	Superseded  bool // skip the delivery
	Corrections []tracking.Correction
	Letter      *MessageContent // if the report has a pending message; see Messenger.Content
}

// Report notes a step of a delivery at each of its recipients. When a delivery finishes, the result has the corrections
// for its facts, including those that waited for it.
func (ms *Messenger) Report(report *Report, now time.Time) (e Effect) {
	if report.Step == StepBegin && report.Turn != nil {
		if e = ms.beginMessage(report, now); e.Letter != nil {
			return e
		}
	}
	e.Superseded = report.Step == StepBegin && len(report.To) > 0 &&
		!slices.ContainsFunc(report.To, func(to tracking.Address) bool {
			return !ms.Recipients.Peek(to).Superseded(ms.Tracker.Personalize(ms.Recipients.Peek(to), report.Content))
		})
	for _, to := range report.To {
		r := ms.Recipients.Ensure(to)
		c := ms.Tracker.Personalize(r, report.Content)
		correctable := c.Facts
		mayReopen := ms.mayReopenJob(r)
		deferred := report.Defer && r.Awaits(c) // otherwise Unreported could not notice a loss
		switch {
		case e.Superseded:
			r.Skip(c)
		case report.Step == StepBegin:
			e.Store = r.Begin(c) || e.Store
			continue
		case report.Step == StepDeclined:
			tracking.DeclineGrant(r, c)
			continue
		case report.Step == StepRefused:
			r.Refused(c)
			if report.Refusal != nil && tracking.NoteRefusal(r, c, *report.Refusal) {
				e.Store = true
			}
			continue
		case report.Step == StepDelivered && report.Said != nil:
			if ms.Tracker.MessageArrived(r, c, report.Said, now) {
				ms.Book.NoteDelivered(r, event.Content{Facts: report.Said.Facts}, now)
			}
		case report.Step == StepDelivered && tracking.IsRemoval(c):
			ms.Tracker.MessageArrived(r, c, &tracking.SentValues{Removal: true}, now)
		case report.Step == StepDelivered && r.Farewell != nil && !ms.Snapshot.Admits(r.Owner): // it does not take back the removal
			tracking.RemovePending(r, c)
		case report.Step == StepDelivered && report.Written != nil:
			ms.noteWritten(r, c, report.Written, now)
		case report.Step == StepDelivered:
			r.NoteDelivered(c, now)
			if !ms.isNeeded(r) {
				tracking.OweCancellations(r, c)
			}
			ms.Tracker.EventArrived(r, c)
			ms.Book.NoteDelivered(r, c, now)
		case tracking.IsComposed(r, c):
			ms.Tracker.MessageFailed(r, c, report.Outcome, report.Reason, now)
		default:
			r.Fail(c, report.Outcome, report.Reason)
			if c.Correction != "" { // the same correction would fail again, without end
				correctable = slices.DeleteFunc(slices.Clone(correctable), func(f event.Fact) bool { return !r.Owed[f.Name].Stamp.After(f.Stamp) })
			}
		}
		correctable = slices.Concat(correctable, tracking.CancellationsToRepeat(r, c))
		if len(correctable) > 0 {
			e.Corrections = append(e.Corrections, ms.Tracker.Corrections(r, correctable)...)
		}
		e.Store = e.Store || !deferred || len(e.Corrections) > 0
		if mayReopen && !ms.mayReopenJob(r) {
			ms.repeatRemoval(r, tracking.Method{Address: to, Kind: tracking.KindSystem}, now)
			e.Store = true
		}
	}
	return e
}

// beginMessage writes the content for an attempt, or finishes a pending message that has nothing to say.
func (ms *Messenger) beginMessage(report *Report, now time.Time) (e Effect) {
	for _, to := range report.To {
		ms.Tracker.CloseAttempts(ms.Recipients.Peek(to)) // an address has one attempt at a time
	}
	if e.Letter = ms.Content(report.To, report.Content, *report.Turn, now); e.Letter == nil {
		return e
	}
	e.Superseded = e.Letter.Skip != ""
	for _, to := range report.To {
		if e.Superseded {
			tracking.RemovePending(ms.Recipients.Peek(to), report.Content)
			e.Store = true
		} else if len(report.Content.Facts) > 0 {
			r := ms.Recipients.Ensure(to)
			*r = *ms.Recipients.PersonAt(to, report.Turn.Owner) // the person's address may have changed since the pending message was routed
			e.Store = tracking.BeginMessage(r, report.Content, e.Letter.Kind, e.Letter.Facts, e.Letter.Summary.Invite) || e.Store
		}
	}
	return e
}
