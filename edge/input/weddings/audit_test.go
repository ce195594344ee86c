package weddings_test

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/wedsync/wedsync/edge/input/weddings"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// A word that is added to any cell is imported or reported, whatever the layout. Otherwise its row or its column is.
func TestLongNoWordIsDroppedSilently(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	const word = "Zorblax"
	random := rand.New(rand.NewPCG(1, 2))
	forms := []string{"%s " + word, "%s (" + word + ")", "%s - " + word, word + ": %s", "%s\n" + word, "%s, " + word}
	o := untidy
	o.Answers, o.Lenient = map[string]string{"guesses": "yes"}, true
	checked := 0
	for _, s := range readSamples(t) {
		for range 8 {
			rows := readCSV(s.file)
			if len(rows) < 2 {
				break
			}
			line := 2 + random.IntN(len(rows)-1)
			row := rows[line-1]
			if slices.Contains(row, "Email") { // the titles of a block
				continue
			}
			column := random.IntN(len(row))
			row[column] = fmt.Sprintf(forms[random.IntN(len(forms))], row[column])
			table, err := weddings.Inspect(writeCSV(t, rows), o)
			if err != nil || leavesOut(table, line, column) {
				continue
			}
			checked++
			if all := everythingIn(t, table); !strings.Contains(strings.ToLower(all), strings.ToLower(word)) {
				t.Errorf("%s: %q is neither imported nor reported in %s", s.name, row[column], all)
			}
		}
	}
	if checked < 200 {
		t.Errorf("only %d edits were in a part that is imported", checked)
	}
}

// A row with a single text is a heading, a remark or a wedding. Whichever it is, and even if it looks like a placeholder, it is shown.
func TestLongNoRowIsDroppedSilently(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	random := rand.New(rand.NewPCG(3, 4))
	o := untidy
	o.Answers, o.Lenient = map[string]string{"guesses": "yes"}, true
	for _, s := range readSamples(t) {
		for _, text := range slices.Repeat([]string{"Zorblax", "To be confirmed"}, 3) {
			rows := readCSV(s.file)
			if len(rows) < 2 {
				break
			}
			row := make([]string, len(rows[0]))
			column := random.IntN(len(row))
			if text != "Zorblax" { // in any other column, it only says that a value is not known
				column = 0
			}
			row[column] = text
			file := writeCSV(t, slices.Insert(rows, 1+random.IntN(len(rows)), row))
			table, err := weddings.Inspect(file, o)
			if err != nil || len(table.Skipped) > 0 && column > 0 { // the row may belong to a wedding that is left out
				continue
			}
			if !strings.Contains(everythingIn(t, table), text) {
				t.Errorf("%s: the row %q is neither imported nor reported", s.name, row)
			}
		}
	}
}

func writeCSV(t *testing.T, rows [][]string) []byte {
	t.Helper()
	var file bytes.Buffer
	if err := csv.NewWriter(&file).WriteAll(rows); err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}

// readCSV returns the rows of a file whose cells are separated by commas, and nil for any other file.
func readCSV(file string) [][]string {
	rows, err := csv.NewReader(strings.NewReader(file)).ReadAll()
	if err != nil || len(rows[0]) < 2 {
		return nil
	}
	return rows
}

// leavesOut reports whether a table says that a column, a wedding or a supplier in a line is not imported.
func leavesOut(table *weddings.Table, line, column int) bool {
	if column < len(table.Columns) && table.Columns[column].Field == "" || len(table.Skipped)+len(table.Forgiven) > 0 {
		return true
	}
	for _, r := range table.Rows {
		if r.Facts.Status == "cancelled" || slices.ContainsFunc(table.Suppliers[r.Line], func(s weddings.Supplier) bool { return s.Cancelled }) {
			return true
		}
	}
	reports := slices.Concat(table.Notes, table.Doubts)
	for _, q := range table.Questions {
		if q.Answer == "skip" {
			reports = append(reports, q.Text+" is left out")
		}
	}
	namesLine := regexp.MustCompile(fmt.Sprintf(`lines? (\d+, )*%d\b.* is left out`, line))
	return slices.ContainsFunc(reports, namesLine.MatchString)
}

func everythingIn(t *testing.T, table *weddings.Table) string {
	t.Helper()
	all := []any{table}
	for _, r := range table.Rows {
		all = append(all, r.Changes())
	}
	text, err := json.Marshal(all)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestNotesQuoteWhatIsNotImported(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ file, want string }{
		"the rest of a project's name": {
			"Card name,Date\nIda & Bo - The Old Dairy,2027-05-08\nKim & Lu,2027-05-15\n",
			`these parts of the column "Card name" are not imported: "The Old Dairy" in line 2`,
		},
		"the rows above the titles": {
			"Season 2027\nred,is off\nCouple,Date,Venue\nIda & Bo,2027-05-08,Oak Barn\n",
			`the text above the titles is not imported: "Season 2027" in line 1, "red, is off" in line 2`,
		},
		"nothing about the missing cells of a short row": {
			"Couple,Date,Venue,Florist\nIda & Bo,2027-05-08,\"Oak Barn, 2pm\"\n", "",
		},
		"a surname that is only in an address": {
			"Project,Date,First name,Last name,Client email\nIda & Bo,2027-05-08,Ida,Berg,ida.berg@example.com\n",
			`these parts of the column "Last name" are not imported: "Berg" in line 2`,
		},
		"the margin": {
			"Couple,Date,,,\nIda & Bo,2027-05-08,,,ask Mia\n",
			`the text beside or between the weddings is not imported: "ask Mia" in line 2`,
		},
		"nothing in a file that is read whole": {
			"Couple,Date,Venue,Florist\nIda & Bo,2027-05-08,Oak Barn,Rosa <rosa@example.com> - deposit paid\n", "",
		},
	} {
		table, err := weddings.Inspect([]byte(c.file), untidy)
		if got := strings.Join(table.Notes, "\n"); err != nil || got != c.want {
			t.Errorf("%s: got %v and the notes\n%s\nwant\n%s", name, err, got, c.want)
		}
	}
}

func TestColorsCommentsAndHiddenRowsAreReported(t *testing.T) {
	t.Parallel()
	const sheet = "Sheet1"
	f := excelize.NewFile()
	red, err := f.NewStyle(&excelize.Style{Fill: excelize.Fill{Type: "pattern", Pattern: 1, Color: []string{"FF0000"}}})
	for i, row := range [][]any{{"Couple", "Date"}, {"Ida & Bo", "2027-05-08"}, {"Kim & Lu", "2027-05-15"}, {"Mia & Jo", "2027-05-22"}} {
		err = cmp.Or(err, f.SetSheetRow(sheet, fmt.Sprint("A", i+1), &row))
	}
	notes := func(marking ...error) []string {
		t.Helper()
		file, failed := f.WriteToBuffer()
		if err := cmp.Or(err, failed, cmp.Or(marking...)); err != nil {
			t.Fatal(err)
		}
		table, err := weddings.Inspect(file.Bytes(), untidy)
		if err != nil || len(table.Rows) != 3 {
			t.Fatalf("got %v\n%s", err, describe(table))
		}
		return table.Notes
	}
	if got := notes(f.SetCellStyle(sheet, "A1", "B1", red)); len(got) > 0 {
		t.Errorf("with colored titles, the notes are %q", got)
	}
	got := notes(f.SetCellStyle(sheet, "A2", "B2", red), f.SetRowVisible(sheet, 3, false), f.AddComment(sheet, excelize.Comment{Cell: "B4", Text: "may move"}))
	want := []string{
		`colors are not read; if one means that a wedding or a supplier is off, leave that line out: "Ida & Bo" in line 2`,
		`hidden rows are read like the others; if one is off, leave that line out: "Kim & Lu" in line 3`,
		`comments on cells are not imported; if one says that a wedding or a supplier is off, leave that line out: "may move" in line 4`,
	}
	if !slices.Equal(got, want) {
		t.Errorf("got the notes %q", got)
	}
}
