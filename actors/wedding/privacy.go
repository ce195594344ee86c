package wedding

import (
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Privacy finds and removes what a wedding has about a data subject.
type Privacy struct{ w *Wedding }

// Privacy returns the rules for an erasure or an export.
func (w *Wedding) Privacy() Privacy { return Privacy{w} }

// Match is a Person of a wedding whom a data subject's address reaches or has reached.
type Match struct {
	Key string   // in Wedding.People
	IDs []string // of the participant's roles, or else the pseudonym
	// Colleagues are the supplier's other addresses of the same kind. They share one answer with the subject.
	Colleagues []string
}

// Gave reports whether an answer with the given Answer.By may be the subject's.
func (m *Match) Gave(by string) bool {
	return !slices.ContainsFunc(m.Colleagues, func(other string) bool { return address.Same(by, other) || strings.HasSuffix(by, " "+other) })
}

// contactOf returns a recipient's address, which may be in its integration's settings.
func contactOf(dir Directory, r *tracking.Recipient) string {
	if m, ok := dir.Describe(r.Address); ok {
		return m.Contact
	}
	return r.To
}

// Matches returns the people of the wedding who have a data subject's address.
func (pv Privacy) Matches(dir Directory, who *event.DataSubject) (all []Match) {
	if who.Person == "" {
		return nil
	}
	listed := func(key string) bool { return slices.ContainsFunc(all, func(m Match) bool { return m.Key == key }) }
	for _, p := range pv.w.Participants { // the answer of a removed participant is still stored
		if m, ok := pv.match(dir, who, p.Owner); ok && !listed(m.Key) {
			all = append(all, m)
		}
	}
	for _, r := range pv.w.Recipients {
		if key := pv.w.Tracker().PersonKey(r); key != "" && !listed(key) && who.In(contactOf(dir, r)) {
			all = append(all, Match{Key: key, IDs: []string{pv.w.Signer().Pseudonym(key)}})
		}
	}
	return all
}

// match reports whether a person is, or works for, the supplier with the given owner.
func (pv Privacy) match(dir Directory, who *event.DataSubject, owner facts.Owner) (m Match, found bool) {
	m.Key = owner.String()
	add := func(contact string, inUse bool) {
		sameKind := strings.Contains(contact, "@") == strings.Contains(who.Name, "@") &&
			address.ResemblesPhone(contact) == address.ResemblesPhone(who.Name)
		if who.In(contact) {
			found = true
		} else if inUse && sameKind && contact != "" {
			m.Colleagues = append(m.Colleagues, contact)
		}
	}
	for _, r := range pv.w.Recipients {
		if r.Personal && owner.Includes(r.Owner) {
			add(contactOf(dir, r), len(r.Delivered) > 0) // a mistyped address is no colleague
		}
	}
	for _, p := range pv.w.Participants.RolesEver(m.Key) {
		for _, method := range dir.Methods(pv.w, p) {
			add(method.Contact, method.Kind != tracking.KindSystem)
		}
		m.IDs, found = append(m.IDs, p.ID), found || who.In(p.Phone) || who.In(p.Name)
	}
	return m, found
}

// Forget removes a person's name, number and answers, revokes their links, and returns what it has removed. The supplier
// remains a participant. Call it before [Privacy.Scrub], which removes the addresses that identify the person.
func (pv Privacy) Forget(dir Directory, who *event.DataSubject) []Mention {
	s := scrubber{wedding: facts.PublicID(pv.w.ID)}
	for _, m := range pv.Matches(dir, who) {
		before, alone, revoked := len(s.found), len(m.Colleagues) == 0, []uint64{0}
		for _, p := range pv.w.Participants.RolesEver(m.Key) {
			if p.Name != "" && s.note("name", p.Name) {
				p.Name = ""
			}
			if p.Phone != "" && alone && s.note("phone", p.Phone) {
				p.Phone = ""
			}
		}
		theirAnswer := func(a *answers.Answer) bool { return a != nil && m.Gave(a.By) && s.noteAnswer(a) }
		if p := pv.w.People[m.Key]; p != nil && theirAnswer(p.Answer) {
			*p = answers.Person{Revoked: p.Revoked}
		}
		theirs := func(r *answers.Remark) bool {
			wrote := r != nil && r.Person == m.Key && m.Gave(r.By)
			return wrote && s.note("remark", r.Text)
		}
		pv.w.Remarks = slices.DeleteFunc(pv.w.Remarks, theirs)
		pv.w.Notices = slices.DeleteFunc(pv.w.Notices, func(n messaging.Notice) bool {
			return theirs(n.Remark) || n.Person == m.Key && theirAnswer(n.Answer)
		})
		pv.w.Recipients = slices.DeleteFunc(pv.w.Recipients, func(r *tracking.Recipient) bool {
			if pv.w.Tracker().PersonKey(r) != m.Key || !who.In(contactOf(dir, r)) {
				return false
			}
			revoked = append(revoked, answers.MailboxTag(r.To))
			if !r.DeliveredAt.IsZero() && len(pv.w.Secrets) > 0 {
				s.note("link", "last sent at "+r.DeliveredAt.UTC().Format(time.RFC3339))
			}
			return s.note("recipient", contactOf(dir, r))
		})
		if alone {
			revoked = []uint64{answers.EveryMailbox}
		}
		if !slices.ContainsFunc(pv.w.Participants, func(p *team.Participant) bool { return p.PersonKey() == m.Key }) {
			delete(pv.w.People, m.Key) // the links have ended with the recipient
		} else if len(s.found) > before {
			pv.w.People.RevokeLinks(m.Key, revoked...)
		}
	}
	return s.found
}
