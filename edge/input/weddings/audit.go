package weddings

import (
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/edge/input/internal/table"
)

// The rules that take cells apart cannot foresee every way of writing. Each row is therefore compared with its result, and
// a note quotes any words that are missing. Dates, counts and flags need no such check, because they are read whole or are a mistake.

// isTakenApart reports whether a column's cells are read word by word.
func (c *column) isTakenApart() bool {
	return isName(c.Field) || strings.HasPrefix(c.Field, supplierName) || slices.Contains([]string{"place", personName, coupleEmail, eventType}, c.Field)
}

// account records texts of the row that are imported, understood, or named in a question or a note.
func (r *record) account(texts ...string) { r.accounted = append(r.accounted, texts...) }

// note adds a note on the row. It is shown only if its wedding is imported.
func (r *record) note(format string, args ...any) {
	r.notes = append(r.notes, fmt.Sprintf("line %d: ", r.Line)+fmt.Sprintf(format, args...))
}

// leaveOut adds a note on why a text of the row is not imported.
func (r *record) leaveOut(text, reason string) {
	r.account(text)
	r.note("%.60q is left out, because %s", text, reason)
}

// audit returns the parts of the row's cells that have not been accounted for.
func (r *record) audit() (missing []remark) {
	var known words
	for _, c := range r.auditedColumns {
		cell := linkAfter.ReplaceAllString(r.At(c.index), "")
		if _, isFlag := readFlag(cell); isFlag || cell == "" || slices.Contains(r.accounted, cell) {
			continue
		}
		if known == nil {
			known = termsOf(strings.Join(r.accounted, " "))
		}
		if text := unknownPart(cell, known); text != "" {
			missing = append(missing, remark{c, r.Line, text})
		}
	}
	return missing
}

// termsOf returns the words and the email addresses in a text. An address stays whole, so it cannot account for the name in it.
func termsOf(text string) (all words) {
	for part := range strings.FieldsSeq(strings.ToLower(text)) {
		if strings.Contains(part, "@") {
			all = append(all, emailInText.FindAllString(part, -1)...)
			part = withoutEmails(part)
		}
		all = append(all, wordsOf(part)...)
	}
	return all
}

// unknownPart returns a text without the known words at its ends, or "" if no other word says anything.
func unknownPart(text string, known words) string {
	unknown := func(text string) words {
		return slices.DeleteFunc(termsOf(text), func(word string) bool { return slices.Contains(known, word) })
	}
	if unknown(text).only(weddingWords, ceremonyWords, receptionWords, supplierWords, nameParticles, nobodyWords) {
		return ""
	}
	parts := strings.Fields(text)
	for len(parts) > 1 && len(unknown(parts[0])) == 0 {
		parts = parts[1:]
	}
	for len(parts) > 1 && len(unknown(parts[len(parts)-1])) == 0 {
		parts = parts[:len(parts)-1]
	}
	return trimmed(strings.Join(parts, " "))
}

// noteMargin reports the text beside the table, which may be a legend or a remark on the row.
func (r *record) noteMargin() {
	if text := r.Margin(); text != "" {
		r.strays = append(r.strays, table.Quote(text, r.Line))
	}
}
