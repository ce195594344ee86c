package answers

import (
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// A change is minor for a person if it names others who must confirm it, or if it does not say and the settings list its fact. The
// person then gets no message for it, and the answer still counts.

// Audience returns the people with the given rows, for a change that only they must confirm. It returns an error if a row is not a
// person's.
func (bk *Book) Audience(rows []string) (*event.Audience, error) {
	audience := &event.Audience{}
	for _, id := range rows {
		key := bk.Tracker.PersonOfRow(id)
		if key == "" {
			return nil, fmt.Errorf("%.80q does not work on this wedding; use the id of a participant, or of a person among its recipients", id)
		}
		audience.People = collect.AppendNew(audience.People, facts.Hash(key))
	}
	return audience, nil
}

// namesPerson reports whether a statement names a person among those who must confirm it.
func namesPerson(s *facts.Statement, key string) bool {
	return s.Confirm != nil && slices.Contains(s.Confirm.People, facts.Hash(key))
}

// Minor reports whether only changes that are minor for a person lie between a known value and the current one. known is in the form
// of tracking.Recipient.Delivered, and empty if there is no value. Ask only about a value that differs.
func (bk *Book) Minor(key, name, known string) bool {
	p := bk.People.Get(key)
	if p == nil || p.Spared[name] == nil {
		return false
	}
	if name == facts.Couple && known == "" { // every message shows the name, but not all of them record it
		return p.Spared[name].endsAt(name, bk.Snapshot.ValueFor(key, name))
	}
	return p.Spared[name].covers(name, known, bk.Snapshot.ValueFor(key, name))
}

// MajorChanges returns the facts that have changed since an earlier brief, except those whose changes were minor for the person.
func (bk *Book) MajorChanges(b *brief.Brief, earlier map[string]facts.DeliveredValue) []string {
	return collect.Filter(b.ChangedSince(earlier), func(name string) bool { return !bk.Minor(b.Key, name, earlier[name].Value) })
}

// NeedsOnPage reports whether the person's page must show a fact that is usually only in messages: its last change was minor for the
// person, or has named the person to confirm it.
func (bk *Book) NeedsOnPage(b *brief.Brief, name string) bool {
	p, d := bk.People.Get(b.Key), facts.Declared(name)
	onlyTold := d.Confirm == "" && d.Label != nil
	if p == nil || !onlyTold || !bk.Snapshot.HasPolicy {
		return false
	}
	classified := p.Spared[name] != nil || slices.Contains(p.Named, name)
	if len(b.Roles) > 0 {
		return classified && bk.Filter.Passes(b.Roles, tracking.Address{}, name, "")
	}
	reaches := func(r *tracking.Recipient) bool {
		return bk.Filter.Passes([]*team.Participant{{}}, r.Address, name, "")
	}
	return classified && slices.ContainsFunc(bk.Tracker.RecipientsOf(b.Key), reaches)
}

// minorSince reports whether a fact has changed since a version, but only in ways that are minor for a person.
func (bk *Book) minorSince(key, name string, version uint64) bool {
	p := bk.People.Get(key)
	if p == nil || p.Spared[name] == nil || version >= bk.Snapshot.Version {
		return false
	}
	return p.Spared[name].Since <= version && p.Spared[name].endsAt(name, bk.Snapshot.ValueFor(key, name))
}
