package privacy

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/sift"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Subject is a couple, a person or an agency, with what the stored weddings add to the ID or the address. It is not safe for
// concurrent use.
type Subject struct {
	All     []*event.DataSubject // one for each ID of a couple, or for each spelling of an address
	Keys    []string             // of a couple's stored weddings
	Custody Custody
	// Searched has the keys of the weddings that [Service.Search] has decoded. No other wedding has data about the subject.
	Searched map[string]bool

	candidates candidates
	sought     []string // the IDs that a couple's candidates have

	matches map[string][]wedding.Match  // a person's, by each ID of the wedding
	names   map[string][]string         // by the same IDs, what the planner's events call the person
	sole    map[correspondent]time.Time // see soleAddresses
}

// Subject returns the subject for a wedding's ID or, if person is set, for an address. country applies to a number without a
// country code. With only an agency, the subject is that agency.
func (s *Service) Subject(ctx context.Context, agency, id, person, country string) (who *Subject, err error) {
	who = &Subject{Custody: s.CustodyOf(agency), Searched: map[string]bool{}, matches: map[string][]wedding.Match{}, names: map[string][]string{}}
	switch {
	case person != "":
		err = s.addPerson(ctx, who, person, country)
	case id == "" && agency != "":
		who.All = []*event.DataSubject{event.AgencySubject(agency)}
		who.candidates = s.candidatesWith(sift.Filter{sift.Text(agency)})
	default:
		err = s.addCouple(ctx, who, id)
	}
	if err != nil || agency == "" {
		return who, err
	}
	for _, one := range who.All {
		one.Agency = agency
	}
	who.sole = s.soleAddresses(who)
	return who, nil
}

// addPerson adds each spelling of an address, and the participants whom it reaches.
func (s *Service) addPerson(ctx context.Context, who *Subject, person, country string) error {
	spellings, err := address.Spellings(person, country)
	spellings = collect.AppendNew(spellings, s.otherAddresses(who.Custody, spellings)...)
	who.All = make([]*event.DataSubject, len(spellings))
	for i := 0; i < len(spellings) && err == nil; i++ {
		who.All[i], err = event.Person(spellings[i])
	}
	if err != nil {
		return &event.FieldError{Field: "person", Reason: err.Error()}
	}
	dir := s.Weddings.Directory()
	who.candidates = s.candidatesWith(s.personFilter(who))
	return who.candidates.Each(ctx, func(key string, data []byte) error {
		if w, err := keeper.Decode(data); err == nil && w.Private == nil && who.Custody.hasStoredWedding(key, w) { // Search handles a damaged wedding
			for _, one := range who.All {
				for _, m := range w.Privacy().Matches(dir, one) {
					who.addMatch(w, m, w.Rows(dir))
				}
			}
		}
		return nil
	})
}

// otherAddresses returns the other present and former addresses of the contacts that are one person's alone. It leaves
// out an address that another contact has too.
func (s *Service) otherAddresses(custody Custody, spellings []string) (all []string) {
	given := func(text string) bool {
		return slices.ContainsFunc(spellings, func(one string) bool { return address.Same(one, text) })
	}
	isAlone := func(own []string) bool {
		at := slices.IndexFunc(own, given)
		return at >= 0 && !slices.ContainsFunc(own, func(text string) bool {
			return !given(text) && address.ResemblesPhone(text) == address.ResemblesPhone(own[at]) // a colleague
		})
	}
	for c, own := range s.contactsWith(custody, spellings) {
		if isAlone(own) {
			all = slices.Concat(all, own, c.Replaced)
		}
	}
	all = slices.DeleteFunc(all, func(text string) bool { return given(text) || address.Key(text) == "" })
	shared := map[string]bool{}
	for _, own := range s.contactsWith(custody, all) {
		if isAlone(own) {
			continue
		}
		for _, text := range own {
			shared[address.Key(text)] = true
		}
	}
	return slices.DeleteFunc(all, func(text string) bool { return shared[address.Key(text)] })
}

// contactsWith returns all addresses of each contact that may have one of the given addresses.
func (s *Service) contactsWith(custody Custody, addresses []string) map[*registry.Contact][]string {
	filter := sift.Filter(collect.Map(addresses, func(text string) sift.Term { return sift.Address(address.Key(text)) }))
	passed := map[string]bool{}
	for _, in := range s.Registry.IntegrationsWith(filter.Passes) {
		passed[in.ID] = true
	}
	all := map[*registry.Contact][]string{}
	for _, c := range s.Registry.Contacts.All() {
		if !custody.HasOwner(c.Owner) || !slices.ContainsFunc(c.Links, func(link registry.ContactLink) bool { return passed[link.Integration] }) {
			continue
		}
		for _, link := range c.Links {
			if entry, ok := s.Registry.Lookup(link.Integration); ok {
				all[c] = append(all[c], s.Weddings.AddressBook().ContactAt(&entry.Integration, tracking.Address{}))
			}
		}
	}
	return all
}

func (who *Subject) addMatch(w *wedding.Wedding, m wedding.Match, rows []messaging.Row) {
	for _, id := range collect.AppendNew(w.Keys(), append([]string{w.ID}, w.Aliases...)...) {
		if !w.Named(id) {
			continue // the key is another wedding's ID
		}
		who.matches[id], who.names[id] = append(who.matches[id], m), collect.AppendNew(who.names[id], m.IDs...)
		for _, row := range rows {
			if row.Person == m.Key {
				who.names[id] = collect.AppendNew(who.names[id], row.Name)
			}
		}
		for _, participant := range m.IDs {
			if len(m.Colleagues) == 0 && participant != "" {
				who.All[0].AddAnswers(id + "/" + participant)
			}
		}
	}
}

// addCouple adds each ID of a wedding.
func (s *Service) addCouple(ctx context.Context, who *Subject, id string) error {
	ids, keys, err := s.relatedIDs(ctx, who, id)
	if err != nil {
		return err
	}
	asked := event.ParseWeddingName(id)
	if asked.Kind == event.BareID && ids[0] != id { // repeating the erasure of a wedding must not reach the other couple
		return &event.FieldError{Field: "id", Reason: fmt.Sprintf("%.80q has named both a wedding and another wedding's couple; use wedding:%[1]s or couple:%[1]s", id)}
	}
	who.Keys = keys
	for _, id := range ids {
		n := event.ParseWeddingName(id)
		if n.ID == asked.ID && asked.Kind != event.BareID {
			n = asked
		}
		if n.Kind, err = s.ownKind(ctx, n, keys); err != nil {
			return err
		}
		if n.Kind == event.BareID {
			id = n.ID
		}
		one, err := event.NewDataSubject(id, n.Kind, "")
		if err != nil {
			return &event.FieldError{Field: "id", Reason: err.Error()}
		}
		who.All = append(who.All, one)
	}
	return nil
}

// ownKind returns the kind in which an ID names the wedding with the given keys, if the other kind may be someone else's.
// That is so if another wedding has it, or if it is a number and the product or the caller tells the kinds apart.
func (s *Service) ownKind(ctx context.Context, n event.WeddingName, keys []string) (event.IDKind, error) {
	kind, own, distinct := n.Kind, 0, n.IsNumber() && n.Kind != event.BareID
	for _, k := range []event.IDKind{event.WeddingID, event.CoupleID} {
		at, err := s.Weddings.Resolve(ctx, event.WeddingName{Kind: k, ID: n.ID}.String())
		if _, damaged := errors.AsType[*keeper.UndecodableError](err); err != nil && !damaged {
			return "", err
		}
		if w := at.Found; w != nil && slices.Contains(keys, w.Key()) {
			hasBothKinds := w.WeddingID != "" && len(w.CoupleIDs) > 0
			kind = k
			own++
			distinct = distinct || n.IsNumber() && hasBothKinds
		} else if w != nil {
			distinct = true
		}
	}
	if own == 2 || !distinct {
		return event.BareID, nil
	}
	return kind, nil
}

// InNotice reports whether an event for the planner is about the subject, although it need not have the address or ID in
// a place that identifies it. InNotice remembers a person's former names, so call it in the order of the log.
func (who *Subject) InNotice(ev *event.Event) bool {
	if !strings.HasPrefix(ev.Channel, event.PlannerChannel) {
		return false
	}
	ofAllWeddings := ev.Type == event.WeddingPreflight && event.AgencyOfChannel(ev.Channel) == ""
	if !ofAllWeddings && !who.Custody.HasEvent(ev) {
		return false
	}
	if ev.Type == event.WeddingPreflight {
		var p readiness.PreflightPayload
		return event.Decode(ev.Payload, &p) == nil && slices.ContainsFunc(p.Problems, who.inLine)
	}
	var n event.PlannerNotice
	if event.Decode(ev.Payload, &n) != nil || who.matchOf(ev.WeddingID, &n) == nil {
		return false
	}
	who.names[ev.WeddingID] = collect.AppendNew(who.names[ev.WeddingID], n.Name)
	return true
}

// matchOf returns the subject's match that a notice is about, or nil.
func (who *Subject) matchOf(id string, n *event.PlannerNotice) *wedding.Match {
	for _, m := range who.matches[id] {
		sameParticipant := n.Participant != "" && slices.Contains(m.IDs, n.Participant)
		if sameParticipant || n.Name == m.Key || who.in(n.Name) {
			return &m
		}
	}
	return nil
}

func (who *Subject) in(text string) bool {
	return slices.ContainsFunc(who.All, func(one *event.DataSubject) bool { return one.Person != "" && one.In(text) })
}

// inLine reports whether a line of a preflight is about the subject. A conflict begins with its author's name.
func (who *Subject) inLine(line readiness.PreflightLine) bool {
	if !who.Custody.hasWedding(line.Wedding) {
		return false
	}
	isCouple := slices.ContainsFunc(who.All, func(one *event.DataSubject) bool { return one.Is(event.ParseWeddingName(line.Wedding)) })
	if isCouple || who.in(line.Subject) || who.in(line.Remedy) {
		return true
	}
	return slices.ContainsFunc(who.names[line.Wedding], func(name string) bool {
		return line.Subject == name || line.Kind == readiness.FindingConflict && strings.HasPrefix(line.Detail, name+" ")
	})
}

// InDigest reports whether a digest for the planner, whose events may have expired, has a person's name.
func (who *Subject) InDigest(d *event.Delivery) bool {
	if !who.Custody.HasDelivery(d) {
		return false
	}
	return len(d.Digest) > 1 && strings.HasPrefix(d.Channel, event.PlannerChannel) && slices.ContainsFunc(who.names[d.WeddingID], func(name string) bool {
		return name != "" && who.matchOf(d.WeddingID, &event.PlannerNotice{Participant: name}) == nil && bytes.Contains(d.Body, []byte(name))
	})
}

// Redact removes other people's comments and other weddings from an event for the planner, for an export.
func (who *Subject) Redact(ev *event.Event) {
	switch {
	case !strings.HasPrefix(ev.Channel, event.PlannerChannel), who.All[0].IsAgency():
	case ev.Type == event.WeddingPreflight:
		var p readiness.PreflightPayload
		_ = event.Decode(ev.Payload, &p) // what cannot be read is left out
		p.Problems = slices.DeleteFunc(p.Problems, func(line readiness.PreflightLine) bool { return !who.inLine(line) })
		for i, line := range p.Problems {
			if line.Kind == readiness.FindingDeclined || line.Kind == readiness.FindingReplied || line.Kind == readiness.FindingDoubleBooked {
				p.Problems[i].Detail = "" // it has a comment or another couple's name
			}
		}
		ev.Payload, _ = event.Encode(map[string]any{"problems": p.Problems}) // strings cannot fail
	default:
		var n event.PlannerNotice
		_ = event.Decode(ev.Payload, &n) // what cannot be read is left out
		if m := who.matchOf(ev.WeddingID, &n); (m == nil || !m.Gave(n.By)) && !who.in(n.By) {
			n.Comment, n.By = "", ""
		}
		ev.Payload, _ = event.Encode(n)
	}
}
