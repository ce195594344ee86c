package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// importOf returns the command that imports a file with the given text.
func importOf(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "season.csv")
	if err := os.WriteFile(path, []byte(nextYearIn(text)), 0o600); err != nil {
		t.Fatal(err)
	}
	return "weddings import " + path
}

func TestAScriptStopsAtAMistake(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	o.withMail()
	imports := importOf(t, "ID,Couple,Band,Band email\nw1,Ida & Bo,Trio,trio@example.com\nw2,Kim & Lu,Duo,duo@@example\n")
	for _, flags := range []string{"", " --yes", " --dry-run", " --yes --json"} {
		o.expect("", imports+flags, exitUsage, "line 3: Band email:", "duo@@example", "--answer mistakes=skip", "nothing was changed")
	}
	o.expect("", "weddings", exitOK, "no weddings found")

	o.expect("", imports+" --yes --answer mistakes=skip", exitOK, "2 created")
	o.has(o.send("", "GET", "/api/weddings/w1/participants", ""), "trio@example.com")
	o.has(o.send("", "GET", "/api/weddings/w2/participants", ""), "Duo")
}

func TestAScriptStopsBeforeASupplierWhoWouldBeRefused(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	file := "ID,Couple,Band\nw1,Ida & Bo,Trio\nw2,Kim & Lu," + strings.Repeat("Duo ", 80) + "\n"
	for _, flags := range []string{" --yes", " --dry-run"} {
		o.expect(file, "weddings import -"+flags, exitUsage, "line 3: ", "nothing was changed")
	}
	o.expect("", "weddings", exitOK, "no weddings found")
}

func TestAScriptNeedsYesToNotifyPeople(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	o.withMail()
	imports := importOf(t, "ID,Couple,Band,Band email\nw1,Ida & Bo,Trio,trio@example.com\n")
	o.expect("y\n", imports, exitUsage, "pass --yes", "nothing was changed")
	o.expect("", "weddings", exitOK, "no weddings found")
	o.expect("", imports+" --yes", exitOK, "1 created")
	o.has(o.send("", "GET", "/api/weddings/w1/participants", ""), "trio@example.com")
	o.expect("", importOf(t, "ID,Couple\nw2,Kim & Lu\n"), exitOK, "1 created")
}

func TestAnImportAsksBeforeItMovesAWeddingToThePast(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	const imports, head = "weddings import - --yes", "ID,Couple,Date\n"
	o.expect(head+"w1,Ida & Bo,YEAR-06-19\nw2,Kim & Lu,YEAR-07-17\nw3,Mo & Jo,2019-05-04\n", imports, exitOK, "3 created")
	const moved = head + "w1,Ida & Bo,2017-06-19\nw2,Kim & Lu,2017-07-17\n"
	o.expect(moved, imports, exitUsage, "--answer 2.past=file", "nothing was changed")
	o.expect(moved, imports+" --answer 2.past=wedsync --answer 3.past=file", exitOK, "1 updated")
	o.has(o.send("", "GET", "/api/weddings/w1", ""), `"start":"YEAR-06-19"`)
	o.has(o.send("", "GET", "/api/weddings/w2", ""), `"start":"2017-07-17"`)
}

func TestAnEmptyFileIsNamed(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	for _, file := range []string{"", "\ufeff\r\n"} {
		o.expect(file, "weddings import -", exitUsage, "the file is empty")
		o.expect(file, "contacts import -", exitUsage, "the file is empty")
	}
}

func TestAScriptCanChangeAValueBack(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	const imports, file = "weddings import - --yes --time-zone UTC", "ID,Date,Start,End,Venue\nw1,YEAR-06-19,14:00,22:00,Barn\n"
	o.expect(file, imports, exitOK)
	o.expect(strings.Replace(file, "14:00,22:00", "15:00,21:00", 1), imports, exitOK)
	o.has(o.send("", "PATCH", "/api/weddings/w1", `{"place":"Mill"}`))
	o.expect(file, imports, exitUsage, "--answer 2.start=file", "nothing was changed")
	o.expect(file, imports+" --answer 2.start=file --answer 2.end=file", exitOK, "1 updated")
	o.has(o.send("", "GET", "/api/weddings/w1", ""), `"start":"YEAR-06-19T14`, `"end":"YEAR-06-19T22`, `"place":"Mill"`)
	o.expect(file, imports+" --overwrite", exitOK, "place: Mill -> Barn")
}

func TestAScriptStopsAtANewAddress(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	o.withMail()
	const imports, file = "weddings import - --yes", "ID,Couple,Band,Band email\nw1,Ida and Bo,Trio,"
	o.expect(file+"old@example.com", imports, exitOK)
	o.expect(file+"new@example.com", imports, exitUsage, "Which is right?", "nothing was changed")
	all, err := o.Participants(t.Context(), "w1")
	if err != nil || len(all) != 1 || all[0].Email != "old@example.com" {
		t.Fatalf("the participants are %+v, %v; want one with the old address", all, err)
	}
	o.expect(file+"new@example.com", imports+" --answer 2."+all[0].ID+"=file", exitOK)
	o.has(o.send("", "GET", "/api/weddings/w1/participants", ""), "new@example.com")
}

func TestOnlyTheRememberedOrderOfDatesYieldsToAFile(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	const imports, head = "weddings import -", "Couple,Date,Size\n"
	o.expect(head+"Ida & Bo,03/04/YEAR,40\n", imports+" --dates mdy --column Size=guestCount", exitOK, "YEAR-03-04 - - 40")
	o.expect(head+"Kim & Lu,25/06/YEAR,50\n", imports, exitOK, "YEAR-06-25 - - 50", "does not fit")
	o.expect(head+"Mo & Jo,05/06/YEAR,large\nAl & Cy,05/13/YEAR,70\n", imports, exitUsage, `"large" is not a whole number`, "an earlier import")
	o.expect(head+"Di & Em,07/08/YEAR,60\n", imports+" --fresh", exitUsage, "07/08")
	o.expect(head+"Di & Em,07/08/YEAR,60\n", imports, exitOK, "YEAR-07-08 - - 60")
}

func TestAFurtherColumnCostsAScriptNoSupplier(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	o.withMail()
	for i, c := range [][3]string{{"Marquee needed", "no", "yes"}, {"Dog", "Y", "N"}, {"Phase", "Planning", "Timeline ready"}, {"Notes", "", "tasting cancelled"}} {
		file := fmt.Sprintf("ID,Couple,Date,Band,Band email,%s\n", c[0])
		for k, cell := range c[1:] {
			file += fmt.Sprintf("w%d%d,Una & Per,YEAR-06-%[1]d%d,Trio,trio@example.com,%[3]s\n", i%2+1, 2*i+k, cell)
		}
		o.expect(file, "weddings import - --yes", exitOK, "2 created", "deliveries to send: 2")
	}
}

func TestAScriptsChangeIsApplied(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	const imports = "weddings import - --yes --time-zone UTC"
	o.expect("ID,Couple,Date,Start\nw1,Una & Per,YEAR-06-19,12:00\n", imports, exitOK)
	const ambiguous = "ID,Couple,Date,Start\nw1,Una & Per,YEAR-06-19,8:45\n"
	o.expect(ambiguous, imports, exitUsage, "--answer clock=am", "nothing was changed")
	o.expect(ambiguous, imports+" --answer clock=am", exitOK)
	o.has(o.send("", "GET", "/api/weddings/w1", ""), `"start":"YEAR-06-19T08:45`)

	// The flag keeps a new wedding out, but not the changes of one that is stored.
	o.expect("ID,Couple,Date,Confirmed\nw1,Una & Per,YEAR-07-03,no\nw2,Wen & Ola,YEAR-07-10,no\n", imports, exitOK)
	o.has(o.send("", "GET", "/api/weddings/w1", ""), `"start":"YEAR-07-03`)
	o.has(o.send("", "GET", "/api/weddings/w2", ""), "refused")
}
