package upgrade_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/pgtest"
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
EXECUTE FUNCTION wedsync.mirror('participant', '{"wedding": "feast", "id": "firm", "role": "trade"}');`

// TestOutboxOutlivesTheUpgrade checks that the current program reads the latest release's schema, and that its own schema
// keeps the product's triggers and queued rows.
func TestOutboxOutlivesTheUpgrade(t *testing.T) {
	t.Parallel()
	ctx := within(t, 5*time.Minute)
	db, err := pgtest.Start(t.Context(), root, t.Output())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	execute := func(sql string) {
		t.Helper()
		if err := db.Exec(ctx, pgtest.ServerPort, sql); err != nil {
			t.Fatal(err)
		}
	}
	installSchema := func(program string) {
		t.Helper()
		schema, err := command("", nil, program, "outbox", "init")
		if err != nil {
			t.Fatal(err)
		}
		execute(string(schema))
	}
	s := newPlace(t, "--clickhouse", "off", "--set", "outbox.dsn="+db.DSN("wedsync", pgtest.ServerPort))

	installSchema(latestRelease.program)
	execute(mirroredTables)
	s.begin(latestRelease.program)
	s.ready(ctx)
	execute(`INSERT INTO feasts VALUES (12, 'Granary', '2091-05-19T13:00:00Z')`)
	s.await(ctx, "/api/weddings/12", "Granary")
	s.stop(ctx)

	execute(`UPDATE feasts SET hall = 'Orangery'; INSERT INTO hires VALUES (12, 'pipes', 'piper')`)
	s.begin(current)
	s.ready(ctx)
	s.await(ctx, "/api/weddings/12", "Orangery", "2091-05-19")
	s.await(ctx, "/api/weddings/12/participants", "piper")
	s.stop(ctx)

	execute(`UPDATE feasts SET hall = 'Cloister'`)
	installSchema(current)
	execute(`UPDATE feasts SET begins = '2091-05-26T13:00:00Z'`)
	s.begin(current)
	s.ready(ctx)
	s.await(ctx, "/api/weddings/12", "Cloister", "2091-05-26")
	s.stop(ctx)
}
