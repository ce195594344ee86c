package main

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/edge/importer"
)

// imports sends a file to the API.
func (o *weddingOffice) imports(file string, in importer.Import) *importer.ImportReport {
	o.t.Helper()
	in.File = []byte(nextYearIn(file))
	body, _ := json.Marshal(in)
	var report importer.ImportReport
	if text := o.send("", "POST", "/api/imports", string(body)); json.Unmarshal([]byte(text), &report) != nil {
		o.t.Fatal(text)
	}
	return &report
}

func TestAScriptLeavesOutWhatIsDoubtful(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	o.withMail()
	const imports, head = "weddings import - --yes", "ID,Couple,Date,Stage,Band,Band email\n"
	const file = head + "w1,Ida & Bo,YEAR-06-19,Booked,Trio,trio@example.com\nw2,Kim & Lu,YEAR-07-17,Pencilled in,Duo,duo@example.com\n"
	o.expect(file, imports, exitOK, "1 created", "1 left out", "--answer status.pencilledin=planned|postponed|cancelled|skip")
	o.has(o.send("", "GET", "/api/weddings/w2", ""), "refused")
	o.expect(file, imports+" --answer status.pencilledin=perhaps", exitUsage, `"perhaps" is not an answer`)
	o.expect(file, imports+" --answer status.penciled=planned", exitOK, "0 created", "--answer status.penciled is ignored")
	o.expect(file, imports+" --answer status.pencilledin=planned", exitOK, "1 created")
	o.has(o.send("", "GET", "/api/weddings/w2/participants", ""), "duo@example.com")

	// The answer holds for later files, also after one that lacks the value.
	o.expect(head+"w3,Mo & Jo,YEAR-08-07,Booked,,\n", imports, exitOK, "1 created")
	o.expect(head+"w4,Al & Cy,YEAR-08-14,Pencilled in,,\nw5,Di & Em,YEAR-08-21,Booked,,\n", imports+" --skip 3", exitOK, "1 created", "Di & Em")
	o.has(o.send("", "GET", "/api/weddings/w4", ""), "Al ")
	o.has(o.send("", "GET", "/api/weddings/w5", ""), "refused")

	o.expect("ID,Couple,Blue,DJ,DJ email\nw6,Ed & Fay,no,Kit,kit@example.com\n", imports, exitOK)
	o.has(o.send("", "GET", "/api/weddings/w6/participants", ""), "kit@example.com")
}

func TestSuppliersJoinAPostponedWeddingOnceItHasADate(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	o.withMail()
	const imports, head = "weddings import - --yes", "ID,Couple,Date,Status,Band,Band email,Couple email\n"
	const postponed = head + "w1,Ida & Bo,YEAR-06-19,Postponed,Trio,trio@example.com,ida@example.com\n"
	if r := o.imports(postponed, importer.Import{DryRun: true}); r.Weddings[0].Status != "planned" || r.Weddings[0].Start != "" {
		t.Errorf("the preview does not show what is stored: %+v", r.Weddings[0])
	}
	o.expect(postponed, imports, exitOK, "1 created", "Trio is not added", "ida@example.com is left out", "deliveries to send: 0")
	o.expect(postponed, imports, exitOK, "1 unchanged", "Trio is not added")
	o.has(o.send("", "GET", "/api/weddings/w1/participants", ""), `"items":[]`)

	o.expect(head+"w1,Ida & Bo,YEAR-09-18,Booked,Trio,trio@example.com\n", imports, exitOK, "1 updated")
	o.has(o.send("", "GET", "/api/weddings/w1/participants", ""), "trio@example.com")
}

func TestOneAnswerConfirmsAllGuesses(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	o.withMail()
	const imports, head = "weddings import - --yes", "ID,Couple,Date,Lane,Description\n"
	const file = head + "w1,Ida & Bo,YEAR-06-19,Cruising,Band: Trio (trio@example.com)\n" +
		"w2,Kim & Lu,YEAR-07-17,Cruising,Band: Duo (duo@example.com) - too dear\nw3,Mo & Jo,YEAR-08-07,Proposal out,\n"
	if r := o.imports(file, importer.Import{}); !r.DryRun || len(r.Questions) != 1 || len(r.Questions[0].Details) != 5 {
		t.Fatalf("got %+v", r)
	}
	o.expect(file, imports, exitOK, "2 created", "1 left out", "--answer guesses=yes|each", "The wedding’s status")
	o.has(o.send("", "GET", "/api/weddings/w1/participants", ""), `"items":[]`)
	o.expect(file, imports+" --answer guesses=yes", exitOK, "1 left out")
	o.has(o.send("", "GET", "/api/weddings/w1/participants", ""), "trio@example.com")
	o.has(o.send("", "GET", "/api/weddings/w2/participants", ""), `"items":[]`)

	// What she has confirmed holds for the next file, but her yes does not confirm a new guess.
	o.expect(head+"w4,Al & Cy,YEAR-08-14,Cruising,Band: Trio (trio@example.com)\nw5,Di & Em,YEAR-08-21,Working on it,\n", imports, exitOK, "1 created", "1 left out")
	o.has(o.send("", "GET", "/api/weddings/w4/participants", ""), "trio@example.com")
}

func TestAnOddRowStopsOnlyAnImportThatNobodyChecks(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	file := "Couple,Date\nIda & Bo,YEAR-06-19\nKim & Lu,in the summer\n"
	if r := o.imports(file, importer.Import{}); !r.DryRun || len(r.Mistakes) != 1 {
		t.Errorf("unchecked: %+v", r)
	}
	long := "Al & " + strings.Repeat("X", 300) + ",YEAR-06-26\n"
	if r := o.imports(file+long, importer.Import{Checked: true, DryRun: true}); r.Blocked() || r.Created != 1 || len(r.Skipped) != 2 {
		t.Errorf("checked: %+v", r)
	}
	o.expect(file, "weddings import - --dry-run", exitUsage, "--answer mistakes=skip")
	o.expect(file, "weddings import - --answer mistakes=skip", exitOK, "1 created", `line 3: "Kim & Lu" is left out`)
}

func TestImportTakesTheCouplesEmailAndAdvice(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	o.withMail()
	const imports, head = "weddings import - --yes", "ID,Couple,Date,Client email,Good to know\nw1,Ida & Bo,YEAR-06-19,"
	o.expect(head+"ida@example.com,Park at the back\n", imports, exitOK, "coupleEmail: none -> ida@example.com")
	o.has(o.send("", "GET", "/api/weddings/w1", ""), "Park at the back")
	o.expect(head+"ida@example.com,Park at the back\n", imports, exitOK, "1 unchanged")
	o.expect(head+"bo@example.com,\n", imports, exitOK, "--answer 2.coupleEmail=wedsync|file")
	o.has(o.send("", "GET", "/api/weddings/w1/couple", ""), `["ida@example.com"]`)
	o.expect(head+"bo@example.com,\n", imports+" --answer 2.coupleEmail=file", exitOK, "1 updated")
	o.has(o.send("", "GET", "/api/weddings/w1/couple", ""), `["bo@example.com"]`)
	o.expect("ID,Couple,Status,Client email\nw2,Kim & Lu,Cancelled,kim@example.com\n", imports, exitOK, "1 created")
	o.has(o.send("", "GET", "/api/weddings/w2/couple", ""), `"addresses":[]`)
}
