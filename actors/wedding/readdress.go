package wedding

import (
	"slices"
	"time"
)

// Readdress is like AskAgain, but the reminder goes to a given address. What was delivered to the wrong address no
// longer counts. wrong may be zero, and it equals right if the contact is in the integration's settings.
func (w *Wedding) Readdress(participant string, wrong, right Address, now time.Time) error {
	p := w.ParticipantByID(participant)
	switch {
	case p == nil:
		return ErrNotFound
	case w.Over(now):
		return ErrOver
	}
	key := p.PersonKey()
	if r := w.Peek(wrong); w.PersonKey(r) == key {
		w.distrust(key, r)
	}
	if !slices.ContainsFunc(w.Notices, func(n Notice) bool { return n.Kind == NoticeReminder && n.Person == key && n.To == right }) {
		w.restart(key, right, now)
	}
	return nil
}

// Follow sends the wedding to an address that was corrected in another of a person's weddings, unless it is there already. It
// does so even if she is not kept up to date. wrong is as for [Wedding.Readdress].
func (w *Wedding) Follow(owner Owner, wrong Address, right Method, now time.Time) {
	p := w.ParticipantOf(owner)
	if p == nil || w.policy == nil || w.Over(now) {
		return
	}
	key := p.PersonKey()
	// The wedding may have noticed the new address by itself.
	if r := w.Peek(wrong); w.PersonKey(r) == key && (wrong != right.Address || r.Contact != right.fingerprint()) {
		r.forgetValues()
		r.Contact = ""
	}
	if r := w.Peek(right.Address); len(r.Failures) > 0 {
		r.Failures, r.Updated = nil, ""
	}
	if person := w.People[key]; person != nil && person.Chase != nil {
		person.Chase.Failed = slices.DeleteFunc(person.Chase.Failed, func(a Address) bool { return a == right.Address })
	}
	w.request(key, right, now)
}

// FormerAddress returns an address to which an integration has delivered the wedding for a participant, and which is no
// longer hers. The result is zero if there is none, or if p is nil.
func (w *Wedding) FormerAddress(dir Directory, p *Participant, integration string) Address {
	if p == nil {
		return Address{}
	}
	methods := w.methodsOf(dir, w.ParticipantsOf(p.PersonKey()))
	for _, r := range w.recipientsOf(p.PersonKey()) {
		if r.Integration == integration && w.outOfUse(r, methods) {
			return r.Address
		}
	}
	return Address{}
}

// outOfUse reports whether a recipient has received the wedding at an address that none of some methods leads to.
func (w *Wedding) outOfUse(r *Recipient, methods []Method) bool {
	return len(r.Holds) > 0 && !slices.ContainsFunc(methods, func(m Method) bool { return m.Address == r.Address && len(w.at(m).Holds) > 0 })
}

// distrustReplaced calls distrust for each of a person's addresses whose place a new one has taken.
func (w *Wedding) distrustReplaced(dir Directory, key string, methods []Method) {
	for _, r := range w.recipientsOf(key) {
		_, exists := dir.Describe(r.Address)
		if w.outOfUse(r, methods) && slices.ContainsFunc(methods, func(m Method) bool {
			isNew := m.Kind != KindSystem && len(w.at(m).Holds) == 0
			return isNew && (m.Integration == r.Integration || !exists)
		}) {
			w.distrust(key, r)
		}
	}
}

// distrust forgets what was sent to an address that may have been a stranger's. Its links stop working, and a yes that
// may have come from there must be given again.
func (w *Wedding) distrust(key string, r *Recipient) {
	if p := w.person(key); len(r.Holds) > 0 {
		p.Revoked = append(p.Revoked, MailboxTag(r.To))
		if p.Answer != nil && !p.Answer.Declined && p.Answer.Via != ViaPhone {
			p.Outdated = true
		}
	}
	r.forgetValues()
	r.Contact = ""
}
