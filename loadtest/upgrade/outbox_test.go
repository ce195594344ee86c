package upgrade_test

import (
	"context"
	"fmt"
	"net/http"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/pgtest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

const mirroredTables = `
CREATE ROLE wedsync LOGIN;
GRANT USAGE ON SCHEMA wedsync TO wedsync;
GRANT SELECT, UPDATE, DELETE ON wedsync.outbox TO wedsync;

CREATE TABLE feasts (id int PRIMARY KEY, hall text, begins timestamptz);
CREATE TRIGGER wedsync AFTER INSERT OR UPDATE OR DELETE ON feasts FOR EACH ROW
EXECUTE FUNCTION wedsync.mirror('wedding', '{"id": "id", "place": "hall", "start": "begins"}');

CREATE TABLE hires (feast int, firm text, trade text);
CREATE TRIGGER wedsync AFTER INSERT OR UPDATE OR DELETE ON hires FOR EACH ROW
EXECUTE FUNCTION wedsync.mirror('participant', '{"wedding": "feast", "id": "firm", "role": "trade"}');

CREATE TABLE courses (feast int, id text, dish text, served timestamptz);
CREATE TRIGGER wedsync AFTER INSERT OR UPDATE OR DELETE ON courses FOR EACH ROW
EXECUTE FUNCTION wedsync.mirror('item', '{"wedding": "feast", "id": "id", "title": "dish", "start": "served"}');`

// A mirroringProduct has run a release's migration.
type mirroringProduct struct {
	*place
	db *pgtest.Database
}

// startMirroringProduct returns once a node of a release has the weddings 12 and 13.
func startMirroringProduct(ctx context.Context, t *testing.T) *mirroringProduct {
	t.Helper()
	db, err := pgtest.Start(ctx, root, t.Output())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	p := &mirroringProduct{db: db, place: newPlace(t, "--clickhouse", "off", "--set", "outbox.dsn="+db.DSN("wedsync", pgtest.ServerPort))}
	p.execute(ctx, "ALTER DATABASE postgres SET TimeZone = 'UTC'")
	p.installSchema(ctx, released)
	p.execute(ctx, mirroredTables)
	p.execute(ctx, `
		INSERT INTO feasts VALUES (12, 'Granary', '2091-05-19T13:00:00Z'), (13, 'Dovecote', '2091-06-02T13:00:00Z');
		INSERT INTO hires VALUES (12, 'drums', 'drummer');
		INSERT INTO courses VALUES (12, 'first', 'Soup', '2091-05-19T18:00:00Z'), (12, 'last', 'Sorbet', '2091-05-19T20:00:00Z')`)
	p.start(ctx, released)
	p.awaitOutbox(ctx)
	p.await(ctx, "/api/weddings", "Granary", "Dovecote")
	return p
}

func (p *mirroringProduct) execute(ctx context.Context, sql string) {
	p.t.Helper()
	if err := p.db.Exec(ctx, pgtest.ServerPort, sql); err != nil {
		p.t.Fatal(err)
	}
}

func (p *mirroringProduct) installSchema(ctx context.Context, program string) {
	p.t.Helper()
	schema, err := command("", nil, program, "outbox", "init")
	if err != nil {
		p.t.Fatal(err)
	}
	p.execute(ctx, string(schema))
}

// awaitOutbox waits until the outbox has neither pending nor invalid rows.
func (p *mirroringProduct) awaitOutbox(ctx context.Context) {
	p.t.Helper()
	testkit.Eventually(p.t, "the outbox to be empty", func() (error, bool) {
		err := p.db.Exec(ctx, pgtest.ServerPort, `DO $$ BEGIN
			ASSERT NOT EXISTS (SELECT FROM wedsync.outbox), (SELECT json_agg(o) FROM wedsync.outbox o);
		END $$`)
		return err, err == nil
	})
}

// awaitAbsence waits until a resource no longer contains a text.
func (p *mirroringProduct) awaitAbsence(ctx context.Context, path, text string) {
	p.t.Helper()
	testkit.Eventually(p.t, path+" to lose "+text, func() (string, bool) {
		body, err := p.API.Send(ctx, http.MethodGet, path, nil)
		return fmt.Sprintf("%s, %v", body, err), err == nil && !strings.Contains(string(body), text)
	})
}

func (p *mirroringProduct) edit(ctx context.Context, method, path, body string) {
	p.t.Helper()
	if _, err := p.API.Send(ctx, method, path, []byte(body)); err != nil {
		p.t.Fatal(err)
	}
}

// queuedChanges has every kind of row: those of triggers, a function's, and an event.
const queuedChanges = `
UPDATE feasts SET hall = 'Orangery' WHERE id = 12;
DELETE FROM feasts WHERE id = 13;
UPDATE hires SET firm = 'pipes', trade = 'piper';
DELETE FROM courses WHERE id = 'last';
SELECT wedsync.set_item('12', 'toast', '{"title": "Toast", "time": "17:00"}');
INSERT INTO wedsync.outbox (event) VALUES
  ('{"channels": ["couple:updates:12"], "type": "timeline.updated", "weddingId": "12", "payload": {"supplierAdvice": "Use the ferry"}}');`

// TestOutboxOutlivesTheUpgrade queues rows with a release's schema, and then upgrades the node and the schema in each order.
func TestOutboxOutlivesTheUpgrade(t *testing.T) {
	t.Parallel()
	for name, first := range map[string]struct{ node, schema string }{
		"node first":    {current, released},
		"schema first":  {released, current},
		"both together": {current, current},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx := within(t, 5*time.Minute)
			p := startMirroringProduct(ctx, t)
			p.edit(ctx, http.MethodPatch, "/api/weddings/12/schedule/first", `{"title": "Bisque"}`)
			p.edit(ctx, http.MethodPut, "/api/weddings/12/participants/harp", `{"role": "harpist"}`)
			p.stop(ctx)

			p.execute(ctx, queuedChanges)
			p.installSchema(ctx, first.schema)
			p.execute(ctx, `INSERT INTO courses VALUES (12, 'main', 'Trout', '2091-05-19T19:00:00Z')`)
			p.start(ctx, first.node)
			p.awaitOutbox(ctx)
			p.await(ctx, "/api/weddings/12", "Orangery", "Bisque", "Trout", "Toast", "Use the ferry")
			p.await(ctx, "/api/weddings/12/participants", "piper", "harpist")
			p.awaitAbsence(ctx, "/api/weddings/12/schedule", "Sorbet")
			p.awaitAbsence(ctx, "/api/weddings/12/participants", "drummer")
			p.awaitAbsence(ctx, "/api/weddings", "Dovecote")

			if first.node != current {
				p.stop(ctx)
				p.start(ctx, current)
			}
			p.installSchema(ctx, current)
			p.checkReconciliation(ctx)
			p.checkEarlierEdit(ctx)
			p.stop(ctx)
		})
	}
}

// checkReconciliation moves the items and then their wedding, which a node that applies each row separately counts twice.
func (p *mirroringProduct) checkReconciliation(ctx context.Context) {
	p.t.Helper()
	p.execute(ctx, `UPDATE courses SET served = served + interval '1 day'`)
	p.awaitOutbox(ctx)
	p.execute(ctx, `UPDATE feasts SET begins = begins + interval '1 day'`)
	p.awaitOutbox(ctx)
	p.await(ctx, "/api/weddings/12/schedule", "2091-05-20T13:00", "2091-05-20T18:00", "2091-05-20T19:00", "Bisque", "Toast")
	p.await(ctx, "/api/weddings/12/participants", "piper", "harpist")
}

// checkEarlierEdit checks that a load keeps a planner's edit from before the upgrade.
func (p *mirroringProduct) checkEarlierEdit(ctx context.Context) {
	p.t.Helper()
	diff := func() ([]byte, error) {
		return exec.CommandContext(ctx, current, "outbox", "diff", "--ignore-edits", "--addr", p.URL(), "--data", p.Dir).CombinedOutput()
	}
	if output, err := diff(); err != nil {
		p.t.Errorf("wedsync outbox diff: %v\n%s", err, output)
	}
	p.execute(ctx, "SELECT wedsync.first_load()")
	p.awaitOutbox(ctx)
	p.await(ctx, "/api/weddings/12/schedule", "Bisque", "Trout")
	if output, err := diff(); err != nil {
		p.t.Errorf("wedsync outbox diff after a load: %v\n%s", err, output)
	}
}
