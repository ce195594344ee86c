package weddings

import (
	"cmp"
	"fmt"
	"strings"
	"sync"

	"github.com/wedsync/wedsync/edge/input/table"
)

// column is a column with the evidence for its meaning.
type column struct {
	table.Column // Field is the result; a known title has preset it
	index        int
	source       *column        // the one from which it was unpacked; nil for one of the file's own
	id           string         // for questions; it is unique in the table
	name         string         // its title, without what says nothing about it
	words        words          // of its name
	cells        []table.Cell   // a sample, with the same rows for each column
	values       map[string]int // how often the sample has each
	samples      []string       // for a person
	kind         kind
	known        string // the field of its whole title
	score        int    // how surely it has its field; see the constants below
	suspected    string // the field that says which weddings take place, if the column may have it and is not settled
	withholds    string // like suspected, but only the people of such a wedding are left out
	prose        bool   // see isProse
	dismissed    bool   // the planner has said to ignore it
	usual        string // the value that it has most often; "" if none repeats
	filled       bool   // see isMostlyFilled
	capitalized  bool   // some of its values have capitals
	repeated     bool   // another column has the same title

	// The shares of its values that are a status and a couple's role. Each is costly, and is computed once.
	states, coupleRoles func() float64
}

// The scores of a column. Of several columns for one field, the highest is read.
const (
	byValues   = 1 + iota // only its values fit
	byBareWord            // such as "Date"
	byEvent               // such as "Event date"
	byWedding             // such as "Wedding date"
	byCeremony            // such as "Ceremony time"
	byChoice              // the planner has said so
)

// share returns the fraction of the filled cells whose text passes a test.
func (c *column) share(test func(string) bool) float64 {
	filled, passed := 0, 0
	for text, n := range c.values {
		filled += n
		if test(text) {
			passed += n
		}
	}
	return float64(passed) / float64(max(filled, 1))
}

func (c *column) shareOnce(test func(string) bool) func() float64 {
	return sync.OnceValue(func() float64 { return c.share(test) })
}

// isUnique reports whether no value occurs twice.
func (c *column) isUnique() bool {
	return c.share(func(text string) bool { return c.values[text] > 1 }) == 0
}

func (c *column) isTextOrEmails() bool { return c.kind == texts || c.kind == emails }

func (c *column) isTextOrEmpty() bool { return c.kind == texts || c.kind == empty }

// examples names the column with its first values.
func (c *column) examples() string {
	return fmt.Sprintf("%q (%s)", cmp.Or(table.Shorten(c.Title, 60), "no title"), strings.Join(c.samples, ", "))
}

// isFree reports whether the column may still be given a field.
func (c *column) isFree() bool { return c.Field == "" && !c.Chosen }

func (c *column) isFreeText() bool { return c.isFree() && c.kind == texts }

// rowShare is like share, for a test that also needs the index of the cell's row in the sample.
func (c *column) rowShare(test func(row int, text string) bool) float64 {
	filled, passed := 0, 0
	for row, cell := range c.cells {
		if text := cell.Words(); text != "" {
			filled++
			if test(row, text) {
				passed++
			}
		}
	}
	return float64(passed) / float64(max(filled, 1))
}

// hasOnlyWords reports whether a column has text without any digit.
func (c *column) hasOnlyWords() bool { return c.kind == texts && c.share(hasDigit) == 0 }

// hasMostlyDigits reports whether most of a column's values contain a digit.
func (c *column) hasMostlyDigits() bool { return c.share(hasDigit) > 0.5 }

func countValues(cells []table.Cell) map[string]int {
	count := map[string]int{}
	for _, c := range cells {
		count[c.Words()]++
	}
	delete(count, "")
	return count
}

// usualValue returns the value that is more frequent than any other and occurs several times, or "".
func usualValue(count map[string]int) (usual string) {
	most := 1
	for text, n := range count {
		if n > most {
			usual, most = text, n
		} else if n == most {
			usual = ""
		}
	}
	return usual
}

// commonKind returns the kind that most cells have. Text must have a majority, because any column has some remarks.
func commonKind(cells []table.Cell) kind {
	var counts [texts + 1]int
	filled := 0
	for _, c := range cells {
		if k := kindOf(c); k != empty {
			counts[k]++
			filled++
		}
	}
	if filled == 0 {
		return empty
	}
	best := dates
	for k := dates; k < texts; k++ {
		if counts[k] > counts[best] {
			best = k
		}
	}
	if 2*counts[best] < filled && (best != emails || 3*counts[best] < filled) {
		return texts
	}
	return best
}

// isMostlyFilled reports whether at least three in four cells have a value.
func isMostlyFilled(cells []table.Cell) bool { return 4*len(table.Texts(cells)) >= 3*len(cells) }
