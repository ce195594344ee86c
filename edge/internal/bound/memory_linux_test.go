package bound_test

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/eventtypes"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/input/clients"
	"github.com/wedsync/wedsync/edge/input/table"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// underMemoryCap runs the calling test in a child process that can allocate 1 GiB. It reports whether the
// caller is that child.
func underMemoryCap(t *testing.T) bool {
	t.Helper()
	testkit.Integration(t)
	const marker = "UNDER_MEMORY_CAP"
	if os.Getenv(marker) == "" {
		child := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$")
		child.Env = append(os.Environ(), marker+"=1", "GOGC=100") // the test scripts raise GOGC, and garbage counts toward the cap
		if out, err := child.CombinedOutput(); err != nil || !bytes.Contains(out, []byte("--- PASS: "+t.Name())) {
			t.Errorf("%v\n%.4000s", err, out)
		}
		return false
	}
	status, err := os.ReadFile("/proc/self/status")
	check(t, err)
	_, data, _ := strings.Cut(string(status), "VmData:")
	var usedKiB uint64 // the race detector maps a lot of memory at startup
	_, err = fmt.Sscan(data, &usedKiB)
	check(t, err)
	limit := usedKiB<<10 + 1<<30
	check(t, syscall.Setrlimit(syscall.RLIMIT_DATA, &syscall.Rlimit{Cur: limit, Max: limit}))
	return true
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantError(t *testing.T, name string, err error, says string) {
	t.Helper()
	if (err == nil) != (says == "") || err != nil && !strings.Contains(err.Error(), says) {
		t.Errorf("%.60s: got %.300v, want %q", name, err, says)
	}
}

func TestCostlyPayloadsAndSchemas(t *testing.T) {
	t.Parallel()
	if !underMemoryCap(t) {
		return
	}
	log, err := journal.Open(t.Context(), journal.Config{Dir: t.TempDir(), Logger: zerolog.Nop()})
	check(t, err)
	defer func() { check(t, log.Close(t.Context())) }()
	bucket, err := log.KV(t.Context(), "config")
	check(t, err)
	// An earlier version stored this type. Its maximum is beyond the limit for new types.
	_, err = bucket.Put(t.Context(), "type.sums", []byte(`{"name":"sums","check":true,"schema":{"properties":{"all":{"items":{"type":"integer","minimum":0,"maximum":1e2000}}}}}`))
	check(t, err)
	types, err := eventtypes.Open(t.Context(), bucket, nil, zerolog.Nop())
	check(t, err)
	defer types.Close()
	in, err := ingest.New(ingest.Config{Log: log, Check: types.Check})
	check(t, err)
	for payload, says := range map[string]string{
		`{"all":[` + strings.Repeat("3e999999,", 9000) + `1]}`: "exponent",
		`{"all":[4e-88888888]}`:                                "exponent",
		`{"coupleId":"` + strings.Repeat("c", 60_000) + `"}`:   "at most 128 bytes",
		`{"all":[-1]}`:          "minimum",
		`{"all":[1e308,1e999]}`: "",
	} {
		_, err := in.Publish(t.Context(), ingest.Draft{Channel: "a", Type: "sums", Source: "api", Payload: json.RawMessage(payload)})
		wantError(t, payload, err, says)
	}
	wantError(t, "Check", types.Check("sums", []byte(`{"all":[4e88888888]}`)), "exponent")
	for _, c := range []struct{ schema, example, says string }{
		{`{"multipleOf":1e-88888888}`, `1`, "exponent"},
		{`{"enum":[{"a":2e88888888}]}`, ``, "exponent"},
		{`{"minimum":0.` + strings.Repeat("3", 50_000) + `}`, ``, "characters"},
		{`{"minimum":0}`, `5e88888888`, "exponent"},
		{`{"maximum":1.7e308}`, `1e308`, ""},
	} {
		err := types.Put(t.Context(), eventtypes.Type{Name: "new", Schema: json.RawMessage(c.schema), Example: json.RawMessage(c.example)})
		wantError(t, c.schema, err, c.says)
	}
}

// workbook returns a workbook with one client, followed by the given XML for rows, shared strings and styles.
func workbook(t *testing.T, rows, shared, styles string) string {
	t.Helper()
	const (
		ns       = ` xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"`
		relation = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
		rels     = `<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships"><Relationship Id="r1" Type="` + relation + `/%s" Target="%s"/></Relationships>`
		client   = `<row><c t="str"><v>id</v></c><c t="str"><v>name</v></c></row><row><c><v>7</v></c><c t="str"><v>Ida</v></c></row>`
	)
	var b strings.Builder
	z := zip.NewWriter(&b)
	for name, text := range map[string]string{
		"[Content_Types].xml":        `<Types xmlns="http://schemas.openxmlformats.org/package/2006/content-types"/>`,
		"_rels/.rels":                fmt.Sprintf(rels, "officeDocument", "xl/workbook.xml"),
		"xl/_rels/workbook.xml.rels": fmt.Sprintf(rels, "worksheet", "worksheets/sheet1.xml"),
		"xl/workbook.xml":            `<workbook` + ns + ` xmlns:r="` + relation + `"><sheets><sheet name="S" sheetId="1" r:id="r1"/></sheets></workbook>`,
		"xl/worksheets/sheet1.xml":   `<worksheet` + ns + `><sheetData>` + client + rows + `</sheetData></worksheet>`,
		"xl/sharedStrings.xml":       `<sst` + ns + `>` + shared + `</sst>`,
		"xl/styles.xml":              `<styleSheet` + ns + `>` + styles + `</styleSheet>`,
		"xl/media/logo.bmp":          "BM\x00" + strings.Repeat("=", 50_000),
	} {
		w, err := z.Create(name)
		check(t, err)
		_, err = io.WriteString(w, text)
		check(t, err)
	}
	check(t, z.Close())
	return b.String()
}

func TestCostlyTables(t *testing.T) {
	t.Parallel()
	if !underMemoryCap(t) {
		return
	}
	const client, useShared = "id;name\n7;Ida", `<c t="s"><v>0</v></c>`
	repeat := strings.Repeat
	shared := "<si><t>" + repeat("x", 60_000) + "</t></si>"
	var declared strings.Builder
	z := zip.NewWriter(&declared)
	_, err := z.CreateRaw(&zip.FileHeader{Name: "_rels/.rels", UncompressedSize64: 1 << 40})
	check(t, err)
	check(t, z.Close())
	for _, c := range []struct{ name, file, says string }{
		{"separators", client + "\n\n" + repeat(";", 24<<20), "line 4: there are more than 1000 columns"},
		{"separators between quoted lines", client + repeat(";\"\n\"", 20_000), "1000 columns"},
		{"wide CSV", client + repeat(";", 999) + "x", "1000 columns"},
		{"widest CSV", "id;name" + repeat(";", 998) + "x\n7;Ida" + repeat(";", 998) + "x", ""},
		{"padded CSV", client + repeat(";", 16_382), ""},
		{"quoted separators", "id;name;x\n7;Ida" + `;"` + repeat(";", 20_000) + `"`, ""},
		{"many cells", client + repeat("\n"+repeat(";", 999)+"x", 5001), "5000000 cells"},
		{"long cell", client + repeat(" a", 40_000), "64 KiB"},
		{"plain workbook", workbook(t, "", shared, ""), ""},
		{"padded workbook", workbook(t, "<row>"+repeat(`<c s="0"/>`, 16_384)+"</row>", "", ""), ""},
		{"far column", workbook(t, repeat(`<row><c r="WWW1"><v>1</v></c></row>`, 5000), "", ""), "line 3: there are more than 1000 columns"},
		{"far row", workbook(t, `<row r="1048576"><c><v>8</v></c><c t="str"><v>Bo</v></c></row>`, "", ""), ""},
		{"many rows", workbook(t, repeat(`<row><c><v>1</v></c></row>`, 100_001), "", ""), "100000 rows"},
		{"shared string in one row", workbook(t, "<row>"+repeat(useShared, 30_000)+"</row>", shared, ""), "1000 columns"},
		{"shared string in merged rows", workbook(t, repeat(`<row r="3">`+useShared+"</row>", 30_000), shared, ""), "1000 columns"},
		{"shared string in many rows", workbook(t, repeat("<row>"+useShared+"</row>", 30_000), shared, ""), "64 MiB of text"},
		{"long shared string", workbook(t, "", "<si>"+repeat("<r><t>"+repeat("x", 1000)+"</t></r>", 100)+"</si>", ""), "64 KiB"},
		{"many styles", workbook(t, "", "", "<cellXfs>"+repeat("<xf/>", 500_000)+"</cellXfs>"), "too complex"},
		{"repeating format", workbook(t, "", "", `<numFmts><numFmt formatCode="`+repeat("@", 200)+`"/></numFmts>`), "too complex"},
		{"nesting", workbook(t, repeat("<a>", 1000), "", ""), "too complex"},
		{"attributes", workbook(t, "<row"+repeat(` a=""`, 50_000)+"/>", "", ""), "too complex"},
		{"compression", declared.String(), "64 MiB uncompressed"},
	} {
		_, err := clients.Read([]byte(c.file), table.Options{})
		wantError(t, c.name, err, c.says)
	}
}
