package tracking

import (
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/outreach"
)

// Address identifies a recipient.
type Address struct {
	Integration string `json:"integration"`
	To          string `json:"to,omitempty"` // a person's address or a channel; empty if the integration has one destination
}

// Recipient is a person or a system to which a mapping has routed some of the wedding's facts.
type Recipient struct {
	Address
	Owner    facts.Owner `json:"owner,omitempty"`    // the supplier or couple whom it reaches, if any
	Personal bool        `json:"personal,omitempty"` // it is a person's address rather than a system
	Contact  string      `json:"contact,omitempty"`  // identifies the address in its integration's settings; see Recipients.Reached
	Updated  string      `json:"updated,omitempty"`  // identifies a system's last Update, or the invitation that was last tried
	// Dismissed is set from a removal until the next introduction, because an earlier message may still arrive.
	Dismissed bool `json:"dismissed,omitempty"`

	Delivered map[string]facts.DeliveredValue `json:"holds,omitempty"` // by fact, the value that arrived last
	Owed      map[string]facts.DeliveredValue `json:"owed,omitempty"`  // by fact, a newer value that an older one has overwritten

	Pending     []*Pending         `json:"pending,omitempty"`
	Failures    map[string]Failure `json:"failures,omitempty"` // by fact, the newest value that did not arrive
	DeliveredAt time.Time          `json:"deliveredAt,omitzero"`

	Finished uint64 `json:"finished,omitempty"` // the highest position in the log of an event whose delivery has finished
	Setbacks int    `json:"setbacks,omitempty"` // how often a value was found to be owed; see Correction.Key

	Repeats []string `json:"repeats,omitempty"` // identify the latest reports that were lost; see Recipients.Unreported

	Record RecordState `json:"record,omitzero"` // for a system that keeps a record of the wedding

	// The remaining fields are for a person's address.
	Unasked  bool           `json:"unasked,omitempty"`  // it has had only a system's deliveries, which ask for no answer
	Unsaid   []string       `json:"unsaid,omitempty"`   // what it has only behind a link
	Doubts   []string       `json:"doubts,omitempty"`   // the facts that may have arrived, but have no value in Delivered
	Calendar string         `json:"calendar,omitempty"` // the Brief.CalendarValue of its last invitation
	Farewell *RemovalStatus `json:"farewell,omitempty"` // nil unless it was to be told of the last removal
	Retry    outreach.Retry `json:"retry,omitzero"`     // of an invitation that it has refused
}

// Failure describes a value whose delivery was dead-lettered or skipped.
type Failure struct {
	facts.DeliveredValue
	Outcome event.Outcome `json:"outcome"`
	Reason  string        `json:"reason"`
}

// MaxWeddingRecipients limits the recipients that one wedding tracks; if exceeded: deliveries to others are neither superseded nor corrected.
const MaxWeddingRecipients = 200

// detailsKept is the number of details whose values a recipient keeps.
const detailsKept = 16

// Superseded reports whether the recipient has a newer or equal value of each fact in a delivery and an equal value of each detail,
// and the delivery would set back at least one fact.
func (r *Recipient) Superseded(c event.Content) bool {
	outdated := false
	for _, f := range c.Facts {
		delivered, ok := r.Delivered[f.Name]
		_, owed := r.Owed[f.Name]
		needsRepeat := f.Stamp.After(delivered.Stamp) && (owed || delivered.Unsure)
		switch {
		case ok && facts.Same(f.Name, delivered.Value, f.Value) && !needsRepeat:
		case !ok && r.hasNoFieldFor(f):
		case !ok || !delivered.Stamp.After(f.Stamp) || facts.IsDetail(f.Name):
			return false
		default:
			outdated = true
		}
	}
	return outdated && !c.Keep
}

// Replaced reports whether later events, delivered or pending, supersede an event that is about to be sent again. It ignores the
// events that follow c in the log and precede position resentUpTo, because they are sent again too.
func (r *Recipient) Replaced(c event.Content, resentUpTo uint64) bool {
	outdated := false
	for _, f := range c.Facts {
		later := func(s event.Stamp) bool {
			resent := s.Seq >= f.Stamp.Seq && s.Seq < resentUpTo
			return s.After(f.Stamp) && !facts.SamePublish(s, f.Stamp) && !resent
		}
		delivered, ok := r.Delivered[f.Name]
		newer, same := ok && later(delivered.Stamp), ok && facts.Same(f.Name, delivered.Value, f.Value)
		for _, p := range r.Pending {
			at := slices.Index(p.Facts, f.Name)
			bringsLater := at >= 0 && later(p.Stamp) && !slices.Contains(p.Repeats, f.Name)
			if bringsLater && (!newer || p.Stamp.After(delivered.Stamp)) {
				newer = true
				same = p.Values[at] == facts.Hash(f.Value)
				delivered.Stamp = p.Stamp
			}
		}
		if !same && (!newer || facts.IsDetail(f.Name)) {
			return false
		}
		outdated = outdated || !same
	}
	return outdated && !c.Keep
}

// Repeated reports whether later events, delivered or pending, say exactly what a delivery says.
func (r *Recipient) Repeated(c event.Content) bool {
	for _, f := range c.Facts {
		later := func(s event.Stamp) bool { return s.After(f.Stamp) && !facts.SamePublish(s, f.Stamp) }
		delivered := r.Delivered[f.Name]
		pending := slices.ContainsFunc(r.Pending, func(p *Pending) bool {
			at := slices.Index(p.Facts, f.Name)
			return at >= 0 && later(p.Stamp) && p.Values[at] == facts.Hash(f.Value)
		})
		if !pending && (!later(delivered.Stamp) || !facts.Same(f.Name, delivered.Value, f.Value)) {
			return false
		}
	}
	return len(c.Facts) > 0 && !c.Keep
}

// Has reports whether a delivery has already arrived.
func (r *Recipient) Has(c event.Content) bool {
	return slices.ContainsFunc(c.Facts, func(f event.Fact) bool {
		return r.Delivered[f.Name].Stamp == f.Stamp && slices.Contains(c.Events, f.Stamp.Seq)
	})
}

// Stated notes values that the recipient has without a delivery, such as those that came from the recipient itself.
func (r *Recipient) Stated(c event.Content) {
	c.Facts = slices.DeleteFunc(slices.Clone(c.Facts), func(f event.Fact) bool { return !f.Stamp.After(r.best(f.Name).Stamp) })
	r.receive(c, false)
	r.overtake(c)
}

// receive updates what the recipient has. If the order of arrival is unknown, it has the older of two values.
func (r *Recipient) receive(c event.Content, unordered bool) {
	for _, f := range c.Facts {
		r.noteArrival(f, unordered)
	}
	r.trimDetails()
}

// noteArrival updates the recipient's value of one fact. If that is not the newest value to have arrived, the newest becomes owed.
func (r *Recipient) noteArrival(f event.Fact, unordered bool) {
	got := facts.DeliveredValue{Value: f.Value, Stamp: f.Stamp}
	delivered, ok := r.Delivered[f.Name]
	_, owed := r.Owed[f.Name]
	best := got
	if before := r.best(f.Name); ok && before.Stamp.After(got.Stamp) {
		best = facts.DeliveredValue{Value: before.Value, Stamp: before.Stamp}
	}
	if ok && unordered && got.Stamp.After(delivered.Stamp) {
		got = delivered
	}
	unsure := unordered && (owed || delivered.Unsure)
	if facts.IsDetail(f.Name) || !unsure && facts.Same(f.Name, got.Value, best.Value) {
		collect.Put(&r.Delivered, f.Name, best)
		delete(r.Owed, f.Name)
		return
	}
	collect.Put(&r.Delivered, f.Name, got)
	collect.Put(&r.Owed, f.Name, best)
	r.Setbacks++
	if !r.Personal {
		r.Updated = "" // the same update is now worth repeating
	}
}

// best returns the newest value of a fact that has ever reached the recipient.
func (r *Recipient) best(name string) facts.DeliveredValue {
	if owed, ok := r.Owed[name]; ok {
		return owed
	}
	return r.Delivered[name]
}

func (r *Recipient) trimDetails() {
	if len(r.Delivered) <= detailsKept {
		return
	}
	details := slices.DeleteFunc(slices.Sorted(maps.Keys(r.Delivered)), func(name string) bool { return !facts.IsDetail(name) })
	slices.SortStableFunc(details, func(a, b string) int { return r.Delivered[b].Stamp.Compare(r.Delivered[a].Stamp) })
	for _, name := range details[min(len(details), detailsKept):] {
		delete(r.Delivered, name)
	}
}

// ForgetValues forgets what was sent to a recipient, because it went to another address.
func ForgetValues(r *Recipient) {
	r.Delivered = nil
	r.Owed = nil
	r.Failures = nil
	r.Updated = ""
	r.Unsaid = nil
	r.Doubts = nil
	r.Retry = outreach.Retry{}
	r.Calendar = ""
}

// WasSent reports whether anything has been sent to the recipient, or is about to be.
func WasSent(r *Recipient) bool { return len(r.Delivered)+len(r.Pending)+len(r.Record.Baseline) > 0 }

// ValuesOf returns the delivered value of each fact. The start and the date stand in for each other.
func ValuesOf(r *Recipient) map[string]string {
	values := make(map[string]string, len(r.Delivered))
	for name, delivered := range r.Delivered {
		values[name] = delivered.Value
	}
	values[facts.Start], values[facts.Date] = NewestValue([]*Recipient{r}, facts.Start).Value, NewestValue([]*Recipient{r}, facts.Date).Value
	return values
}

// HasDeadLetter reports whether a value has failed for good. One of its attempts may have arrived without a response.
func HasDeadLetter(r *Recipient) bool {
	for _, f := range r.Failures {
		if f.Outcome == event.Dead {
			return true
		}
	}
	return false
}

// HasRefusal reports whether a message to a person has been dead-lettered or has a permanent Refusal, and nothing has made up for it.
func HasRefusal(r *Recipient) bool {
	if slices.ContainsFunc(r.Pending, func(p *Pending) bool { return p.Refusal.Permanent }) {
		return true
	}
	removalFailed := r.Farewell != nil && r.Farewell.State == Failed
	return r.Personal && (removalFailed || HasDeadLetter(r))
}

func (r *Recipient) forgetSkipped() {
	for name, f := range r.Failures {
		if f.Outcome == event.Skipped {
			delete(r.Failures, name)
			r.Updated = ""
		}
	}
}

// RowID returns the ID of the row of a recipient that is not a participant.
func RowID(r *Recipient) string {
	if r.To == "" {
		return r.Integration
	}
	return r.Integration + "." + facts.Hash(r.To)
}

// NewestValue returns the newest value of a fact that any of some recipients has.
func NewestValue(recipients []*Recipient, name string) (newest facts.DeliveredValue) {
	for _, r := range recipients {
		delivered, _ := ValueOf(r, name)
		if delivered != (facts.DeliveredValue{}) && facts.Replaces(delivered, newest) {
			newest = delivered
		}
	}
	return newest
}

// Supersedes reports whether newer has later values of the facts in older and repeats its other fields, about the same wedding.
func Supersedes(newer, older *event.Event) bool {
	old, names := older.WeddingNames(nil), newer.WeddingNames(nil)
	if len(old) == 0 || len(names) == 0 || !sameWedding(old[0], names[0]) {
		return false
	}
	var a, b facts.Statement
	a.Read(newer, nil)
	b.Read(older, nil)
	var r Recipient
	r.receive(a.Content(""), false)
	return r.Replaced(b.Content(""), 0)
}

// sameWedding reports whether two names mean one wedding. A wedding and another wedding's couple can have the same number.
func sameWedding(a, b event.WeddingName) bool {
	kindsDiffer := a.Kind != b.Kind && a.Kind != event.BareID && b.Kind != event.BareID
	return a.ID == b.ID && (!a.IsNumber() || !kindsDiffer)
}
