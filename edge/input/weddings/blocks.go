package weddings

import (
	"slices"
	"strings"

	"github.com/wedsync/wedsync/edge/input/table"
)

// Some planners give each wedding a block: a heading with the couple, and below it a row for each person. Such a file has no titles
// that apply to all rows, so its cells are sorted into columns by what they contain.

// line is a row of a file of blocks.
type line struct {
	number int
	texts  []string // without the empty cells
	cells  []int    // the index of each text's cell
}

// arrangeBlocks returns a table with a row for each wedding and each of its people, or nil if the file does not consist of blocks.
func arrangeBlocks(rows []table.Row) []table.Row {
	read := linesOf
	if !beginsWithBlock(read(rows[:min(len(rows), blockWithin)])) {
		read = linesWithHeadings
	}
	if !beginsWithBlock(read(rows[:min(len(rows), blockWithin)])) {
		return nil
	}
	lines := read(rows)
	var all []*blockRow
	var head *blockRow
	var blocks, people, dated int
	statusAt := -1
	for i, l := range lines {
		if l.dates() > 0 && !isPersonRow(l.texts) {
			dated++
		}
		afterGap := i == 0 || l.number > lines[i-1].number+1
		beforeBlock := i+1 < len(lines) && startsBlock(lines[i+1:])
		switch {
		case startsBlock(lines[i:]), head != nil && afterGap && l.namesCouple(): // its people must not join the wedding above
			head = &blockRow{line: l.number}
			head.addFacts(l.texts)
			all = append(all, head)
			blocks++
			statusAt = -1
		case head == nil, afterGap && beforeBlock && !isPersonRow(l.texts): // it may say that the following weddings are off
			all = append(all, &blockRow{line: l.number, couple: strings.Join(l.texts, " ")})
		case isTitleRow(l.texts):
			statusAt = l.statusCell()
		case isPersonRow(l.texts):
			all = append(all, head.person(l, statusAt))
			people++
		default:
			head.addFacts(l.texts)
		}
	}
	isForm := blocks == 1 && !slices.ContainsFunc(lines, func(l line) bool { return len(l.texts) > 2 })
	isList := 4*dated > 3*len(lines)
	if people == 0 || isForm || isList { // a form is a table whose titles are in its first column
		return nil
	}
	arranged := []table.Row{blockTitles.row()}
	for _, b := range all {
		arranged = append(arranged, b.row())
	}
	return arranged
}

// blockWithin is the number of rows among which the first block starts.
const blockWithin = 20

// beginsWithBlock reports whether nothing but captions precede a block.
func beginsWithBlock(lines []line) bool {
	for i, l := range lines {
		if startsBlock(lines[i:]) {
			return true
		}
		if !l.mayBeCaption() {
			return false
		}
	}
	return false
}

// mayBeCaption reports whether a line is too short to be a row of a table, and has no title such as "Date".
func (l line) mayBeCaption() bool {
	if len(l.texts) == 2 {
		return !wordsOf(strings.Join(l.texts, " ")).has(dateWords, coupleWords, nameWords)
	}
	return len(l.texts) < 2
}

// linesOf returns the rows that have text. An Excel date is in the form 2027-06-12.
func linesOf(rows []table.Row) (all []line) {
	for _, row := range rows {
		l := line{number: row.Line}
		for i, c := range row.Cells {
			text := c.Words()
			if c.Raw != c.Text && isDate(c) {
				text = table.DayIn(c, "dmy")
			}
			if table.IsName(text) && !slices.Contains(l.texts, text) { // a merged cell repeats its text
				l.texts = append(l.texts, text)
				l.cells = append(l.cells, i)
			}
		}
		if len(l.texts) > 0 {
			all = append(all, l)
		}
	}
	return all
}

// linesWithHeadings is like linesOf, but makes a heading of two lines such as "Bride: Ida" and "Groom: Bo". A line with an address stays too.
func linesWithHeadings(rows []table.Row) (all []line) {
	lines := linesOf(rows)
	for i := 0; i < len(lines); i++ {
		if i+1 == len(lines) || !lines[i].namesPartner() || !lines[i+1].namesPartner() {
			all = append(all, lines[i])
			continue
		}
		all = append(all, line{number: lines[i].number, texts: []string{lines[i].texts[1] + " & " + lines[i+1].texts[1]}})
		for _, partner := range lines[i : i+2] {
			if len(partner.texts) > 2 {
				all = append(all, partner)
			}
		}
		i++
	}
	return all
}

// namesPartner reports whether a line has a role such as "Bride", one name, and otherwise only addresses.
func (l line) namesPartner() bool {
	if len(l.texts) < 2 || !isCoupleRole(l.texts[0]) || !isProperName(l.texts[1]) || twoNames.MatchString(l.texts[1]) {
		return false
	}
	return !slices.ContainsFunc(l.texts[2:], func(text string) bool { return withoutAddresses(text) != "" })
}

// dateWithin is the number of lines, from a block's heading on, among which its date is. Those about the couple's family do not count.
const dateWithin = 4

// namesCouple reports whether a line begins with a couple's names, perhaps after a label such as "Couple:".
func (l line) namesCouple() bool {
	texts := l.texts
	if len(texts) > 1 && wordsOf(texts[0]).are(coupleWords, weddingWords, nameWords) {
		texts = texts[1:]
		if slices.ContainsFunc(texts[1:], twoNames.MatchString) { // each column is a wedding
			return false
		}
	}
	names := factEnd.Split(texts[0], 2)[0]
	return twoNames.MatchString(names) && !isLabel(wordsOf(names)) && !slices.ContainsFunc(texts, emailInText.MatchString)
}

// startsBlock reports whether the first line names a couple, and a date follows.
func startsBlock(lines []line) bool {
	if !lines[0].namesCouple() {
		return false
	}
	var head blockRow
	facts := 0
	for _, l := range lines[:min(len(lines), blockWithin)] {
		isSupplier := isPersonRow(l.texts) && tradeOf(wordsOf(l.texts[0])) != nil
		if head.couple != "" && !isSupplier && l.isAboutRelative() {
			continue
		}
		facts++
		endsHeading := head.couple != "" && (isSupplier || l.mayBeTitles())
		if facts > dateWithin || endsHeading {
			break
		}
		if l.dates() > 1 { // each column is a wedding
			return false
		}
		head.addFacts(l.texts)
	}
	return head.date != ""
}

// isAboutRelative reports whether a line has the address of one of the couple or of their family.
func (l line) isAboutRelative() bool {
	role := wordsOf(l.texts[0])
	return role.has(firstPartnerWords, secondPartnerWords, partnerWords, bystanderWords) && slices.ContainsFunc(l.texts, emailInText.MatchString)
}

// mayBeTitles reports whether a line may be the header of an ordinary table.
func (l line) mayBeTitles() bool {
	if len(l.texts) == 2 {
		return wordsOf(l.texts[1]).has(dateWords, coupleWords)
	}
	return len(l.texts) > 2 && !slices.ContainsFunc(l.texts, hasDigit)
}

func (l line) dates() (n int) {
	for _, text := range l.texts {
		if isDate(table.Cell{Text: text, Raw: text}) {
			n++
		}
	}
	return n
}

func isPersonRow(texts []string) bool {
	role := wordsOf(texts[0])
	namesRole := tradeOf(role) != nil || role.has(firstPartnerWords, secondPartnerWords)
	startsWithRole := len(texts) > 1 && len(role) <= 4 && namesRole
	return startsWithRole || slices.ContainsFunc(texts, emailInText.MatchString)
}

// isTitleRow reports whether a row has titles such as Role, Name and Email.
func isTitleRow(texts []string) bool {
	isTitle := func(text string) bool {
		return wordsOf(text).are(typeWords, nameWords, contactWords, emailWords, phoneWords, statusWords, supplierWords)
	}
	return len(texts) > 2 && slices.ContainsFunc(texts[1:], isTitle) && !slices.ContainsFunc(texts, emailInText.MatchString)
}

// statusCell returns the index of the cell in a row of titles that says whether each person is booked, or -1.
func (l line) statusCell() int {
	for i, text := range l.texts {
		if w := wordsOf(text); w.has(statusWords, plannedWords, hiredWords) && !w.has(asideWords) {
			return l.cells[i]
		}
	}
	return -1
}

// confirmBlocks asks whether the file is to be read as blocks, and assigns the columns about its people.
func (l *layout) confirmBlocks() {
	const subject = "Each wedding seems to be a heading, with its people in the rows below"
	answer := l.askForGood(Question{
		ID: blocksQuestion, Text: subject + ". Is that right?", subject: subject, guess: answerYes,
		Choices: []Choice{{answerYes, "Read the file that way"}, {answerNo, "No, each row is a wedding"}},
	})
	if answer == "" {
		l.waiting = "it is not clear how the file is arranged"
	}
	l.table.Note("the cells are sorted into columns such as %q and %q; amounts, and the titles within a wedding, are not imported", blockTitles.name, blockTitles.note)
	for _, c := range l.columns {
		if field := blockFields[c.Title]; field != "" && !c.Chosen {
			c.Field, c.Chosen = field, true
		}
	}
}
