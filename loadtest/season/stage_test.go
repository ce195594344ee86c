package season_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/embedded"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/clock"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

const (
	adminKey  = "season-0123456789abcdef0123456789abcdef"
	tokenKey  = "tokens-0123456789abcdef0123456789abcdef"
	publicURL = "https://sync.planner.test" // appears in links, and is never called
	patience  = 3 * testkit.Timeout         // real time
)

var (
	berlin  = must.Get(time.LoadLocation("Europe/Berlin"))
	opening = openingAfter(time.Now().Year()) // when each season begins
)

// openingAfter returns the next 12 March that is a Monday, two weeks before the clocks change. A seed thus has the same dates and
// weekdays in whichever year it runs. A season must be in the future, because ClickHouse expires rows in real time.
func openingAfter(year int) time.Time {
	for {
		year++
		if t := time.Date(year, time.March, 12, 10, 0, 0, 0, berlin); t.Weekday() == time.Monday {
			return t
		}
	}
}

// A stage is the nodes of one run, their clock and their vendors. Its methods fail through package must.
type stage struct {
	ctx      context.Context
	clock    *clock.Clock
	nodes    []*node.Node
	mail     *vendors.Email
	texts    *vendors.SMS
	crm      *vendors.AnySystem
	database *sql.DB // nil without the feature slo

	requests int         // counts them, so that the nodes take turns
	wroteAt  []time.Time // of each request that may have changed something
	lost     *[]request  // between a backup and its restore, the admin's requests that may change something
	closers  []func() error
}

// open starts everything. The caller must call close, even after a failure.
func (s *stage) open(ctx context.Context, nodes int, features featureSet) {
	s.ctx = ctx
	s.clock = clock.NewManual(opening)
	dir := must.Get(os.MkdirTemp("", "season"))
	s.onClose(func() error { return os.RemoveAll(dir) })
	s.startVendors()

	cfg := node.Config{Data: dir, Clock: s.clock}.WithDefaults()
	cfg.HTTP.Addr = "127.0.0.1:0"
	cfg.API.Key = event.SecretOf(adminKey)
	cfg.WS.TokenKeys = []event.Secret{event.SecretOf(tokenKey)}
	cfg.WS.DrainTime = time.Millisecond
	cfg.Log.Shards = 2 * nodes
	cfg.Delivery.AllowPrivate = []string{"127.0.0.0/8"}
	cfg.Delivery.BreakerMaxWait = 15 * time.Minute // the clock stops for each probe
	cfg.Portal.URL = publicURL
	cfg.Portal.Accounts = []string{mailAccount, smsAccount}
	cfg.Contacts.Country = "FR"
	cfg.Reminders.Enabled = features.has(reminders)
	cfg.Alerts.Every = 5 * time.Minute
	cfg.Cluster.ProbeInterval = 5 * time.Second // a busy machine must not look like a dead node
	if features.has(kills) {
		cfg.Cluster.ProbeInterval = time.Second // each takeover waits for several probes
	}
	cfg.Tracing.Endpoint = "off"
	cfg.ClickHouse.DSN = node.ClickHouseOff
	if features.has(slo) {
		cfg.ClickHouse.DSN = s.startClickHouse(dir)
	}
	s.startNodes(cfg, nodes)
}

func (s *stage) startClickHouse(dir string) (dsn string) {
	server := must.Get(embedded.Start(s.ctx, embedded.Config{Dir: dir}))
	s.onClose(func() error { return server.Stop(s.ctx) })
	s.database = clickhouse.OpenDB(must.Get(clickhouse.ParseDSN(server.DSN())))
	s.onClose(s.database.Close)
	return server.DSN()
}

func (s *stage) startVendors() {
	cfg := vendors.Config{Now: s.now}
	s.mail = must.Get(vendors.StartEmail(s.ctx, cfg))
	s.onClose(s.mail.Close)
	s.texts = must.Get(vendors.StartSMS(s.ctx, cfg))
	s.onClose(s.texts.Close)
	s.crm = must.Get(vendors.StartAnySystem(s.ctx, cfg))
	s.onClose(s.crm.Close)
}

func (s *stage) vendors() []vendors.Vendor { return []vendors.Vendor{s.mail, s.texts, s.crm} }

func (s *stage) startNodes(shared node.Config, count int) {
	if count > 1 {
		shared.Cluster.Key = event.SecretOf(cluster.GenerateKey().Reveal())
		for range count {
			shared.Cluster.Join = append(shared.Cluster.Join, must.Get(nodeproc.FreeBind()))
		}
	}
	s.nodes = make([]*node.Node, count)
	s.onClose(func() error { return s.onAllNodes(s.stopNode) })
	must.Do(s.onAllNodes(func(i int) error {
		cfg := shared
		cfg.Node.Name = fmt.Sprint("n", i)
		cfg.Data = filepath.Join(shared.Data, cfg.Node.Name)
		if count > 1 {
			cfg.Cluster.Bind = cfg.Cluster.Join[i]
		}
		return s.startNode(i, cfg)
	}))
}

// onAllNodes calls do concurrently, because the nodes of a cluster wait for each other.
func (s *stage) onAllNodes(do func(i int) error) error {
	errs := make([]error, len(s.nodes))
	var group sync.WaitGroup
	for i := range s.nodes {
		group.Go(func() { errs[i] = do(i) })
	}
	group.Wait()
	return errors.Join(errs...)
}

func (s *stage) startNode(i int, cfg node.Config) (err error) {
	ctx, cancel := context.WithTimeout(s.ctx, patience)
	defer cancel()
	if s.nodes[i], err = node.Start(ctx, cfg); err != nil {
		return err
	}
	return s.nodes[i].Ready(ctx)
}

func (s *stage) stopNode(i int) error {
	if s.nodes[i] == nil {
		return nil
	}
	return s.nodes[i].Close()
}

// reviveNode starts a stopped node on the same data after some time.
func (s *stage) reviveNode(i int, down time.Duration) {
	s.advance(down)
	must.Do(s.startNode(i, s.nodes[i].Config()))
}

func (s *stage) onClose(closer func() error) { s.closers = append(s.closers, closer) }

func (s *stage) close() {
	var err error
	for _, closer := range slices.Backward(s.closers) {
		err = errors.Join(err, closer())
	}
	must.Do(err)
}

func (s *stage) now() time.Time { return s.clock.Now().In(berlin) }

// settle waits until the nodes have done everything that is due.
func (s *stage) settle() {
	ctx, cancel := context.WithTimeout(s.ctx, patience)
	defer cancel()
	must.Do(s.clock.Settle(ctx))
}

// settleDuring is for a request that waits for a background job, because jobs run only while the clock settles.
func (s *stage) settleDuring(request func()) {
	done := make(chan error, 1)
	go func() { done <- must.Catch(request) }()
	s.await("the response", func() bool {
		s.settle()
		return len(done) > 0
	})
	must.Do(<-done)
}

// await polls for something that happens in real time.
func (s *stage) await(what string, happened func() bool) {
	timeout, poll := time.After(patience), time.Tick(50*time.Millisecond)
	for !happened() {
		select {
		case <-poll:
		case <-timeout:
			must.Failf("timed out waiting for %s", what)
		}
	}
}

// advance stops at a whole second, so that the number of readings of the clock does not affect later steps.
func (s *stage) advance(d time.Duration) { s.advanceTo(s.now().Add(d).Truncate(time.Second)) }

// advanceTo gives up only once the clock stands still. On a busy machine, three nodes need long for the retries of many vendors.
func (s *stage) advanceTo(t time.Time) {
	for {
		from := s.now()
		ctx, cancel := context.WithTimeout(s.ctx, patience)
		err := s.clock.AdvanceTo(ctx, t)
		cancel()
		if !errors.Is(err, context.DeadlineExceeded) || s.now().Sub(from) < time.Second {
			must.Do(err)
			return
		}
	}
}
