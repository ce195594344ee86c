package wedding

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
)

// Roster returns copies of the participants, for [Wedding.TellRemoved].
func (w *Wedding) Roster() []Participant {
	return collect.Map(w.Active(), func(p *Participant) Participant { return *p })
}

// TellRemoved adds a notice for each address and system that knows about the wedding, of the people on an earlier roster
// who have left. notify, unless it is nil, replaces their Participant.Notify.
func (w *Wedding) TellRemoved(dir Directory, earlier []Participant, notify *bool, now time.Time) {
	for _, p := range earlier {
		p.Notify = cmp.Or(notify, p.Notify)
		tells := w.keeps(&p) && !w.Over(now) && w.Status() != Cancelled // a calendar loses its entry in any case
		if w.ParticipantOf(p.Owner) != nil || !tells && !w.hasCalendar(&p) {
			continue
		}
		u := &Update{Occasion: event.Removal, Facts: []string{BookingPrefix + p.PersonKey()}, Removed: &Participant{ID: p.ID, Owner: p.Owner, Channels: p.Channels}}
		if len(p.Bookings) > 0 {
			u.Facts = p.Bookings[:1]
		}
		person := w.People[p.PersonKey()]
		for _, m := range dir.Methods(w, &p) {
			r := w.at(m)
			if !tells && !m.Calendar || m.Unreachable != "" {
				continue
			}
			answered := m.Kind != KindSystem && person != nil && person.Answer != nil
			knowsWedding := r.told() || answered
			if !knowsWedding || !w.hearsRemoval(u, m) {
				continue
			}
			own := *u
			mayArrive := func(p *Pending) bool { return p.Open && !p.Doubted || !strings.HasPrefix(p.Correction, NoticeUpdate) }
			own.Unheard = len(r.Holds) == 0 && len(r.Pending) > 0 && !slices.ContainsFunc(r.Pending, mayArrive)
			if m.Kind != KindSystem { // the invitation is withdrawn, whereas a system keeps its values
				r = &Recipient{Address: m.Address, Personal: true, Finished: r.Finished, Setbacks: r.Setbacks}
			}
			r.Owner, r.Dismissed = p.Owner, true
			*w.Recipient(m.Address) = *r
			w.raiseSequence(now)
			w.notify(Notice{Kind: NoticeUpdate, Person: p.PersonKey(), To: m.Address, At: now, Update: &own, News: &event.News{Since: now.UTC()}})
			if person != nil && tells {
				person.Outdated, person.Chase = true, nil
			}
		}
	}
}

// hearsRemoval reports whether the mappings send a method the cancellation of a booking or, for a person, of the wedding.
func (w *Wedding) hearsRemoval(u *Update, m Method) bool {
	names := u.Facts[:1:1]
	if m.Kind != KindSystem {
		names = append(names, FactStatus)
	}
	return slices.ContainsFunc(names, func(name string) bool { return w.policy.Passes(w, u.Removed, m.Address, w.cancellation(name)) })
}

func (w *Wedding) cancellation(name string) Announcement {
	return announce(w.CoupleID(), map[string]string{name: Cancelled}, nil, w.Start().Text, false)[0]
}

// raiseSequence lets the next invitation replace every earlier one, although no fact has changed.
func (w *Wedding) raiseSequence(now time.Time) { w.Sequence = max(w.Sequence+1, sequenceAt(now)) }

// farewell returns the message of a removal. It has no roles if the participant is back.
func (w *Wedding) farewell(u *Update, r *Recipient, now time.Time) Message {
	m := Message{Announcement: w.cancellation(u.Facts[0])}
	if w.ParticipantOf(u.Removed.Owner) == nil {
		m.Roles = []*Participant{u.Removed}
	}
	if r.Personal {
		m.Summary, m.Payload = w.Summary(&Statement{}), w.details(nil, nil)
		m.Summary.At = now
		m.Summary.Occasion = event.Removal
		m.Summary.Withdrawn = true
		m.Summary.GuestCount = ""
		for _, day := range w.plan().workDays([]*Participant{u.Removed}) { // her calendar has an entry for each
			m.Summary.Sheet = cmp.Or(m.Summary.Sheet, &event.CallSheet{Call: day.Start})
			m.Summary.Sheet.Days = append(m.Summary.Sheet.Days, day)
		}
	}
	return m
}
