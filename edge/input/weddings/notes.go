package weddings

import (
	"fmt"

	"github.com/wedsync/wedsync/edge/input/table"
)

// note adds a note on the row. It is shown only if its wedding is imported.
func (r *record) note(format string, args ...any) {
	r.notes = append(r.notes, fmt.Sprintf("line %d: ", r.Line)+fmt.Sprintf(format, args...))
}

// leaveOut adds a note on why a text of the row is not imported.
func (r *record) leaveOut(text, reason string) { r.note("%.60q is left out, because %s", text, reason) }

// noteUnread names what the import has no use for.
func (r *reader) noteUnread() {
	if len(r.strays) > 0 {
		r.table.Note("the text between the weddings is not imported: %s", table.List(r.strays))
	}
	if !r.options.Basic && r.lacksDates() && r.waiting == "" {
		r.table.Note("no column has the date, so new weddings get none")
	}
}
