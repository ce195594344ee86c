package weddings

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
)

// Notifies implements wedding.Policy.
func (s *Service) Notifies() bool { return s.Notify }

// HasCalendar reports whether the participant with a key may have a connected calendar.
func (s *Service) HasCalendar(person string) bool {
	variable, _, _ := strings.Cut(person, ",")
	return s.Registry.HasCalendar(variable)
}

// Passes implements wedding.Policy.
func (s *Service) Passes(w *wedding.Wedding, p *wedding.Participant, to wedding.Address, a wedding.Announcement) bool {
	_, ev := s.MatchFor(w, p, to, a)
	return ev != nil
}

// MatchFor returns the match through which an announcement would reach a participant at an address, or at any address if
// to is zero. It also returns the event that was matched, or nil if there is no such match.
func (s *Service) MatchFor(w *wedding.Wedding, p *wedding.Participant, to wedding.Address, a wedding.Announcement) (registry.Match, *event.Event) {
	now := s.Now().UTC()
	for _, channel := range slices.Concat(p.ChannelsOrDefault(), w.Channels) {
		ev := &event.Event{
			V: event.Version, Channel: channel, Type: a.Type, Payload: a.Payload, OccurredAt: now, AcceptedAt: now,
			Source: "api", WeddingID: wedding.PublicID(w.ID), Undated: a.Undated,
		}
		for _, match := range s.Registry.Resolve(ev) {
			reached := s.addresses(&event.Delivery{Integration: match.Entry.Integration.ID, Recipient: match.Recipient})
			theirs := to == wedding.Address{} && p.Owner.Includes(s.personOf(match, p.Owner, !slices.Contains(w.Channels, channel)))
			if (theirs || slices.Contains(reached, to)) && s.Router.PassOver(match, ev) == "" {
				return match, ev
			}
		}
	}
	return registry.Match{}, nil
}

// Reminds reports whether reminders are on.
func (s *Service) Reminds() bool { return s.Reminders.Enabled || s.Registry.Settings().Reminders }

// factOwners returns FactOwners, with the owner of the start and the status from the settings if it names neither.
func (s *Service) factOwners() map[string]string {
	by := s.Registry.Settings().MovedBy
	if by == "" || s.FactOwners[wedding.FactStart]+s.FactOwners[wedding.FactStatus] != "" {
		return s.FactOwners
	}
	owners := map[string]string{wedding.FactStart: by, wedding.FactStatus: by}
	maps.Copy(owners, s.FactOwners)
	return owners
}

// links returns the URL of the page for confirming without its token, or "" if it is unknown.
func (s *Service) links() string {
	if url := s.Registry.Settings().URL; url != "" {
		return url + "/c/"
	}
	return *cmp.Or(s.linkPrefix.Load(), new(""))
}

// LinkURL returns the URL with which links in messages begin, or "" if they have none.
func (c *Client) LinkURL() string { return strings.TrimSuffix(c.s.links(), "/c/") }
