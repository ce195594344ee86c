package privacy

import (
	"context"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/sift"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// candidates are the stored weddings that may have data about a subject. Only the first use reads the whole store.
type candidates interface {
	Each(ctx context.Context, do func(key string, data []byte) error) error
	Scrub(ctx context.Context) error
}

// candidatesWith returns the weddings whose key or data passes a filter.
func (s *Service) candidatesWith(filter sift.Filter) candidates {
	return s.Journal.Weddings().Search(func(key string, data []byte) bool {
		return filter.Passes([]byte(key)) || keeper.IsPacked(data) || filter.Passes(data)
	})
}

// seekIDs extends a couple's candidates to the weddings that have some IDs or keys. It reports whether any of them is new.
func (s *Service) seekIDs(who *Subject, ids ...string) bool {
	known := len(who.sought)
	for _, id := range ids {
		who.sought = collect.AppendNew(who.sought, event.ParseWeddingName(id).ID)
	}
	if len(who.sought) == known {
		return false
	}
	who.candidates = s.candidatesWith(collect.Map(who.sought, sift.WeddingID))
	return true
}

// mostTerms is the size beyond which a filter costs more than decoding every wedding.
const mostTerms = 200

// ownerVar is one variable of an owner. An empty name stands for any.
type ownerVar struct{ name, id string }

// personFilter passes every wedding in which [wedding.Privacy.Matches] or [wedding.Privacy.Scrub] finds a person. Such a wedding
// need not have the address. It may only have an integration that sends there, or a participant whom that integration reaches.
func (s *Service) personFilter(who *Subject) sift.Filter {
	filter := sift.Filter(collect.Map(who.All, func(one *event.DataSubject) sift.Term { return sift.Address(one.Name) }))
	senders := collect.Filter(s.Registry.IntegrationsWith(filter.Passes), func(in event.Integration) bool {
		return filter.Passes([]byte(s.Weddings.AddressBook().ContactAt(&in, tracking.Address{})))
	})
	for _, in := range senders {
		filter = append(filter, sift.Field("integration", in.ID))
	}
	owners := map[ownerVar]bool{}
	for _, m := range s.Registry.Mappings() {
		for i := range m.Targets {
			for _, in := range s.sendersOf(&m.Targets[i], who, senders) {
				addOwners(owners, &in, m.Pattern)
			}
		}
	}
	if len(filter)+len(owners) > mostTerms {
		return sift.Filter{sift.Anything}
	}
	for v := range owners {
		filter = append(filter, sift.Field(v.name, v.id))
	}
	return filter
}

// sendersOf returns the integrations through which a target may send to a person. senders have the address in their settings.
func (s *Service) sendersOf(t *event.Target, who *Subject, senders []event.Integration) []event.Integration {
	if slices.ContainsFunc(t.Recipients, who.in) {
		if e, ok := s.Registry.Lookup(t.Integration); ok {
			return []event.Integration{e.Integration}
		}
		senders = s.Registry.Integrations()
	}
	return collect.Filter(senders, func(in event.Integration) bool { return in.ID == t.Integration || in.Category == t.Category })
}

// addOwners adds the variables of which a participant needs one to be reached through an integration and a pattern. It follows
// [keeper.Directory.Methods].
func addOwners(owners map[ownerVar]bool, in *event.Integration, pattern string) {
	principal := in.Principal()
	for name, id := range principal {
		owners[ownerVar{name, id}] = true
	}
	if len(principal) > 0 {
		return
	}
	for segment := range strings.SplitSeq(pattern, ":") {
		owners[ownerVar{id: segment}] = true
	}
}
