package tracking

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/outreach"
)

// Pending is an event whose delivery to a recipient has not finished.
type Pending struct {
	Stamp      event.Stamp `json:"s"`
	Facts      []string    `json:"facts"`
	Values     []string    `json:"values"`               // a hash for each fact
	Repeats    []string    `json:"repeats,omitempty"`    // the facts whose values are older than Stamp
	Correction string      `json:"correction,omitempty"` // see event.Content.Correction
	// Raced has the facts that the delivery may overwrite, or that others have set during its attempt.
	Raced []string `json:"raced,omitempty"`

	// These flags are the stored form of the delivery's state and origin; see attemptState and origin.
	Open       bool `json:"open,omitempty"`
	Doubted    bool `json:"doubted,omitempty"`
	Unexpected bool `json:"unexpected,omitempty"`
	Alone      bool `json:"alone,omitempty"`
	granted    bool

	// Lost is set if the vendor's report of a failure has overtaken its response to the last attempt.
	Lost bool `json:"lost,omitempty"`

	Refusal Refusal `json:"refusal,omitzero"`

	// The remaining fields are for a person's pending message.
	Kind    outreach.Kind `json:"kind,omitempty"`    // what it was created for, unless an event was routed
	Event   uint64        `json:"event,omitempty"`   // the position of the event that was routed
	Written outreach.Kind `json:"written,omitempty"` // the kind of its last attempt's content
	Invites bool          `json:"invites,omitempty"` // that content replaces an invitation
}

// The number of pending deliveries that a recipient keeps, and the number if all are open. Begin adds a forgotten one
// again.
const (
	pendingKept = 16
	openKept    = 64
)

// DoubtAttempts assumes that any of a recipient's pending deliveries may have been attempted.
func DoubtAttempts(r *Recipient) {
	for _, p := range r.Pending {
		p.become(unknown)
	}
}

// belongsTo reports whether p is a delivery, or one of the events in a digest.
func (p *Pending) belongsTo(c event.Content) bool {
	return p.Correction == c.Correction && (slices.Contains(c.Events, p.Stamp.Seq) || p.Stamp.Seq == facts.NewestStamp(c).Seq)
}

// Routed notes that the delivery of a routed event is pending, unless it may have finished already. After a takeover, events are
// routed again, and the integration discards the repeats without a report.
func (r *Recipient) Routed(c event.Content) {
	if facts.NewestStamp(c).Seq > r.Finished && PendingOf(r, c) == nil {
		r.Expect(c)
	}
}

// Expect notes that a delivery is pending. The retry of a lost attempt gets an entry of its own.
func (r *Recipient) Expect(c event.Content) {
	if r.liveEntry(c) == nil && r.makeRoom() {
		r.add(c)
	}
}

// PendingOf returns a recipient's pending entry for a delivery, or nil.
func PendingOf(r *Recipient, c event.Content) *Pending {
	return collect.First(r.Pending, func(p *Pending) bool { return p.isEntryOf(c) })
}

// liveEntry returns a delivery's entry that has not been reported as lost, or nil.
func (r *Recipient) liveEntry(c event.Content) *Pending {
	return collect.First(r.Pending, func(p *Pending) bool { return p.isEntryOf(c) && !p.Lost })
}

func (p *Pending) isEntryOf(c event.Content) bool {
	return p.Correction == c.Correction && (p.Kind != outreach.Nothing || p.Stamp.Seq == facts.NewestStamp(c).Seq)
}

// makeRoom forgets the oldest entry that is not open, if there are too many. The wedding's own pending messages go last, because
// nothing else says what they are for. It reports whether there is room.
func (r *Recipient) makeRoom() bool {
	if len(r.Pending) < pendingKept {
		return true
	}
	at := slices.IndexFunc(r.Pending, func(p *Pending) bool { return !p.state().mayArrive() && p.Kind == outreach.Nothing })
	if at < 0 {
		at = slices.IndexFunc(r.Pending, func(p *Pending) bool { return !p.state().mayArrive() })
	}
	if at >= 0 {
		r.Pending = slices.Delete(r.Pending, at, at+1)
	}
	return at >= 0
}

func (r *Recipient) add(c event.Content) *Pending {
	p := &Pending{Stamp: facts.NewestStamp(c), Correction: c.Correction}
	p.Facts = slices.Grow(p.Facts, len(c.Facts))
	p.Values = slices.Grow(p.Values, len(c.Facts))
	for _, f := range c.Facts {
		p.Facts, p.Values = append(p.Facts, f.Name), append(p.Values, facts.Hash(f.Value))
		if !slices.Contains(c.Events, f.Stamp.Seq) {
			p.Repeats = append(p.Repeats, f.Name)
		}
	}
	r.Pending = append(r.Pending, p)
	return p
}

// Begin notes that an attempt is starting. It reports whether the wedding must be stored, because Doubt could not restore the note.
func (r *Recipient) Begin(c event.Content) (store bool) {
	if slices.ContainsFunc(r.Pending, func(p *Pending) bool { return p.state().mayArrive() && p.belongsTo(c) }) {
		r.suspect(c)
	}
	for _, p := range r.Pending {
		if p.belongsTo(c) {
			p.begin()
			p.Raced = nil
		}
	}
	p := PendingOf(r, c)
	if p == nil {
		if !r.makeRoom() && len(r.Pending) >= openKept {
			r.Pending = slices.Delete(r.Pending, 0, 1)
		}
		p = r.add(c)
		p.begin()
		p.setOrigin(unexpected)
		store = true
	}
	for _, f := range c.Facts { // a digest has the facts of several events
		if !slices.Contains(p.Facts, f.Name) {
			p.Facts = append(p.Facts, f.Name)
			p.Values = append(p.Values, facts.Hash(f.Value))
			store = true
		}
		if r.setsBack(f) && !facts.IsDetail(f.Name) && !c.Keep {
			p.Raced, store = append(p.Raced, f.Name), true // the retry may be skipped after this attempt has set it back
		}
	}
	return store
}

// setsBack reports whether the recipient has a newer and different value of a fact.
func (r *Recipient) setsBack(f event.Fact) bool {
	delivered := r.Delivered[f.Name]
	return delivered.Stamp.After(f.Stamp) && !facts.Same(f.Name, delivered.Value, f.Value)
}

// Grant combines Routed and Begin, if the recipient is a system with nothing pending and no newer values. It reports
// whether it did. The delivery's first attempt then needs no StepBegin.
func (r *Recipient) Grant(c event.Content) bool {
	if r.Personal || len(r.Pending) > 0 {
		return false
	}
	if facts.NewestStamp(c).Seq <= r.Finished || slices.ContainsFunc(c.Facts, r.setsBack) {
		return false
	}
	r.add(c).become(granted)
	return true
}

// DeclineGrant takes back a grant that was not used, unless another attempt has begun since.
func DeclineGrant(r *Recipient, c event.Content) {
	if p := PendingOf(r, c); p != nil && p.state() == granted {
		r.Refused(c)
	}
}

// Refused notes that the vendor has responded to an attempt without accepting it.
func (r *Recipient) Refused(c event.Content) {
	for _, p := range r.Pending {
		if p.belongsTo(c) && p.state().observed() {
			p.become(waiting)
			p.Raced = nil
		}
	}
}

// finishedDelivery sums up the entries of a finished delivery. A digest has one for each of its events.
type finishedDelivery struct {
	attempted bool     // an attempt may have arrived
	raced     []string // see Pending.Raced
	lost      bool     // see Pending.Lost
}

// RemovePending finishes a delivery without changing what the recipient has.
func RemovePending(r *Recipient, c event.Content) { r.finish(c) }

// finish removes a delivery's events from the pending ones, and returns their combined state.
func (r *Recipient) finish(c event.Content) (ended finishedDelivery, found bool) {
	r.Pending = slices.DeleteFunc(r.Pending, func(p *Pending) bool {
		own := p.belongsTo(c)
		if own {
			found = true
			ended.attempted = ended.attempted || p.state().mayArrive()
			ended.raced = append(ended.raced, p.Raced...)
			ended.lost = ended.lost || p.Lost
		}
		return own
	})
	for _, seq := range c.Events {
		r.Finished = max(r.Finished, seq)
	}
	return ended, found
}

// finishAccepted finishes a delivery that the vendor has accepted. If its failure was reported first, its retry stays pending.
func (r *Recipient) finishAccepted(c event.Content) (ended finishedDelivery, found bool) {
	attempt, retry := PendingOf(r, c), r.liveEntry(c)
	ended, found = r.finish(c)
	if retry != nil && retry != attempt {
		r.Pending = append(r.Pending, retry)
	}
	return ended, found
}

// Skip finishes a superseded delivery. If an earlier attempt may have arrived after the newer values, they are owed.
func (r *Recipient) Skip(c event.Content) {
	ended, _ := r.finish(c)
	r.Stated(c) // a value that the delivery only restates must still win against older ones
	if len(ended.raced) > 0 {
		r.suspect(c)
	}
}

// NoteDelivered finishes a delivery that the vendor has accepted.
func (r *Recipient) NoteDelivered(c event.Content, now time.Time) { r.deliver(c, c.Facts, now) }

// deliver finishes an accepted delivery whose request had the given values.
func (r *Recipient) deliver(c event.Content, values []event.Fact, now time.Time) {
	ended, found := r.finishAccepted(c)
	if ended.lost {
		return
	}
	c.Facts = values
	for _, f := range c.Facts {
		raced := slices.Contains(ended.raced, f.Name)
		if _, known := r.Delivered[f.Name]; raced && !known { // the other attempt got no response
			r.noteArrival(event.Fact{Name: f.Name}, false)
		}
		r.noteArrival(f, raced || !found) // a repeated report must not cancel a correction
		if !r.Failures[f.Name].Stamp.After(f.Stamp) {
			delete(r.Failures, f.Name)
		}
	}
	r.trimDetails()
	r.DeliveredAt = now.UTC()
	r.overtake(c)
}

// Fail finishes a delivery that was dead-lettered, or skipped for a reason other than newer values.
func (r *Recipient) Fail(c event.Content, outcome event.Outcome, reason string) {
	for _, f := range c.Facts {
		if old, ok := r.Failures[f.Name]; !facts.IsDetail(f.Name) && (!ok || !old.Stamp.After(f.Stamp)) {
			collect.Put(&r.Failures, f.Name, Failure{facts.DeliveredValue{Value: f.Value, Stamp: f.Stamp}, outcome, reason})
		}
	}
	if ended, _ := r.finish(c); ended.attempted {
		r.suspect(c)
	}
}

// suspect allows for an attempt that got no response, and may have arrived at any time until now.
func (r *Recipient) suspect(c event.Content) {
	for _, f := range c.Facts {
		switch delivered, ok := r.Delivered[f.Name]; {
		case !ok || facts.Same(f.Name, delivered.Value, f.Value):
		case r.best(f.Name).Stamp.After(f.Stamp):
			r.noteArrival(f, true)
		default:
			delivered.Unsure = true
			r.Delivered[f.Name] = delivered
		}
		for _, p := range r.Pending {
			if !facts.SamePublish(p.Stamp, f.Stamp) || p.Correction != "" {
				p.race(f)
			}
		}
	}
}

// overtake marks the attempts in flight that have a fact in common with values that have just arrived.
func (r *Recipient) overtake(c event.Content) {
	for _, p := range r.Pending {
		for _, f := range c.Facts {
			p.race(f)
		}
	}
}

// race notes that another delivery may have set a fact during p's attempt. Their order matters only if the values differ.
func (p *Pending) race(f event.Fact) {
	at := slices.Index(p.Facts, f.Name)
	sendsOtherValue := p.state().mayArrive() && at >= 0 && p.Values[at] != facts.Hash(f.Value)
	if sendsOtherValue && !slices.Contains(p.Raced, f.Name) {
		p.Raced = append(p.Raced, f.Name)
	}
}

// RekeyUpdate changes the key of a pending update.
func RekeyUpdate(r *Recipient, old, key string) {
	for _, p := range r.Pending {
		if p.Correction == old {
			p.Correction = key
		}
	}
}
