package messaging

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/times"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/outreach"
	"github.com/wedsync/wedsync/actors/wedding/reach"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Update is a message that no event was routed for. It introduces the wedding to a recipient, or repairs what the recipient has.
type Update struct {
	Occasion event.Occasion    `json:"occasion"`
	Facts    []string          `json:"facts"`
	Seq      uint64            `json:"seq,omitempty"`     // identifies its entry among the recipient's pending deliveries
	Notes    []event.Fact      `json:"notes,omitempty"`   // only release 1.8 has set them; each refers to an event with a note
	Removed  *team.Participant `json:"removed,omitempty"` // for a removal
	Job      *DuplicateJob     `json:"job,omitempty"`     // for a removal from only a duplicate
	Bulk     bool              `json:"bulk,omitempty"`    // an import or a system's new URL has caused it
}

// BringUpToDate adds a notice for each address and system that differs from the wedding. It returns when it must be called again, or
// zero. It leaves out those to whom a change is still underway, so it must also be called once that has been routed.
func (ms *Messenger) BringUpToDate(dir reach.Directory, now time.Time) (next time.Time) {
	waiting := false
	switch {
	case ms.Snapshot.Paused && ms.Snapshot.HasPolicy && !ms.Snapshot.Over(now):
		waiting = ms.updateNewcomers(dir, now)
	case !ms.Snapshot.SendsUpdates():
	case ms.Snapshot.Over(now):
		ms.correctCalendars(dir, now)
	default:
		next = ms.retryInvitations(dir, now)
		for _, p := range ms.Team.FirstRoles() {
			if ms.Queue.Crowded() {
				break
			}
			roles := ms.Team.ParticipantsOf(p.PersonKey())
			methods := reach.MethodsOf(dir, roles)
			waiting = ms.updatePerson(dir, roles, methods, now) || waiting
			next = times.Earlier(next, ms.noteUnreachable(dir, roles, methods, now))
		}
		ms.correctOthers(dir, now)
		ms.followMovedSystems(dir, now)
	}
	switch due := ms.delayDue(); {
	case ms.Queue.Crowded(): // the wedding is woken again once the notices are sent
	case !waiting:
		*ms.Adjusting = Adjustments{}
	case due.After(now):
		next = times.Earlier(next, due)
	}
	return next
}

// updatePerson adds the notices that bring one participant up to date. It reports whether the person must be compared again, once a
// change has been routed or a delay is due.
func (ms *Messenger) updatePerson(dir reach.Directory, roles []*team.Participant, methods []tracking.Method, now time.Time) (again bool) {
	ms.Tracker.CompleteLoad(roles, methods)
	ms.distrustReplaced(dir, roles, methods, now)
	if roles[0].Joined.Before(ms.Snapshot.Changed) && ms.Channels.Underway(roles, now) {
		return true
	}
	if recipients := ms.Recipients.RecipientsAt(roles, methods); len(recipients) > 0 {
		again = ms.writeTo(ms.Snapshot.Brief(team.KeyOf(roles)), recipients, methods, now)
	}
	for _, m := range methods {
		if m.Kind == tracking.KindSystem && m.Unreachable == "" && !ms.Queue.Crowded() {
			ms.updateSystem(roles, m, ms.scopeOf(roles, m), now)
		}
	}
	return again
}

// Lags reports whether [Messenger.BringUpToDate] may have something to send, now that a recipient's deliveries have finished.
func (ms *Messenger) Lags(r *tracking.Recipient) bool {
	switch {
	case !ms.Snapshot.HasPolicy, ms.Snapshot.Private != nil:
		return false
	case !r.Personal:
		return ms.systemLags(r)
	}
	return ms.personLags(r)
}

// notifyUpdate adds the notice for one update to a stored recipient, and returns its content.
func (ms *Messenger) notifyUpdate(r *tracking.Recipient, key string, occasion event.Occasion, names []string, now time.Time) event.Content {
	c := ms.Tracker.ContentOf(r, names)
	c.Correction = UpdateKey(*ms.Queue.Last + 1)
	u := &Update{Occasion: occasion, Facts: names, Seq: facts.NewestStamp(c).Seq}
	ms.Queue.Add(Notice{Kind: NoticeUpdate, Person: key, To: r.Address, At: now, Update: u, News: ms.updateNews(r, u, now)})
	return c
}

// Message is the update of a notice, with the wedding's current values.
type Message struct {
	facts.Announcement // as the mappings would see it
	Roles              []*team.Participant
	Content            event.Content         // empty for a system's removal
	Summary            *event.WeddingSummary // for a person, if it were sent now; it lacks the token and the link
	Deadline           time.Time             // see Verdict
}

// Message returns what must be sent for the notice of an update or a reminder. Without Roles, the recipient has left the wedding.
func (ms *Messenger) Message(n Notice, now time.Time) Message {
	u, r := n.Update, ms.Recipients.Peek(n.To)
	switch {
	case u == nil:
		u = &Update{Facts: ms.Book.RemindedFacts(n.Person)}
	case u.Removed != nil:
		return ms.removalMessage(n, r, now)
	}
	m := Message{Roles: ms.Team.ParticipantsOf(n.Person), Content: ms.Tracker.ContentOf(r, u.Facts)}
	if n.Person == "" {
		m.Roles = ms.Filter.RolesAt(r) // the couple, or one of the product's own systems or people
	}
	if all := ms.Snapshot.AnnounceCurrent(u.Facts, tracking.ValuesOf(r)); len(all) > 0 {
		m.Announcement = all[len(all)-1]
	}
	if !r.Personal {
		m.Content = ms.Tracker.ContentOf(r, ms.Facts.WithContext(m.Announcement)) // a change since the notice may have split it
	}
	m.Content.Correction, m.Content.Events = UpdateKey(n.Number), append(m.Content.Events, u.Seq)
	if r.Personal {
		cp := ms.compareFor(r, m.Content.Facts, now)
		d := cp.Say(cp.at(r), outreach.PendingMessage{
			Kind:    kindOf(u.Occasion),
			Facts:   cp.indexes(m.Content.Facts),
			Insists: true,
			Aside:   facts.IsAside(m.Content),
		})
		content := cp.write(r, m.Content, d, now)
		m.Summary, m.Payload, m.Deadline = content.Summary, content.Payload, cp.deadline(r, now)
	}
	m.Content.Facts = append(m.Content.Facts, u.Notes...)
	if u.Occasion == event.Delayed {
		m.Deadline = now
	}
	return m
}

// Redo returns a notice that repeats a system's update which has not arrived, or false if the recipient no longer needs it.
func (ms *Messenger) Redo(to tracking.Address, c event.Content, now time.Time) (Notice, bool) {
	r := ms.Recipients.Peek(to)
	p, u := ms.Team.ParticipantOf(r.Owner), &Update{Occasion: event.Difference}
	if len(r.Delivered) == 0 {
		u.Occasion = event.Introduction
	}
	u.Facts = collect.Map(c.Facts, func(f event.Fact) string { return f.Name })
	n := Notice{Kind: NoticeUpdate, To: to, At: now, Update: u}
	if p != nil {
		n.Person = p.PersonKey()
	}
	return n, ms.Snapshot.Admits(r.Owner) && !ms.Snapshot.Over(now) && slices.ContainsFunc(u.Facts, func(name string) bool {
		_, owed := r.Owed[name]
		failure := r.Failures[name]
		repeatFailed := failure.Outcome == event.Dead && failure.Stamp == r.Delivered[name].Stamp // see Resend
		return owed || repeatFailed || !ms.Tracker.HasCurrent(r, name)
	})
}

// Welcome sets Participant.Notify for some participants, by ID. If loaded is set, they already know the wedding as it is now, and so
// do the people of earlier loads. That does not apply to anyone who has been written to.
func (ms *Messenger) Welcome(dir reach.Directory, notify map[string]bool, loaded bool, now time.Time) {
	for _, p := range ms.Team.Active() {
		wanted, listed := notify[p.ID]
		if listed {
			p.Notify = &wanted
		}
		inLoad := loaded && (listed || !p.Loaded.IsZero())
		if key := p.PersonKey(); inLoad && !ms.Tracker.WrittenTo(key) {
			p.Loaded = times.Later(now.UTC(), ms.Snapshot.Changed)
			ms.Tracker.AssumeKnown(key, reach.MethodsOf(dir, ms.Team.ParticipantsOf(key)))
		}
	}
}
