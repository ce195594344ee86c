package reach

import (
	"slices"

	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Filter decides which facts may be sent to whom.
type Filter struct {
	Policy Policy // not used unless Snapshot.HasPolicy is set

	Snapshot *brief.Snapshot
	Facts    facts.Set
	Team     team.Team
}

// Policy says what the installation wants one wedding's participants to be told.
type Policy interface {
	Mappings
	// MinorFacts returns the facts that the settings make minor.
	MinorFacts() []string
}

// Mappings says how events would be routed to a participant. A zero address stands for any of the participant's.
type Mappings interface {
	// Passes reports whether an event would be sent to an address.
	Passes(p *team.Participant, to tracking.Address, a facts.Announcement) bool
	// Rewrites reports whether a field of that event would be replaced on its way.
	Rewrites(p *team.Participant, to tracking.Address, a facts.Announcement, field string) bool
	// HasCalendar reports whether a person may have connected a calendar.
	HasCalendar(person string) bool
}

// Keeps reports whether a person with the given roles is kept up to date.
func (fl *Filter) Keeps(roles ...*team.Participant) bool {
	return fl.Snapshot.HasPolicy && fl.Snapshot.Private == nil && slices.ContainsFunc(roles, func(p *team.Participant) bool {
		return p.Notify != nil && *p.Notify
	})
}

// KeepsUpToDate reports whether messaging.Messenger.BringUpToDate must be called after each change.
func (fl *Filter) KeepsUpToDate() bool {
	status := fl.Facts[facts.Status]
	if fl.Keeps(fl.Team.Active()...) || fl.Snapshot.Itemized() {
		return true
	}
	unroutedStatus := status != nil && status.Unrouted
	return unroutedStatus || slices.ContainsFunc(fl.Team.Active(), fl.HasCalendar)
}

// HasCalendar reports whether a participant may have a method that is a Calendar.
func (fl *Filter) HasCalendar(p *team.Participant) bool {
	return fl.Snapshot.HasPolicy && fl.Snapshot.Private == nil && fl.Policy.HasCalendar(p.PersonKey())
}

// RolesAt returns the roles whose channels reach a recipient. If it is not a participant's, the only role has no owner.
func (fl *Filter) RolesAt(r *tracking.Recipient) []*team.Participant {
	if p := fl.Team.ParticipantOf(r.Owner); p != nil {
		return fl.Team.ParticipantsOf(p.PersonKey())
	}
	return []*team.Participant{{Channels: fl.Snapshot.Couple().Channels}} // the wedding lists them only after the product has used them
}

// Passes reports whether the mappings let a fact through to an address that has the given value of it.
func (fl *Filter) Passes(roles []*team.Participant, to tracking.Address, name, known string) bool {
	return fl.Routes(roles, to, fl.Snapshot.UsualEvent(name, known))
}

// Routes reports whether the mappings would send an event to a person at an address, or at any address if it is zero.
func (fl *Filter) Routes(roles []*team.Participant, to tracking.Address, a facts.Announcement) bool {
	return slices.ContainsFunc(roles, func(p *team.Participant) bool { return fl.Policy.Passes(p, to, a) })
}

// Rewrites reports whether a mapping replaces the value of a fact on its way to an address that has the given value of it.
func (fl *Filter) Rewrites(roles []*team.Participant, to tracking.Address, name, known string) bool {
	if !fl.Snapshot.HasPolicy {
		return false
	}
	a := fl.Snapshot.UsualEvent(name, known)
	return slices.ContainsFunc(roles, func(p *team.Participant) bool { return fl.Policy.Rewrites(p, to, a, facts.Declared(name).Field) })
}

// MinorFacts returns the facts that the settings make minor.
func (fl *Filter) MinorFacts() []string {
	if !fl.Snapshot.HasPolicy {
		return nil
	}
	return fl.Policy.MinorFacts()
}
