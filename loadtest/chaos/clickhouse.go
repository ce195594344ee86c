package main

import (
	"context"
	"maps"
	"math/rand/v2"
	"net/url"
	"path/filepath"
	"syscall"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2/lib/driver"
	"github.com/Shopify/toxiproxy/v2"

	"github.com/wedsync/wedsync/analytics/embedded"
	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/history"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
)

// recordsFor is how long records may take to reach ClickHouse.
const recordsFor = time.Minute

// database is the nodes' ClickHouse server. It listens on loopback, and the nodes reach it through a proxy.
type database struct {
	cfg    embedded.Config
	server *embedded.Server
	proxy  *toxiproxy.Proxy
	conn   driver.Conn
	dsn    string // for nodes
}

// openDatabase starts ClickHouse. If it fails, closing the stage stops the parts that have started.
func (s *stage) openDatabase(ctx context.Context) {
	d := &database{cfg: embedded.Config{Dir: filepath.Join(s.dir, "clickhouse")}}
	d.server = must.Get(embedded.Start(ctx, d.cfg))
	s.database = d
	at := must.Get(url.Parse(d.server.DSN()))
	d.proxy = startProxy(newProxies(), at.Host, s.net.host())
	at.Host = d.proxy.Listen
	d.dsn, d.conn = at.String(), must.Get(history.Open(d.server.DSN()))
}

func (d *database) close() {
	if d.conn != nil {
		_ = d.conn.Close()
	}
	if d.proxy != nil {
		d.proxy.Stop()
	}
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	_ = d.server.Stop(ctx)
}

// killDatabase kills ClickHouse with SIGKILL, and restarts it on the same data a few seconds later.
func killDatabase(ctx context.Context, s *stage, rng *rand.Rand) []int {
	d := s.database
	must.Do(syscall.Kill(d.server.PID(), syscall.SIGKILL))
	must.Do(d.server.Stop(ctx)) // prevents an immediate automatic restart
	sleep(ctx, time.Duration(5+rng.IntN(10))*time.Second)
	before := d.server.DSN()
	if d.server = must.Get(embedded.Start(ctx, d.cfg)); d.server.DSN() != before {
		must.Failf("ClickHouse restarted on a different address")
	}
	return nil
}

// rows returns ClickHouse's rows by channel. It first waits, for at most recordsFor, until ClickHouse has the
// outcome of each of the given deliveries and no row has arrived for a second.
func (d *database) rows(ctx context.Context, deliveries map[string]bool) (map[string][]checker.Row, error) {
	end := time.Now().Add(recordsFor)
	var last uint64
	for time.Now().Before(end) {
		var all uint64
		err := d.conn.QueryRow(ctx, `SELECT count() + (SELECT count() FROM attempts) FROM deliveries`).Scan(&all)
		if err == nil && all == last {
			if rows, err := history.Rows(ctx, d.conn); err == nil && finished(rows, deliveries) {
				return rows, nil
			}
		}
		last = all
		if err := nodeproc.Sleep(ctx, time.Second); err != nil {
			return nil, err
		}
	}
	return history.Rows(ctx, d.conn) // the checker reports missing rows
}

// finished reports whether rows has an outcome for each of the deliveries.
func finished(rows map[string][]checker.Row, deliveries map[string]bool) bool {
	missing := maps.Clone(deliveries)
	for _, ofChannel := range rows {
		for _, row := range ofChannel {
			if row.Deliveries > 0 {
				delete(missing, row.DeliveryID)
			}
		}
	}
	return len(missing) == 0
}
