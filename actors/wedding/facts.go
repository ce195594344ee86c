package wedding

import (
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// MinorFacts returns the names of the facts whose changes can be minor.
func MinorFacts() []string { return facts.MinorFacts() }

// CheckMinor returns an error if one of some names is not among [MinorFacts].
func CheckMinor(names []string) error { return facts.CheckMinor(names) }

// Same reports whether two values of a fact mean the same, as one instant with two UTC offsets does.
func Same(name, a, b string) bool { return facts.Same(name, a, b) }

// Fold returns text in lower case and without accents, for searching.
func Fold(text string) string { return facts.Fold(text) }

// IsCeremony reports whether a title means the ceremony, in any language.
func IsCeremony(title string) bool { return facts.IsCeremony(title) }

// CeremonyTitles returns the titles for which IsCeremony is true, in lower case and with hyphens between their words.
func CeremonyTitles() []string { return facts.CeremonyTitles() }

// Clears reports whether an event lists fields as cleared.
func Clears(ev *event.Event) bool { return facts.Clears(ev) }

// FactsOnly returns a content without the details.
func FactsOnly(c event.Content) event.Content { return facts.WithoutDetails(c) }

// OnlyFacts reports whether a delivery has no other purpose than to state a wedding's facts, and no note or other field.
func OnlyFacts(c event.Content) bool { return facts.OnlyFacts(c) }

// Join adds the contents of a delivery to those of its digest, which states the newest value of each fact. If the delivery is not
// included in the digest's body, Join adds only its events. A digest is never superseded.
func Join(digest, contents []event.Content, included bool) []event.Content {
	return facts.Join(digest, contents, included)
}

// Owns reports whether a source may change a fact. owners maps a fact to its owner, which is a source such as "webhook:venue-7" or a
// kind of source such as "webhook". Any source may change a fact that has no owner.
func Owns(owners map[string]string, name, source string) bool {
	return facts.Owns(owners, name, source)
}

// CheckOwners returns an error if a key of owners is not a fact or a value is not a source; see [Owns].
func CheckOwners(owners map[string]string) error { return facts.CheckOwners(owners) }

// PrivateID returns the ID of the stored wedding that holds what an owner says about a wedding that they do not work on.
func PrivateID(id string, owner Owner) string { return facts.PrivateID(id, owner) }

// PublicID returns the ID by which events name a stored wedding. It undoes [PrivateID], and returns any other ID as it is.
func PublicID(id string) string { return facts.PublicID(id) }

// ChangeTypes returns the types of a wedding's main changes. An address is a contact method if a mapping routes any of them there.
func ChangeTypes() []string { return facts.ChangeTypes() }

// Status returns Planned or Cancelled.
func (w *Wedding) Status() string { return w.facts().Status() }

// Location returns the place, followed by the room unless the place includes it.
func (w *Wedding) Location() string { return w.facts().Location() }

// Start returns the wedding's start in its local time, or the zero Moment if it is unknown.
func (w *Wedding) Start() event.Moment { return w.facts().Start() }

// End returns the wedding's end in its local time, or the zero Moment if it is unknown. It follows each move of the start since the
// end was stated.
func (w *Wedding) End() event.Moment { return w.facts().End() }

// Postponed reports whether the wedding has had a date, and now has none.
func (w *Wedding) Postponed() bool { return w.facts().Postponed() }
