package weddings

import (
	"fmt"
	"strings"

	"github.com/wedsync/wedsync/edge/input/internal/table"
)

// remark is text that is neither imported nor asked about.
type remark struct {
	column *column
	line   int
	text   string
}

// noteUnread names what the import has no use for: the columns, and the remarks on the weddings that take place.
func (r *reader) noteUnread() {
	quoted := map[*column][]string{}
	for _, w := range r.weddings {
		for _, m := range w.remarks {
			if w.takesPlace() {
				quoted[m.column] = append(quoted[m.column], table.Quote(m.text, m.line))
			}
		}
	}
	var titles []string
	for _, c := range r.columns {
		switch {
		case len(quoted[c]) > 0 && c.isTakenApart():
			r.table.Note("these parts of the column %.40q are not imported: %s", c.Title, table.List(quoted[c]))
		case len(quoted[c]) > 0:
			r.table.Note("the remarks in the column %.40q are not imported; if one says that a wedding or a supplier is off, leave that line out: %s", c.Title, table.List(quoted[c]))
		case c.dismissed, c.noted:
		case c.Field == "" && c.kind != empty:
			titles = append(titles, c.brief())
		}
	}
	if len(r.strays) > 0 {
		r.table.Note("the text beside or between the weddings is not imported: %s", table.List(r.strays))
	}
	if !r.options.Basic && r.lacksDates() && r.waiting == "" {
		r.table.Note("no column has the date, so new weddings get none")
	}
	if len(titles) > 0 {
		r.table.Note("these columns are not imported: %s", strings.Join(titles, ", "))
	}
}

// brief names a column. It adds some values if the title does not show that they are harmless.
func (c *column) brief() string {
	if c.isAside() || c.kind == numbers || c.kind == phones {
		return fmt.Sprintf("%q", table.Shorten(c.Title, 60))
	}
	return c.examples()
}

// noteUnreadTimes reports the columns that promise the time of the ceremony, if no column has it.
func (l *layout) noteUnreadTimes() {
	if l.has("start") {
		return
	}
	for _, c := range l.where((*column).isFree) {
		promisesStart := c.words.has(timeWords) && c.words.has(startWords, ceremonyWords) && !c.isAside()
		if promisesStart && c.kind != empty && c.kind != dates {
			c.noted = true
			l.table.Note("the column %s is left out, because its values are not times such as 16:00", c.examples())
		}
	}
}
