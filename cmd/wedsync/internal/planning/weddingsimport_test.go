package planning

import (
	"io"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/edge/importer"
)

func TestImportSummaryMentionsPendingChanges(t *testing.T) {
	t.Parallel()
	report := &importer.ImportReport{Updated: 2, Weddings: []*importer.ImportedRow{{Pending: true}, {}}}
	if got, want := importSummary(report), "0 created, 2 updated, 0 unchanged\n1 change is "+pendingNote; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestImportAsksInATerminal(t *testing.T) {
	t.Parallel()
	n := testnode.Start(t)
	node, err := cli.NodeFlags{Addr: n.URL(), Data: n.Config().Data}.Client()
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	typed := strings.NewReader("seven\n2\n1\n\ny\n")
	r := importRun{node: node, w: cli.World{Stdin: typed}, p: cli.Printer{Out: &out}}
	file := "Couple,Date,Time,Status\nIda & Bo,2025-06-19,7:30,Booked\nKim & Lu,2025-07-17,,Option\n"
	preview, err := r.checkWith(t.Context(), importer.Import{File: []byte(file), TimeZone: "UTC", DryRun: true}, r.interview)
	if err != nil || preview.Blocked() || len(preview.Weddings) != 1 || !strings.Contains(preview.Weddings[0].Start, "T19:30") {
		t.Fatalf("got %+v, %v after\n%s", preview.ImportReport, err, &out)
	}
	if !strings.Contains(out.String(), `- "Option" in line 3 → Leave the row out`) {
		t.Errorf("the guesses are not shown:\n%s", &out)
	}
	if rest, _ := io.ReadAll(typed); string(rest) != "y\n" {
		t.Errorf("%q is left for the confirmation", rest)
	}
}
