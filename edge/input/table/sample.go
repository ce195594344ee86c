package table

import (
	"slices"
	"strings"
)

// The contents of the columns are judged from the first bytes of the cells in the first rows.
const sampleRows, sampleBytes = 1000, 1000

func (c Cell) shortened() Cell {
	if len(c.Text) <= sampleBytes {
		return c
	}
	text := strings.ToValidUTF8(c.Text[:sampleBytes], "")
	return Cell{text, text}
}

// Sample returns the cells of each column in the first rows that are not headings. Placeholders are empty.
func (t *Table) Sample() [][]Cell {
	columns := make([][]Cell, len(t.Columns))
	rows := 0
	for _, row := range t.rows {
		if len(row.Cells) == 0 || onlyText(row.Cells) != "" || t.repeatsHeader(row) {
			continue
		}
		for i := range columns {
			var c Cell
			if i < len(row.Cells) && !t.isEmpty("any", row.Cells[i]) {
				c = row.Cells[i].shortened()
			}
			columns[i] = append(columns[i], c)
		}
		if rows++; rows == sampleRows {
			break
		}
	}
	return columns
}

// DayIn returns the date in a cell, such as 2027-06-12, or "" if it has none. order is dmy or mdy.
func DayIn(c Cell, order string) string {
	r := Record{table: &Table{options: Options{Dates: order}}, cells: []Cell{c}, column: map[string]int{"": 0}}
	day, err := r.Day("")
	if err != nil {
		return ""
	}
	day, _, _ = strings.Cut(day, "T")
	return day
}

// onlyText returns the text of a row that has no other, and "" otherwise. A merged cell repeats its text.
func onlyText(cells []Cell) (text string) {
	for _, c := range cells {
		switch words := c.Words(); {
		case text == "":
			text = words
		case words != "" && words != text:
			return ""
		}
	}
	return text
}

// repeatsHeader reports whether a row has the titles again, as at the top of each month.
func (t *Table) repeatsHeader(r Row) bool {
	titles := t.header.Cells
	if len(r.Cells) < len(titles) && firstText(titles[len(r.Cells):]) == "" { // the last columns have no title
		titles = titles[:len(r.Cells)]
	}
	return t.schema.Untidy && slices.EqualFunc(r.Cells, titles, func(a, b Cell) bool { return a.Words() == b.Words() })
}

// joinGroupTitles makes one header of two rows, if the upper row names groups of columns whose titles repeat in the
// lower row. "Florist" above "Name" and "Email" gives "Florist Name" and "Florist Email". It returns the rows that remain above.
func (t *Table) joinGroupTitles(above []Row) []Row {
	switch {
	case len(above) > 0 && t.namesGroups(above[len(above)-1], t.header):
		t.header = t.joined(above[len(above)-1], t.header)
		return above[:len(above)-1]
	case len(t.rows) > 0 && t.namesGroups(t.header, t.rows[0]):
		t.header, t.rows = t.joined(t.header, t.rows[0]), t.rows[1:]
	}
	return above
}

func (t *Table) namesGroups(upper, lower Row) bool {
	hasValue := func(c Cell) bool { return strings.Contains(c.Text, "@") || DayIn(c, "dmy")+DayIn(c, "mdy") != "" }
	if len(upper.Cells) == 0 || onlyText(upper.Cells) != "" || slices.ContainsFunc(slices.Concat(upper.Cells, lower.Cells), hasValue) {
		return false
	}
	if 2*len(upper.Cells) < len(lower.Cells) { // a caption ends early
		return false
	}
	seen := map[string]bool{}
	for i, c := range lower.Cells {
		title := Plain(c.Text)
		inGroup := i > 0 && (i >= len(upper.Cells) || upper.Cells[i].Words() == "" || upper.Cells[i] == upper.Cells[i-1])
		isDetail := t.byTitle[title].Field != "" || slices.Contains(strings.Fields(EmailTitles), title)
		if inGroup && isDetail && (seen[title] || strings.Contains(title, "mail")) {
			return true
		}
		seen[title] = true
	}
	return false
}

// joined returns the header of two rows. A group ends with its merged cell, or else where the next one begins. An address that
// follows a title such as "Florist" is about that florist, and not about the whole group.
func (t *Table) joined(upper, lower Row) Row {
	header := Row{Line: lower.Line, Cells: make([]Cell, max(len(upper.Cells), len(lower.Cells))), width: lower.width}
	group, previous := "", ""
	afterMerged := map[int]bool{}
	for _, b := range t.merged {
		if b.top == upper.Line {
			afterMerged[b.right+1] = true
		}
	}
	for i := range header.Cells {
		if afterMerged[i] {
			group = ""
		}
		title := lower.cell(i).Words()
		if upper.cell(i).Words() != "" {
			group = upper.Cells[i].Words()
			previous = ""
		} else if title == "" {
			continue
		}
		if !isAddressTitle(title) {
			previous = title
		} else if group != "" && t.schema.NamesPerson(previous) {
			title = previous + " " + title
		}
		if title != group {
			title = strings.TrimSpace(group + " " + title)
		}
		header.Cells[i] = Cell{title, title}
	}
	return header
}

func isAddressTitle(title string) bool {
	return slices.Contains(strings.Fields(EmailTitles+" "+MobileTitles), Plain(title))
}

// addUntitled extends the header over a last column that has no title. In CSV, all rows must have as many fields as the header, or
// the cells of one may have shifted.
func (t *Table) addUntitled() {
	width := len(t.header.Cells)
	for _, r := range t.rows {
		if len(r.Cells) > 0 && r.width != t.header.width {
			return
		}
		width = max(width, len(r.Cells))
	}
	t.header.Cells = padded(t.header.Cells, min(width, len(t.header.Cells)+1))
}

// dittos stand for the value in the row above.
var dittos = []string{`"`, "''", "“", "”", "„", "〃", `-"-`, "ditto", "dito", "dto.", "idem", "s.o.", "as above", "same as above"}

func (t *Table) fillDittos() {
	var above []Cell
	for _, row := range t.rows {
		cells := row.Cells
		for k := range min(len(above), len(cells)) {
			if len(cells[k].Text) <= len("same as above") && slices.Contains(dittos, strings.ToLower(cells[k].Words())) {
				cells[k] = above[k]
			}
		}
		if len(cells) > 0 && onlyText(cells) == "" {
			above = cells
		}
	}
}
