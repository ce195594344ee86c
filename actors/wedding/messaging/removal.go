package messaging

import (
	"cmp"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/outreach"
	"github.com/wedsync/wedsync/actors/wedding/reach"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

func removalContent(key string, notice uint64) event.Content {
	return event.Content{Wedding: key, Facts: []event.Fact{{Name: tracking.FactRemoval}}, Keep: true, Correction: UpdateKey(notice)}
}

// TellRemoved adds a notice for each address and system that knows about the wedding, of the people on an earlier roster
// who have left. notify, unless it is nil, replaces their Participant.Notify.
func (ms *Messenger) TellRemoved(dir reach.Directory, earlier []team.Participant, notify *bool, now time.Time) {
	for _, p := range earlier {
		if ms.Team.ParticipantOf(p.Owner) != nil {
			continue
		}
		p.Notify = cmp.Or(notify, p.Notify, new(true))
		u := removalOf(&p)
		methods := dir.Methods(&p)
		for _, m := range methods {
			if ms.owesRemoval(&p, m, now) && ms.hearsRemoval(u, m) {
				ms.dismiss(&p, m, u, &event.News{Since: now.UTC()}, now)
			} else {
				ms.Recipients.Peek(m.Address).Farewell = nil // it was about an earlier removal
			}
		}
		ms.noteUnreachableRemoval(&p, methods, now)
	}
}

// removalOf returns the update that cancels a participant's booking.
func removalOf(p *team.Participant) *Update {
	return &Update{
		Occasion: event.Removal,
		Facts:    []string{p.MainBooking()},
		Removed:  &team.Participant{ID: p.ID, Owner: p.Owner, Channels: p.Channels},
	}
}

// owesRemoval reports whether one of a participant's methods must be told of the removal.
func (ms *Messenger) owesRemoval(p *team.Participant, m tracking.Method, now time.Time) bool {
	r := ms.Recipients.At(m)
	switch {
	case m.Calendar && ms.Filter.HasCalendar(p): // it loses its entry in any case
		return tracking.WasSent(r)
	case !ms.Filter.Keeps(p), ms.Snapshot.Over(now), m.Unreachable != "", ms.mayBeMislinked(r, m):
		return false
	case m.Kind == tracking.KindSystem:
		return (tracking.WasSent(r) || tracking.HasDeadLetter(r)) && ms.Facts.Status() != facts.Cancelled
	case ms.Facts.Status() == facts.Cancelled && ms.Tracker.HasCurrent(r, facts.Status) && !tracking.IsUnsure(r, facts.Status):
		return false
	}
	if tracking.HasReadRemoval(r) && tracking.IsOwedRemoval(r) { // the last one may not have arrived
		return true
	}
	person := ms.People.Get(p.PersonKey())
	answered := person != nil && person.Answer != nil
	return tracking.MayKnowWedding(r) || answered
}

// dismiss adds the notice of a removal for one method.
func (ms *Messenger) dismiss(p *team.Participant, m tracking.Method, u *Update, news *event.News, now time.Time) {
	r := ms.Recipients.Ensure(m.Address)
	*r = *ms.Recipients.At(m)
	r.Owner, r.Dismissed = p.Owner, true
	r.Record.Marked = m.Kind == tracking.KindSystem
	ms.RaiseSequence(now)
	ms.Queue.Add(Notice{Kind: NoticeUpdate, Person: p.PersonKey(), To: m.Address, At: now, Update: u, News: news})
	if m.Kind != tracking.KindSystem {
		r.Personal, r.Farewell = true, &tracking.RemovalStatus{State: tracking.StatePending}
		tracking.ExpectMessage(r, removalContent(ms.Snapshot.Key(), *ms.Queue.Last), outreach.Removal)
	}
	if person := ms.People.Get(p.PersonKey()); person != nil && ms.Filter.Keeps(p) {
		person.Chase = nil
		person.Outdated = person.Outdated || m.Kind == tracking.KindSystem // a system is told immediately
	}
}

// hearsRemoval reports whether the mappings send a method the cancellation of a booking or, for a person, of the wedding.
func (ms *Messenger) hearsRemoval(u *Update, m tracking.Method) bool {
	names := u.Facts[:1:1]
	if m.Kind != tracking.KindSystem {
		names = append(names, facts.Status)
	}
	return slices.ContainsFunc(names, func(name string) bool {
		return ms.Filter.Routes([]*team.Participant{u.Removed}, m.Address, ms.Snapshot.Cancellation(name))
	})
}

// RaiseSequence lets the next invitation replace every earlier one, although no fact has changed.
func (ms *Messenger) RaiseSequence(now time.Time) {
	*ms.Sequence = max(*ms.Sequence+1, brief.SequenceAt(now))
	ms.Snapshot.Sequence = *ms.Sequence
}

// removalMessage returns the message of a removal. It has no roles if the participant is back.
func (ms *Messenger) removalMessage(n Notice, r *tracking.Recipient, now time.Time) Message {
	if n.Update.Job != nil {
		return ms.closing(n.Update)
	}
	m := Message{Announcement: ms.Snapshot.Cancellation(n.Update.Facts[0])}
	if removed := n.Update.Removed; ms.Team.ParticipantOf(removed.Owner) == nil {
		m.Roles = []*team.Participant{removed}
	}
	if r.Personal {
		m.Content = removalContent(ms.Snapshot.Key(), n.Number)
		cp := ms.compareFor(r, nil, now)
		content := cp.write(r, m.Content, outreach.Decision{Kind: outreach.Removal}, now)
		m.Summary, m.Payload, m.Deadline = content.Summary, content.Payload, cp.deadline(r, now)
	}
	return m
}
