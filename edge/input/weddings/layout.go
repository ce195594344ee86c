package weddings

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/edge/input/table"
)

// layout is what the columns of a table mean.
type layout struct {
	*asker
	options Options
	table   *table.Table
	columns []*column
	parties []*party

	packed    map[int]bool // the columns with several details in each cell, by index
	dateCells int          // the index of the column whose dates are separated from other text, or -1

	export  bool   // see Table.Export
	hours24 bool   // some of its times are on the 24-hour clock
	waiting string // why all weddings are left out until a question is answered
}

// recognize assigns the columns of a table, by their titles and their values.
func (l *layout) recognize(t *table.Table) {
	l.table = t
	l.packed = map[int]bool{}
	l.dateCells = -1
	l.examine()
	if t.Arranged {
		l.confirmBlocks()
	}
	l.unpack()
	if len(t.Columns) > len(l.columns) || l.dateCells >= 0 {
		l.examine()
	}
	for _, c := range l.columns {
		switch {
		case c.Chosen || l.packed[c.index]:
			c.score = byChoice
			c.Chosen = true
		case c.Field == table.FromEmail, l.export && c.Field != "": // nothing that is added to an export replaces its columns
			c.score = byCeremony
		default:
			c.Field, c.score = c.meaning()
		}
	}
	l.findCouple()
	l.findUntitledCouple()
	l.dropInferred()
	l.findParties()
	l.dropInferred()
	l.chooseAmongRivals()
	l.askForCouple()
	l.askAboutUnused()
	l.askToNotifyVenue()
	for _, c := range l.columns {
		t.Assign(c.index, c.Field)
		c.prose = c.isProse()
	}
	l.settleNotation()
}

// examine collects the evidence about each column.
func (l *layout) examine() {
	packed := l.columns // as they were before they were unpacked
	l.columns = nil
	titles, ids := map[string]int{}, map[string]int{}
	prefix := commonPrefix(l.table.Columns)
	for i, cells := range l.table.Sample() {
		c := &column{Column: l.table.Columns[i], index: i, cells: cells, kind: commonKind(cells), values: countValues(cells)}
		c.states, c.coupleRoles = c.shareOnce(isState), c.shareOnce(isCoupleRole)
		c.samples = l.table.Examples(i)
		c.usual = usualValue(c.values)
		c.filled = isMostlyFilled(cells)
		c.name = withoutHint(strings.TrimPrefix(c.Title, prefix))
		c.words = wordsOf(c.name)
		c.known = c.Field
		c.dismissed = c.Chosen && c.Field == ""
		c.capitalized = c.share(isCapitalized) > 0
		c.id = fmt.Sprintf("%.40s", table.Plain(c.Title))
		titles[table.Plain(c.Title)]++
		ids[c.id]++
		if ids[c.id] > 1 || c.id == "" {
			c.id += fmt.Sprint("-", i+1)
		}
		l.columns = append(l.columns, c)
	}
	for _, c := range l.columns {
		c.repeated = titles[table.Plain(c.Title)] > 1
		if source, ok := l.table.Source(c.index); ok {
			c.source = l.columns[source]
			c.capitalized = c.capitalized || packed[source].capitalized
			c.Title = fmt.Sprintf("%s (in %.20s)", c.Title, c.source.Title)
		}
	}
	l.export = !slices.ContainsFunc(ExportTitles(), func(title string) bool { return titles[table.Plain(title)] == 0 })
}

// commonPrefix returns what most titles begin with, such as "Deal - ", or "".
func commonPrefix(columns []table.Column) string {
	count := map[string]int{}
	for _, c := range columns {
		if before, _, found := strings.Cut(c.Title, " - "); found {
			count[before]++
			if 2*count[before] > len(columns) {
				return before + " - "
			}
		}
	}
	return ""
}

var (
	// hint matches the help that a form adds to a question: a remark of several words in brackets, or what follows it.
	hint = regexp.MustCompile(`\([^()]* [^()]* [^()]*\)|\?\s+\pL.* .* .*`)
	// lookup matches a title such as "Email (from Vendor)".
	lookup = regexp.MustCompile(`^(.*) \(from (.*)\)$`)
)

func withoutHint(title string) string {
	return hint.ReplaceAllString(lookup.ReplaceAllString(title, "$2 $1"), "")
}

// with returns the columns that have one of the fields.
func (l *layout) with(fields ...string) []*column {
	return l.where(func(c *column) bool { return slices.Contains(fields, c.Field) })
}

func (l *layout) has(fields ...string) bool { return len(l.with(fields...)) > 0 }

func (l *layout) where(test func(*column) bool) []*column {
	return slices.DeleteFunc(slices.Clone(l.columns), func(c *column) bool { return !test(c) })
}

// dropInferred implements [Options.Exact]. It keeps the statuses, and the suppliers whose title is a single word such as "Florist".
func (l *layout) dropInferred() {
	if !l.options.Exact {
		return
	}
	for _, c := range l.columns {
		oneWordSupplier := strings.HasPrefix(c.Field, supplierName) && !c.words.has(venueWords) && len(c.subject()) <= 1
		warns := slices.Contains([]string{"status", cancelledFlag, postponedFlag, supplierStatus}, c.Field)
		if c.Field != c.known && !oneWordSupplier && !warns {
			c.Field, c.Chosen = c.known, true
		}
	}
}

func (l *layout) coupleColumns() []*column {
	return l.where(func(c *column) bool { return isName(c.Field) || c.Field == personName })
}

// coupleIn returns a text that identifies the couple in a row of the sample, or in the nearest row above that has one.
func (l *layout) coupleIn(row int) string {
	columns := l.with("couple")
	if len(columns) == 0 {
		columns = l.where(func(c *column) bool { return isName(c.Field) || c.Field == "id" })
	}
	var key strings.Builder
	for ; row >= 0 && key.Len() == 0; row-- {
		for _, c := range columns {
			if text := c.cells[row].Words(); text != "" {
				key.WriteString(text + " ")
			}
		}
	}
	return key.String()
}

// sharedByCouples reports whether two couples have the same value in a column.
func (l *layout) sharedByCouples(c *column) bool {
	couples := map[string]string{}
	return c.rowShare(func(row int, text string) bool {
		couple := l.coupleIn(row)
		other := couples[text]
		couples[text] = couple
		return other != "" && other != couple
	}) > 0
}

// variesWithinWeddings reports whether two rows of one couple differ in a column.
func (l *layout) variesWithinWeddings(c *column) bool { return c.variesWithin(l.coupleIn) }

// variesWithin reports whether two rows of one group differ in a column. Rows without a group are not compared.
func (c *column) variesWithin(groupOf func(row int) string) bool {
	values := map[string]string{}
	for row, cell := range c.cells {
		if cell.Words() == "" && c.kind != flags { // an empty flag means no
			continue
		}
		group := groupOf(row)
		if other, seen := values[group]; seen && group != "" && other != cell.Words() {
			return true
		}
		values[group] = cell.Words()
	}
	return false
}

func (l *layout) interrupted() bool {
	select {
	case <-l.options.Done:
		return true
	default:
		return false
	}
}
