package planning

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/simulate"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/edge/importer"
)

// terminalAt starts a node with a mail account. It returns functions that begin a run with what a person types, and count the mails.
func terminalAt(t *testing.T) (func(typed string) (importRun, *strings.Builder), func() int) {
	t.Helper()
	n := testnode.Start(t, func(c *node.Config) { c.Portal.Accounts = []string{"post"} })
	mail := n.StartVendors().Email
	admin := simulate.DemoClient(n.Node)
	defer admin.Close()
	account, secrets := mail.Integration("post")
	client, err := cli.NodeFlags{Addr: n.URL(), Data: n.Config().Data}.Client()
	if err = cmp.Or(err, admin.Connect(t.Context(), account, secrets)); err != nil {
		t.Fatal(err)
	}
	begin := func(typed string) (importRun, *strings.Builder) {
		out := &strings.Builder{}
		return importRun{node: client, w: cli.World{Stdin: strings.NewReader(typed)}, p: cli.Printer{Out: out}}, out
	}
	return begin, func() int {
		n.AdvanceTo(n.Now().Add(time.Hour))
		return len(mail.Received())
	}
}

func TestATerminalConfirmsTheLayoutAndThenSends(t *testing.T) {
	t.Parallel()
	begin, mails := terminalAt(t)
	in := importer.Import{DryRun: true, Checked: true, File: []byte(`,Date,,Band,Band email
Una & Per,2025-06-14,70,Trio,trio@example.com
Wen & Ola Shower,2025-06-21,20,Duo,duo@example.com
Okoro,2025-06-28,90,,`)}
	for _, c := range []struct {
		typed string
		stops bool
		shows []string
		mails int
	}{
		{"\n\n", true, []string{"70 | 20 | 90", "[x] 3", "[ ] 4"}, 0},
		{"Q=room\nC=size\nc=guestCount\n\n3 4\ny\nn\n", false, []string{"Q=room", "unknown field size", "guestCount 90", "[ ] 3", "2 created", "→ Trio"}, 0},
		{"y\ny\n", false, []string{"[ ] 3", "not been sent yet", "0 created, 0 updated, 2 unchanged"}, 1}, // the layout and the ticks are known
		{"3\ny\nn\n", false, []string{"[ ] 3", "[x] 3", "1 created"}, 1},
		{"y\ny\n", false, []string{"0 created, 0 updated, 3 unchanged"}, 2},
	} {
		r, out := begin(c.typed)
		err := r.dialogue(t.Context(), in)
		missing := slices.DeleteFunc(c.shows, func(text string) bool { return strings.Contains(out.String(), text) })
		if sent := mails(); (err != nil) != c.stops || len(missing) > 0 || sent != c.mails {
			t.Fatalf("after %q: %v and %d mails; %q is missing in\n%s", c.typed, err, sent, missing, out)
		}
	}
}

func TestATerminalConfirmsAListOfSuppliersOnce(t *testing.T) {
	t.Parallel()
	begin, _ := terminalAt(t)
	for _, c := range []struct{ typed, created string }{{"A=company\n\n3\ny\n", "Trio [trio@example.com]"}, {"", "Duo []"}} {
		r, out := begin(c.typed)
		in := importer.ContactImport{File: []byte("Act,Write to\nTrio,trio@example.com\nDuo,-\n")}
		if err := reviewContacts(t.Context(), r.node, r.w, r.p, &in); err != nil {
			t.Fatalf("%v after\n%s", err, out)
		}
		report, err := sendContacts(t.Context(), r.node, in)
		if err != nil || report.Created != 1 {
			t.Fatalf("got %+v, %v after\n%s", report, err, out)
		}
		if last := report.Contacts[len(report.Contacts)-1]; fmt.Sprint(last.Name, " ", last.Addresses) != c.created {
			t.Errorf("got %+v, want %s", last, c.created)
		}
	}
}
