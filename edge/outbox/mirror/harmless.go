package mirror

import (
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// isHarmless reports whether a removal from a wedding sends no message and discards no work.
func (s *subject) isHarmless(r OutboxRemoval) bool {
	w := s.wedding
	if r.Kind == kindContact || len(w.Participants)+len(w.Records) > 0 {
		return false
	}
	deletes := r.Action == actionRemove && r.Kind == kindWedding // webhooks get no event for that
	hears := func(to *tracking.Recipient) bool { return to.Personal || !deletes }
	if slices.ContainsFunc(w.Recipients, hears) || len(s.env.Contacts.OfCouple(contacts.Editor{}, w).Addresses) > 0 {
		return false
	}
	return r.Action == actionCancel || !s.hasOwnWork()
}

// hasOwnWork reports whether the wedding may have anything that the product's tables have not given it.
func (s *subject) hasOwnWork() bool {
	for name, f := range s.wedding.Facts {
		value := f.Current().Value
		id, isItem := strings.CutPrefix(name, facts.ItemPrefix)
		switch {
		case value == "":
		case isItem:
			if s.lastRead(rowKey{kindItem, id}) == nil || len(f.Claims) > 1 {
				return true
			}
		case s.lastRead(weddingRow)[name].sum() != s.sum(canonical(encode(value))):
			return true
		}
	}
	return len(s.wedding.Draft.Values)+len(s.wedding.Remarks) > 0
}
