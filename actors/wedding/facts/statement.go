package facts

import (
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
)

// Statement is what one event says about a wedding.
type Statement struct {
	IDs    []string            `json:"ids"`             // see event.Event.WeddingIDs
	Names  []event.WeddingName `json:"names,omitempty"` // see Named
	Stamp  event.Stamp         `json:"stamp"`
	Event  event.Cause         `json:"event,omitzero"`
	Source string              `json:"source"`
	Author Owner               `json:"author,omitempty"` // nil for the product itself

	Channel      string `json:"channel"`
	Copies       int    `json:"copies,omitempty"`       // see event.Event
	ChannelOwner Owner  `json:"channelOwner,omitempty"` // the supplier whose channel it is, if any
	Supplier     string `json:"supplier,omitempty"`     // the payload's supplierId
	FromVenue    bool   `json:"fromVenue,omitempty"`    // it comes from a venue's system that the product has connected

	// Facts are the values that the event's recipients get. A value in Repeated has the stamp of its earlier statement.
	Facts    []event.Fact `json:"facts,omitempty"`
	Repeated []string     `json:"repeated,omitempty"`
	Proposed []event.Fact `json:"proposed,omitempty"` // see event.Intent.Proposes
	Granted  []string     `json:"granted,omitempty"`  // the facts that the installation lets its source decide, even as a supplier
	// Details are the payload's other fields, as hashes. They are not part of the wedding, but a delivery is superseded
	// only if its recipient has the same.
	Details  []event.Fact      `json:"details,omitempty"`
	Keep     bool              `json:"keep,omitempty"`     // the event's deliveries are never superseded
	Problems map[string]string `json:"problems,omitempty"` // by fact, why its value is unreadable
	Engages  bool              `json:"engages,omitempty"`  // the event treats its channel's owner as working on the wedding
	Quiet    bool              `json:"quiet,omitempty"`    // the event is old, so it alerts no planner
	PassedOn bool              `json:"passedOn,omitempty"` // the wedding has published the event, so it changes no fact; see event.Intent.Cause
	Approved bool              `json:"approved,omitempty"` // see event.Intent
	Derived  bool              `json:"derived,omitempty"`  // see event.Intent
	Person   string            `json:"person,omitempty"`   // see event.Intent
	Covering bool              `json:"covering,omitempty"` // see event.Intent
	Silent   bool              `json:"silent,omitempty"`   // see event.Intent
	Confirm  *event.Audience   `json:"confirm,omitempty"`  // see event.Intent
	// Scope is the supplier whose items the schedule lists, or empty if it is the whole schedule; see Participant.PersonKey.
	Scope string `json:"scope,omitempty"`

	// Forwards has the channels to which mappings forward the event. The wedding's Keeper sets it.
	Forwards []string `json:"-"`

	others []string // the names of the fields in Details
}

// Named returns the one or two names of the statement's wedding; see [event.Event.WeddingNames]. A node of an earlier
// release sends only the IDs.
func (s *Statement) Named() []event.WeddingName {
	switch {
	case len(s.Names) > 0:
		return s.Names
	case len(s.IDs) > 1:
		return []event.WeddingName{WeddingName(s.IDs[0]), CoupleName(s.IDs[1])}
	}
	return []event.WeddingName{event.ParseWeddingName(s.IDs[0])}
}

// IsEmpty reports whether the statement says nothing about any fact.
func (s *Statement) IsEmpty() bool { return len(s.Facts)+len(s.Proposed)+len(s.Problems) == 0 }

// Values returns the values that the statement sets, by fact. It leaves out those that it only repeats or proposes.
func (s *Statement) Values() map[string]string {
	values := make(map[string]string, len(s.Facts))
	for _, f := range s.Facts {
		if f.Stamp == s.Stamp {
			values[f.Name] = f.Value
		}
	}
	return values
}

// StatedCouple returns the couple's name if the statement has it, and otherwise "".
func StatedCouple(s *Statement) string {
	return collect.First(s.Facts, func(f event.Fact) bool { return f.Name == Couple }).Value
}

// Repeats reports whether a statement includes a fact only for context.
func Repeats(s *Statement, name string) bool { return slices.Contains(s.Repeated, name) }

// BySupplier reports whether a statement comes from a supplier, rather than from the product, the couple or a migration.
func BySupplier(s *Statement) bool {
	return s.Author != nil && s.Author.Couple() == "" && s.Source != ImportSource
}

// AddFact adds a value to a statement, with the statement's own stamp.
func AddFact(s *Statement, name, value string) {
	s.Facts = append(s.Facts, event.Fact{Name: name, Value: value, Stamp: s.Stamp})
}

// Disputes reports whether the statement has a fact that its source does not own.
func (s *Statement) Disputes() bool {
	return slices.ContainsFunc(s.Facts, func(f event.Fact) bool { return Disputes(s, f) })
}

// Disputes reports whether one of a statement's values is for a fact that its source does not own.
func Disputes(s *Statement, f event.Fact) bool {
	return f.Stamp.At == DissentAt && f.Stamp.Accepted == s.Stamp.Accepted // a repeated value may have no stamp
}

// HasOtherFields reports whether the payload has anything besides facts and IDs.
func HasOtherFields(s *Statement) bool {
	return s.Keep || slices.ContainsFunc(s.others, func(name string) bool { return !strings.HasSuffix(name, "Id") })
}

// States reports whether a statement has a value of a fact, and its source may set that fact.
func States(s *Statement, name string) bool {
	return slices.ContainsFunc(s.Facts, func(f event.Fact) bool { return f.Name == name && !Disputes(s, f) })
}

// HasText reports whether an event may say more than its facts. Another node does not send the names of the details.
func HasText(s *Statement) bool { return HasOtherFields(s) || len(s.Details) > len(s.others) }

// NotesField is the payload field with the sender's own words.
const NotesField = "notes"

// MayHaveNote reports whether an update has a note, or too many other fields to tell.
func MayHaveNote(s *Statement) bool {
	return IsUpdate(s.Event.Type) && (s.Keep || HasFact(s.Details, DetailPrefix+Hash(s.Event.Type+" "+NotesField)))
}
