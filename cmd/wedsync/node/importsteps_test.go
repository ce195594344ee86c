package node_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/edge/importer"
)

// importStep imports a file, waits an hour, and returns the report and the addresses of the messages that it lists.
func (a agency) importStep(in importer.Import, file string) (report importer.ImportReport, listed string) {
	a.t.Helper()
	in.File, in.Checked = []byte(file), true
	body, _ := json.Marshal(in)
	response := a.call("POST /api/imports", "%s", body).text
	a.must(json.Unmarshal([]byte(response), &report))
	if report.Blocked() {
		a.t.Fatal(response)
	}
	var addresses []string
	for _, w := range report.Weddings {
		for _, m := range w.Messages {
			addresses = append(addresses, m.Address)
		}
	}
	a.AdvanceTo(a.Now().Add(time.Hour))
	return report, strings.Join(addresses, " ")
}

func TestAnImportSendsOnlyInItsSecondStep(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	file := fmt.Sprintf(`ID,Couple,Start,Venue,Status,Band,Band email,Band status
w2,Una & Per,%s,Dairy,,Trio,trio@example.org,
w3,Wen & Ola,%s,Forge,,Trio,trio@example.org,
w4,Al & Cy,%s,Forge,cancelled,Duo,duo@example.org,
w5,Di & Em,%s,Forge,,Duo,duo@example.org,
`, a.day(50), a.day(57), a.day(64), a.day(-9))
	step := func(name, want string, mails int) {
		t.Helper()
		if _, listed := a.importStep(importer.Import{Step: name}, file); listed != want {
			t.Fatalf("%s lists %q, want %q", name, listed, want)
		}
		a.wantMailCount(mails)
	}
	const once, twice = "trio@example.org", "trio@example.org trio@example.org"
	step("store", twice, 0)
	file = strings.Replace(file, "Dairy", "Granary", 1)
	step("store", twice, 0)
	a.wantTexts("the wedding", a.get("weddings/w2").text, "Granary")
	step("send", twice, 1)
	a.wantMail(1, "Granary", "Forge", "!Dairy")
	step("send", "", 1)

	// The band has the details now, so a change and a removal wait for the second step.
	file = strings.Replace(file, "Granary", "Orchard", 1)
	step("store", once, 1)
	if w := a.get("weddings/w2").text; strings.Contains(w, "Orchard") {
		t.Fatalf("the change is stored: %s", w)
	}
	step("send", once, 2)
	a.wantMail(2, "Orchard")
	file = strings.Replace(file, "trio@example.org,", "trio@example.org,declined", 1)
	step("store", once, 2)
	step("send", once, 3)
}

func TestALayoutIsConfirmedOnce(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	row := "\nUna & Per," + a.day(50) + ",70,12"
	preview := importer.Import{Step: "store", DryRun: true}
	if r, _ := a.importStep(preview, "Couple,Start,,Tables"+row); r.Layout.Confirmed {
		t.Error("a new layout counts as confirmed")
	}
	a.importStep(importer.Import{Step: "store", Columns: map[string]string{"#C": "guestCount"}}, "Couple,Start,,Tables"+row)
	if r, _ := a.importStep(preview, "Couple,Start,,Tables"+row); !r.Layout.Confirmed || r.Weddings[0].GuestCount == nil {
		t.Errorf("the same layout: %+v", r.Layout)
	}
	if r, _ := a.importStep(preview, "Couple,Start,Tables,"+row); r.Layout.Confirmed || r.Weddings[0].GuestCount != nil {
		t.Errorf("with the columns in another order: %+v", r.Layout)
	}
}

func TestABadCellLosesOnlyItself(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.importStep(importer.Import{Step: "store"}, `ID,Band,Band email,Florist,Florist email,Florist phone,DJ
w1,Trio,trio@localhost,Fern,fern@example.org,000 000 0000,"Kit a@example.org b@example.org"`)
	a.wantTexts("the team", a.get("weddings/w1/participants").text, "Trio", "fern@example.org", "Kit")
}

func TestAnUntickedRowIsRecognizedByItsText(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	const titles = "Couple,Start"
	booked, unticked := "\nUna & Per,"+a.day(50), "\nWen & Ola,"+a.day(57)
	a.importStep(importer.Import{Step: "store", Skip: []int{3}}, titles+booked+unticked)
	a.importStep(importer.Import{Step: "store"}, titles+booked)
	a.importStep(importer.Import{}, titles+booked)
	for _, c := range []struct {
		name, step, rows string
		created          int
	}{
		{"in another line", "store", unticked + booked, 0},
		{"with another date", "store", booked + "\nWen & Ola," + a.day(64), 1},
		{"in a script", "", booked + unticked, 1},
	} {
		if r, _ := a.importStep(importer.Import{Step: c.step, DryRun: true}, titles+c.rows); r.Created != c.created || r.Unchanged != 1 {
			t.Errorf("%s: %+v", c.name, r)
		}
	}
}
