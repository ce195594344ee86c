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

// TimeZone implements wedding.Policy.
func (s *Service) TimeZone(agency string) string { return s.Registry.Settings.Of(agency).TimeZone }

// HasCalendar reports whether the participant with a key may have a connected calendar.
func (s *Service) HasCalendar(person string) bool {
	variable, _, _ := strings.Cut(person, ",")
	return s.Registry.HasCalendar(variable)
}

// Passes implements wedding.Policy.
func (s *Service) Passes(w *wedding.Wedding, p *team.Participant, to tracking.Address, a facts.Announcement) bool {
	_, ev := s.MatchFor(w, p, to, a)
	return ev != nil
}

// Rewrites reports whether the mapping that passes an announcement sets a field of the payload.
func (s *Service) Rewrites(w *wedding.Wedding, p *team.Participant, to tracking.Address, a facts.Announcement, field string) bool {
	match, _ := s.MatchFor(w, p, to, a)
	if !match.Transforms() {
		return false
	}
	mapping, _ := s.Registry.Mapping(match.Mapping) // a deleted one has no fields
	return mapping.Fields[field] != ""
}

// MatchFor returns the match through which an announcement would reach a participant at an address, or at any address if
// to is zero. It also returns the event that was matched, or nil if there is no such match.
func (s *Service) MatchFor(w *wedding.Wedding, p *team.Participant, to tracking.Address, a facts.Announcement) (registry.Match, *event.Event) {
	now := s.Now().UTC()
	for _, channel := range slices.Concat(p.ChannelsOrDefault(), w.Channels) {
		ev := &event.Event{
			V: event.Version, Channel: channel, Type: a.Type, Payload: a.Payload, OccurredAt: now, AcceptedAt: now,
			Source: "api", WeddingID: cmp.Or(a.Wedding, facts.PublicID(w.ID)), Undated: a.Undated,
		}
		for _, match := range s.Registry.Resolve(ev) {
			reached := s.Addresses(&event.Delivery{Integration: match.Entry.Integration.ID, Recipient: match.Recipient})
			theirs := to == tracking.Address{} && p.Owner.Includes(s.personOf(match, p.Owner, !slices.Contains(w.Channels, channel)))
			if (theirs || slices.Contains(reached, to)) && s.Router.PassOver(match, ev) == "" {
				return match, ev
			}
		}
	}
	return registry.Match{}, nil
}

// IsReachable reports whether a participant has a contact method on their own channels.
func (s *Service) IsReachable(p *team.Participant) bool {
	return len(s.Directory().Methods(&wedding.Wedding{}, p)) > 0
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

// LinkPrefix returns the URL of the page for confirming without its token, or "" if it is unknown.
func (s *Service) LinkPrefix() string {
	if url := s.Registry.Settings.Installation().URL; url != "" {
		return url + "/c/"
	}
	return *cmp.Or(s.linkPrefix.Load(), new(""))
}

// MinorFacts returns the facts whose changes are minor by default in the weddings of an agency, or of none.
func (s *Service) MinorFacts(agency string) []string {
	return s.Registry.Settings.Of(agency).MinorFacts
}

// BesideEarlierRelease reports whether a node of an earlier release is running.
func (s *Service) BesideEarlierRelease() bool {
	return s.Registry.Upgrade().Require(upgrade.Current, "") != nil
}
