package keeper

import (
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/index"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Statement returns what an event says about its wedding, or nil if it is not about one.
func (s *Service) Statement(ev *event.Event) *facts.Statement {
	if ev.Source == event.SystemSource {
		return nil
	}
	owner, vars := s.Registry.Owners.Of(ev.Channel)
	var parsed *parsedEvent
	if hasCopies(ev) {
		parsed = s.parsed.lock(ev)
		defer parsed.mu.Unlock()
	}
	ids, names := parsed.namesOf(ev, vars)
	ids = slices.DeleteFunc(ids, func(id string) bool { return id != facts.PublicID(id) })
	names = slices.DeleteFunc(names, func(n event.WeddingName) bool { return n.ID != facts.PublicID(n.ID) })
	if len(ids) == 0 || len(names) == 0 {
		return nil
	}
	if owner == nil && vars[event.SharedVar] == "" {
		owner = s.attributor().participantOn(ev.Channel, names[0])
	}
	st := &facts.Statement{IDs: ids, Names: names, Source: ev.Source, Author: ev.Author, ChannelOwner: owner}
	if !s.attributor().attribute(st, ev, vars) {
		return nil
	}
	if couple := st.Author.Couple(); slices.Contains(ids, couple) {
		st.IDs = []string{couple}
	}
	if own := st.Author.Name(); own.IsNumber() && names[0] == (event.WeddingName{ID: own.ID}) {
		names[0] = own
	}
	agency := s.Index.AgencyOf(names[0].String())
	if agency != "" && st.Source == "api:"+event.AgencyVar+"="+agency {
		st.Source = "api"
	}
	return parsed.read(st, ev, s.factOwners(agency))
}

// attributor finds out who has made a statement, and whose channel it is on.
type attributor struct {
	registry   *registry.Registry
	index      *index.Index
	publishers func(channel string, at time.Time) []map[string]string // may be nil
}

func (s *Service) attributor() attributor {
	return attributor{registry: s.Registry, index: s.Index, publishers: s.Publishers}
}

// participantOn returns the owner of a channel such as supplier:jobs:42, if just one of its [event.OwnerSegments] is the ID of
// one of a wedding's suppliers. Otherwise it returns nil.
func (at attributor) participantOn(channel string, name event.WeddingName) map[string]string {
	if !strings.HasPrefix(channel, "supplier:") {
		return nil
	}
	e := at.index.Lookup(name.String())
	ids := slices.DeleteFunc(event.OwnerSegments(strings.Split(channel, ":")), func(id string) bool {
		return e == nil || !e.HasHad(facts.Owner{facts.SupplierVar: id})
	})
	if len(ids) != 1 {
		return nil
	}
	return map[string]string{facts.SupplierVar: ids[0]}
}

// attribute completes the source and the author of a statement. It returns false if the event must not state anything.
func (at attributor) attribute(st *facts.Statement, ev *event.Event, vars map[string]string) bool {
	integration, fromWebhook := strings.CutPrefix(ev.Source, event.WebhookSource)
	switch {
	case ev.Origin != nil:
		st.Source, st.Author = ev.Origin.Source, ev.Origin.Author
	case isProposal(ev): // its author was determined before it was moved
		if ev.Source == "api" && len(ev.Author) > 0 {
			st.Source += ":" + st.Author.String()
		}
	case strings.HasPrefix(ev.Source, event.IntegrationSource):
		return false // an owner's mapping may have rewritten it
	case fromWebhook:
		at.attributeToSystem(st, integration, ev.Channel)
	case strings.HasPrefix(ev.Source, "client:"):
		if ev.Author == nil { // its token names nobody
			st.Author = facts.Owner{event.AuthorChannel: ev.Channel}
		}
	case len(ev.Author) == 1 && ev.Author[event.AuthorChannel] != "", ev.Author == nil && vars != nil && ev.Wedding(nil) == "":
		st.Author = channelAuthor(ev, st.ChannelOwner, vars)
		if at.poses(ev, st.Author) {
			st.Author = facts.Owner{event.AuthorChannel: ev.Channel}
		}
		if ev.Source == "api" && ev.Author != nil {
			st.Source += ":" + st.Author.String()
		}
	case ev.Source == "api":
		if ev.Author == nil && ev.Seq > 0 {
			st.Author = at.earlierAuthor(ev)
		}
		if len(st.Author) > 0 {
			st.Source += ":" + st.Author.String()
		}
	}
	if len(st.Author) == 0 {
		st.Author = nil
	}
	return true
}

// attributeToSystem completes a statement from the webhook of an integration, unless that has been deleted.
func (at attributor) attributeToSystem(st *facts.Statement, integration, channel string) {
	entry, ok := at.registry.Lookup(integration)
	if !ok {
		return
	}
	in := &entry.Integration
	if st.Author == nil { // the edge sets no author if only a mapping finds the wedding
		st.Author = systemAuthor(in, channel, st.ChannelOwner)
	}
	st.FromVenue = in.Category == event.VenueManagement && in.ChargedTo == ""
}

// systemAuthor returns the owner for whom an integration's webhook speaks on a channel, or nil for the product. Without an
// owner, a system that can publish only on one supplier's channel is still that supplier's.
func systemAuthor(in *event.Integration, channel string, channelOwner facts.Owner) facts.Owner {
	switch {
	case len(in.Owner) > 0:
		return in.Principal()
	case in.Channel == channel && channelOwner != nil:
		return channelOwner
	case registry.LacksOwner(in):
		return facts.Owner{event.AuthorChannel: channel}
	}
	return nil
}

// poses reports whether an owner's key has published an event on a channel that an owner's mapping attributes to another author.
func (at attributor) poses(ev *event.Event, author facts.Owner) bool {
	byOwnersKey := ev.Source == "api" && ev.Sender != ""
	proven := ev.Sender == event.SenderOf(author) && author.Couple() == "" // a venue that adds a coupleId is the same sender as the couple
	return byOwnersKey && !proven && at.registry.Owners.CapturedByOwner(ev.Channel)
}

// channelAuthor returns the author of an event whose sender is known only to have access to its channel.
func channelAuthor(ev *event.Event, owner facts.Owner, vars map[string]string) facts.Owner {
	if owner != nil {
		return owner
	}
	if names := (&event.Event{Channel: ev.Channel}).WeddingNames(vars); len(names) > 0 {
		if n := names[len(names)-1]; n.Kind == event.WeddingID && n.IsNumber() {
			return facts.Owner{"weddingId": n.ID}
		}
		return facts.Owner{"coupleId": names[len(names)-1].ID}
	}
	return facts.Owner{event.AuthorChannel: ev.Channel}
}
