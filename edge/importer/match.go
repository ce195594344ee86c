package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/input/weddings"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/internal/weddingid"
	"github.com/wedsync/wedsync/edge/service/visible"
)

func (r *ImportedRow) day() string {
	day, _, _ := strings.Cut(r.Start, "T")
	return day
}

// recognize gives an ID to each row that has none. A wedding with the same couple and date is the row's. So is the one that
// the same couple and date have created, wherever it has moved since. The planner decides about a similar one.
func (im *importer) recognize(ctx context.Context) error {
	if err := im.recognizeEntries(ctx); err != nil {
		return err
	}
	rows := slices.DeleteFunc(slices.Clone(im.report.Weddings), func(r *ImportedRow) bool { return r.ID != "" })
	if len(rows) == 0 {
		return nil
	}
	entries, err := visible.Entries(ctx, im.Weddings, wedding.Query{}, false)
	byCouple, byDay, claimed := map[string][]*wedding.Entry{}, map[string][]*wedding.Entry{}, map[string]bool{}
	for _, r := range im.report.Weddings {
		claimed[r.ID] = true
	}
	for _, e := range entries {
		couple := strings.Join(weddingid.NamesIn(e.Couple), " ")
		byCouple[couple], byDay[e.Day()] = append(byCouple[couple], e), append(byDay[e.Day()], e)
	}
	rows = slices.DeleteFunc(rows, func(r *ImportedRow) bool {
		couple := strings.Join(weddingid.NamesIn(r.Couple), " ")
		r.ID = im.derivedID(r.Couple, r.day())
		same := slices.DeleteFunc(slices.Clone(byCouple[couple]), func(e *wedding.Entry) bool { return e.Day() != r.day() })
		if own := im.entry(r.ID); own != nil && len(same) != 1 {
			same = []*wedding.Entry{own}
		}
		if len(same) == 1 {
			r.ID, claimed[same[0].ID] = same[0].ID, true
		}
		return len(same) == 1
	})
	places := map[string]string{} // by ID; each wedding is compared with every row of its day
	for _, r := range rows {
		q := ImportQuestion{ID: fmt.Sprint(r.Line, ".wedding"), Text: fmt.Sprintf("Line %d has %s. Is that one of your weddings?", r.Line, describeWedding(r.Couple, r.Start, r.Place))}
		couple := strings.Join(weddingid.NamesIn(r.Couple), " ")
		for i, e := range slices.Concat(byCouple[couple], byDay[r.day()]) {
			needlessByDay := i >= len(byCouple[couple]) && (r.day() == "" || slices.Contains(byCouple[couple], e))
			if claimed[e.ID] || needlessByDay {
				continue
			}
			place, read := places[e.ID]
			if !read {
				w, _, failed := visible.FindWedding(ctx, im.Weddings, e.ID)
				if failed != nil {
					continue // it has just been erased
				}
				place = w.Outline().Place
				places[e.ID] = place
			}
			if r.Place != "" && facts.Fold(place) == facts.Fold(r.Place) || slices.ContainsFunc(weddingid.NamesIn(e.Couple), func(name string) bool { return slices.Contains(weddingid.NamesIn(r.Couple), name) }) {
				q.Choices = append(q.Choices, ImportChoice{e.ID, "Yes, " + describeWedding(e.Couple, e.Start, place)})
			}
		}
		if len(q.Choices) > 0 {
			q.Choices = append(q.Choices, ImportChoice{"new", "No, it is a new wedding"})
			if answer := im.ask(r, q); answer != "new" {
				r.ID = cmp.Or(answer, r.ID)
			}
		}
	}
	return err
}

// shareAddresses gives a supplier who has no email the one that the file has for that name, if it has only one.
func shareAddresses(suppliers map[int][]weddings.Supplier) {
	emails := map[string][]string{}
	for _, s := range slices.Concat(slices.Collect(maps.Values(suppliers))...) {
		if name := facts.Fold(s.Name); s.Email != "" {
			emails[name] = lists.Distinct(append(emails[name], s.Email))
		}
	}
	for _, all := range suppliers {
		for i, s := range all {
			if known := emails[facts.Fold(s.Name)]; s.Email == "" && len(known) == 1 {
				all[i].Email = known[0]
			}
		}
	}
}

func describeWedding(couple, start, place string) string {
	return strings.Join(slices.DeleteFunc([]string{couple, ImportedValue(facts.Start, start), place}, func(part string) bool { return part == "" }), ", ")
}

// ask adds a question to a row, and returns the request's answer if it is one of the choices.
func (im *importer) ask(r *ImportedRow, q ImportQuestion) string {
	answer := im.Answers[q.ID]
	chosen := slices.ContainsFunc(q.Choices, func(c ImportChoice) bool { return c.Value == answer })
	if chosen || answer == answerLater && q.Later != "" {
		q.Answer = answer
	}
	r.questions = append(r.questions, q)
	if !chosen {
		return ""
	}
	return answer
}

// resolveRow replaces a row's ID with the one that the file means by it.
func (im *importer) resolveRow(ctx context.Context, r *ImportedRow) error {
	if !r.hasID {
		return nil
	}
	if err := visible.ResolveWedding(ctx, im.Weddings, &r.ID, r.kind); err != nil || r.kind == event.BareID {
		return err
	}
	switch found, _, err := visible.FindWedding(ctx, im.Weddings, r.ID); {
	case errors.Is(err, facts.ErrNotFound):
		return nil
	case err != nil:
		return err
	case r.kind == event.WeddingID:
		r.ID = weddingid.OfWedding(r.ID, r.Couple, found)
	default:
		r.ID = weddingid.OfCouple(r.ID, r.Couple, found, im.Weddings.Lookup)
	}
	return visible.ResolveWedding(ctx, im.Weddings, &r.ID, r.kind) // an agency creates weddings under its own IDs
}

// kindOf returns the kind of an ID in the file, according to the title of its column.
func (im *importer) kindOf(id string) event.IDKind {
	at := slices.IndexFunc(im.report.Columns, func(c ImportColumn) bool { return c.Field == "id" })
	if at < 0 || id == "" || im.IDFrom != "" {
		return event.BareID
	}
	title := facts.Fold(im.report.Columns[at].Title)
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

// derivedID returns the ID under which a row without one creates its wedding.
func (im *importer) derivedID(couple, day string) string {
	return event.AgencyID(im.Caller.Agency(), "id-1"+checksum(strings.Join(weddingid.NamesIn(couple), " ")+"\n"+day))
}

// isStored implements [weddings.Options.Stored].
func (im *importer) isStored(id, couple, day string) bool {
	if id == "" {
		return im.entry(im.derivedID(couple, day)) != nil
	}
	return im.entry(id) != nil || im.entry(event.AgencyID(im.Caller.Agency(), id)) != nil
}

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
