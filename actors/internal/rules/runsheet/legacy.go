package runsheet

import (
	"strings"

	"github.com/wedsync/wedsync/actors/internal/rules/facts"
)

// Release 1.4 took only a line's first word for its time, so "1:30 pm Portraits" had the title "pm Portraits". Stored confirmations
// depend on those titles, and stored items on the IDs that follow from them.

// formerTitle returns the title that release 1.4 gave a line, and whether the line had a time.
func formerTitle(line string) (title string, timed bool) {
	if first, rest, _ := strings.Cut(line, " "); strings.Contains(first, ":") && isClock(first) {
		return strings.TrimLeft(rest, " -–"), true
	}
	return line, false
}

// keepFormerNames gives an entry its former title if only the punctuation differs, and its former ID if that is in use.
func (sc *Schedule) keepFormerNames(e *entry, title string) {
	if title == e.title {
		return
	}
	switch id := facts.Slug(title); {
	case id == facts.Slug(e.title):
		e.title = title
	case sc.refersTo(id):
		e.id = id
	}
}

// refersTo reports whether the item with an ID has been edited or removed, or another item follows it.
func (sc *Schedule) refersTo(id string) bool {
	if sc.facts[facts.ItemPrefix+id] != nil {
		return true
	}
	after := `"after":"` + id + `"`
	for name, f := range sc.facts {
		if strings.HasPrefix(name, facts.ItemPrefix) && strings.Contains(f.Current().Value, after) {
			return true
		}
	}
	return false
}
