package importer

import (
	"context"
	"errors"
	"slices"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/internal/visible"
	"github.com/wedsync/wedsync/edge/internal/weddingid"
)

// uidCell names the checksum of the UID of the calendar entry that a wedding was last imported from.
const uidCell = "calendar uid"

// recognizeEntries gives each calendar entry the ID of the wedding that was imported from its UID, whatever its title and date are now.
func (im *importer) recognizeEntries(ctx context.Context) error {
	rows := map[string]*ImportedRow{}
	for _, r := range im.report.Weddings {
		if r.uid != "" && r.ID == "" {
			rows[checksum(r.uid)] = r
		}
	}
	if len(rows) == 0 {
		return nil
	}
	entries, err := visible.Entries(ctx, im.Weddings, wedding.Query{}, false)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		w, _, err := visible.FindWedding(ctx, im.Weddings, entry.ID)
		if errors.Is(err, facts.ErrNotFound) { // it has just been erased
			continue
		}
		if err != nil {
			return err
		}
		if r := rows[w.Imported[uidCell]]; r != nil {
			r.ID = w.ID
			if !slices.ContainsFunc(weddingid.NamesIn(entry.Couple), func(name string) bool { return slices.Contains(weddingid.NamesIn(r.Couple), name) }) {
				r.doubt("%.40q is the calendar entry from which %.40q was imported, so it is read as the same wedding", r.Couple, entry.Couple)
			}
		}
	}
	return nil
}

// noteUID stores a calendar entry's UID with the row's checksums.
func (r *ImportedRow) noteUID() {
	if r.uid != "" {
		r.imported[uidCell] = checksum(r.uid)
	}
}
