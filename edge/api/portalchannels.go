package api

import (
	"context"
	"crypto/sha256"
	"encoding/base32"
	"errors"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/access"
)

// PortalStore holds the portal's data about owners. [PortalConfig].Calendars should implement it, as package
// portal does. Otherwise a new link does not affect the channels of earlier links.
type PortalStore interface {
	// Channels returns the channel patterns of an owner's newest link.
	Channels(ctx context.Context, owner map[string]string) ([]string, error)
	// SetChannels replaces these patterns, for the owner's sessions, links and calendar. If chargedTo is not
	// empty, a new owner counts toward that tenant's limit, and SetChannels may return an [*event.OwnerLimitError].
	SetChannels(ctx context.Context, owner map[string]string, patterns []string, chargedTo string) error
	// FindAccess is like [Calendars].Find, for calendar URLs, lists of channels and verification codes.
	FindAccess(ctx context.Context, who *event.DataSubject, remove bool, found func([]byte)) (count int, err error)
}

// replaceChannels makes a new link's channels the owner's only channels. It records them after it has changed
// the mappings, so that a retry after a failure still knows the old channels.
func (a *API) replaceChannels(ctx context.Context, link *access.Invitation) error {
	store, ok := a.cfg.Portal.Calendars.(PortalStore)
	if !ok {
		return nil
	}
	patterns, err := store.Channels(ctx, link.Owner)
	if err != nil {
		return err
	}
	old := &access.Invitation{Owner: link.Owner, Channels: patterns}
	if len(patterns) == 0 || slices.Equal(patterns, link.Patterns()) {
		chargedTo := ""
		if tenant := callerOf(ctx).Tenant(); len(patterns) == 0 && tenant != event.TenantOf(link.Owner) {
			chargedTo = tenant
		}
		// There is nothing to replace, so the link must work even if the log is full.
		if err := store.SetChannels(ctx, link.Owner, link.Patterns(), chargedTo); !errors.Is(err, journal.ErrFull) {
			return err
		}
		return nil
	}
	a.extendMappings(ctx, old, link)
	if err := a.withdrawMappings(ctx, old, link); err != nil {
		return err
	}
	if err := store.SetChannels(ctx, link.Owner, link.Patterns(), ""); err != nil {
		return err
	}
	return a.withdrawMappings(ctx, old, link) // an open session may have added one in the meantime
}

// guestMappings returns the mappings that deliver a guest's channels to the guest's integrations and to no
// others, regardless of who created them.
func (a *API) guestMappings(guest *access.Caller) []event.Mapping {
	return slices.DeleteFunc(a.cfg.Mappings.Mappings(), func(m event.Mapping) bool {
		own := false
		for _, t := range m.Targets {
			e, exists := a.cfg.Integrations.Lookup(t.Integration)
			if t.Category != "" || exists && !guest.Manages(e.Integration.Owner, e.Integration.ChargedTo) {
				return true
			}
			own = own || exists
		}
		return !own || !guest.Covers(m.Pattern, nil)
	})
}

// withdrawMappings deletes the guest's mappings for the channels that the new link no longer covers.
func (a *API) withdrawMappings(ctx context.Context, old, link *access.Invitation) error {
	guest := link.Caller()
	for _, m := range a.guestMappings(old.Caller()) {
		if guest.Covers(m.Pattern, nil) {
			continue
		}
		err := a.cfg.Mappings.DeleteMapping(ctx, m.ID)
		if errors.Is(err, registry.ErrNotFound) {
			continue
		}
		a.audit(ctx, link.Owner, "mapping.delete", m.ID, "the newest portal link does not include "+m.Pattern, err)
		if err != nil {
			return err
		}
	}
	return nil
}

// extendMappings maps the new link's channels to each integration that receives all of the old channels, as
// those set up in the portal do. A failure is logged and audited, but must not prevent a withdrawal.
func (a *API) extendMappings(ctx context.Context, old, link *access.Invitation) {
	byIntegration := map[string][]event.Mapping{}
	for _, m := range a.guestMappings(old.Caller()) {
		if likePortals(&m) {
			byIntegration[m.Targets[0].Integration] = append(byIntegration[m.Targets[0].Integration], m)
		}
	}
	current := a.guestMappings(link.Caller())
	for id, mappings := range byIntegration {
		if slices.ContainsFunc(old.Channels, func(pattern string) bool { return !mapsTo(mappings, pattern, id) }) {
			continue
		}
		for _, pattern := range link.Patterns() {
			if mapsTo(current, pattern, id) {
				continue
			}
			sum := sha256.Sum256([]byte(id + " " + pattern)) // concurrent links create the same mapping
			m := mappings[0]
			m.ID, m.Pattern, m.Revision = mappingIDs+strings.ToLower(base32.StdEncoding.EncodeToString(sum[:10])), pattern, 0
			_, err := a.cfg.Mappings.PutMapping(ctx, m)
			a.audit(ctx, link.Owner, "mapping.put", m.ID, "the newest portal link includes "+pattern, err)
			if err != nil {
				a.cfg.Logger.Warn().Err(err).Str("integration", id).Msg("could not map a channel of a new portal link to the owner's integration")
			}
		}
	}
}

// likePortals reports whether a mapping has the form of those that the portal creates.
func likePortals(m *event.Mapping) bool {
	return strings.HasPrefix(m.ID, mappingIDs) && len(m.Targets) == 1 && m.Name == "" && m.When == "" && len(m.Fields) == 0
}

// mapsTo reports whether one of the mappings has the given pattern and target.
func mapsTo(mappings []event.Mapping, pattern, integration string) bool {
	return slices.ContainsFunc(mappings, func(m event.Mapping) bool {
		return m.Pattern == pattern && slices.ContainsFunc(m.Targets, func(t event.Target) bool { return t.Integration == integration })
	})
}
