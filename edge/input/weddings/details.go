package weddings

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/edge/input/table"
)

// A card's description or a list of suppliers has several details in one cell. Each kind of detail becomes a column of its own,
// whose title is its label, and is then recognized like any other.

// unpack adds the columns for the details in the file's own.
func (l *layout) unpack() {
	if !l.options.Exact && !l.export && !l.table.Arranged {
		l.unpackDates()
	}
	for _, c := range slices.Clone(l.columns) {
		if c.index == l.dateCells {
			continue
		}
		if c.Field != details && !l.confirmUnpacking(c) {
			continue
		}
		l.table.Assign(c.index, details)
		l.table.Unpack(c.index, c.splitter())
	}
}

// confirmUnpacking asks whether to import a column's details, if it seems to have any. It reports whether the planner has agreed.
func (l *layout) confirmUnpacking(c *column) bool {
	if l.options.Exact || l.export || l.table.Arranged {
		return false
	}
	labels := c.detailLabels()
	if len(labels) == 0 {
		return false
	}
	subject := fmt.Sprintf("The column %.40q has several details in each cell (%s)", c.Title, table.List(labels))
	answer := l.askForGood(Question{
		ID: "column." + c.id, Text: subject + ". Import them?", subject: subject, guess: details,
		Choices: []Choice{{details, "Import these details"}, {answerSkip, "Leave the column out"}},
		Later:   fmt.Sprintf("the column %.40q is left out", c.Title),
	})
	l.packed[c.index] = true
	return answer == details
}

// detailLabels returns the labels of the details in a column, or nothing if its cells are about one thing.
func (c *column) detailLabels() (labels []string) {
	if c.Chosen || c.known != "" || !c.isTextOrEmails() {
		return nil
	}
	if tradeOf(c.words) != nil || c.words.has(bystanderWords) || c.doubtsItsSuppliers() {
		return nil
	}
	if c.share(isCode) > 0 || c.share(isOnlyWords) == 1 && !c.words.has(noteWords) {
		return nil
	}
	split := c.splitter()
	packed := c.rowShare(func(row int, text string) bool {
		_, found := split(c.cells[row].Text)
		labeled := slices.ContainsFunc(found, func(d table.Detail) bool { return !strings.HasPrefix(d.Label, plainEmail) })
		for _, d := range found {
			if !slices.Contains(labels, d.Label) {
				labels = append(labels, d.Label)
			}
		}
		if !labeled {
			return false
		}
		return len(found) > 1 || labelBefore.MatchString(text) || c.words.has(noteWords)
	})
	if packed < 1.0/3 {
		return nil
	}
	return labels
}

// isCode reports whether a text is structured for programs, as JSON is.
func isCode(text string) bool { return strings.Contains(text, "{") }

// The labels of an address that has none.
const plainEmail, plainSupplier = "Email", "Supplier"

// splitter returns the function that takes the details out of the column's cells.
func (c *column) splitter() func(string) (string, []table.Detail) {
	ofSuppliers := c.words.has(supplierWords)
	return func(text string) (_ string, found []table.Detail) {
		var rest []string
		count := map[string]int{}
		for _, part := range partsOf(text) {
			d, ok := readDetail(part, ofSuppliers)
			if !ok {
				rest = append(rest, part)
				continue
			}
			key := table.Plain(d.Label)
			count[key]++
			if count[key] > 1 {
				d.Label = fmt.Sprint(d.Label, " ", count[key])
			}
			found = append(found, d)
		}
		return strings.Join(rest, "; "), found
	}
}

var (
	partEnd = regexp.MustCompile(`\n|;| \| `)
	markup  = regexp.MustCompile(`\*\*|^\s*(?:[-*•]|#+) `)
	// afterAddress matches an address and its remark, up to the punctuation that ends them.
	afterAddress = regexp.MustCompile(`@[^\s,]*[^\s,.](?: \([^()@]*\))?[^,@/()]*?(?:, |\. | / )`)
	// afterClock matches a first clause that has a time, up to the punctuation that ends it.
	afterClock = regexp.MustCompile(`(?i)^[^@,.]*?` + clockInText.String() + `[^@,.]*[,.] `)
	// labelBefore matches "Venue: ", and "Role: " in "Role: DJ, Name: Kit".
	labelBefore = regexp.MustCompile(`(?:^|, )([\pL/&'’ .-]{1,30}): +`)
)

// partsOf splits a cell into its lines and the items of its lists. No part has more than one address.
func partsOf(text string) (all []string) {
	for _, line := range partEnd.Split(text, maxWords) {
		line = strings.TrimSpace(markup.ReplaceAllString(line, ""))
		if at := afterClock.FindStringIndex(line); at != nil && strings.Contains(line, "@") {
			all = append(all, strings.TrimRight(line[:at[1]], ",. "))
			line = line[at[1]:]
		}
		for strings.Count(line, "@") > 1 && len(all) < maxWords {
			at := afterAddress.FindStringIndex(line)
			if len(at) < 2 || labelsNoMore(line[at[1]:]) {
				break
			}
			all = append(all, strings.TrimRight(line[:at[1]], ",./ "))
			line = line[at[1]:]
		}
		if !strings.Contains(line, "@") && !labelBefore.MatchString(line) || labeledClock.MatchString(line) {
			all = append(all, strings.Split(line, ", ")...)
		} else {
			all = append(all, line)
		}
	}
	return slices.DeleteFunc(all, func(part string) bool { return table.Plain(part) == "" })
}

// labelsNoMore reports whether a text has nothing but addresses, which then belong to the label before it.
func labelsNoMore(text string) bool { return table.Plain(withoutEmails(text)) == "" }

var labeledClock = regexp.MustCompile(`^[^@:]*: \d\d?\D[^@]*$`)

// connectors stand between a label and its value, as in "Cake from Bea".
var connectors = vocabularyOf("is at from by ist um von est a à par es de en e da om van")

// readDetail returns the label and the value in a part of a cell. It reports false for a remark.
func readDetail(part string, ofSuppliers bool) (table.Detail, bool) {
	part = withoutFormLabels(part)
	hasAddress := emailInText.MatchString(part)
	if m := labelBefore.FindStringSubmatch(part); len(m) > 1 && strings.HasPrefix(part, m[1]) {
		label := strings.TrimSpace(m[1])
		value := part[len(m[0]):]
		switch {
		case labelsNoMore(value) && tradeIn(label) != "" && tradeIn(label) != label: // the label is her name
			return table.Detail{Label: tradeIn(label), Value: part}, true
		case isTrade(label) && !wordsOf(label).has(venueWords) && !hasAddress && !isPlainName(parseEntry(value).name):
			return table.Detail{}, false // a remark on that supplier, who may have a column of her own
		case isLabel(wordsOf(label)):
			return table.Detail{Label: label, Value: value}, true
		case ofSuppliers && hasAddress:
			return table.Detail{Label: label + " " + plainSupplier, Value: value}, true
		}
	}
	first, rest, _ := strings.Cut(part, " ")
	label := strings.TrimRight(first, ",.")
	value := rest
	if word, after, _ := strings.Cut(rest, " "); connectors.has(word) || word == "-" {
		value = after
	}
	name := parseEntry(part).name
	punctuated := value != rest || label != first // a connector or punctuation follows the label
	w := wordsOf(label)
	switch {
	case w.has(ceremonyWords) && clockIn(value) != "":
		return table.Detail{Label: label, Value: value}, true
	case !hasAddress:
		return table.Detail{}, false
	case tradeOf(w) != nil && (punctuated || !isProperName(first)):
		return table.Detail{Label: label, Value: value}, true
	case ofSuppliers:
		return table.Detail{Label: cmp.Or(tradeIn(name), plainSupplier), Value: part}, true
	}
	return table.Detail{Label: plainEmail, Value: part}, len(wordsOf(name)) <= 1 && !wordsOf(name).has(bystanderWords)
}

// isLabel reports whether some words could title a column that is imported.
func isLabel(w words) bool {
	if len(w) > 3 || w.has(bystanderWords, asideWords) {
		return false
	}
	known := w.has(venueWords, ceremonyWords, timeWords, dateWords, guestWords, statusWords, coupleWords, firstPartnerWords, secondPartnerWords)
	return known || tradeOf(w) != nil
}

// withoutFormLabels removes the labels that only say what follows, such as "Email:".
func withoutFormLabels(part string) string {
	return strings.TrimPrefix(labelBefore.ReplaceAllStringFunc(part, func(label string) string {
		if wordsOf(label).are(typeWords, nameWords, contactWords, emailWords, phoneWords) {
			return ", "
		}
		return label
	}), ", ")
}
