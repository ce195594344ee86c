package weddings_test

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"github.com/wedsync/wedsync/edge/input/weddings"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

const samplesFile = "testdata/layouts.txt"

// sample is a part of samplesFile: a line with its name, one with its answers if it has any, the file, and the result.
type sample struct {
	name, input, file, want string
	answers                 map[string]string
}

func readSamples(t testing.TB) (all []sample) {
	t.Helper()
	text, err := os.ReadFile(samplesFile)
	if err != nil {
		t.Fatal(err)
	}
	for part := range strings.SplitSeq(strings.TrimPrefix(string(text), "== "), "\n== ") {
		s := sample{answers: map[string]string{}}
		s.input, s.want, _ = strings.Cut(strings.TrimSpace(part), "\n--\n")
		s.name, s.file, _ = strings.Cut(s.input, "\n")
		if rest, ok := strings.CutPrefix(s.file, "answers: "); ok {
			var answers string
			answers, s.file, _ = strings.Cut(rest, "\n")
			for answer := range strings.FieldsSeq(answers) {
				id, value, _ := strings.Cut(answer, "=")
				s.answers[id] = value
			}
		}
		all = append(all, s)
	}
	return all
}

// outcome lists what a table stores, leaves out and asks, without any of the wording.
func outcome(t *weddings.Table, err error) string {
	var lines []string
	for _, r := range t.Rows {
		changes := r.Changes()
		line := r.ID
		for name := range strings.FieldsSeq("couple start end place room address guestCount status advice") {
			if changes[name] != nil {
				line += " | " + strings.ReplaceAll(strings.Trim(string(changes[name]), `"`), `\u0026`, "&")
			}
		}
		lines = append(lines, strings.TrimPrefix(line, " | "))
		for _, address := range t.CoupleEmails[r.Line] {
			lines = append(lines, "  couple: "+address)
		}
		for _, s := range t.Suppliers[r.Line] {
			off := map[bool]string{true: "(not booked)"}[s.Cancelled]
			lines = append(lines, "  "+strings.Join(strings.Fields(fmt.Sprintln(s.Role+":", s.Name, s.Email, s.Phone, off)), " "))
		}
	}
	for _, s := range t.Skipped {
		lines = append(lines, fmt.Sprintf("left out: line %d", s.Line))
	}
	for _, q := range t.Questions {
		if q.Answer == "" {
			lines = append(lines, "question "+q.ID)
		}
	}
	if err != nil {
		lines = append(lines, "mistake")
	}
	return strings.Join(lines, "\n")
}

func TestRecognizesColumnsOrAsks(t *testing.T) {
	t.Parallel()
	for _, s := range readSamples(t) {
		o := untidy
		o.Answers, o.Lenient = s.answers, true
		got := outcome(weddings.Inspect([]byte(s.file), o))
		if got != s.want {
			t.Errorf("%s: got\n%s\nwant\n%s", s.name, got, s.want)
		}
	}
}

func TestEveryChoiceSettlesItsQuestion(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	for _, s := range readSamples(t) {
		asked, _ := weddings.Inspect([]byte(s.file), untidy)
		for _, q := range asked.Questions {
			for _, c := range q.Choices {
				o := untidy
				o.Answers = map[string]string{q.ID: c.Value}
				answered, _ := weddings.Inspect([]byte(s.file), o)
				for _, again := range answered.Questions {
					if again.ID == q.ID && again.Answer != c.Value {
						t.Errorf("%s: %s=%s is not taken", s.name, q.ID, c.Value)
					}
				}
			}
		}
	}
}

func TestFindsTheSheetWithWeddingsOrAsks(t *testing.T) {
	t.Parallel()
	f := excelize.NewFile()
	read := func(sheet string, header, row []any, answer string) string {
		t.Helper()
		_, err := f.NewSheet(sheet)
		err = cmp.Or(err, f.SetSheetRow(sheet, "A1", &header), f.SetSheetRow(sheet, "A2", &row))
		file, failed := f.WriteToBuffer()
		if err = cmp.Or(err, failed); err != nil {
			t.Fatal(err)
		}
		o := untidy
		o.Answers = map[string]string{"sheet": answer}
		return outcome(weddings.Inspect(file.Bytes(), o))
	}
	read("Spring", []any{"Couple", "Date"}, []any{"Ida & Bo", "2027-05-08"}, "")
	if got := read("Money", []any{"Couple", "Status", "Due date"}, []any{"Ida & Bo", "Paid", "2027-01-08"}, ""); got != "Ida & Bo | 2027-05-08" {
		t.Errorf("with a sheet of payments: %s", got)
	}
	for answer, want := range map[string]string{"": "question sheet", "Autumn": "Kim & Lu"} {
		if got := read("Autumn", []any{"Couple", "Date"}, []any{"Kim & Lu", "2027-10-09"}, answer); !strings.HasPrefix(got, want) {
			t.Errorf("with the answer %q: %s", answer, got)
		}
	}
}

// The couple must not be hired, whichever field the planner chooses for the names beside their roles.
func TestChosenColumnsOfPeople(t *testing.T) {
	t.Parallel()
	const file = "Couple,Date,Part,Whom,Write to\nIda & Bo,2027-05-08,Bride,Ida,p1@example.com\nIda & Bo,2027-05-08,Florist,Rosa,p2@example.com\n"
	for _, field := range []string{"person", "supplier"} {
		columns := map[string]string{"Part": "supplierRole", "Whom": field, "Write to": "supplierEmail"}
		got := outcome(weddings.Read([]byte(file), weddings.Options{WithoutIDs: true, Columns: columns}))
		if want := "Ida & Bo | 2027-05-08\n  couple: p1@example.com\n  Florist: Rosa p2@example.com"; got != want {
			t.Errorf("as %s:\n%s\nwant\n%s", field, got, want)
		}
	}
}

func TestReadsASheetForEachWedding(t *testing.T) {
	t.Parallel()
	f := excelize.NewFile()
	var err error
	for _, couple := range []string{"Ida & Bo", "Kim & Lu"} {
		_, failed := f.NewSheet(couple)
		err = cmp.Or(err, failed)
		day := time.Date(2027, 5, len(f.GetSheetList()), 0, 0, 0, 0, time.UTC)
		for i, row := range [][]any{{couple}, {"Date", day}, {"Venue", "Oak Barn"}, {}, {"Role", "Name", "Email"}, {"DJ", "Kit", "kit@example.com"}} {
			err = cmp.Or(err, f.SetSheetRow(couple, fmt.Sprint("A", i+1), &row))
		}
	}
	file, failed := f.WriteToBuffer()
	if err = cmp.Or(err, failed); err != nil {
		t.Fatal(err)
	}
	o := untidy
	o.Answers = map[string]string{"blocks": "yes"}
	table, err := weddings.Inspect(file.Bytes(), o)
	const want = "Ida & Bo | 2027-05-02 | Oak Barn\n  DJ: Kit kit@example.com\nKim & Lu | 2027-05-03 | Oak Barn\n  DJ: Kit kit@example.com"
	if got := outcome(table, err); got != want || !strings.Contains(fmt.Sprint(table.Notes), `"Kim & Lu" begins with line 8`) {
		t.Errorf("got\n%s\nwith the notes %q", got, table.Notes)
	}
}

func TestUnusedColumnsAreNamed(t *testing.T) {
	t.Parallel()
	const file = "Couple,Date,Florist,Mood,Secret,Notes\n" +
		"Ida Berg & Bo Falk,2027-05-08,Rosa <p1@example.com>,Rustic,x1,Zorblax\n" +
		"Ida Berg & Bo Falk,2027-05-15,,Urban,x2,\n"
	o := untidy
	o.Columns = map[string]string{"Secret": ""}
	table, err := weddings.Read([]byte(file), o)
	if err != nil {
		t.Fatal(err)
	}
	notes := strings.Join(table.Notes, "\n")
	for _, want := range []string{"Zorblax", "Mood"} {
		if !strings.Contains(notes, want) {
			t.Errorf("the notes lack %s:\n%s", want, notes)
		}
	}
	if strings.Contains(notes, "Secret") {
		t.Errorf("the notes name a column that the planner has dismissed:\n%s", notes)
	}
}

// Until the planner has confirmed the guesses, nobody is added whom a correction could rule out, and no answer is remembered.
func TestGuessesTakeEffectOnlyOnceConfirmed(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	told := func(table *weddings.Table) (all []string) {
		for _, r := range table.Rows {
			for _, s := range table.Suppliers[r.Line] {
				if s.Email != "" && !s.Cancelled {
					all = append(all, fmt.Sprint(r.Line, s.Email))
				}
			}
			for _, email := range table.CoupleEmails[r.Line] {
				all = append(all, fmt.Sprint(r.Line, email))
			}
		}
		return all
	}
	for _, s := range readSamples(t) {
		inspect := func(answer string) *weddings.Table {
			o := untidy
			o.Answers = map[string]string{"guesses": answer}
			table, _ := weddings.Inspect([]byte(s.file), o)
			return table
		}
		confirmed := told(inspect("yes"))
		for _, answer := range []string{"", "later", "each"} {
			table := inspect(answer)
			for _, person := range told(table) {
				if !slices.Contains(confirmed, person) {
					t.Errorf("%s: with guesses=%s, %s is told, although the guesses leave her out", s.name, answer, person)
				}
			}
			if len(table.Settled) > 0 {
				t.Errorf("%s: with guesses=%s, %v is remembered", s.name, answer, table.Settled)
			}
		}
	}
}
