package node_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/edge/service/participants"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// removedRow returns the only row of a removed supplier.
func (a agency) removedRow() messaging.Row {
	a.t.Helper()
	var table participants.Recipients
	_, text := a.try("GET /api/weddings/w1/recipients", "")
	a.must(json.Unmarshal([]byte(text), &table))
	isRemoved := func(r messaging.Row) bool { return r.Kind == tracking.KindPerson }
	if len(table.Removed) != 1 || slices.ContainsFunc(table.Items, isRemoved) {
		a.t.Fatalf("the table is %s", text)
	}
	return table.Removed[0]
}

// refuseMail makes a supplier's mail server respond with an SMTP error.
func (a agency) refuseMail(supplier string, status int) {
	a.sims.Email.Faults().Add(vendors.Fault{Status: status, Code: "mailbox full", Match: func(r *vendors.Receipt) bool {
		return strings.HasPrefix(r.Header.Get("Delivered-To"), supplier+"@")
	}})
}

func TestARemovedSupplierIsListedUntilSheKnows(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.engage("w1", "music", "maeve")
	a.refuseMail("maeve", 451)
	a.step("DELETE w1/participants/music", "")
	if row := a.removedRow(); row.State != tracking.StatePending || row.Name != "maeve" {
		t.Errorf("while her mail is retried: %+v", row)
	}
	a.sims.Email.Faults().Clear()
	a.advanceTo(a.now().Add(2 * time.Hour))
	a.wantFindings("0/0 no_participants")

	a.engage("w1", "music", "idris")
	a.refuseMail("idris", 552)
	a.engage("w1", "music", "maeve")
	a.answer("maeve", answers.Answer{Via: "link"})
	a.wantFindings("1/1 removed")
	row := a.removedRow()
	if row.State != tracking.Failed || row.Name != "idris" || !row.NeedsAttention {
		t.Errorf("after his mail was refused: %+v", row)
	}
	for range 2 {
		a.step("POST w1/recipients/"+row.ID+"/told", "")
	}
	a.wantFindings("1/1")
}

func TestARemovedSuppliersDetailsCanBeErased(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.step("PUT w1/participants/17", `{"name":"Tuva Lind","phone":"+47 400 00 017","email":"tuva@cakes.test"}`)
	a.step("DELETE w1/participants/17?notify=false", "")
	if row := a.removedRow(); row.State != tracking.NotNotified || row.Phone == "" {
		t.Errorf("after a silent removal: %+v", row)
	}
	if status, text := a.try("POST /api/people/erase", `{"person":"tuva@cakes.test"}`); status >= 300 {
		t.Fatalf("%d %s", status, text)
	}
	record, err := json.Marshal(a.wedding())
	a.must(err)
	if strings.Contains(string(record), "Tuva") || strings.Contains(string(record), "400 00") {
		t.Errorf("the record is %s", record)
	}
}

func TestAVacantRoleIsListedUntilItIsSettled(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.engage("w1", "baker", "tuva")
	for _, step := range []struct {
		request, body string
		vacant        bool
	}{
		{"PUT w1/participants/1", `{"role":"Hair/Make-up"}`, false},
		{"PUT w1/participants/2", `{"role":"hair / make-up"}`, false},
		{"DELETE w1/participants/1", "", false},
		{"DELETE w1/participants/2", "", true},
		{"PATCH w1", `{"status":"cancelled"}`, false},
		{"PATCH w1", `{"status":"planned"}`, true},
		{"PUT w1/participants/3", `{"role":"HAIR/MAKE-UP"}`, false},
		{"PUT w1/participants/3", `{"role":"Stylist","owner":{"supplierId":"4"}}`, false},
		{"DELETE w1/participants/3", "", true},
		{"DELETE w1/conflicts/role:stylist", "", false},
	} {
		a.step(step.request, "%s", step.body)
		if got := a.findings(); strings.Contains(got, readiness.FindingVacancy) != step.vacant {
			t.Errorf("after %s %s, the findings are %q", step.request, step.body, got)
		}
	}
}
