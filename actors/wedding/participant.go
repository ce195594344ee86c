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

// involve notes the channel and the booking of a statement. A supplier becomes a participant if the product sends that supplier a
// built-in update, or if the product or the couple confirms the supplier's booking.
func (w *Wedding) involve(s *facts.Statement) {
	if booked := w.bookings().bookedBy(s); booked != nil {
		w.imply(booked, s, true)
	}
	switch trusted := s.Author == nil || s.Author.Couple() != ""; {
	case w.Private != nil:
		w.imply(w.Private, s, false)
		w.noteChannel(w.Private, s)
	case !trusted, s.Channel == "":
	case s.ChannelOwner != nil:
		updates := s.Author == nil && facts.IsUpdate(s.Event.Type) && s.Event.Type != event.TypeBookingCancelled
		if updates {
			w.imply(s.ChannelOwner, s, false)
		}
		w.noteChannel(s.ChannelOwner, s)
	case len(s.Facts) > 0:
		w.Channels = w.withChannel(w.Channels, s)
	}
	w.bookings().assign(s)
}

// imply makes an owner a participant, unless the wedding is full. One who has been removed returns only if the product has booked
// that supplier since.
func (w *Wedding) imply(owner facts.Owner, s *facts.Statement, booked bool) {
	p := w.Participants.EntryOf(owner)
	if p == nil {
		p = &team.Participant{ID: w.Participants.NewParticipantID(owner), Owner: owner}
		if !s.Quiet && w.Private == nil {
			p.Notify = new(true)
		}
		if !w.Participants.Add(p) {
			w.Problems.NoteSurplus(limitParticipants, p.ID, s)
			return
		}
		w.bookings().adopt(p, event.Stamp{})
	}
	if booked && s.Author == nil && s.Stamp.Time().After(p.Removed) {
		w.readmit(p)
	}
}

// noteChannel adds a statement's channel to those of its owner, if that is a participant.
func (w *Wedding) noteChannel(owner facts.Owner, s *facts.Statement) {
	if p := w.Participants.EntryOf(owner); p != nil && p.Removed.IsZero() {
		w.keepDefaultChannel(p)
		p.Channels = w.withChannel(p.Channels, s)
	}
}

// keepDefaultChannel lists a participant's default channel if a mapping reaches the participant there. Another channel would
// otherwise replace it.
func (w *Wedding) keepDefaultChannel(p *team.Participant) {
	if p.Explicit && len(p.Channels) == 0 && w.isReachable(p) {
		p.Channels = p.ChannelsOrDefault()
	}
}

// withChannel adds a statement's channel to a list, if there is room.
func (w *Wedding) withChannel(channels []string, s *facts.Statement) []string {
	channels = team.AddChannels(channels, s.Channel)
	if !slices.Contains(channels, s.Channel) {
		w.Problems.NoteSurplus(limitChannels, s.Channel, s)
	}
	return channels
}

// SetParticipant adds or updates a participant. It takes the place of an implied participant with the same owner, and
// keeps that owner's bookings and, unless p has some, channels. An owner can have several roles, each with its own ID.
// If another owner had p's ID, that participant is removed.
func (w *Wedding) SetParticipant(p team.Participant, now time.Time) *event.FieldError {
	if len(p.Channels) > team.MaxWeddingChannels {
		return facts.InvalidField("channels", "has %d entries; the maximum is %d", len(p.Channels), team.MaxWeddingChannels)
	}
	defer w.noteChanges(w.beginChange(), now) // a role can bring items
	own, joined := w.Participants.EntryOf(p.Owner), now.UTC()
	if own != nil && own.Removed.IsZero() {
		joined = own.Joined
	}
	for _, role := range w.Participants {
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
		if !w.Participants.Add(own) {
			return facts.InvalidField("participants", "the wedding already has the maximum of %d; remove one first", team.MaxParticipants)
		}
	}
	own.ID = ""
	if !own.Removed.IsZero() {
		w.Messenger().RaiseSequence(now) // their invitation may have been withdrawn
	}
	own.Notify, own.Joined = cmp.Or(p.Notify, own.Notify, new(true)), joined
	w.remove(p.ID, now)
	own.ID = p.ID
	own.Role, own.RoleFromContact = p.OwnRole(), false
	own.Name = p.Name
	own.Phone = p.Phone
	own.Explicit = true
	w.readmit(own)
	w.noteJoined()
	if len(p.Channels) > 0 {
		own.Channels = p.Channels
	}
	return nil
}

// RemoveParticipant removes a participant, and reports whether there was one with that ID.
func (w *Wedding) RemoveParticipant(id string, now time.Time) bool {
	defer w.noteChanges(w.beginChange(), now)
	return w.remove(id, now)
}

// readmit makes a removed participant active again, and does nothing for an active one.
func (w *Wedding) readmit(p *team.Participant) {
	if p.Removed.IsZero() {
		return
	}
	p.Removed, p.Former = time.Time{}, nil
	w.noteJoined()
	if w.Tracker().NoteReturn(p) { // a correction is due even if the participant is not kept up to date
		w.Due = time.Unix(1, 0).UTC()
	}
}

// NoteRemoved keeps track of the people on an earlier roster who have left, and of the roles that they leave vacant. Call it after
// each change of the participants; see [team.Team.Roster].
func (w *Wedding) NoteRemoved(earlier []team.Participant, now time.Time) {
	for i := range earlier {
		p := &earlier[i]
		stays := slices.ContainsFunc(w.Participants, func(role *team.Participant) bool {
			return role.ID == p.ID && role.Removed.IsZero() && maps.Equal(role.Owner, p.Owner)
		})
		if stays || w.Snapshot().Over(now) {
			continue
		}
		if w.policy != nil && w.ContactRoles == "" { // it has never been refreshed
			team.Team{p}.ResolveRoles(w.policy)
		}
		if p.Role != "" && !w.Participants.Renamed(p) {
			w.Vacancies.add(vacancy{Role: p.Role, Participant: p.ID, Since: now.UTC()})
		}
		if entry := w.Participants.EntryOf(p.Owner); entry != nil && !entry.Removed.IsZero() {
			entry.Former = new(*p)
		}
	}
	w.Vacancies.close(w.Participants)
}

// remove removes the participant with an ID, and reports whether there was one. A supplier who has read or acknowledged a cancellation
// must answer again after a return, which no booking then shows.
func (w *Wedding) remove(id string, now time.Time) bool {
	if p := w.Participants.ParticipantByID(id); p != nil && w.People[p.PersonKey()] != nil {
		person := w.People[p.PersonKey()]
		acknowledged := func(name string) bool { return person.Values[name] == facts.Cancelled }
		person.Outdated = person.Outdated || w.Snapshot().Withdrawn(p.Owner) || slices.ContainsFunc(w.Participants.BookingsOf(p.Owner), acknowledged)
	}
	return w.Participants.Remove(id, now)
}
