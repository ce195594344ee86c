package table

import (
	"fmt"
	"strings"
)

// Note adds a sentence to the notes.
func (t *Table) Note(format string, args ...any) {
	t.Notes = append(t.Notes, fmt.Sprintf(format, args...))
}

// Doubt adds a sentence about a line whose value has been left out or interpreted.
func (t *Table) Doubt(line int, format string, args ...any) {
	t.Doubts = append(t.Doubts, fmt.Sprintf("line %d: ", line)+fmt.Sprintf(format, args...))
}

// Quote names a text and its line, as an item of a [List].
func Quote(text string, line int) string {
	return fmt.Sprintf("%q in line %d", Shorten(text, 80), line)
}

// Shorten cuts a text after some characters, and marks the cut with an ellipsis.
func Shorten(text string, characters int) string {
	if short := fmt.Sprintf("%.*s", characters, text); short != text {
		return short + "…"
	}
	return text
}

// Listed limits the items that one sentence names.
const Listed = 12

// List joins the first items for a sentence, and counts the others.
func List(items []string) string {
	if len(items) > Listed {
		return fmt.Sprintf("%s and %d more", strings.Join(items[:Listed], ", "), len(items)-Listed)
	}
	return strings.Join(items, ", ")
}
