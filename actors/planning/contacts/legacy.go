package contacts

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
)

// adoptedKey exists in the config bucket once Adopt has completed.
const adoptedKey = "contacts-adopted"

// Adopt creates the contacts for what the portal and "Correct address" of earlier releases have stored. It changes no
// integration or mapping. Every node calls it when it starts, so the last node of a rolling upgrade finds what the
// earlier release stored meanwhile. It returns the number of owners whose contacts it has changed.
func (s *Service) Adopt(ctx context.Context, config *buckets.Bucket) (adopted int, err error) {
	_, err = config.Get(ctx, adoptedKey)
	first := errors.Is(err, journal.ErrNotFound)
	if err != nil && !first {
		return 0, err
	}
	mappings := map[string][]event.Mapping{} // by their only target
	for _, m := range s.registry.Contacts.UnlinkedMappings() {
		if strings.HasPrefix(m.ID, mappingIDs) {
			mappings[m.Targets[0].Integration] = append(mappings[m.Targets[0].Integration], m)
		}
	}
	var latest map[string]string
	var failed error
	for id := range mappings {
		e, ok := s.registry.Lookup(id)
		if !ok || !generated(&e.Integration) {
			continue
		}
		if !first && !isAddress(&e.Integration) {
			continue
		}
		if latest == nil {
			if latest, err = s.latestWeddings(ctx); err != nil {
				return 0, err
			}
		}
		owner, was := e.Integration.Owner, s.registry.Contacts.Get(registry.ContactID(e.Integration.Owner))
		failed = errors.Join(failed, s.update(ctx, Editor{}, owner, func(tx *transaction) error {
			for i := range tx.known { // all at once, so that they keep their order
				tx.adopt(&tx.known[i], mappings[tx.known[i].ID], first)
			}
			if id := latest[event.TenantOf(owner)]; id != "" && tx.before == nil {
				if w, err := s.weddings.Get(ctx, id); err == nil && w.Participants.ParticipantOf(owner) != nil { // the name is optional
					tx.after.Name, tx.after.Role = w.Participants.ParticipantOf(owner).Name, w.Participants.ParticipantOf(owner).Role
				}
			}
			return nil
		}))
		if s.registry.Contacts.Get(registry.ContactID(owner)) != was {
			adopted++
		}
		if ctx.Err() != nil {
			break
		}
	}
	if failed == nil && first {
		_, failed = config.Put(ctx, adoptedKey, []byte(`{"v":1}`))
	}
	return adopted, failed
}

// latestWeddings returns the ID of each participant's latest wedding, by owner.
func (s *Service) latestWeddings(ctx context.Context) (map[string]string, error) {
	entries, err := s.weddings.Find(ctx, wedding.Query{})
	latest := map[string]string{}
	for _, e := range entries {
		for _, owner := range e.Owners {
			latest[owner] = e.ID
		}
	}
	return latest, err
}

// generated reports whether an earlier release's portal or "Correct address" may have created an integration.
func generated(in *event.Integration) bool {
	if !strings.HasPrefix(in.ID, integrationIDs) || len(in.Owner) == 0 {
		return false
	}
	return in.Name == "" || !isAddress(in)
}

// adopt links an integration and those of its mappings that no admin has written.
//
// This is the only place that infers an origin, because earlier releases recorded none. Derived IDs are certain.
// Otherwise a mapping must have the form that the portal gave it, and an owner must have stored it. The first two
// releases did not record that either, so on the first start such a mapping counts unless its integration shows
// that an admin has set it up, or has mappings that are known to be the portal's.
func (tx *transaction) adopt(in *event.Integration, mappings []event.Mapping, first bool) {
	if !generated(in) {
		return
	}
	mappings = slices.DeleteFunc(slices.Clone(mappings), func(m event.Mapping) bool {
		t := &m.Targets[0]
		edited := m.Name != "" || m.When != "" || len(m.Fields)+len(t.Recipients)+len(t.Types) > 0
		return m.ID != mappingID(in.ID, m.Pattern) && (!strings.HasPrefix(m.ID, mappingIDs) || edited)
	})
	uncertain := func(m event.Mapping) bool { return m.ChargedTo == "" && m.ID != mappingID(in.ID, m.Pattern) }
	certain := slices.DeleteFunc(slices.Clone(mappings), uncertain)
	hasMappings := len(certain) > 0 || len(linkOf(tx.after, in.ID).Mappings) > 0
	if !first || in.Name != "" || hasMappings {
		mappings = certain
	} else if isAddress(in) {
		mappings = slices.DeleteFunc(mappings, func(m event.Mapping) bool { return len(m.Types) == 0 }) // the portal required a choice
	}
	derived := isAddress(in) && slices.Contains(tx.integrationIDsAt(in.Account), in.ID)
	if len(mappings) == 0 && !derived {
		return
	}
	link := tx.link(in.ID)
	for _, m := range mappings {
		link.Mappings = collect.AppendNew(link.Mappings, m.ID)
	}
	if link.Own || !isAddress(in) {
		return
	}
	link.Own, link.Verified = true, !derived
	if tx.before == nil && tx.isFirst(in.ID) && len(mappings) > 0 {
		tx.after.Language, tx.after.TimeZone = strings.ReplaceAll(setting(in, settingLanguage), "_", "-"), setting(in, settingZone)
		tx.follow(preferencesOf(&mappings[0]))
	}
}

// Adopt creates the contacts for the addresses that earlier releases have stored.
func (u *Upkeep) Adopt(ctx context.Context) {
	for {
		adopted, err := u.Contacts.Adopt(ctx, u.ConfigBucket().Patient())
		if adopted > 0 {
			u.Log.Info().Int("contacts", adopted).Msg("adopted contacts from an earlier release")
		}
		if err == nil || ctx.Err() != nil || errors.Is(err, journal.ErrClosed) {
			return
		}
		u.Log.Warn().Err(err).Msg("cannot adopt all contacts from an earlier release; they still get their messages; retrying")
		if !backoff.Sleep(ctx, adoptRetry) {
			return
		}
	}
}

// mapAdopted maps the addresses that an earlier release had stored when its creation of the contact was interrupted.
func (tx *transaction) mapAdopted(p *addressChange) {
	w := p.after.preferences()
	for _, a := range p.before.Addresses {
		if a.Unreachable == messaging.ReasonNoMapping {
			model := event.Mapping{Targets: []event.Target{w.target(a.Integration)}, ChargedTo: tx.by.tenant()}
			tx.addMissing(tx.integration(a.Integration), model, p.channels)
		}
	}
}
