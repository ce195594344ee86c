package agreement_test

import (
	"context"
	"net/http"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/pgtest"
	"github.com/wedsync/wedsync/loadtest/rig"
	"github.com/wedsync/wedsync/loadtest/rig/rigtest"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// A stack is a database, a mail server and the nodes. Its methods fail through package must.
type stack struct {
	binary string
	db     *pgtest.Database
	mail   *vendors.Email
	nodes  []*rig.Node
	api    *nodeproc.Client

	kills, approvals int
}

func startStack(t *testing.T, nodes int) *stack {
	t.Helper()
	testkit.Need(t, testkit.PostgreSQL)
	ctx := t.Context()
	s := &stack{binary: rigtest.Binary(t)}
	s.db = must.Get(pgtest.Start(ctx, "../..", nil))
	t.Cleanup(func() { s.db.Close() })
	schema := must.Get(exec.CommandContext(ctx, s.binary, "outbox", "init").Output())
	must.Do(s.db.Exec(ctx, pgtest.ServerPort, string(schema)+string(must.Get(os.ReadFile("testdata/product.sql")))))
	s.mail = must.Get(vendors.StartEmail(ctx, vendors.Config{Keep: 100_000}))
	t.Cleanup(func() { s.mail.Close() })

	s.startNodes(t, nodes)
	s.api = s.nodes[0].API
	account, secrets := s.mail.Integration("office")
	account.Channel = "inbox:office"
	account.Limits = event.Limits{PerSecond: 1000, Burst: 1000}
	must.Do(s.api.Connect(ctx, account, secrets))
	return s
}

func (s *stack) startNodes(t *testing.T, count int) {
	t.Helper()
	s.nodes = rigtest.New(t, rig.Config{Binary: s.binary, Cores: count, Isolated: true, Flags: []string{
		"--clickhouse", "off", "--log-level", "error", "--set", "portal.accounts=office",
		"--set", "outbox.dsn=" + s.db.DSN("wedsync", pgtest.ServerPort),
	}}).Nodes
	for _, n := range s.nodes {
		n.AddFlags("--set", "portal.url="+n.URL())
	}
	rigtest.Start(t.Context(), t, s.nodes...)
}

func (s *stack) connect(ctx context.Context, role string) *pgx.Conn {
	return must.Get(pgx.Connect(ctx, s.db.DSN(role, pgtest.ServerPort)))
}

// awaitOutbox waits until at most the given share of the pending rows is left.
func (s *stack) awaitOutbox(ctx context.Context, share float64) {
	conn := s.connect(ctx, "postgres")
	defer conn.Close(ctx)
	pending := func() (rows float64) {
		must.Do(conn.QueryRow(ctx, "SELECT pending FROM wedsync.progress").Scan(&rows))
		return rows
	}
	goal := share * pending()
	err := must.Poll(ctx, 3*testkit.Timeout, 25*time.Millisecond, func(context.Context) (bool, error) { return pending() <= goal, nil })
	if err != nil {
		must.Failf("the outbox still has %v pending rows: %w", pending(), err)
	}
}

// unpaceAddresses keeps the messages about several weddings from waiting for each other, which takes up to five minutes.
// Only the first messages to a new address are still combined.
func (s *stack) unpaceAddresses(ctx context.Context) {
	var all struct{ Items []event.Integration }
	must.Do(s.api.Call(ctx, http.MethodGet, "/api/integrations?limit=500", nil, &all))
	for _, in := range all.Items {
		if !in.Limits.Unpaced {
			in.Limits.Unpaced = true
			must.Do(s.api.Call(ctx, http.MethodPut, "/api/integrations/"+in.ID, in, nil))
		}
	}
}

// killNode kills the next node in turn while the outbox is being read, and starts it again.
func (s *stack) killNode(ctx context.Context) {
	s.awaitOutbox(ctx, 0.9)
	killed := s.nodes[s.kills%len(s.nodes)]
	s.kills++
	killed.Kill()
	must.Do(killed.Launch())
	for _, n := range s.nodes {
		must.Do(must.Within(ctx, 2*testkit.Timeout, n.Ready))
	}
}

// crashDatabase kills the database while the outbox is being read, and starts it again.
func (s *stack) crashDatabase(ctx context.Context) {
	s.awaitOutbox(ctx, 0.9)
	s.db.CrashServer()
	must.Do(s.db.StartServer(ctx))
}

// diff runs wedsync's own comparison of both sides.
func (s *stack) diff(ctx context.Context) ([]byte, error) {
	cmd := exec.CommandContext(ctx, s.binary, "outbox", "diff", "--ignore-edits")
	cmd.Env = []string{"WEDSYNC_ADDR=" + s.api.URL, "WEDSYNC_KEY=" + s.api.Key}
	return cmd.CombinedOutput()
}
