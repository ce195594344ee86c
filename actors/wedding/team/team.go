package team

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Team has a wedding's participants, including the removed ones.
type Team []*Participant

// Active returns the participants that have not been removed.
func (tm Team) Active() []*Participant {
	return slices.DeleteFunc(slices.Clone(tm), func(p *Participant) bool { return !p.Removed.IsZero() })
}

// Roster returns copies of the participants, for messaging.Messenger.TellRemoved.
func (tm Team) Roster() []Participant {
	return collect.Map(tm.Active(), func(p *Participant) Participant { return *p })
}

// ParticipantOf returns the participant that an owner is, or nil.
func (tm Team) ParticipantOf(owner facts.Owner) *Participant {
	return collect.First(tm, func(p *Participant) bool { return p.Removed.IsZero() && p.Owner.Includes(owner) })
}

// ParticipantByID returns the participant with an ID, or nil.
func (tm Team) ParticipantByID(id string) *Participant {
	return collect.First(tm.Active(), func(p *Participant) bool { return p.ID == id })
}

// ParticipantOn returns the participant whom a channel reaches, or nil.
func (tm Team) ParticipantOn(channel string) *Participant {
	return collect.First(tm.Active(), func(p *Participant) bool { return slices.Contains(p.ChannelsOrDefault(), channel) })
}

// ParticipantsOf returns the roles of a person. There are none if the person is not a participant.
func (tm Team) ParticipantsOf(key string) []*Participant {
	return collect.Filter(tm, func(p *Participant) bool { return p.Removed.IsZero() && p.hasKey(key) })
}

// BookingsOf returns the bookings of the participant that an owner is, in all of that person's roles.
func (tm Team) BookingsOf(owner facts.Owner) (names []string) {
	first := tm.ParticipantOf(owner)
	for _, p := range tm {
		if first != nil && len(p.Bookings) > 0 && maps.Equal(p.Owner, first.Owner) {
			names = collect.AppendNew(names, p.Bookings...)
		}
	}
	return names
}

// HolderOf returns the first participant who has the booking with the given fact name, or nil.
func (tm Team) HolderOf(name string) *Participant {
	return collect.First(tm, func(p *Participant) bool { return slices.Contains(p.Bookings, name) })
}

// RenameBooking changes the name of a booking in all roles of the person with an owner.
func (tm Team) RenameBooking(owner facts.Owner, old, name string) {
	for _, p := range tm {
		if at := slices.Index(p.Bookings, old); at >= 0 && maps.Equal(p.Owner, owner) {
			p.Bookings[at] = name
		}
	}
}

// HasRole reports whether any present participant has a role.
func (tm Team) HasRole(role string) bool {
	return slices.ContainsFunc(tm, func(p *Participant) bool { return p.Removed.IsZero() && SameRole(p.Role, role) })
}

// FirstRoles returns one participant for each person who works on the wedding.
func (tm Team) FirstRoles() []*Participant {
	seen := map[string]bool{}
	active := tm.Active()
	first := make([]*Participant, 0, len(active))
	for _, p := range active {
		if key := p.PersonKey(); !seen[key] {
			seen[key] = true
			first = append(first, p)
		}
	}
	return first
}

// RolesEver returns a person's present and removed roles, with all the details that are still stored.
func (tm Team) RolesEver(key string) (roles []*Participant) {
	for _, p := range tm {
		if p.PersonKey() == key {
			roles = append(roles, cmp.Or(p.Former, p))
		}
	}
	return roles
}

// EntryOf returns a participant with exactly this owner. It returns a removed one only if there is no other.
func (tm Team) EntryOf(owner facts.Owner) *Participant {
	return tm.Find(func(p *Participant) bool { return maps.Equal(p.Owner, owner) })
}

// Find returns the first wanted participant or, if all of them have been removed, the last.
func (tm Team) Find(wanted func(*Participant) bool) (found *Participant) {
	for _, p := range tm {
		if wanted(p) && (found == nil || !found.Removed.IsZero()) {
			found = p
		}
	}
	return found
}

// EverIncluding returns the present or removed participant that an owner is, or nil.
func (tm Team) EverIncluding(owner facts.Owner) *Participant {
	return tm.Find(func(p *Participant) bool { return p.Owner.Includes(owner) })
}

// EverWithKey returns a present or removed role of a person, or nil.
func (tm Team) EverWithKey(key string) *Participant {
	return tm.Find(func(p *Participant) bool { return p.PersonKey() == key })
}

// RemovedSince reports whether an owner was removed after a statement was accepted. Its event may be routed only now, for example
// after a takeover, and must not reach the supplier as it was published.
func (tm Team) RemovedSince(owner facts.Owner, s *facts.Statement) bool {
	p := tm.EverIncluding(owner)
	return p != nil && !p.Removed.IsZero() && p.Removed.UnixMicro() > s.Stamp.Accepted
}

// NewParticipantID returns the supplier's ID if no other participant has it.
func (tm Team) NewParticipantID(owner facts.Owner) string {
	id := owner[facts.SupplierVar]
	if len(owner) > 1 || id == "" || slices.ContainsFunc(tm, func(p *Participant) bool { return p.ID == id }) {
		id = strings.NewReplacer("=", "-", ",", ".", ":", ".").Replace(owner.String())
	}
	return id
}

// freeID returns an ID for a participant that no present or removed one has.
func (tm Team) freeID(p *Participant) string {
	taken := func(id string) bool {
		return slices.ContainsFunc(tm, func(other *Participant) bool { return other.ID == id })
	}
	if !taken(p.ID) {
		return p.ID
	}
	return facts.FirstFree(tm.NewParticipantID(p.Owner), taken)
}

// Remove marks the participant with an ID as removed, and drops its details. Another role of the same person keeps its bookings. It
// reports whether there was such a participant.
func (tm Team) Remove(id string, now time.Time) bool {
	p := tm.ParticipantByID(id)
	if p == nil {
		return false
	}
	bookings := p.Bookings
	*p = Participant{ID: id, Owner: p.Owner, Notify: p.Notify, Removed: now.UTC()}
	if other := tm.EntryOf(p.Owner); other.Removed.IsZero() {
		other.Bookings = collect.AppendNew(other.Bookings, bookings...)
	}
	return true
}

// Renamed reports whether an implied participant, whose ID is no longer in use, has only been given another.
func (tm Team) Renamed(p *Participant) bool { return !p.Explicit && tm.ParticipantOf(p.Owner) != nil }

// NoteTold records that the planner has told a supplier whether to come. That settles a removal, and whatever a possible duplicate has
// said so far. It reports whether the supplier is or was a participant.
func (tm Team) NoteTold(key string, now time.Time) (found bool) {
	for _, p := range tm {
		if p.PersonKey() == key {
			p.Former, p.Misled = nil, ""
			p.Told = now.UTC()
			found = true
		}
	}
	return found
}

// ForgetFormer removes the details of the removed participants who are an agency's own contacts, and the IDs of its deleted weddings.
func (tm Team) ForgetFormer(agency string) {
	for _, p := range tm {
		if p.Misled != "" {
			p.Misled = event.Erased
		}
		if event.AgencyOf(p.Owner) == agency {
			p.Former = nil
		}
	}
}

// Add reports whether there was room for p. A removed participant makes room.
func (tm *Team) Add(p *Participant) bool {
	if len(*tm) >= MaxParticipants {
		at := slices.IndexFunc(*tm, func(p *Participant) bool { return !p.Removed.IsZero() })
		if at < 0 {
			return false
		}
		*tm = slices.Delete(*tm, at, at+1)
	}
	*tm = append(*tm, p)
	return true
}
