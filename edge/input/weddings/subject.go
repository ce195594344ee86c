package weddings

import (
	"errors"
	"slices"

	"github.com/wedsync/wedsync/edge/input/table"
)

// checkSubject returns an error that says where to import a table that is clearly not one of weddings.
func checkSubject(file *table.Table, o Options) error {
	insisted := slices.ContainsFunc(file.Columns, func(c table.Column) bool { return c.Chosen && isName(c.Field) })
	identified := file.Has("id") || o.IDFrom != "" // scripts import such files, and their rows need not name a couple
	paired := file.Has("partner2") && !o.Review    // in a review, the partner may be a guess
	if insisted || identified || paired {
		return nil
	}
	const otherwise = `; if it does list weddings, give the column of their names the title "Couple"`
	isValue := func(c table.Column) bool {
		return emailInText.MatchString(c.Title) || isDate(table.Cell{Text: c.Title, Raw: c.Title})
	}
	outline := file.Outline()
	switch {
	case !file.Has("date") && !file.Has("start") && slices.ContainsFunc(file.OwnColumns(), isValue):
		return errors.New("the file has no row of titles above its weddings; arrange it with titles such as Couple, Date and Venue, and a row for each wedding")
	case outline.IsRunSheet():
		return errors.New("the file is one wedding's run sheet, not a list of weddings; " + table.ToRunSheet + otherwise)
	case outline.ListsSuppliers():
		return errors.New("the file is a list of suppliers, not of weddings; " + table.ToSuppliers + otherwise)
	}
	return nil
}
