package main

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/wedsync/wedsync/edge/outbox"
	"github.com/wedsync/wedsync/loadtest/pgtest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// postgres is a PostgreSQL server with its pooler. Its methods end the test if they fail.
type postgres struct {
	*pgtest.Database
	tb testing.TB
}

// idlePostgres has the servers that earlier tests have left. Tests create roles, watch locks and crash their server, so only one
// at a time uses each.
var idlePostgres = make(chan *pgtest.Database, 16)

// closeIdlePostgres is for TestMain.
func closeIdlePostgres() (err error) {
	for len(idlePostgres) > 0 {
		err = errors.Join(err, (<-idlePostgres).Close())
	}
	return err
}

// startPostgres returns an empty database.
func startPostgres(tb testing.TB) *postgres {
	tb.Helper()
	testkit.WholeNode(tb)
	testkit.Integration(tb)
	testkit.Need(tb, testkit.PostgreSQL)
	var db *pgtest.Database
	select {
	case db = <-idlePostgres:
	default:
		var err error
		if db, err = pgtest.Start(tb.Context(), "../..", nil); err != nil {
			tb.Fatal(err)
		}
	}
	tb.Cleanup(func() {
		db.KillPooler()
		if emptyPostgres(db) == nil { // the test may have left the server down
			select {
			case idlePostgres <- db:
				return
			default:
			}
		}
		_ = db.Close()
	})
	p := &postgres{db, tb}
	p.startPooler()
	return p
}

// emptyPostgres creates the database anew, and drops all roles but the superuser.
func emptyPostgres(db *pgtest.Database) error {
	ctx, cancel := context.WithTimeout(context.Background(), testkit.Timeout)
	defer cancel()
	conn, err := pgx.Connect(ctx, db.DSN("postgres", pgtest.ServerPort)+"&dbname=template1")
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	const dropRoles = `DO $$ DECLARE role name; BEGIN
		FOR role IN SELECT rolname FROM pg_roles WHERE rolname !~ '^(pg_|postgres$)' LOOP EXECUTE format('DROP ROLE %I', role); END LOOP;
	END $$`
	for _, sql := range []string{"DROP DATABASE postgres WITH (FORCE)", "CREATE DATABASE postgres", dropRoles} {
		if _, err := conn.Exec(ctx, sql); err != nil {
			return err
		}
	}
	return nil
}

// startOutbox is like startPostgres, and also creates what the manual describes: the outbox and the node's role. The product's
// four tables have the example triggers.
func startOutbox(tb testing.TB) *postgres {
	tb.Helper()
	p := startPostgres(tb)
	p.exec(`CREATE TABLE weddings (id text PRIMARY KEY, ceremony_time timestamptz, time_zone text, couple text, venue text);
		CREATE TABLE suppliers (id bigint PRIMARY KEY, name text, email text);
		CREATE TABLE bookings (wedding_id text REFERENCES weddings ON DELETE CASCADE, supplier_id bigint, role text);
		CREATE TABLE items (wedding_id text REFERENCES weddings ON DELETE CASCADE, id int, title text, starts_at time, supplier_id bigint)`)
	p.exec(strings.NewReplacer("\n/*\n", "\n", "\n*/\n", "\n").Replace(outbox.Schema))
	p.exec(`TRUNCATE wedsync.outbox RESTART IDENTITY`) // the example's first load has left a mark
	p.exec(outboxManual(tb)[0])
	return p
}

// outboxManual returns the SQL examples of docs/build/database.md.
func outboxManual(tb testing.TB) (blocks []string) {
	tb.Helper()
	page, err := os.ReadFile("../../docs/build/database.md")
	if err != nil {
		tb.Fatal(err)
	}
	for _, rest := range strings.Split(string(page), "```sql\n")[1:] {
		block, _, _ := strings.Cut(rest, "```")
		blocks = append(blocks, block)
	}
	return blocks
}

// nodeDSN returns the value for outbox.dsn: the node's role, through the pooler.
func (p *postgres) nodeDSN() string { return p.DSN("wedsync", pgtest.PoolerPort) }

func (p *postgres) run(cmd *exec.Cmd) {
	p.tb.Helper()
	if out, err := cmd.CombinedOutput(); err != nil {
		p.tb.Fatalf("%s: %v\n%s", cmd, err, out)
	}
}

func (p *postgres) startServer() {
	p.tb.Helper()
	if err := p.StartServer(p.tb.Context()); err != nil {
		p.tb.Fatal(err)
	}
}

func (p *postgres) startPooler() {
	p.tb.Helper()
	if err := p.StartPooler(p.tb.Context()); err != nil {
		p.tb.Fatal(err)
	}
}

// try runs statements as the superuser on a new connection.
func (p *postgres) try(sql string, args ...any) error {
	ctx, cancel := context.WithTimeout(p.tb.Context(), testkit.Timeout)
	defer cancel()
	return p.Exec(ctx, pgtest.ServerPort, sql, args...)
}

// exec runs statements as the superuser.
func (p *postgres) exec(sql string, args ...any) {
	p.tb.Helper()
	if err := p.try(sql, args...); err != nil {
		p.tb.Fatalf("%.200s: %v", sql, err)
	}
}

// connect returns a connection of the superuser, which is closed when the test ends.
func (p *postgres) connect() *pgx.Conn {
	p.tb.Helper()
	conn, err := pgx.Connect(p.tb.Context(), p.DSN("postgres", pgtest.ServerPort))
	if err != nil {
		p.tb.Fatal(err)
	}
	p.tb.Cleanup(func() { _ = conn.Close(context.Background()) })
	return conn
}

// value returns the only value of a query as text.
func (p *postgres) value(sql string) (text string) {
	p.tb.Helper()
	conn := p.connect()
	defer conn.Close(p.tb.Context())
	if err := conn.QueryRow(p.tb.Context(), "SELECT coalesce(("+sql+")::text, '')").Scan(&text); err != nil {
		p.tb.Fatalf("%s: %v", sql, err)
	}
	return text
}

// waitDrained waits until the outbox has no pending rows.
func (p *postgres) waitDrained() {
	p.tb.Helper()
	testkit.EventuallyEqual(p.tb, "an outbox without pending rows", "0", func() string {
		return p.value("SELECT count(*) FROM wedsync.outbox WHERE error IS NULL")
	})
}
