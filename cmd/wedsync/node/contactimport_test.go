package node_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/edge/importer"
)

// importSuppliers imports a list, and checks that the response has each of the texts.
func (a agency) importSuppliers(in importer.ContactImport, file string, texts ...string) (report importer.ContactImportReport) {
	a.t.Helper()
	in.File = []byte(file)
	body, _ := json.Marshal(in)
	response := a.call("POST /api/imports/contacts", "%s", body).text
	for _, text := range texts {
		if !strings.Contains(response, text) {
			a.t.Fatalf("%s is not in %s", text, response)
		}
	}
	a.must(json.Unmarshal([]byte(response), &report))
	return report
}

func TestSupplierListIsPreviewedAsItIsStored(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.call("PUT /api/weddings/w1/participants/31", `{"name":"Zoë Quill","email":"zoe@example.org"}`)
	const list = `Company,Category,Email,Phone,Language
The Quills,Band,ZOE@example.org,+43 664 555 01 02,
Fern,Florist,hi@fern.example,555 0100,de
Fern Rentals,Chairs,hi@fern.example,,
Larks,Band,larks@localhost,,
Crumb,Cake,,,Klingon!
`
	a.importSuppliers(importer.ContactImport{}, list, `"dryRun":true`, `"mistakes":["line 5: `, "incomplete domain", `line 6: language`)
	preview := a.importSuppliers(importer.ContactImport{SkipMistakes: true, DryRun: true}, list,
		`"created":3,"updated":1`, "line 3: the phone number is left out", "line 4: Fern Rentals is the same supplier as line 3", `"skipped":["line 5: `)
	if all := a.get("contacts"); len(all.Items) != 1 || strings.Contains(all.text, "+43") {
		t.Fatalf("a preview has changed the contacts: %s", all.text)
	}
	a.importSuppliers(importer.ContactImport{SkipMistakes: true}, list, `"dryRun":false,"created":3,"updated":1`)
	again := a.importSuppliers(importer.ContactImport{SkipMistakes: true}, list, `"created":0,"updated":0,"unchanged":4`)
	for i, want := range []string{"Zoë Quill Band [zoe@example.org +436645550102]", "Fern Florist [hi@fern.example]", "Larks Band []", "Crumb Cake []"} {
		for _, c := range []importer.ImportedContact{preview.Contacts[i], again.Contacts[i]} {
			if got := fmt.Sprint(c.Name, " ", c.Role, " ", c.Addresses); got != want {
				t.Errorf("got %s, want %s", got, want)
			}
		}
	}

	fern := a.get("contacts?q=fern").Items[0].ID
	a.call("PATCH /api/contacts/"+fern, `{"addresses":[{"address":"shop@fern.example"}]}`)
	a.importSuppliers(importer.ContactImport{SkipMistakes: true}, list, `"created":0,"updated":0`, "Fern keeps the address shop@fern.example")
	a.importSuppliers(importer.ContactImport{DryRun: true}, "Name,Email\nFern,other@fern.example", `"created":1`, "there will be two")

	a.call("PUT /api/weddings/w1/participants/32?notify=true", `{"name":"Kit Low"}`)
	a.importSuppliers(importer.ContactImport{}, "Name,Email\nkit low,kit@example.org", `"supplierId":"32"`, "will then send their details")
}

func TestAgencyImportsOnlyItsOwnSuppliers(t *testing.T) {
	t.Parallel()
	product, rose, lily := openAgencies(t)
	product.call("PUT /api/weddings/r1/participants/31", `{"name":"Kit","email":"kit@example.org"}`)
	const list = "Name,Email,Mobile\nFern,hi@fern.example,\nKit,kit@example.org,+436645550102\n"
	rose.importSuppliers(importer.ContactImport{}, list, `"created":1,"updated":0`, `"supplierId":"agency.rose.`, "Kit is kept by your planning software")
	rose.importSuppliers(importer.ContactImport{}, list, `"created":0,"updated":0,"unchanged":1`)
	lily.importSuppliers(importer.ContactImport{}, list, `"created":2`)
	lily.importSuppliers(importer.ContactImport{}, "ID,Name\n31,Intruder", `"created":1`, `"supplierId":"agency.lily.31"`)

	stranger := product.withKey("contacts:read contacts:write", `,"owner":{"supplierId":"77"}`)
	stranger.importSuppliers(importer.ContactImport{}, "ID,Name,Role\n31,Intruder,DJ", `"dryRun":true`, "has no access")
	if kit := product.get("contacts?owner=supplierId=31").text; strings.Contains(kit, "+43") || strings.Contains(kit, "DJ") {
		t.Errorf("the product's supplier has changed: %s", kit)
	}
}
