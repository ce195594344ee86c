package main

import (
	"fmt"
	"strings"
	"testing"
)

func TestApplyChecksOwners(t *testing.T) {
	t.Parallel()
	d := newBench(t)
	const manifest = `
integrations: [{id: crm, vendor: studiocloud, disabled: true, settings: {url: "https://crm.example.com/x"}%s}]
mappings: [{id: crm, pattern: "studio:{studioId}", targets: [{integration: crm}]}]
`
	for owner, says := range map[string]string{
		"":                          "owner: is required",
		", owner: {supplierID: 42}": "did you mean supplierId?",
		", owner: {floristId: 42}":  "no channel has this variable",
	} {
		got := d.run("apply", "--yes", "-f", d.manifest(fmt.Sprintf(manifest, owner)))
		if got.code != exitFailed || !strings.Contains(got.errors, says) || !strings.Contains(got.errors, "nothing was changed") {
			t.Errorf("with %q: %+v", owner, got)
		}
	}
	out := d.do("apply", "--yes", "-f", d.manifest(fmt.Sprintf(manifest, ", owner: {studioId: 3}")))
	if !strings.Contains(out, "integration crm saved") {
		t.Errorf("with a variable that the file's mapping captures: %s", out)
	}
}
