package weddings

import (
	"slices"
	"strings"

	"github.com/wedsync/wedsync/edge/input/internal/table"
)

// The rules that take cells apart cannot foresee every way of writing. Each row is therefore compared with what was read from it, and
// a note quotes any words that are missing. Dates, counts and flags need no such check, because they are read whole or are a mistake.

// isTakenApart reports whether a column's cells are read word by word.
func (c *column) isTakenApart() bool {
	return isName(c.Field) || strings.HasPrefix(c.Field, supplierName) || slices.Contains([]string{"place", personName, coupleEmail, eventType}, c.Field)
}

// account records texts of the row that are imported, understood, or named in a question or a note.
func (r *record) account(texts ...string) { r.accounted = append(r.accounted, texts...) }

// leaveOut adds a note on why a text of the row is not imported.
func (r *record) leaveOut(text, reason string) {
	r.account(text)
	r.table.Note("line %d: %.60q is left out, because %s", r.Line, text, reason)
}

// audit returns the parts of the row's cells that have not been accounted for.
func (r *record) audit() (missing []remark) {
	accounted := strings.Join(r.accounted, "\n")
	var known words
	for _, c := range r.auditedColumns {
		cell := linkAfter.ReplaceAllString(r.At(c.index), "")
		if _, isFlag := readFlag(cell); isFlag || strings.Contains(accounted, cell) {
			continue
		}
		if known == nil {
			known = r.accountedWords()
		}
		if text := unknownPart(cell, known); text != "" {
			missing = append(missing, remark{c, r.Line, text})
		}
	}
	return missing
}

func (r *record) accountedWords() (all words) {
	for _, text := range r.accounted {
		all = append(all, wordsOf(strings.ToLower(text))...)
	}
	return all
}

// unknownPart returns a text without the known words at its ends, or "" if no other word says anything.
func unknownPart(text string, known words) string {
	unknown := func(text string) words {
		return slices.DeleteFunc(wordsOf(strings.ToLower(text)), func(word string) bool { return slices.Contains(known, word) })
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
		r.margin = append(r.margin, table.Quote(text, r.Line))
	}
}
