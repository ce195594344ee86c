package tracking

import (
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/team"
)

// AssumeKnown notes a person's current brief at each of the person's addresses, although nothing was sent.
func (tr *Tracker) AssumeKnown(key string, methods []Method) {
	b := tr.Snapshot.Brief(key)
	for _, m := range methods {
		if m.Kind == KindSystem {
			continue
		}
		r := tr.Recipients.Ensure(m.Address)
		*r = *tr.Recipients.RecipientAt(b.Roles, m)
		r.Delivered = maps.Clone(b.Facts)
		r.Contact = Fingerprint(&m)
	}
}

// AsLoaded reports whether the wedding has not changed since a load that included the participant.
func (tr *Tracker) AsLoaded(p *team.Participant) bool {
	return !p.Loaded.IsZero() && !tr.Snapshot.Changed.After(p.Loaded)
}

// CompleteLoad assumes that a person knows the wedding, if the person's first addresses were loaded after it and it has not changed since.
func (tr *Tracker) CompleteLoad(roles []*team.Participant, methods []Method) {
	if key := team.KeyOf(roles); slices.ContainsFunc(roles, tr.AsLoaded) && tr.IsNewcomer(key) {
		tr.AssumeKnown(key, methods)
	}
}

// ForgetAssumed makes a newcomer of a person who is only assumed to know the wedding.
func (tr *Tracker) ForgetAssumed(key string) {
	roles := tr.Team.ParticipantsOf(key)
	loaded := slices.ContainsFunc(roles, func(p *team.Participant) bool { return !p.Loaded.IsZero() })
	if !loaded || tr.WrittenTo(key) {
		return
	}
	for _, p := range roles {
		p.Loaded = time.Time{}
	}
	for _, r := range tr.RecipientsOf(key) {
		ForgetValues(r)
	}
}
