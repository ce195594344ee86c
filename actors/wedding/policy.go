package wedding

import (
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Policy says what the installation wants participants to be told.
type Policy interface {
	// Passes reports whether the mappings would send an announcement to a participant at an address, or at any of their
	// addresses if it is zero.
	Passes(w *Wedding, p *team.Participant, to tracking.Address, a facts.Announcement) bool
	// TimeZone returns the time zone for the new weddings of an agency, or of none. It may be empty.
	TimeZone(agency string) string
}

// SetPolicy sets the wedding's policy, which is not stored. Without one, people are told only what is routed to them.
func (w *Wedding) SetPolicy(p Policy) { w.policy = p }

// boundPolicy is a wedding's Policy as its parts see it. Policy is released and cannot grow, so its further methods are optional.
type boundPolicy struct{ w *Wedding }

func (b boundPolicy) Passes(p *team.Participant, to tracking.Address, a facts.Announcement) bool {
	return b.w.policy.Passes(b.w, p, to, a)
}

func (b boundPolicy) Rewrites(p *team.Participant, to tracking.Address, a facts.Announcement, field string) bool {
	policy, ok := b.w.policy.(interface {
		Rewrites(w *Wedding, p *team.Participant, to tracking.Address, a facts.Announcement, field string) bool
	})
	return ok && policy.Rewrites(b.w, p, to, a, field)
}

func (b boundPolicy) HasCalendar(person string) bool {
	policy, ok := b.w.policy.(interface{ HasCalendar(person string) bool })
	return ok && policy.HasCalendar(person)
}

func (b boundPolicy) MinorFacts() []string {
	if policy, ok := b.w.policy.(interface{ MinorFacts(agency string) []string }); ok {
		return policy.MinorFacts(b.w.Agency)
	}
	return nil
}

// isReachable reports whether a participant has a contact method on their own channels.
func (w *Wedding) isReachable(p *team.Participant) bool {
	policy, ok := w.policy.(interface {
		IsReachable(p *team.Participant) bool
	})
	return ok && policy.IsReachable(p)
}
