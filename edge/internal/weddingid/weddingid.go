// Package weddingid refuses the IDs that could mean two weddings, and decides which wedding a key in a product's table or in a file means.
//
// A bare ID leads to the wedding that has it, or else to a couple's. A table says which kind its IDs are, so they get their explicit
// form if the bare one could lead to strangers. Otherwise they stay bare, because many products have one ID for a wedding and its couple.
package weddingid

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Check returns an *event.FieldError if an ID could mean another wedding than found, to which it leads. couples has the weddings
// of the couple with that ID, as far as the caller may know them.
func Check(name event.WeddingName, found *wedding.Entry, couples []*wedding.Entry) error {
	if name.Kind == event.WeddingID {
		return nil
	}
	asCouple := event.WeddingName{Kind: event.CoupleID, ID: name.ID}
	isCouples := found.Named(asCouple.String()) || found.Knows(asCouple)
	if isCouples && !slices.ContainsFunc(couples, func(e *wedding.Entry) bool { return e.Key == found.Key }) {
		couples = append(couples, found) // the index may be behind
	}
	var forms []string
	if !isCouples || found.Borrows(name.String()) {
		forms = append(forms, explicit(name.ID))
	}
	for _, e := range couples {
		if len(couples) == 1 || e.WeddingID == "" {
			forms = append(forms, asCouple.String())
		} else {
			forms = append(forms, explicit(e.WeddingID))
		}
	}
	if len(forms) < 2 {
		return nil
	}
	return Ambiguous(name.String(), forms...)
}

// Ambiguous returns the error for an ID that could mean any of several forms.
func Ambiguous(id string, forms ...string) error {
	return &event.FieldError{Reason: fmt.Sprintf("the id %q could mean more than one wedding; use %s", id, strings.Join(forms, " or "))}
}

// Of returns an ID that means a wedding and no other.
func Of(w *wedding.Wedding) string {
	name := w.Name()
	if name.Kind == event.BareID {
		return explicit(name.ID)
	}
	return name.String()
}

func explicit(weddingID string) string {
	return event.WeddingName{Kind: event.WeddingID, ID: weddingID}.String()
}

// OfWedding returns the ID to use for a wedding's key. found is where the key leads, and couple has the table's names, if any.
func OfWedding(key, couple string, found *wedding.Wedding) string {
	name := event.ParseWeddingName(key)
	if name.Kind != event.BareID {
		return key
	}
	own := explicit(key)
	if found.Named(own) {
		if found.Yielded || slices.Contains(found.Keys(), own) { // once it is deleted, the key leads to a couple
			return own
		}
		return key
	}
	numberedSeparately := name.IsNumber() && found.WeddingID != ""
	if numberedSeparately || !found.Named(key) || areStrangers(couple, found) {
		return own
	}
	return key
}

// OfCouple returns the ID to use for a couple's key. found is where the key leads, and couple has the table's names, if any.
func OfCouple(key, couple string, found *wedding.Wedding, lookup func(id string) *wedding.Entry) string {
	own := event.WeddingName{Kind: event.CoupleID, ID: key}.String()
	switch {
	case event.ParseWeddingName(key).Kind != event.BareID:
		return key
	case found.Entry().Borrows(key):
		return own
	case found.Named(own):
		return key
	case len(found.CoupleIDs) > 0, lookup(own) != nil, areStrangers(couple, found):
		return own
	}
	return key
}

// areStrangers reports whether a couple and a wedding's couple each have a name that the other lacks.
func areStrangers(couple string, w *wedding.Wedding) bool {
	given, stored := NamesIn(couple), NamesIn(w.Entry().Couple)
	return !includesAll(given, stored) && !includesAll(stored, given)
}

func includesAll(names, wanted []string) bool {
	return !slices.ContainsFunc(wanted, func(name string) bool { return !slices.Contains(names, name) })
}

// NamesIn returns the words of a couple's names in order, so that "Ben and Ana" is the same as "Ana & Ben's Wedding".
func NamesIn(couple string) []string {
	words := slices.DeleteFunc(strings.FieldsFunc(facts.Fold(couple), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }), func(word string) bool {
		return slices.Contains([]string{"and", "und", "et", "y", "e", "en", "s", "wedding", "hochzeit", "mariage", "boda", "matrimonio"}, word)
	})
	slices.Sort(words)
	return words
}
