package api_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/planning/contacts"
)

func TestErasureAndExportCoverContacts(t *testing.T) {
	t.Parallel()
	d := startDirectory(t)
	d.join(t, "c1", "b7", `{"name":"Jörg Huber","email":"joerg@blasmusik.example","mobile":"0664 1234567"}`)
	d.join(t, "c1", "b8", `{"name":"Torten","mobile":"0676 1112233"}`)
	d.join(t, "c1", "b8", `{"mobile":"0676 1112244"}`)
	for _, body := range []string{
		`{"owner":{"supplierId":"v1"},"name":"Eva Hof","addresses":[{"address":"eva@hof.example"},{"address":"max@hof.example"}]}`,
		`{"owner":{"coupleId":"k9"},"name":"Ida & Ben","addresses":[{"address":"ida@paar.example"}]}`,
		`{"owner":{"supplierId":"k9"},"name":"Namesake"}`,
	} {
		into[contacts.Contact](t, d.do(t, "POST", "/api/contacts", body))
	}
	for _, c := range []struct{ path, person, has, lacks string }{
		{"people", "+43 (0)664 123 45 67", "Jörg joerg@blasmusik.example", "Torten"},
		{"people", "Eva@hof.example", "Eva eva@hof.example", "max@"},
		{"people", "+436761112233", "+436761112233", "Torten 1112244"}, // a wrong number belongs to a stranger
		{"weddings/k9", "", "Ida ida@paar.example", "Namesake"},
	} {
		method, subject, dryRun := "GET", "", `{"dryRun":true}`
		if c.person != "" {
			method, subject, dryRun = "POST", `{"person":"`+c.person+`"}`, `{"dryRun":true,"person":"`+c.person+`"}`
		}
		exported := func() string {
			return fmt.Sprintf("%s", into[struct{ Data map[string][]json.RawMessage }](t, d.do(t, method, "/api/"+c.path+"/data", subject)).Data["contacts"])
		}
		type counts struct{ Removed, Left struct{ Contacts int } }
		if got := into[counts](t, d.do(t, "POST", "/api/"+c.path+"/erase", dryRun)); got.Left.Contacts != 1 || got.Removed.Contacts != 0 {
			t.Errorf("%s %s: a dry run counts %+v", c.path, c.person, got)
		}
		data := exported()
		for text, want := range map[string]bool{c.has: true, c.lacks: false} {
			for word := range strings.FieldsSeq(text) {
				if strings.Contains(data, word) != want {
					t.Errorf("%s %s: has %s: %v; want %v: %s", c.path, c.person, word, !want, want, data)
				}
			}
		}
		if got := into[counts](t, d.do(t, "POST", "/api/"+c.path+"/erase", strings.Replace(dryRun, "true", "false", 1))); got.Removed.Contacts != 1 || exported() != "[]" {
			t.Errorf("%s %s: erased %+v, and left %s", c.path, c.person, got, exported())
		}
	}
	stored, err := json.Marshal([]any{d.registry.Contacts.All(), d.registry.Integrations(), d.registry.Mappings()})
	must(t, err)
	for word := range strings.FieldsSeq("Jörg blasmusik 6641234567 Eva eva@ 1112233 Ida paar couple:") {
		if strings.Contains(string(stored), word) {
			t.Errorf("%s is left in %s", word, stored)
		}
	}
	d.wantAddresses("v1", "email:max@hof.example")
	d.wantAddresses("b8", "sms:+436761112244")
	d.wantAddresses("k9", "")
}
