package mirror

import (
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// erasuresKnownFor is how far back [Reading.Erased] can see.
const erasuresKnownFor = 90 * 24 * time.Hour

// identifies reports whether a field says who someone is.
func identifies(name string) bool {
	return slices.Contains([]string{facts.Couple, coupleAddressesField, "name", "email", "mobile", "phone", "addresses"}, name)
}

// valueKey returns the key of a value in baseline.Erased. row and sum are checksums.
func (p *plan) valueKey(row, name, sum string) string { return p.sum(row + " " + name + " " + sum) }

func (p *plan) noteErased(rows map[string]rowState) {
	for row, state := range rows {
		for name, f := range state {
			p.next.Erased[p.valueKey(row, name, f.sum())] = identifies(name)
		}
	}
}

// followErasure notes the values that an erasure has taken since the last reading. A subject that has vanished counts as erased, unless it
// is known to have been merely deleted.
func (p *plan) followErasure(reading Reading) {
	if reading.Erased.After(p.base.Erasure) {
		p.erased, p.next.Erasure = true, reading.Erased
		p.noteErased(p.base.Former)
	}
	merelyDeleted := p.root() == weddingRow && reading.Erased.IsZero() && reading.At.Sub(p.base.At) < erasuresKnownFor
	if p.erased = p.erased || p.vanished() && !merelyDeleted; p.erased {
		p.noteErased(p.base.Rows)
	}
	if f := p.lastRead(weddingRow)[coupleAddressesField]; f.is(applied) && p.exists() && p.lacks(weddingRow) {
		if len(p.env.Contacts.OfCouple(contacts.Editor{}, p.wedding).Addresses) == 0 { // they can be erased without the wedding
			p.noteErased(map[string]rowState{p.sum(weddingRow.String()): {coupleAddressesField: f}})
		}
	}
	rowIsErased := p.rows[p.root()] != nil && p.withholds(p.root(), presence)
	p.next.Existed = p.base.Existed || p.vanished() || p.erased || rowIsErased
	if rowIsErased && p.isSomeoneElse() {
		p.startOver()
	}
}

// isSomeoneElse reports whether the product has given an erased subject's key to a new row with other names or, without names, another date.
func (p *plan) isSomeoneElse() bool {
	root := p.root()
	if p.lastRead(root) != nil && !p.deleted[root] {
		return false
	}
	row, named := p.rows[root], false
	for name, value := range row {
		if identifies(name) && len(spellings(value)) > 0 {
			if p.withholds(root, name) {
				return false
			}
			named = true
		}
	}
	return named || row.text(facts.Start) != "" && !p.withholds(root, facts.Start)
}

// startOver has all rows written for the key's new wedding, who may well have the same venue and suppliers.
func (p *plan) startOver() {
	p.erased, p.base.Existed, p.next.Existed = false, false, false
	maps.DeleteFunc(p.next.Erased, func(_ string, identifying bool) bool { return !identifying })
	for key, row := range p.rows {
		for name := range row {
			delete(p.next.Erased, p.currentKey(key, name))
		}
	}
	for key, row := range p.base.Rows {
		p.base.Rows[key] = row.as(owed)
	}
	clear(p.next.Told)
}

// currentSum returns the checksum of the product's value of a field.
func (p *plan) currentSum(key rowKey, name string) string {
	if name == presence {
		return p.sum(canonical(encode(true)))
	}
	return p.sum(canonical(p.rows[key][name]))
}

func (p *plan) currentKey(key rowKey, name string) string {
	return p.valueKey(p.sum(key.String()), name, p.currentSum(key, name))
}

// withholds reports whether the product's value of a field is one that has been erased.
func (p *plan) withholds(key rowKey, name string) bool {
	if _, erased := p.next.Erased[p.currentKey(key, name)]; erased {
		return true
	}
	if key.kind != kindParticipant || !identifies(name) || !p.lostContact(key.id) {
		return false
	}
	sum := p.currentSum(key, name)
	return p.lastRead(key)[name] == fieldState(applied+sum) || p.base.Former[p.sum(key.String())][name].sum() == sum
}
