package wedding

import (
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Policy says what the installation wants participants to be told.
type Policy interface {
	team.Contacts

	// Passes reports whether the mappings would send an announcement to a participant at an address, or at any of their
	// addresses if it is zero.
	Passes(w *Wedding, p *team.Participant, to tracking.Address, a facts.Announcement) bool
	// Rewrites reports whether the mapping that passes an announcement sets a field of the payload.
	Rewrites(w *Wedding, p *team.Participant, to tracking.Address, a facts.Announcement, field string) bool
	// HasCalendar reports whether the participant with a key may have a connected calendar.
	HasCalendar(person string) bool
	// IsReachable reports whether a participant has a contact method on their own channels.
	IsReachable(p *team.Participant) bool
	// MinorFacts returns the facts whose changes are minor by default in the weddings of an agency, or of none.
	MinorFacts(agency string) []string
	// TimeZone returns the time zone for the new weddings of an agency, or of none. It may be empty.
	TimeZone(agency string) string
}

// SetPolicy sets the wedding's policy, which is not stored. Without one, people are told only what is routed to them.
func (w *Wedding) SetPolicy(p Policy) { w.policy = p }

// boundPolicy is a wedding's Policy as its parts see it. They ask it only if the wedding has one.
type boundPolicy struct{ w *Wedding }

func (b boundPolicy) Passes(p *team.Participant, to tracking.Address, a facts.Announcement) bool {
	return b.w.policy.Passes(b.w, p, to, a)
}

func (b boundPolicy) Rewrites(p *team.Participant, to tracking.Address, a facts.Announcement, field string) bool {
	return b.w.policy.Rewrites(b.w, p, to, a, field)
}

func (b boundPolicy) HasCalendar(person string) bool { return b.w.policy.HasCalendar(person) }

func (b boundPolicy) MinorFacts() []string { return b.w.policy.MinorFacts(b.w.Agency) }

func (w *Wedding) isReachable(p *team.Participant) bool {
	return w.policy != nil && w.policy.IsReachable(p)
}
