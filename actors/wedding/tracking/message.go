package tracking

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/outreach"
)

// A person goes by the message that arrived last, so stamps do not order the values at a person's address.

// SentValues is what the stored wedding keeps of a message that has arrived.
type SentValues struct {
	Facts    []event.Fact `json:"facts,omitempty"`
	Calendar string       `json:"calendar,omitempty"` // see Brief.CalendarValue; empty if it has no invitation
	Removal  bool         `json:"removal,omitempty"`

	// The sender sets the remaining fields.
	By     uint64   `json:"by,omitempty"`     // the position of the delivery's own event
	Unsaid []string `json:"unsaid,omitempty"` // what the text had no room for
}

// UnknownCalendar is Recipient.Calendar after an attempt with an unknown result.
const UnknownCalendar = "?"

// ValueOf returns the value of a fact that a recipient was told. Either of two facts gives the start.
func ValueOf(r *Recipient, name string) (facts.DeliveredValue, bool) {
	delivered, ok := r.Delivered[name]
	if !ok && facts.IsStart(name) {
		delivered = cmp.Or(r.Delivered[facts.Start], r.Delivered[facts.Date])
		ok = delivered != facts.DeliveredValue{}
	}
	return delivered, ok
}

// Mentions reports whether a recipient was told a fact, or has a pending message about it.
func Mentions(r *Recipient, name string) bool {
	_, ok := r.Delivered[name]
	return ok || slices.ContainsFunc(r.Pending, func(p *Pending) bool { return slices.Contains(p.Facts, name) })
}

// LacksDetail reports whether an event has a field other than its facts that the recipient has not had.
func LacksDetail(r *Recipient, c event.Content) bool {
	return slices.ContainsFunc(c.Facts, func(f event.Fact) bool { return facts.IsDetail(f.Name) && r.Delivered[f.Name].Value != f.Value })
}

// HasNews reports whether a pending message may still tell something about the wedding.
func HasNews(p *Pending) bool { return p.Kind != outreach.Removal }

// ExpectMessage notes a pending message that no event was routed for. Unlike an event's, it is noted even if there is no room, because
// it would otherwise be due again.
func ExpectMessage(r *Recipient, c event.Content, kind outreach.Kind) {
	if !r.makeRoom() {
		r.Pending = slices.Delete(r.Pending, 0, 1)
	}
	r.add(c).Kind = kind
}

// freshFor is how long an event that has changed nothing keeps a message of its own.
const freshFor = 5 * time.Second

func (p *Pending) waited(now time.Time) bool {
	return now.Sub(time.UnixMicro(p.Stamp.Accepted)) > freshFor
}

// passed reports whether a message has arrived that could have covered a pending message.
func (r *Recipient) passed(p *Pending) bool { return p.waited(r.DeliveredAt) }

// CoverableEvents returns the positions of the other events that a pending message can replace, if it leaves out some facts.
func CoverableEvents(r *Recipient, c event.Content, leftOut []string, now time.Time) (events []uint64) {
	for _, p := range r.Pending {
		saysMore := slices.ContainsFunc(p.Facts, func(name string) bool { return slices.Contains(leftOut, name) })
		alone := saysMore || p.origin() == standalone && !p.waited(now)
		if p.Event != 0 && !alone && !p.belongsTo(c) {
			events = append(events, p.Event)
		}
	}
	return events
}

// BeginMessage notes that a message is being sent. It reports whether the wedding must be stored, because Doubt could not restore the note.
func BeginMessage(r *Recipient, c event.Content, kind outreach.Kind, values []event.Fact, invites bool) (store bool) {
	if PendingOf(r, c) == nil {
		ExpectMessage(r, c, outreach.Nothing)
		store = true
	}
	p := PendingOf(r, c)
	p.begin()
	p.Written, p.Invites = kind, invites
	for _, f := range values {
		if at := slices.Index(p.Facts, f.Name); at >= 0 {
			p.Values[at] = facts.Hash(f.Value)
		} else {
			p.Facts, p.Values = append(p.Facts, f.Name), append(p.Values, facts.Hash(f.Value))
		}
	}
	return store
}

func (r *Recipient) hasValueHash(name, value string) bool {
	delivered := r.Delivered[name].Value
	if name == facts.Status {
		delivered = cmp.Or(delivered, facts.Planned)
	}
	return facts.Hash(delivered) == value
}

// MessageArrived finishes a pending message that the vendor has accepted. It reports whether the person has been told its facts.
func (tr *Tracker) MessageArrived(r *Recipient, c event.Content, sent *SentValues, now time.Time) (told bool) {
	ended, _ := r.finishAccepted(c)
	if ended.lost {
		return false
	}
	r.DeliveredAt = now.UTC()
	if sent.Removal {
		tr.NoteDismissal(r)
		r.endRemoval(RemovalStatus{State: Delivered, By: sent.By})
		return false
	}
	for _, f := range sent.Facts {
		r.noteValue(f, sent.By, ended.attempted)
	}
	r.trimDetails()
	maps.DeleteFunc(r.Failures, func(name string, f Failure) bool { // the person needs no message with these values
		return !IsUnsure(r, name) && r.hasValueHash(name, facts.Hash(f.Value)) && !r.Delivered[name].Overtaken
	})
	r.Unsaid = sent.Unsaid
	r.Dismissed = r.Dismissed && !tr.Snapshot.Admits(r.Owner)
	if sent.Calendar != "" {
		r.Calendar, r.Updated = sent.Calendar, ""
		r.Retry = outreach.Retry{}
	}
	tr.overtakeOthers(r, sent.Facts)
	return true
}

// noteValue records one value of a message. last is false if another attempt has begun since, so that their order is unknown.
func (r *Recipient) noteValue(f event.Fact, by uint64, last bool) {
	before, ok := r.Delivered[f.Name]
	raced := ok && !last && before.Stamp.After(f.Stamp)
	unsure := raced && !facts.Same(f.Name, before.Value, f.Value)
	collect.Put(&r.Delivered, f.Name, facts.DeliveredValue{Value: f.Value, Stamp: f.Stamp, By: by, Unsure: unsure})
	delete(r.Owed, f.Name)
	delete(r.Failures, f.Name)
	r.Doubts = slices.DeleteFunc(r.Doubts, func(name string) bool { return name == f.Name })
}

// overtakeOthers marks the values at a person's other addresses that a message has replaced.
func (tr *Tracker) overtakeOthers(r *Recipient, values []event.Fact) {
	for _, other := range tr.RecipientsOf(tr.PersonKey(r)) {
		for _, f := range values {
			if delivered, ok := other.Delivered[f.Name]; ok && other != r {
				delivered.Overtaken = delivered.Unsure || !facts.Same(f.Name, delivered.Value, f.Value)
				other.Delivered[f.Name] = delivered
			}
		}
	}
}

// MessageFailed finishes a pending message that was dead-lettered or skipped. The current values in it are not tried again.
func (tr *Tracker) MessageFailed(r *Recipient, c event.Content, outcome event.Outcome, reason string, now time.Time) {
	p := PendingOf(r, c)
	if p.state().mayArrive() {
		tr.CloseAttempts(r)
	}
	r.finish(c)
	if outcome == event.Dead {
		r.invitationRefused(p, now)
	}
	if p.isRemoval() {
		r.endRemoval(RemovalStatus{State: Failed, Reason: reason})
		return
	}
	for i, name := range p.Facts {
		if current := tr.currentFor(r, name); !facts.IsDetail(name) && facts.Hash(current.Value) == p.Values[i] {
			collect.Put(&r.Failures, name, Failure{current, outcome, reason})
		}
	}
	if p.Invites {
		r.Updated = tr.BriefAt(r).CalendarValue()
	}
}

// IsComposed reports whether a delivery is pending, and says something else than an event as it was published.
func IsComposed(r *Recipient, c event.Content) bool {
	p := PendingOf(r, c)
	return p != nil && len(c.Facts) > 0 && cmp.Or(p.Written, p.Kind) != outreach.Nothing
}

// EventArrived notes the side effects at a person's addresses of a delivered body that was written before its attempt. Call it after
// [Recipient.Delivered].
func (tr *Tracker) EventArrived(r *Recipient, c event.Content) {
	if !r.Personal {
		return
	}
	for _, f := range c.Facts {
		r.Doubts = slices.DeleteFunc(r.Doubts, func(name string) bool { return name == f.Name })
		if facts.InCalendar(f.Name) {
			r.Calendar = "" // it may have had an invitation
		}
	}
	if facts.HasFact(c.Facts, facts.Schedule) && tr.Snapshot.Itemized() && !tr.Snapshot.Admits(r.Owner) {
		// the person has left, so it was sent without the items
		delete(r.Delivered, facts.Schedule)
	}
	tr.overtakeOthers(r, c.Facts)
}

// SendsAlone reports whether a delivery that only restates values still gets a message of its own.
func SendsAlone(r *Recipient, c event.Content) bool {
	p := PendingOf(r, c)
	return p != nil && p.origin() == standalone && !r.passed(p)
}

// HadMessage reports whether the event at a position in the log has a pending message at a recipient, or has brought it the schedule.
func HadMessage(r *Recipient, seq uint64) bool {
	own := func(p *Pending) bool { return p.Stamp.Seq == seq && p.Correction == "" }
	return seq != 0 && (r.Delivered[facts.Schedule].By == seq || slices.ContainsFunc(r.Pending, own))
}

// AwaitsOtherStart reports whether a pending delivery may replace the start that a recipient has.
func AwaitsOtherStart(r *Recipient) bool {
	return slices.ContainsFunc(r.Pending, func(p *Pending) bool {
		at := slices.Index(p.Facts, facts.Start)
		return at >= 0 && !r.hasValueHash(facts.Start, p.Values[at])
	})
}

// Lapsed reports whether an event was routed to a participant who has since been removed without notice, and has only facts that no
// longer matter.
func Lapsed(r *Recipient, c event.Content) bool {
	if p := PendingOf(r, c); p == nil || p.Event == 0 {
		return false
	}
	return !facts.Cancels(c) && !c.Keep && !LacksDetail(r, c)
}

// TriggeringFacts returns the facts for which a pending message may be worth sending. Every message shows the couple's name, although
// not all record it, so it is no reason if an event only repeats it.
func TriggeringFacts(r *Recipient, c event.Content) []event.Fact {
	if _, recorded := r.Delivered[facts.Couple]; recorded || len(r.Delivered) == 0 {
		return c.Facts
	}
	return collect.Filter(c.Facts, func(f event.Fact) bool { return f.Name != facts.Couple || slices.Contains(c.Events, f.Stamp.Seq) })
}

// MayHaveLink reports whether a message may have reached a recipient.
func MayHaveLink(r *Recipient) bool {
	inFlight := slices.ContainsFunc(r.Pending, func(p *Pending) bool { return p.state().mayArrive() })
	return len(r.Delivered)+len(r.Doubts) > 0 || r.Dismissed || inFlight
}

// invitationRefused plans another attempt after a message has been dead-lettered, if it had an invitation.
func (r *Recipient) invitationRefused(p *Pending, now time.Time) {
	retried := r.Retry.Count > 0 && (p.Kind == outreach.Calendar || p.Kind == outreach.Removal)
	if p.Invites && !retried {
		r.Retry = outreach.Retry{}.Next(now)
	}
}
