package simulate

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/wedsync/wedsync/analytics/embedded"
	"github.com/wedsync/wedsync/analytics/recording"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	api "github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/loadtest/demo"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// DemoCmd is "wedsync demo".
type DemoCmd struct {
	Cluster bool          `help:"Run three core nodes and an edge node, and kill the log's leader during a change."`
	SDK     string        `name:"sdk" emptyok:"" help:"Folder that contains the Centrifuge JavaScript SDK. If the SDK or Node.js is missing, the demo uses the Go client." default:"loadtest/js" placeholder:"DIR"`
	Keep    string        `help:"Keep the node's data in this folder instead of a temporary one." placeholder:"DIR"`
	Timeout time.Duration `help:"Time limit for the demo." default:"2m"`
	Serve   bool          `help:"Instead of playing the scenes, keep a node running with a sample season and delivery history, and show its mail on an inbox page. With --cluster, keep the cluster running after its scenes."`
	Verbose bool          `help:"Show the node's log."`
}

// Help returns the details that --help prints.
func (DemoCmd) Help() string {
	return `Starts a node, ClickHouse and a simulator for each vendor on 127.0.0.1, and runs five wedding scenarios. It
prints the deliveries of the first three as recorded in ClickHouse, and ends with a one-line JSON summary. The
command fails if an expected delivery or answer is missing. Without ClickHouse, it uses the node's in-memory
counters.

With --cluster, it starts three core nodes, an edge node and ClickHouse instead. It kills the node that owns a
wedding during a change, and shows the takeover, what arrived, and the SLO. It fails if a change is lost.`
}

// Run runs the command.
func (c DemoCmd) Run(ctx context.Context, w cli.World, p cli.Printer) (err error) {
	if c.Cluster {
		return c.runCluster(ctx, w, p)
	}
	dir := c.Keep
	if dir == "" {
		if dir, err = os.MkdirTemp("", "wedsync-demo-"); err != nil {
			return err
		}
		defer func() { _ = os.RemoveAll(dir) }()
	}
	if c.Serve {
		return c.serve(ctx, w, dir)
	}
	ctx, cancel := context.WithTimeout(ctx, c.Timeout)
	defer cancel()
	out, colour := w.Stdout, w.UseColor(w.Stdout)
	if p.JSON {
		out = io.Discard
	}
	receipts := &demo.Receipts{}
	sims, err := vendors.StartAll(ctx, vendors.Config{Notify: receipts.Add})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, sims.Close()) }() // after the node, whose last call may still be in flight

	n, store, err := c.startWithEngine(ctx, w, dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, n.Close()) }()

	result, err := demo.Run(ctx, demo.Config{
		Node: DemoClient(n), ClickHouse: store, Vendors: sims, Receipts: receipts, SDK: c.sdk(), Out: out, Colour: colour,
		Planner: n.Config().Planner.Email,
	})
	if result.Scenes > 0 {
		err = errors.Join(err, p.Line(result))
	}
	return err
}

// serve runs a node with a sample season until ctx is done.
func (c DemoCmd) serve(ctx context.Context, w cli.World, dir string) (err error) {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	if dir, err = filepath.Abs(dir); err != nil { // the export line must work in any folder
		return err
	}
	n, store, err := c.startWithEngine(ctx, w, dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, n.Close()) }()
	client, sample := DemoClient(n), "The weddings, the mail account and the CRM are sample data."
	if store != nil {
		client.Record = n.Journal.RecordDeliveries
		sample += " So are the past deliveries on the SLO page, which are invented, not measured."
	}
	return demo.Serve(ctx, client, func(inbox string) {
		fmt.Fprintf(w.Stdout, "The planner's pages (this link signs in once): %s\nThe mail that suppliers get: %s\n%s\n", n.SignInURL(), inbox, sample)
		printExport(w.Stdout, n.URL(), n.Config().Data, filepath.Dir(self))
		fmt.Fprintf(w.Stdout, "    wedsync slo\n\nThe API key is in %s.\nPress Ctrl-C to stop.\n", filepath.Join(n.Config().Data, node.APIKeyFile))
	})
}

// printExport prints the shell line that points commands at the demo. bin is this executable's folder.
func printExport(out io.Writer, addr, data, bin string) {
	fmt.Fprintf(out, "\nTry this in another terminal:\n\n    export WEDSYNC_ADDR=%s WEDSYNC_DATA=%q PATH=%q\n", addr, data, bin+":$PATH")
}

// withoutEngine is printed when ClickHouse is not installed.
const withoutEngine = "ClickHouse was not found, so the demo uses the node's in-memory counters. " +
	"It has no delivery history, SQL queries or reports by wedding. To install ClickHouse, run: " + embedded.InstallCommand

// startWithEngine starts a node with the embedded ClickHouse. If that is not installed, it starts one without, and the store is nil.
func (c DemoCmd) startWithEngine(ctx context.Context, w cli.World, dir string) (n *node.Node, store demo.ClickHouse, err error) {
	n, err = c.startNode(ctx, w, dir, recording.Embedded)
	if errors.Is(err, embedded.ErrNotAvailable) {
		fmt.Fprintln(w.Stderr, "wedsync:", withoutEngine)
		n, err = c.startNode(ctx, w, dir, node.ClickHouseOff)
	} else if err == nil {
		store = n.Analytics()
	}
	return n, store, err
}

// startNode starts a node configured for the demo, and waits for ClickHouse unless it is off.
func (c DemoCmd) startNode(ctx context.Context, w cli.World, dir, clickhouse string) (*node.Node, error) {
	var cfg node.Config
	cfg.Node.Name, cfg.Data, cfg.HTTP.Addr, cfg.ClickHouse.DSN = "demo", filepath.Join(dir, "data"), "127.0.0.1:0", clickhouse
	if c.Serve && c.Keep == "" { // every page shows the name; a node with kept data keeps its own
		cfg.Node.Name = "demo-with-sample-data"
	}
	cfg.Logging.Level = "error"
	if c.Verbose {
		cfg.Logging.Level = "debug"
	}
	cfg.Delivery.AllowPrivate = []string{"127.0.0.0/8"}
	if !c.Serve { // these waits are shorter than the defaults, so that the outage and the reminder take only seconds
		cfg.Delivery.RetryWaits = []time.Duration{200 * time.Millisecond, 400 * time.Millisecond, 800 * time.Millisecond}
		cfg.Delivery.BreakerWait = 1500 * time.Millisecond
		cfg.Reminders = node.RemindersConfig{Enabled: true, MinWait: 2 * time.Second, MaxWait: 2 * time.Second}
		cfg.Planner.Email, cfg.Portal.Accounts = "planner@agency.test", []string{demo.PlannerAccount}
	}
	cfg.Logger = cli.NewLogger(w, cfg.Logging)
	n, err := node.Start(ctx, cfg)
	if err != nil {
		return nil, err
	}
	for clickhouse != node.ClickHouseOff && n.Analytics() == nil {
		select {
		case <-time.After(10 * time.Millisecond):
		case <-n.Done():
			return nil, n.Close()
		case <-ctx.Done():
			return nil, errors.Join(fmt.Errorf("ClickHouse did not start: %w", ctx.Err()), n.Close())
		}
	}
	return n, nil
}

// DemoClient returns what the demo needs to call n as an external client.
func DemoClient(n *node.Node) demo.Node {
	return demo.Node{
		Client: nodeproc.NewClient(n.URL(), cli.ReadKey(filepath.Join(n.Config().Data, node.APIKeyFile))),
		Token: func(user, couple string, subscribe, publish []string) (string, error) {
			claims := api.Claims{User: user, Channels: subscribe, Publish: publish, WeddingViewer: &api.WeddingViewer{Planner: true}}
			if couple != "" {
				claims.WeddingViewer = &api.WeddingViewer{Owner: map[string]string{"coupleId": couple}}
			}
			return claims.Token(cli.ReadKey(filepath.Join(n.Config().Data, node.TokenKeyFile)))
		},
	}
}

// sdk returns the folder of the JavaScript SDK, or "" if the SDK or Node.js is missing.
func (c DemoCmd) sdk() string {
	if _, err := exec.LookPath("node"); err != nil {
		return ""
	}
	if _, err := os.Stat(filepath.Join(c.SDK, "node_modules", "centrifuge")); err != nil {
		return ""
	}
	return c.SDK
}
