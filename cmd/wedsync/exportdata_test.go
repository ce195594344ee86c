package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A couple's export has all their data and no other couple's. The HTML page escapes it.
func TestExportData(t *testing.T) {
	t.Parallel()
	d := newBench(t)
	d.do("apply", "--yes", "-f", d.manifest(`
integrations:
  - {id: own, vendor: studiocloud, owner: {coupleId: c9}, settings: {url: "https://crm.example.com/hooks"}, secrets: {signing: whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw}}
`))
	d.do("publish", "supplier:42:messages:c9", "message.received", `{"coupleId":"c9","text":"1 < 2 & \"quoted\"","from":"ada@venue.example","seat":12345678901234567890}`)
	d.do("publish", "supplier:42:messages:c10", "message.received", `{"text":"somebody else's"}`)
	var got struct {
		Of        string
		Data      map[string][]json.RawMessage
		Elsewhere []any
	}
	out := d.do("export-data", "c9")
	if err := json.Unmarshal([]byte(out), &got); err != nil || got.Of != "c9" || len(got.Data["events"]) != 1 || len(got.Data["integrations"]) != 1 || len(got.Elsewhere) == 0 {
		t.Errorf("as JSON: %s, %v", out, err)
	}
	if strings.Contains(out, "somebody else") || strings.Contains(out, "whsec_") {
		t.Errorf("the export contains a secret or another couple's data: %s", out)
	}
	page := filepath.Join(t.TempDir(), "c9.html")
	d.do("export-data", "c9", "--output", page)
	text, err := os.ReadFile(page)
	if err != nil || !strings.Contains(string(text), "1 &lt; 2 &amp; &#34;quoted&#34;") || !strings.Contains(string(text), "12345678901234567890") || strings.Contains(string(text), "somebody else") {
		t.Errorf("the page is %s, %v", text, err)
	}
	if info, err := os.Stat(page); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("others may read it: %v, %v", info, err)
	}
	if got := d.run("export-data", "c9", "--output", page); got.code == exitOK || !strings.Contains(got.errors, "exists") {
		t.Errorf("over a file that exists: %+v", got)
	}
	if out := d.do("export-data", "--person", "Ada@venue.example"); !strings.Contains(out, "quoted") {
		t.Errorf("of the person: %s", out)
	}
}
