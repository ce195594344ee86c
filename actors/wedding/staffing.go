package wedding

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// Staffing adds and removes a wedding's participants, and keeps their roles, channels, items and vacancies in step.
type Staffing struct{ w *Wedding }

// Staffing returns the rules for who works on the wedding.
func (w *Wedding) Staffing() Staffing { return Staffing{w} }

// involve notes the channel and the booking of a statement. A supplier becomes a participant if the product sends that supplier a
// built-in update, or if the product or the couple confirms the supplier's booking.
func (st Staffing) involve(s *facts.Statement) {
	if booked := st.w.bookings().bookedBy(s); booked != nil {
		st.imply(booked, s, true)
	}
	switch trusted := s.Author == nil || s.Author.Couple() != ""; {
	case st.w.Private != nil:
		st.imply(st.w.Private, s, false)
		st.noteChannel(st.w.Private, s)
	case !trusted, s.Channel == "":
	case s.ChannelOwner != nil:
		updates := s.Author == nil && facts.IsUpdate(s.Event.Type) && s.Event.Type != event.TypeBookingCancelled
		if updates {
			st.imply(s.ChannelOwner, s, false)
		}
		st.noteChannel(s.ChannelOwner, s)
	case len(s.Facts) > 0:
		st.w.Channels = st.withChannel(st.w.Channels, s)
	}
	st.w.bookings().assign(s)
}

// imply makes an owner a participant, unless the wedding is full. One who has been removed returns only if the product has booked
// that supplier since.
func (st Staffing) imply(owner facts.Owner, s *facts.Statement, booked bool) {
	p := st.w.Participants.EntryOf(owner)
	if p == nil {
		p = &team.Participant{ID: st.w.Participants.NewParticipantID(owner), Owner: owner}
		if !s.Quiet && st.w.Private == nil {
			p.Notify = new(true)
		}
		if !st.w.Participants.Add(p) {
			st.w.Problems.NoteSurplus(limitParticipants, p.ID, s)
			return
		}
		st.w.bookings().adopt(p, event.Stamp{})
	}
	if booked && s.Author == nil && s.Stamp.Time().After(p.Removed) {
		st.readmit(p)
	}
}

// noteChannel adds a statement's channel to those of its owner, if that is a participant.
func (st Staffing) noteChannel(owner facts.Owner, s *facts.Statement) {
	if p := st.w.Participants.EntryOf(owner); p != nil && p.Removed.IsZero() {
		st.keepDefaultChannel(p)
		p.Channels = st.withChannel(p.Channels, s)
	}
}

// keepDefaultChannel lists a participant's default channel if a mapping reaches the participant there. Another channel would
// otherwise replace it.
func (st Staffing) keepDefaultChannel(p *team.Participant) {
	if p.Explicit && len(p.Channels) == 0 && st.w.isReachable(p) {
		p.Channels = p.ChannelsOrDefault()
	}
}

// withChannel adds a statement's channel to a list, if there is room.
func (st Staffing) withChannel(channels []string, s *facts.Statement) []string {
	channels = team.AddChannels(channels, s.Channel)
	if !slices.Contains(channels, s.Channel) {
		st.w.Problems.NoteSurplus(limitChannels, s.Channel, s)
	}
	return channels
}

// Set adds or updates a participant. It takes the place of an implied participant with the same owner, and
// keeps that owner's bookings and, unless p has some, channels. An owner can have several roles, each with its own ID.
// If another owner had p's ID, that participant is removed.
func (st Staffing) Set(p team.Participant, now time.Time) *event.FieldError {
	if len(p.Channels) > team.MaxWeddingChannels {
		return facts.InvalidField("channels", "has %d entries; the maximum is %d", len(p.Channels), team.MaxWeddingChannels)
	}
	defer st.w.noteChanges(st.w.beginChange(), now) // a role can bring items
	own, joined := st.w.Participants.EntryOf(p.Owner), now.UTC()
	if own != nil && own.Removed.IsZero() {
		joined = own.Joined
	}
	for _, role := range st.w.Participants {
		if role.ID == p.ID && maps.Equal(role.Owner, p.Owner) {
			own = role
		}
	}
	if other := own; other == nil || other.ID != p.ID && other.Explicit {
		if own = (&team.Participant{Owner: p.Owner}); other != nil {
			own.Channels = slices.Clone(other.Channels)
			own.Bookings = slices.Clone(other.Bookings)
			own.Notify = other.Notify
		}
		if !st.w.Participants.Add(own) {
			return facts.InvalidField("participants", "the wedding already has the maximum of %d; remove one first", team.MaxParticipants)
		}
	}
	own.ID = ""
	if !own.Removed.IsZero() {
		st.w.Messenger().RaiseSequence(now) // their invitation may have been withdrawn
	}
	own.Notify, own.Joined = cmp.Or(p.Notify, own.Notify, new(true)), joined
	st.remove(p.ID, now)
	own.ID = p.ID
	own.Role, own.RoleFromContact = p.OwnRole(), false
	own.Name = p.Name
	own.Phone = p.Phone
	own.Explicit = true
	st.readmit(own)
	st.noteJoined()
	if len(p.Channels) > 0 {
		own.Channels = p.Channels
	}
	return nil
}

// Remove removes a participant, and reports whether there was one with that ID.
func (st Staffing) Remove(id string, now time.Time) bool {
	defer st.w.noteChanges(st.w.beginChange(), now)
	return st.remove(id, now)
}

// readmit makes a removed participant active again, and does nothing for an active one.
func (st Staffing) readmit(p *team.Participant) {
	if p.Removed.IsZero() {
		return
	}
	p.Removed, p.Former = time.Time{}, nil
	st.noteJoined()
	if st.w.Tracker().NoteReturn(p) { // a correction is due even if the participant is not kept up to date
		st.w.Due = time.Unix(1, 0).UTC()
	}
}

// NoteRemoved keeps track of the people on an earlier roster who have left, and of the roles that they leave vacant. Call it after
// each change of the participants; see [team.Team.Roster].
func (st Staffing) NoteRemoved(earlier []team.Participant, now time.Time) {
	for i := range earlier {
		p := &earlier[i]
		stays := slices.ContainsFunc(st.w.Participants, func(role *team.Participant) bool {
			return role.ID == p.ID && role.Removed.IsZero() && maps.Equal(role.Owner, p.Owner)
		})
		if stays || st.w.Snapshot().Over(now) {
			continue
		}
		if st.w.policy != nil && st.w.ContactRoles == "" { // it has never been refreshed
			team.Team{p}.ResolveRoles(st.w.policy)
		}
		if p.Role != "" && !st.w.Participants.Renamed(p) {
			st.w.Vacancies.add(vacancy{Role: p.Role, Participant: p.ID, Since: now.UTC()})
		}
		if entry := st.w.Participants.EntryOf(p.Owner); entry != nil && !entry.Removed.IsZero() {
			entry.Former = new(*p)
		}
	}
	st.w.Vacancies.close(st.w.Participants)
}

// remove removes the participant with an ID, and reports whether there was one. A supplier who has read or acknowledged a cancellation
// must answer again after a return, which no booking then shows.
func (st Staffing) remove(id string, now time.Time) bool {
	if p := st.w.Participants.ParticipantByID(id); p != nil && st.w.People[p.PersonKey()] != nil {
		person := st.w.People[p.PersonKey()]
		acknowledged := func(name string) bool { return person.Values[name] == facts.Cancelled }
		person.Outdated = person.Outdated || st.w.Snapshot().Withdrawn(p.Owner) || slices.ContainsFunc(st.w.Participants.BookingsOf(p.Owner), acknowledged)
	}
	return st.w.Participants.Remove(id, now)
}
