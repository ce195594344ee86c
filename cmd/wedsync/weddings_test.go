package main

import (
	"errors"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	api "github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/edge/importer"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// weddingOffice is a node with a client. In its texts, YEAR stands for next year, so that no wedding has expired.
type weddingOffice struct {
	*api.Client
	t    *testing.T
	node *testnode.Node
}

func newWeddingOffice(t *testing.T, change ...func(*node.Config)) *weddingOffice {
	t.Helper()
	n := testnode.Start(t, change...)
	c, err := api.New(api.Config{URL: n.URL(), Key: n.APIKey().Reveal(), HTTP: n.Client(), RetryFor: -1})
	if err != nil {
		t.Fatal(err)
	}
	return &weddingOffice{c, t, n}
}

var nextYear = strconv.Itoa(testnode.Monday().Year() + 1)

// nextYearIn replaces YEAR for a node with the manual clock.
func nextYearIn(text string) string {
	return strings.ReplaceAll(text, "YEAR", nextYear)
}

// dated replaces YEAR by the next year on the node's clock.
func (o *weddingOffice) dated(text string) string {
	if o.node.Config().Clock.Manual() {
		return nextYearIn(text)
	}
	return strings.ReplaceAll(text, "YEAR", testkit.NextYear("YYYY"))
}

// expect runs a command with the given input. It checks the exit code, and that the output has each wanted text.
func (o *weddingOffice) expect(stdin, args string, code int, wanted ...string) {
	o.t.Helper()
	got := wedsyncOn(o.t, o.node, strings.NewReader(o.dated(stdin)), strings.Fields(o.dated(args))...)
	if got.code != code {
		o.t.Fatalf("%s: got %+v, want exit code %d", args, got, code)
	}
	for _, want := range wanted {
		if !strings.Contains(strings.Join(strings.Fields(got.out+got.errors), " "), o.dated(want)) {
			o.t.Errorf("%s: got\n%s%swant %q", args, got.out, got.errors, want)
		}
	}
}

func TestWeddingsImportListAndShow(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	const imports = "weddings import - --time-zone Europe/Berlin"
	const season = "ID;Couple;Date;Time;Venue;Guests;Capacity\nw1;Zoë & Tom;19.06.YEAR;4 pm;Barn;90;80\nw2;Ana & Li;17.07.YEAR;;Castle\n"
	o.expect(season, "weddings import -", exitUsage, `line 2: Time: "4 pm" has no time zone`, "--time-zone")
	o.expect(season+"w3;"+strings.Repeat("x", 300), imports, exitUsage, "line 4: Couple: has 300 characters", "nothing was changed")
	o.expect(season+"w 3;Bo", imports, exitUsage, "line 4: ", `"w 3"`)
	o.expect(season, imports+" --dry-run", exitOK, "2 create w1 Zoë & Tom YEAR-06-19T16:00:00+02:00", "2 to create")
	o.expect("", "weddings", exitOK, "no weddings found")

	o.expect(season, imports, exitOK, "2 created, 0 updated, 0 unchanged")
	o.expect(season, imports, exitOK, "0 created, 0 updated, 2 unchanged")
	o.expect("", "weddings --name zoe", exitOK, "status w1 Zoë & Tom YEAR-06-19T16:00:00+02:00 Barn 90 planned")
	o.expect("", "weddings --from YEAR-07-01 --to YEAR-07-31", exitOK, "status w2 Ana & Li YEAR-07-17 Castle - planned")

	file := filepath.Join(t.TempDir(), "changes.csv")
	if err := os.WriteFile(file, []byte(nextYearIn("ID,Date,Venue,Capacity\nw1,YEAR-06-19,Mill,80\n")), 0o600); err != nil {
		t.Fatal(err)
	}
	o.expect("", "weddings import "+file, exitUsage, "1 to update", "nothing was changed")
	o.expect("", "--json weddings import "+file, exitUsage, "--yes")
	o.expect("", "--json weddings import --yes "+file, exitOK, `"updated": 1`)
	if _, err := o.SetParticipant(t.Context(), "w1", api.Participant{ID: "42", Role: "florist"}); err != nil {
		t.Fatal(err)
	}
	o.expect("", "weddings show w1", exitOK, "place Mill Barn api", "start YEAR-06-19T16:00:00+02:00 - api", "42 florist - supplierId=42", "guestCount over_capacity 90 api 80")
	o.expect("", "--json weddings show w1", exitOK, `"place": "Mill"`, `"role": "florist"`)
	o.expect("", "weddings show w9", exitFailed, "404")
	o.expect("", "tail wedsync:wedding:w1 --count 1", exitOK, "wedding.changed", "over_capacity")
}

func TestWeddingsImportNeedsTheNameOfALegacyEncoding(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	const imports, file = "weddings import -", "ID,Couple,Date\nw1,Micha\xb3 & Jo,YEAR-06-19\n"
	for _, flag := range []string{" --yes", " --dry-run"} {
		o.expect(file, imports+flag, exitUsage, "is not UTF-8", "windows-1250 reads: Michał", "--encoding")
		o.expect(file, imports+flag+" --encoding utf-8", exitUsage, "line 2: the file is not utf-8")
	}
	if r := o.imports(file, importer.Import{Checked: true, Step: "store"}); !r.DryRun || len(r.Layout.Encodings) == 0 {
		t.Errorf("the page's request: %+v", r)
	}
	o.expect(file, imports+" --encoding windows-1250", exitOK, "1 created")
	o.has(o.send("", "GET", "/api/weddings/w1", ""), "Michał")
}

func TestWeddingsGoClient(t *testing.T) {
	t.Parallel()
	o, ctx := newWeddingOffice(t), t.Context()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, day := range []string{"13", "11", "12"} {
		_, err := o.PatchWedding(ctx, "g"+day, api.WeddingChanges{Start: nextYearIn("YEAR-05-" + day)}, api.PatchOptions{Version: new(uint64(0))})
		check(err)
	}
	var ids string
	for w, err := range o.AllWeddings(ctx, api.WeddingQuery{Limit: 2}) {
		check(err)
		ids += w.ID
	}
	if ids != "g11g12g13" {
		t.Errorf("listed %s", ids)
	}

	for _, id := range []string{"g11", "g12"} {
		_, err := o.SetParticipant(ctx, id, api.Participant{ID: "42"})
		check(err)
	}
	w, err := o.Wedding(ctx, "g11")
	check(err)
	move := api.WeddingChanges{Start: nextYearIn("YEAR-05-12"), GuestCount: new(9), Capacity: new(0)}
	preview, err := o.PatchWedding(ctx, "g11", move, api.PatchOptions{Version: &w.Version, DryRun: true})
	check(err)
	moved, err := o.PatchWedding(ctx, "g11", move, api.PatchOptions{Version: &w.Version})
	check(err)
	if len(preview.Clashes) != 1 || preview.Clashes[0].Wedding != "g12" || len(moved.Events) == 0 || len(moved.Conflicts) != 1 {
		t.Errorf("the dry run returned %+v, and the change %+v", preview, moved)
	}
	_, err = o.PatchWedding(ctx, "g11", api.WeddingChanges{Place: "Barn"}, api.PatchOptions{Version: &w.Version})
	if stale, ok := errors.AsType[*api.StaleVersionError](err); !ok || stale.Problem.Status != http.StatusPreconditionFailed {
		t.Errorf("an outdated version: %v", err)
	}
	check(o.DismissConflict(ctx, "g11", "guestCount"))
	check(o.RemoveParticipant(ctx, "g11", "42"))
	if left, err := o.Participants(ctx, "g11"); err != nil || len(left) > 0 {
		t.Errorf("the participants are %v, %v", left, err)
	}
}

func TestSceneWeddingsJavaScriptClient(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	runJavaScriptTest(t, testnode.Start(t, javaScriptTime), "weddings.test.js")
}

func TestLiveValuesInJavaScript(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	runJavaScriptTest(t, testnode.Start(t, javaScriptTime), "live.test.js")
}

// runJavaScriptTest runs a test file of the JavaScript client against a node.
func runJavaScriptTest(t *testing.T, n *testnode.Node, test string) {
	t.Helper()
	testkit.Need(t, testkit.NodeJS)
	key := func(file string) string { return cli.ReadKey(filepath.Join(n.Config().Data, file)) }
	cmd := exec.CommandContext(t.Context(), "node", "--test", "--test-reporter=tap", "--test-timeout=120000", test)
	cmd.Dir = filepath.Join("..", "..", "edge", "client", "js")
	cmd.Env = append(os.Environ(), "WEDSYNC_URL="+n.URL(), "WEDSYNC_KEY="+key(node.APIKeyFile), "WEDSYNC_TOKEN_KEY="+key(node.TokenKeyFile))
	if said, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, said)
	}
}
