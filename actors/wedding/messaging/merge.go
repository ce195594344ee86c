package messaging

import (
	"cmp"
	"time"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/reach"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// InheritRecipient adds what another wedding has told one of a person's addresses, and returns the wedding's own recipient.
func (ms *Messenger) InheritRecipient(theirs *tracking.Recipient) *tracking.Recipient {
	r := ms.Recipients.Ensure(theirs.Address)
	if !r.Personal { // the wedding has never written to the person
		r.Owner, r.Personal = theirs.Owner, true
	}
	later := !theirs.DeliveredAt.Before(r.DeliveredAt)
	readdressed := r.Contact != "" && theirs.Contact != "" && r.Contact != theirs.Contact
	awaitsIntroduction := tracking.HasReadRemoval(r) && ms.Snapshot.Admits(r.Owner)
	if !later && (readdressed || awaitsIntroduction) {
		return r
	}
	if readdressed {
		tracking.ForgetValues(r)
	}
	if later {
		r.Contact = cmp.Or(theirs.Contact, r.Contact)
		r.DeliveredAt = theirs.DeliveredAt
	}
	if theirs.Farewell != nil && !ms.Snapshot.Admits(r.Owner) {
		r.Farewell = theirs.Farewell
	}
	switch {
	case !tracking.HasReadRemoval(theirs):
		ms.inheritValues(r, theirs)
	case later, len(theirs.Pending) > 0: // the removal may be arriving now
		ms.Tracker.NoteDismissal(r)
	}
	return r
}

// inheritValues adds the values that another wedding's recipient has. A person who was told two values of a fact may believe either,
// so the one that is not true counts.
func (ms *Messenger) inheritValues(r, theirs *tracking.Recipient) {
	b := ms.Tracker.BriefAt(r)
	for name, delivered := range theirs.Delivered {
		own, known := r.Delivered[name]
		truth, concerns := b.Facts[name]
		judged := !facts.IsDetail(name) && (concerns || !facts.IsBooking(name))
		switch {
		case judged && !b.Matches(name, delivered.Value):
			delivered.Stamp = own.Stamp                                         // the other wedding's may be newer than the truth
			delivered.Unsure = delivered.Unsure || !ms.Filter.Keeps(b.Roles...) // even a person who is not kept up to date is corrected
			ms.People.NoteMisinformed(b.Key, name, theirs.DeliveredAt)
		case known && !delivered.Unsure:
			continue
		case concerns:
			delivered.Stamp = truth.Stamp
		}
		collect.Put(&r.Delivered, name, delivered)
	}
	for _, name := range theirs.Doubts {
		tracking.MarkUnsure(r, name)
	}
	r.Unsaid = collect.AppendNew(r.Unsaid, theirs.Unsaid...)
	if len(theirs.Delivered) == 0 {
		return
	}
	r.Calendar = tracking.UnknownCalendar
	r.Dismissed = false
	introducedWithoutItems := ms.Filter.Keeps(b.Roles...) && theirs.Delivered[facts.Schedule].Value == ""
	if introducedWithoutItems && r.Delivered[facts.Schedule].Value != "" {
		tracking.MarkUnsure(r, facts.Schedule)
	}
}

// DuplicateJob identifies what a supplier's system has stored for a duplicate.
type DuplicateJob struct {
	Wedding string `json:"wedding"`
	Key     string `json:"key,omitempty"` // of its records
	Couple  string `json:"couple"`
	Start   string `json:"start,omitempty"`
	Record  string `json:"record,omitempty"` // the record that the duplicate was linked to
}

// CloseJobsOf adds a removal for each of a participant's systems that has a job under this wedding's ID. Call it on a duplicate that
// is about to be absorbed.
func (ms *Messenger) CloseJobsOf(dir reach.Directory, p *team.Participant, now time.Time) {
	hasJobs := ms.Filter.Keeps(p) && len(p.Bookings) == 0
	for _, m := range dir.Methods(p) {
		if m.Kind != tracking.KindSystem || !hasJobs && !m.Calendar {
			continue
		}
		if u := removalOf(p); ms.owesRemoval(p, m, now) && ms.hearsRemoval(u, m) {
			ms.Queue.Add(Notice{Kind: NoticeUpdate, Person: p.PersonKey(), To: m.Address, At: now, Update: u})
		}
		ms.Recipients.Peek(m.Address).Dismissed = true
	}
}

// closing returns the message for a notice of CloseJobsOf. It has no roles if vendors now know the wedding by the duplicate's ID.
func (ms *Messenger) closing(u *Update) Message {
	m := Message{Announcement: facts.Announce(u.Job.Couple, map[string]string{u.Facts[0]: facts.Cancelled}, nil, u.Job.Start, false)[0]}
	m.Wedding = u.Job.Wedding
	if u.Job.Couple != ms.Snapshot.CoupleID() {
		m.Roles = []*team.Participant{u.Removed}
	}
	return m
}
