package wedding

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// Address identifies a recipient.
type Address struct {
	Integration string `json:"integration"`
	To          string `json:"to,omitempty"` // a person's address or a channel; empty if the integration has one destination
}

// Recipient is a person or a system to which a mapping has routed some of the wedding's facts.
type Recipient struct {
	Address
	Owner    Owner `json:"owner,omitempty"`    // the supplier or couple whom it reaches, if any
	Personal bool  `json:"personal,omitempty"` // it is a person's address rather than a system

	Holds map[string]Held `json:"holds,omitempty"` // by fact, the value that arrived last
	Owed  map[string]Held `json:"owed,omitempty"`  // by fact, a newer value that an older one has overwritten

	Pending     []*Pending         `json:"pending,omitempty"`
	Failures    map[string]Failure `json:"failures,omitempty"` // by fact, the newest value that did not arrive
	DeliveredAt time.Time          `json:"deliveredAt,omitzero"`
}

// Held is a value that was delivered. A schedule is replaced by its hash.
type Held struct {
	Value string      `json:"v"`
	Stamp event.Stamp `json:"s"`
}

// Pending is an event whose delivery to a recipient has not finished.
type Pending struct {
	Stamp  event.Stamp `json:"s"`
	Facts  []string    `json:"facts"`
	Values []string    `json:"values"`          // a hash for each fact
	Open   bool        `json:"open,omitempty"`  // an attempt may be in flight
	Raced  bool        `json:"raced,omitempty"` // while it was open, another delivery arrived
}

// Failure describes a value whose delivery was dead-lettered or skipped.
type Failure struct {
	Held
	Outcome event.Outcome `json:"outcome"`
	Reason  string        `json:"reason"`
}

const (
	maxWeddingRecipients = 200
	pendingKept          = 16 // per recipient; Begin adds a forgotten one again
	detailsKept          = 16 // per recipient
)

// Recipient returns a recipient, which it adds if necessary. If the wedding has too many, the result is not stored, so
// its deliveries are neither superseded nor corrected.
func (w *Wedding) Recipient(a Address) *Recipient {
	r := w.Peek(a)
	if len(w.Recipients) < maxWeddingRecipients && !slices.Contains(w.Recipients, r) {
		w.Recipients = append(w.Recipients, r)
	}
	return r
}

// Peek is like Recipient, but never adds the result to the wedding.
func (w *Wedding) Peek(a Address) *Recipient {
	for _, r := range w.Recipients {
		if r.Address == a {
			return r
		}
	}
	return &Recipient{Address: a}
}

// Doubt assumes that an attempt is in flight for every pending delivery. Call it if the record may be missing the
// effects of Begin, which need not be stored.
func (w *Wedding) Doubt() {
	for _, r := range w.Recipients {
		for _, p := range r.Pending {
			p.Open = true
		}
	}
}

// newest returns the newest stamp of a delivery's facts.
func newest(c event.Content) (s event.Stamp) {
	for i, f := range c.Facts {
		if i == 0 || f.Stamp.After(s) {
			s = f.Stamp
		}
	}
	return s
}

// Expect notes that a delivery is pending.
func (r *Recipient) Expect(c event.Content) *Pending {
	stamp := newest(c)
	if at := slices.IndexFunc(r.Pending, func(p *Pending) bool { return p.Stamp.Seq == stamp.Seq }); at >= 0 {
		return r.Pending[at]
	}
	if len(r.Pending) >= pendingKept {
		at := max(slices.IndexFunc(r.Pending, func(p *Pending) bool { return !p.Open }), 0)
		r.Pending = slices.Delete(r.Pending, at, at+1)
	}
	p := &Pending{Stamp: stamp}
	for _, f := range c.Facts {
		p.Facts, p.Values = append(p.Facts, f.Name), append(p.Values, hash(f.Value))
	}
	r.Pending = append(r.Pending, p)
	return p
}

// finish removes a delivery's events from the pending ones. It reports whether the delivery was pending, and whether
// another one raced with it.
func (r *Recipient) finish(c event.Content) (pending, raced bool) {
	r.Pending = slices.DeleteFunc(r.Pending, func(p *Pending) bool {
		own := slices.Contains(c.Events, p.Stamp.Seq) || p.Stamp.Seq == newest(c).Seq
		pending, raced = pending || own, raced || own && p.Raced
		return own
	})
	return pending, raced
}

// Superseded reports whether the recipient holds a newer or equal value of everything in a delivery, and the delivery
// would set back at least one fact.
func (r *Recipient) Superseded(c event.Content) bool {
	outdated := false
	for _, f := range c.Facts {
		held, ok := r.Holds[f.Name]
		switch {
		case ok && Same(f.Name, held.Value, f.Value):
		case !ok || !held.Stamp.After(f.Stamp):
			return false
		case !isDetail(f.Name):
			outdated = true
		}
	}
	return outdated && !c.Keep
}

func isDetail(name string) bool { return strings.HasPrefix(name, detailPrefix) }

// Replaced is like Superseded, for an event that is about to be sent again. It also counts the later events that are
// still pending, and a later event that says exactly the same. It ignores the events that follow c in the log and
// precede position resentUpTo, because they are sent again too.
func (r *Recipient) Replaced(c event.Content, resentUpTo uint64) bool {
	outdated, repeated := false, true
	for _, f := range c.Facts {
		later := func(s event.Stamp) bool {
			return s.After(f.Stamp) && !samePublish(s, f.Stamp) && (s.Seq < f.Stamp.Seq || s.Seq >= resentUpTo)
		}
		held, ok := r.Holds[f.Name]
		newer, same := ok && later(held.Stamp), ok && Same(f.Name, held.Value, f.Value)
		for _, p := range r.Pending {
			if at := slices.Index(p.Facts, f.Name); at >= 0 && later(p.Stamp) && (!newer || p.Stamp.After(held.Stamp)) {
				newer, same, held.Stamp = true, p.Values[at] == hash(f.Value), p.Stamp
			}
		}
		if !newer && !same {
			return false
		}
		outdated, repeated = outdated || !same && !isDetail(f.Name), repeated && newer && same
	}
	return (outdated || repeated) && len(c.Facts) > 0 && !c.Keep
}

// Has reports whether a delivery has already arrived.
func (r *Recipient) Has(c event.Content) bool {
	return slices.ContainsFunc(c.Facts, func(f event.Fact) bool { return r.Holds[f.Name].Stamp == f.Stamp })
}

// Stated notes values that came from the recipient itself.
func (r *Recipient) Stated(c event.Content) {
	c.Facts = slices.DeleteFunc(slices.Clone(c.Facts), func(f event.Fact) bool { return !f.Stamp.After(r.best(f.Name).Stamp) })
	r.receive(c, false)
	r.overtake(c)
}

// Begin notes that an attempt is starting.
func (r *Recipient) Begin(c event.Content) { r.setOpen(c, true) }

// Refused notes that the vendor has responded to an attempt without accepting it.
func (r *Recipient) Refused(c event.Content) { r.setOpen(c, false) }

func (r *Recipient) setOpen(c event.Content, open bool) {
	own := r.Expect(c)
	for _, p := range r.Pending {
		if p == own || slices.Contains(c.Events, p.Stamp.Seq) { // a digest has several
			p.Open, p.Raced = open, false
		}
	}
}

// Skip finishes a superseded delivery. If an earlier attempt may have arrived after the newer values, they are owed,
// and Skip reports true.
func (r *Recipient) Skip(c event.Content) (owed bool) {
	if _, owed = r.finish(c); owed {
		r.receive(c, true)
	}
	return owed
}

// Delivered finishes a delivery that the vendor has accepted.
func (r *Recipient) Delivered(c event.Content, now time.Time) {
	pending, raced := r.finish(c)
	r.receive(c, raced || !pending) // a repeated report must not cancel a correction
	r.DeliveredAt = now.UTC()
	for _, f := range c.Facts {
		if !r.Failures[f.Name].Stamp.After(f.Stamp) {
			delete(r.Failures, f.Name)
		}
	}
	r.overtake(c)
}

// overtake marks the attempts in flight that have a fact in common with values that have just arrived.
func (r *Recipient) overtake(c event.Content) {
	for _, p := range r.Pending {
		p.Raced = p.Raced || p.Open && slices.ContainsFunc(c.Facts, func(f event.Fact) bool { return slices.Contains(p.Facts, f.Name) })
	}
}

// receive updates what the recipient holds. If the order of arrival is unknown, it holds the older of two values.
func (r *Recipient) receive(c event.Content, unordered bool) {
	if r.Holds == nil {
		r.Holds = map[string]Held{}
	}
	for _, f := range c.Facts {
		got := Held{f.Value, f.Stamp}
		held, ok := r.Holds[f.Name]
		best := got
		if before := r.best(f.Name); ok && before.Stamp.After(got.Stamp) {
			best = before
		}
		if ok && unordered && got.Stamp.After(held.Stamp) {
			got = held
		}
		delete(r.Owed, f.Name)
		if isDetail(f.Name) || Same(f.Name, got.Value, best.Value) {
			r.Holds[f.Name] = best
			continue
		}
		if r.Owed == nil {
			r.Owed = map[string]Held{}
		}
		r.Holds[f.Name], r.Owed[f.Name] = got, best
	}
	r.trimDetails()
}

// best returns the newest value of a fact that has ever reached the recipient.
func (r *Recipient) best(fact string) Held {
	if owed, ok := r.Owed[fact]; ok {
		return owed
	}
	return r.Holds[fact]
}

func (r *Recipient) trimDetails() {
	if len(r.Holds) <= detailsKept {
		return
	}
	details := slices.DeleteFunc(slices.Sorted(maps.Keys(r.Holds)), func(name string) bool { return !isDetail(name) })
	slices.SortStableFunc(details, func(a, b string) int { return r.Holds[b].Stamp.Compare(r.Holds[a].Stamp) })
	for _, name := range details[min(len(details), detailsKept):] {
		delete(r.Holds, name)
	}
}

// Fail finishes a delivery that was dead-lettered, or skipped for a reason other than newer values. Like Skip, it
// reports whether newer values are owed.
func (r *Recipient) Fail(c event.Content, outcome event.Outcome, reason string) (owed bool) {
	for _, f := range c.Facts {
		if old, ok := r.Failures[f.Name]; !isDetail(f.Name) && (!ok || !old.Stamp.After(f.Stamp)) {
			if r.Failures == nil {
				r.Failures = map[string]Failure{}
			}
			r.Failures[f.Name] = Failure{Held{f.Value, f.Stamp}, outcome, reason}
		}
	}
	if _, raced := r.finish(c); !raced {
		return false
	}
	c.Facts = slices.DeleteFunc(slices.Clone(c.Facts), func(f event.Fact) bool { return !r.Holds[f.Name].Stamp.After(f.Stamp) })
	r.receive(c, true)
	return len(r.Owed) > 0
}

// Lost forgets the values of a delivery that the vendor accepted, but later reported as failed.
func (r *Recipient) Lost(c event.Content) {
	maps.DeleteFunc(r.Holds, func(name string, held Held) bool {
		_, owed := r.Owed[name]
		return !owed && slices.Contains(c.Events, held.Stamp.Seq)
	})
}

// Holding reports whether the recipient holds the wedding's current value of a fact.
func (w *Wedding) Holding(r *Recipient, fact string) bool {
	held, ok := r.Holds[fact]
	return ok && Same(fact, held.Value, short(fact, w.Facts[fact].Current().Value))
}

// absorbRecipient adds a recipient from another record of the wedding.
func (w *Wedding) absorbRecipient(other *Recipient) {
	r := w.Recipient(other.Address)
	if r.DeliveredAt.Before(other.DeliveredAt) || r.DeliveredAt.IsZero() && len(r.Pending) == 0 {
		*r, *other = *other, *r
	}
	for name, held := range other.Holds { // r has had the later delivery
		own, ok := r.Holds[name]
		if r.receive(event.Content{Facts: []event.Fact{{Name: name, Value: held.Value, Stamp: held.Stamp}}}, false); ok {
			r.receive(event.Content{Facts: []event.Fact{{Name: name, Value: own.Value, Stamp: own.Stamp}}}, false)
		}
	}
	for _, p := range other.Pending {
		if !slices.ContainsFunc(r.Pending, func(own *Pending) bool { return own.Stamp == p.Stamp }) {
			r.Pending = append(r.Pending, p)
		}
	}
	for _, p := range r.Pending {
		p.Open = true // the other record's actor may have started an attempt
	}
}
