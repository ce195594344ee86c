package privacy

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Inventory lists the stored weddings that have data about a couple or a person.
type Inventory struct {
	// Items holds the data as JSON, with one item for each wedding that is more than an alias. They are ordered by key, so a wedding
	// precedes its private copies.
	Items [][]byte

	dir      wedding.Directory
	custody  Custody
	searched candidates
	subjects []*event.DataSubject
	keys     []string // of the couple's shared weddings
	theirs   []string // the stored weddings to erase; aliases come first, so that a wedding names them until it is gone
	intact   []string // the stored weddings to erase that an actor may have in memory
	others   []string // the stored weddings to scrub
}

// Search finds the data about a subject.
func (s *Service) Search(ctx context.Context, subject *Subject) (*Inventory, error) {
	inv := &Inventory{dir: s.Weddings.Directory(), custody: subject.Custody, subjects: subject.All}
	items := map[string][]byte{}
	var err error
	if who := subject.All[0]; who.Wedding != "" {
		if _, inv.keys, err = s.relatedIDs(ctx, subject, event.WeddingName{Kind: who.Kind, ID: who.Name}.String()); err != nil {
			return nil, err
		}
	}
	inv.searched = subject.candidates
	err = inv.searched.Each(ctx, func(id string, data []byte) error {
		subject.Searched[id] = true
		item := inv.add(id, data, s.Now())
		if item == nil {
			return nil
		}
		text, err := event.Encode(item)
		items[id] = text
		return err
	})
	for _, id := range slices.Sorted(maps.Keys(items)) {
		inv.Items = append(inv.Items, items[id])
	}
	return inv, err
}

// isAbout reports whether the wedding with a key is the couple's, or a private copy about them. w may be nil.
func (inv *Inventory) isAbout(key string, w *wedding.Wedding) bool {
	return slices.Contains(inv.keys, key) || key != facts.PublicID(key) && slices.ContainsFunc(inv.subjects, func(who *event.DataSubject) bool {
		n := event.ParseWeddingName(facts.PublicID(key))
		if w != nil && who.Kind != event.BareID && n.ID == who.Name {
			return w.Named(event.WeddingName{Kind: who.Kind, ID: n.ID}.String())
		}
		return who.Is(n)
	})
}

// add notes what to do with a wedding, and returns its item for an export, or nil.
func (inv *Inventory) add(id string, data []byte, now time.Time) any {
	w, err := keeper.Decode(data)
	inCustody, first := inv.custody.hasStoredWedding(id, w), inv.subjects[0]
	if first.Limited() && !inCustody {
		return nil
	}
	damaged, about := err != nil, inv.isAbout(id, w) || first.IsAgency() && inCustody
	named := slices.ContainsFunc(inv.subjects, func(who *event.DataSubject) bool {
		inID := who.Person != "" && !who.Limited() && who.In(id) // an agency must not erase the product's wedding this way
		inBytes := damaged && who.In(string(data))
		return inID || w.Private.Mentions(who) || inBytes
	})
	nothingToExport := damaged || w.AliasOf != ""
	switch {
	case (about || named) && nothingToExport:
		inv.theirs = slices.Insert(inv.theirs, 0, id)
		return nil
	case about || named:
		inv.theirs, inv.intact = append(inv.theirs, id), append(inv.intact, id)
		inv.custody.hideOthers(w)
		if first.IsAgency() {
			return exportToAgency(w)
		}
		if about || w.Private != nil {
			return export(w)
		}
		return map[string]string{"wedding": id}
	case damaged || w.AliasOf != "":
		return nil
	}
	var mentions []wedding.Mention
	for _, who := range inv.subjects {
		mentions = slices.Concat(mentions, w.Privacy().Forget(inv.dir, who), w.Privacy().Scrub(who, now))
	}
	if len(mentions) == 0 {
		return nil
	}
	inv.others = append(inv.others, id)
	return map[string]any{"mentions": mentions}
}

// Erase erases the subject's weddings and scrubs the others. Every node must already know of the erasure.
func (s *Service) Erase(ctx context.Context, inv *Inventory) error {
	for _, id := range inv.others {
		for _, who := range inv.subjects {
			if err := s.scrubWedding(ctx, id, who); err != nil {
				return err
			}
		}
	}
	// A private copy does not lead to the other IDs, so it goes before the wedding that does.
	isLast := func(id string) bool { return id == facts.PublicID(id) && slices.Contains(inv.intact, id) }
	last := collect.Filter(inv.theirs, isLast)
	for _, id := range append(slices.DeleteFunc(slices.Clone(inv.theirs), isLast), last...) {
		if err := s.eraseWedding(ctx, inv, id); err != nil {
			return err
		}
	}
	for _, who := range inv.subjects { // an index entry can exist without its wedding
		if e := s.Weddings.Index.Lookup(who.Wedding); e != nil && len(last) == 0 && inv.isAbout(e.Key, nil) {
			if err := s.Journal.Weddings().Erase(ctx, e.Key); err != nil {
				return err
			}
		}
	}
	return inv.searched.Scrub(ctx)
}

func (s *Service) scrubWedding(ctx context.Context, id string, who *event.DataSubject) error {
	if who.IsAgency() { // the wedding's actor may run on a release that does not know this subject
		_, err := s.Weddings.NewKeeper(id, 0).ProcessOne(ctx, keeper.Request{Command: &keeper.Scrub{Agency: who.Agency}})
		return err
	}
	_, err := s.Weddings.Do(ctx, id, &keeper.Scrub{Wedding: who.Wedding, Kind: who.Kind, Person: who.Person})
	return err
}

func (s *Service) eraseWedding(ctx context.Context, inv *Inventory, id string) error {
	if !slices.Contains(inv.intact, id) {
		return s.Journal.Weddings().Erase(ctx, id)
	}
	_, err := s.Weddings.Do(ctx, id, &keeper.Delete{Erase: true})
	return err
}
