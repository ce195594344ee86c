package main

import (
	"context"
	"maps"
	"net/url"
	"path/filepath"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2/lib/driver"

	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/history"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/rig"
)

// recordsFor is how long records may take to reach ClickHouse.
const recordsFor = time.Minute

// database is the nodes' ClickHouse server. It listens on loopback, and the nodes reach it through a proxy.
type database struct {
	server *rig.ClickHouse
	conn   driver.Conn
	dsn    string // for nodes
}

func (s *stage) openDatabase() {
	d := &s.database
	d.server = must.Get(rig.StartClickHouse(s.Ctx, filepath.Join(s.dir, "clickhouse")))
	s.Cleanup(func() { _ = d.server.Close() })
	at := must.Get(url.Parse(d.server.DSN()))
	at.Host = s.startProxy(at.Host).Listen
	d.dsn, d.conn = at.String(), must.Get(history.Open(d.server.DSN()))
	s.Cleanup(func() { _ = d.conn.Close() })
}

// killDatabase kills ClickHouse with SIGKILL, and restarts it on the same data a few seconds later.
func killDatabase(s *stage) []int {
	must.Do(s.database.server.Kill(s.Ctx))
	s.Sleep(s.seconds(5, 14))
	must.Do(s.database.server.Restart(s.Ctx))
	return nil
}

// rows returns ClickHouse's rows by channel. It first waits, for at most recordsFor, until ClickHouse has the
// outcome of each of the given deliveries and no row has arrived for a second.
func (d *database) rows(ctx context.Context, deliveries map[string]bool) (map[string][]checker.Row, error) {
	var last, all uint64
	_ = must.Poll(ctx, recordsFor, time.Second, func(ctx context.Context) (bool, error) {
		last = all
		if err := d.conn.QueryRow(ctx, `SELECT count() + (SELECT count() FROM attempts) FROM deliveries`).Scan(&all); err != nil || all != last {
			return false, err
		}
		rows, err := history.Rows(ctx, d.conn)
		return finished(rows, deliveries), err
	})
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
