package api

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
)

// A bare ID leads to the wedding that has it, or else to a couple's. A table says which kind its IDs are, so they get their explicit
// form if the bare one could lead to strangers. Otherwise they stay bare, because many products have one ID for a wedding and its couple.

// asWeddingID returns the ID to use for a wedding's key. found is where the key leads, and couple has the table's names, if any.
func asWeddingID(key, couple string, found *wedding.Wedding) string {
	name := event.ParseWeddingName(key)
	if name.Kind != event.BareID {
		return key
	}
	name.Kind = event.WeddingID
	explicit := name.String()
	if found.Named(explicit) {
		if found.Yielded || slices.Contains(found.Keys(), explicit) { // once it is deleted, the key leads to a couple
			return explicit
		}
		return key
	}
	numberedSeparately := name.IsNumber() && found.WeddingID != ""
	if numberedSeparately || !found.Named(key) || areStrangers(couple, found) {
		return explicit
	}
	return key
}

// asCoupleID returns the ID to use for a couple's key. found is where the key leads, and couple has the table's names, if any.
func (a *API) asCoupleID(key, couple string, found *wedding.Wedding) string {
	explicit := event.WeddingName{Kind: event.CoupleID, ID: key}.String()
	if event.ParseWeddingName(key).Kind != event.BareID || found.Named(explicit) {
		return key
	}
	if len(found.CoupleIDs) > 0 || a.cfg.Weddings.Lookup(explicit) != nil || areStrangers(couple, found) {
		return explicit
	}
	return key
}

// areStrangers reports whether a couple and a wedding's couple each have a name that the other lacks.
func areStrangers(couple string, w *wedding.Wedding) bool {
	given, stored := namesIn(couple), namesIn(w.Entry().Couple)
	return !includesAll(given, stored) && !includesAll(stored, given)
}

func includesAll(names, wanted []string) bool {
	return !slices.ContainsFunc(wanted, func(name string) bool { return !slices.Contains(names, name) })
}

// resolveKey makes m.Wedding lead to the wedding with that key, and to no other.
func (m *mirror) resolveKey(ctx context.Context) error {
	found, _, err := m.api.readWedding(ctx, m.Wedding)
	if errors.Is(err, wedding.ErrNotFound) && m.mayFollowCouple() {
		if err := m.api.cfg.Weddings.AwaitEarlierEdits(ctx, wedding.New(m.Wedding)); err != nil {
			return err
		}
		found, _, err = m.api.readWedding(ctx, m.Wedding)
	}
	switch {
	case errors.Is(err, wedding.ErrNotFound):
		return nil
	case err != nil:
		return err
	}
	m.Wedding = asWeddingID(m.Wedding, m.coupleNames(), found)
	return nil
}

// mayFollowCouple reports whether an event that has not been routed yet may give the key to a couple. A first load does not wait for one.
func (m *mirror) mayFollowCouple() bool {
	return m.api.cfg.Weddings != nil && !m.Quiet && event.ParseWeddingName(m.Wedding).IsNumber()
}

// coupleNames returns the couple's names in the product's row, or "" if they are unknown or an update changes them.
func (m *mirror) coupleNames() string {
	switch n := m.only(setWedding); {
	case n == nil:
		return ""
	case len(n.unchanged) > 0:
		return plainValue(n.unchanged[wedding.FactCouple])
	default:
		return plainValue(n.fields[wedding.FactCouple])
	}
}

// resolveRow replaces a row's ID with the one that the file means by it.
func (im *importer) resolveRow(ctx context.Context, r *ImportedRow) error {
	if err := im.resolveWedding(ctx, &r.ID, itsOwn); err != nil || r.kind == event.BareID {
		return err
	}
	switch found, _, err := im.readWedding(ctx, r.ID); {
	case errors.Is(err, wedding.ErrNotFound):
		return nil
	case err != nil:
		return err
	case r.kind == event.WeddingID:
		r.ID = asWeddingID(r.ID, r.Couple, found)
	default:
		r.ID = im.asCoupleID(r.ID, r.Couple, found)
	}
	return im.resolveWedding(ctx, &r.ID, itsOwn) // an agency creates weddings under its own IDs
}

// kindOf returns the kind of an ID in the file, according to the title of its column.
func (im *importer) kindOf(id string) event.IDKind {
	at := slices.IndexFunc(im.report.Columns, func(c ImportColumn) bool { return c.Field == "id" })
	if at < 0 || id == "" || im.IDFrom != "" {
		return event.BareID
	}
	title := wedding.Fold(im.report.Columns[at].Title)
	mentions := func(words ...string) bool {
		return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(title, word) })
	}
	switch {
	case mentions("client", "couple", "customer", "kunde", "paar", "klant"):
		return event.CoupleID
	case mentions("wedding", "hochzeit", "mariage", "boda", "matrimonio"):
		return event.WeddingID
	}
	return event.BareID
}
