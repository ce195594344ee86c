package keeper

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster/upgrade"
)

// Policy implements wedding.Policy with the registry.
type Policy struct{ s *Service }

// Policy returns what the installation wants participants to be told.
func (s *Service) Policy() Policy { return Policy{s} }

// TimeZone implements wedding.Policy.
func (pl Policy) TimeZone(agency string) string { return pl.s.Registry.Settings.Of(agency).TimeZone }

// HasCalendar implements wedding.Policy.
func (pl Policy) HasCalendar(person string) bool {
	variable, _, _ := strings.Cut(person, ",")
	return pl.s.Registry.HasCalendar(variable)
}

// Passes implements wedding.Policy.
func (pl Policy) Passes(w *wedding.Wedding, p *team.Participant, to tracking.Address, a facts.Announcement) bool {
	_, ev := pl.MatchFor(w, p, to, a)
	return ev != nil
}

// Rewrites implements wedding.Policy.
func (pl Policy) Rewrites(w *wedding.Wedding, p *team.Participant, to tracking.Address, a facts.Announcement, field string) bool {
	match, _ := pl.MatchFor(w, p, to, a)
	if !match.Transforms() {
		return false
	}
	mapping, _ := pl.s.Registry.Mapping(match.Mapping) // a deleted one has no fields
	return mapping.Fields[field] != ""
}

// MatchFor returns the match through which an announcement would reach a participant at an address, or at any address if
// to is zero. It also returns the event that was matched, or nil if there is no such match. The mappings' types and conditions
// do not apply to what a recipient is kept true about; see [tracking.Tracker.KeepsTrue].
func (pl Policy) MatchFor(w *wedding.Wedding, p *team.Participant, to tracking.Address, a facts.Announcement) (registry.Match, *event.Event) {
	if match, ev := pl.findMatch(w, p, to, a, pl.s.Registry.Resolve); ev != nil {
		return match, ev
	}
	tracker := w.Tracker()
	for _, r := range w.Recipients {
		meant := r.Address == to || to == tracking.Address{} && p.Owner.Includes(r.Owner)
		if !meant || !slices.ContainsFunc(a.Facts, func(name string) bool { return tracker.KeepsTrue(r, name) }) {
			continue
		}
		if match, ev := pl.findMatch(w, p, r.Address, a, pl.s.Registry.Following); ev != nil {
			return match, ev
		}
	}
	return registry.Match{}, nil
}

// findMatch is like MatchFor, among the matches that resolve returns.
func (pl Policy) findMatch(
	w *wedding.Wedding, p *team.Participant, to tracking.Address, a facts.Announcement, resolve func(*event.Event) []registry.Match,
) (registry.Match, *event.Event) {
	now := pl.s.Now().UTC()
	for _, channel := range slices.Concat(p.ChannelsOrDefault(), w.Channels) {
		ev := &event.Event{
			V: event.Version, Channel: channel, Type: a.Type, Payload: a.Payload, OccurredAt: now, AcceptedAt: now,
			Source: "api", WeddingID: cmp.Or(a.Wedding, facts.PublicID(w.ID)), Undated: a.Undated, Composed: true,
		}
		for _, match := range resolve(ev) {
			reached := pl.s.Addresses(&event.Delivery{Integration: match.Entry.Integration.ID, Recipient: match.Recipient})
			theirs := to == tracking.Address{} && p.Owner.Includes(pl.s.Router.OwnerReached(match, p.Owner, !slices.Contains(w.Channels, channel)))
			if (theirs || slices.Contains(reached, to)) && pl.s.Router.PassOver(match, ev) == "" {
				return match, ev
			}
		}
	}
	return registry.Match{}, nil
}

// IsReachable implements wedding.Policy.
func (pl Policy) IsReachable(p *team.Participant) bool {
	return len(pl.s.Directory().Methods(&wedding.Wedding{}, p)) > 0
}

// MinorFacts implements wedding.Policy.
func (pl Policy) MinorFacts(agency string) []string {
	return pl.s.Registry.Settings.Of(agency).MinorFacts
}

// ContactRole implements wedding.Policy.
func (pl Policy) ContactRole(person string) string {
	if c := pl.s.Registry.Contacts.Get(registry.ContactID(event.OwnerOfTenant(person))); c != nil {
		return c.Role
	}
	return ""
}

func (s *Service) isChat(integration string) bool {
	e, ok := s.Registry.Lookup(integration)
	return ok && e.Integration.Chat
}

// Reminds reports whether reminders are on for the weddings of an agency, or of none.
func (s *Service) Reminds(agency string) bool {
	if own := s.Registry.Settings.Stored(agency); agency != "" && own != nil && own.Settings.Reminders != nil {
		return *own.Settings.Reminders
	}
	return s.Reminders.Enabled || s.Registry.Settings.Installation().Reminds()
}

// factOwners returns the owners of facts in the weddings of an agency, or of none. The installation's MovedBy counts only if
// FactOwners names neither the start nor the status.
func (s *Service) factOwners(agency string) map[string]string {
	settings, owners := s.Registry.Settings.Of(agency), s.FactOwners
	if settings.FactOwners != nil {
		owners = settings.FactOwners
	}
	by := settings.MovedBy
	if by == "" || by == s.Registry.Settings.Installation().MovedBy && owners[facts.Start]+owners[facts.Status] != "" {
		return owners
	}
	owners = maps.Collect(maps.All(owners))
	owners[facts.Start], owners[facts.Status] = by, by
	if by == facts.Anyone {
		for _, name := range append(facts.VenueFacts(), facts.Place, facts.Capacity, facts.End) {
			owners[name] = cmp.Or(owners[name], by)
		}
	}
	return owners
}

// BesideEarlierRelease reports whether a node of an earlier release is running.
func (s *Service) BesideEarlierRelease() bool {
	return s.Registry.Upgrade().Require(upgrade.Current, "") != nil
}
