package api_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/edge/importer"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/participants"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// importSupplier imports two weddings, of which the second, c2, has the supplier.
func (n *node) importSupplier(t *testing.T, p participants.Participant) importer.ImportReport {
	t.Helper()
	file := "ID,Couple,Start,End,Time zone,Venue,Room,Guests,Capacity,Status,Role,Supplier,Supplier email,Supplier phone\n" +
		testkit.NextYear("c1,Ann & Ben,YYYY-05-04,,,,,,,planned,,,,\n") +
		testkit.NextYear("c2,Cat & Dan,YYYY-06-08,,,,,,,planned,") + p.Role + "," + p.Name + ",,\n"
	body, err := json.Marshal(importer.Import{File: []byte(file)})
	must(t, err)
	return into[importer.ImportReport](t, n.do(t, "POST", "/api/imports", string(body)))
}

func TestAnImportRefusesTheSuppliersThatPutRefuses(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	n.patch(t, "c5", testkit.NextYear(`{"start":"YYYY-05-04T14:00:00+02:00"}`))
	before := n.appended(t)
	name, role := strings.Repeat("n", 200), strings.Repeat("r", 80)
	for says, p := range map[string]participants.Participant{
		"name of 201 characters": {Name: name + "n", Role: role},
		"name of 207 characters": {Name: "<b>" + name + "</b>", Role: role},
		"role of 81 characters":  {Name: name, Role: role + "r"},
	} {
		body, err := json.Marshal(p)
		must(t, err)
		if a := n.do(t, "PUT", "/api/weddings/c5/participants/1", string(body)); a.code(t) != problem.FieldInvalid {
			t.Errorf("PUT with a %s: %d %s", says, a.status, a.body)
		}
		mistakes := strings.Join(n.importSupplier(t, p).Mistakes, "\n")
		if !strings.HasPrefix(mistakes, "line 3: ") || !strings.Contains(mistakes, says) {
			t.Errorf("import with a %s: the mistakes are %q", says, mistakes)
		}
	}
	if n.appended(t) != before || n.do(t, "GET", "/api/weddings/c1", "").status != http.StatusNotFound {
		t.Error("a refused import has changed something")
	}

	if report := n.importSupplier(t, participants.Participant{Name: name, Role: role}); report.DryRun || report.Created != 2 {
		t.Fatalf("at the limits: %+v", report)
	}
	stored := into[list[participants.Participant]](t, n.do(t, "GET", "/api/weddings/c2/participants", "")).Items
	if len(stored) != 1 || stored[0].Name != name || stored[0].Role != role {
		t.Errorf("stored %+v", stored)
	}
}
