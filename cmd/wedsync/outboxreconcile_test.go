package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

// withInstants gives the example's tables soft deletes, an agency, and items with instants, intervals and notes.
const withInstants = `
	ALTER TABLE weddings ADD agency text, ADD budget int DEFAULT 31415, ADD archived boolean DEFAULT false;
	ALTER TABLE weddings ADD live_id text GENERATED ALWAYS AS (CASE WHEN NOT archived THEN id END) STORED;
	CREATE OR REPLACE TRIGGER wedsync AFTER INSERT OR UPDATE OR DELETE ON weddings FOR EACH ROW EXECUTE FUNCTION wedsync.mirror('wedding',
		'{"id": "live_id", "couple": "couple", "start": "ceremony_time", "timeZone": "time_zone", "place": "venue", "agency": "agency"}');
	CREATE TABLE slots (wedding text, id text, title text, at timestamptz, length interval, note text);
	CREATE TRIGGER wedsync AFTER INSERT OR UPDATE OR DELETE ON slots FOR EACH ROW EXECUTE FUNCTION wedsync.mirror('item',
		'{"wedding": "wedding", "id": "id", "title": "title", "start": "at", "duration": "length", "note": "note"}');`

// unseen makes the rest of a transaction bypass the triggers.
const unseen = `SET session_replication_role = replica;`

// startLoadedProduct returns a product with one wedding, of which nobody has been notified.
func startLoadedProduct(t *testing.T) *mirroredProduct {
	t.Helper()
	p := startMirroredProduct(t, postgresTime)
	p.db.exec(p.dated(withInstants + unseen + threeSuppliers + juneWedding))
	p.load()
	return p
}

func (p *mirroredProduct) load() {
	p.t.Helper()
	p.db.exec(`SELECT wedsync.first_load()`)
	p.node.Do(p.db.waitDrained)
}

// wantDifferences checks that "wedsync outbox diff" has one line for each text, and its exit code.
func (p *mirroredProduct) wantDifferences(want ...string) {
	p.t.Helper()
	got := wedsync(p.t, "outbox", "diff", "--addr", p.node.URL(), "--data", p.cfg.Data)
	lines := strings.Split(strings.TrimSpace(got.out), "\n")[1:]
	matches := func(line, text string) bool { return strings.Contains(strings.Join(strings.Fields(line), " "), text) }
	if !slices.EqualFunc(lines, want, matches) || got.code != min(len(want), 1) {
		p.t.Errorf("exit code %d with\n%s%s\nwant %q", got.code, got.out, got.errors, want)
	}
}

func (p *mirroredProduct) lacks(path, text string) {
	p.t.Helper()
	if got := p.get(path); strings.Contains(got, text) {
		p.t.Errorf("%s has %s: %s", path, text, got)
	}
}

// waitEmpty waits until the outbox has no invalid rows either.
func (p *mirroredProduct) waitEmpty() {
	p.t.Helper()
	testkit.EventuallyEqual(p.t, "an empty outbox", "", func() string { return p.db.value(`SELECT string_agg(o::text, ' ') FROM wedsync.outbox o`) })
}

func TestOutboxKeepsInstantsAndThePlannersEdits(t *testing.T) {
	t.Parallel()
	p := startLoadedProduct(t)
	p.commit(`INSERT INTO slots VALUES ('c1', 'bus', 'Bus', 'YEAR-06-12T10:00Z', '90 minutes'), ('c1', 'tea', 'Tea', 'YEAR-06-12T15:00Z', NULL)`)
	p.wantDifferences()
	p.has(p.send("", "PATCH", "/api/weddings/c1/schedule/tea", `{"time":"17:45"}`), "17:45")
	p.commit(`UPDATE weddings SET ceremony_time = ceremony_time + '2 days'`)
	p.commit(`UPDATE weddings SET time_zone = 'Europe/London'`)
	p.commit(`CREATE TABLE saved AS TABLE slots; DELETE FROM slots; INSERT INTO slots TABLE saved`)
	p.has(p.get("weddings/c1/schedule/bus"), "-06-12T11:00:00+01:00", `"duration":90`)
	p.wantDifferences("17:45:00+01:00 edited")
	if got := wedsync(t, "outbox", "diff", "--ignore-edits", "--addr", p.node.URL(), "--data", p.cfg.Data); got.code != 0 {
		t.Errorf("without the edits: %+v", got)
	}
	p.commit(`UPDATE slots SET at = at + '30 days'`)
	p.wantDifferences("invalid", "invalid")
	p.commit(`UPDATE weddings SET ceremony_time = ceremony_time + '28 days'`)
	p.wantDifferences()

	p.db.exec(`UPDATE weddings SET archived = true`)
	p.node.Do(p.db.waitDrained)
	p.commit(`INSERT INTO bookings VALUES ('c1', 3, 'driver')`)
	p.has(p.get("weddings/c1"), "refused")
	p.commit(`UPDATE weddings SET archived = false`)
	p.has(p.get("weddings/c1/participants"), "florist", "band", "driver")
	p.wantDifferences()
	p.takeErrors()
}

func TestOutboxRepairsWithAFirstLoad(t *testing.T) {
	t.Parallel()
	p := startLoadedProduct(t)
	p.commit(`SELECT wedsync.quietly(); INSERT INTO weddings (id, couple) VALUES ('c2', 'Eva & Max'), ('c3', 'Uma & Lev');
		INSERT INTO bookings VALUES ('c2', 1, NULL)`)
	p.has(p.send("", "POST", "/api/weddings/c3/erase", `{}`), `"dryRun":false`)
	p.has(p.send("", "POST", "/api/people/erase", `{"person":"ida@example.org"}`), `"dryRun":false`)
	p.has(p.send("", "PATCH", "/api/weddings/c1/schedule/1", `{"time":"07:15"}`), "07:15")
	p.wantMails(map[string]string{"rosa": "07:15"})
	p.db.exec(unseen + `DELETE FROM weddings WHERE id = 'c2'; DELETE FROM bookings WHERE wedding_id = 'c2' OR supplier_id = 2;
		UPDATE weddings SET venue = 'Boathouse' WHERE id = 'c3'; UPDATE items SET title = 'Tuning' WHERE id = 2`)
	p.wantDifferences("contact 3", "07:15 edited", "Tuning Sound check unread", "participant 2 - missing present unread",
		"c2 wedding - - missing present unread", "c3 wedding - - present missing edited")
	for range 2 {
		p.load()
		p.approve()
		p.wantDifferences("contact 3", "07:15 edited", "c3 wedding - - present missing edited")
	}
	p.lacks("contacts", "ida@")
	p.wantMails(nil)
}

func TestOutboxNotifiesOnlyOfWhatFollowsAPendingLoad(t *testing.T) {
	t.Parallel()
	p := startMirroredProduct(t)
	p.db.exec(p.dated(`REVOKE UPDATE ON wedsync.outbox FROM wedsync;` + unseen + threeSuppliers + juneWedding + `SELECT wedsync.first_load()`))
	p.db.exec(`UPDATE items SET starts_at = '12:10' WHERE id = 2`)
	p.commit(`GRANT UPDATE ON wedsync.outbox TO wedsync`)
	p.wantMails(map[string]string{"theo": "12:10 (was 13:00)"})
}

func TestOutboxAppliesARowAsSoonAsItCan(t *testing.T) {
	t.Parallel()
	p := startLoadedProduct(t)
	p.commit(`INSERT INTO items VALUES ('c1', 4, 'Last shuttle', '24:00', 3)`)
	p.has(p.get("weddings/c1"), `"fact":"outbox"`, "does not work on this wedding")
	p.has(p.get("weddings/c1/schedule/4"), "-06-13T00:00", `"info":true`)
	p.wantMails(nil)
	p.commit(`INSERT INTO bookings VALUES ('c1', 3, 'driver'); UPDATE items SET starts_at = '23:30' WHERE id = 4`)
	p.has(p.get("weddings/c1/schedule/4"), "-06-12T23:30", `"participants":["3"]`)
	p.lacks("weddings/c1", `"fact":"outbox"`)

	p.commit(`INSERT INTO slots VALUES ('c1', 'vows', repeat('Vows ', 400), 'YEAR-06-12T14:00Z', '3 days', repeat('x', 501))`)
	p.has(p.get("weddings/c1/schedule/vows"), "…", `"16:00"`)
	p.wantDifferences("duration", "note", "title")
	p.commit(`DELETE FROM slots; UPDATE weddings SET agency = 'fern'`)
	p.wantDifferences("agency fern - invalid")
	p.has(p.send("", "PATCH", "/api/agencies/fern", `{"name":"Fern"}`), "Fern")
	p.waitEmpty()
	p.wantDifferences()
	p.lacks("weddings/c1", `"fact":"outbox"`)
}

func TestOutboxTakesAWeddingFromItsFormerAgency(t *testing.T) {
	t.Parallel()
	p := startLoadedProduct(t)
	p.has(p.send("", "PATCH", "/api/agencies/fern", `{"name":"Fern"}`), "Fern")
	p.commit(`UPDATE weddings SET agency = 'fern'`)
	p.has(p.send("", "PUT", "/api/weddings/c1/participants/harp", `{"role":"harpist","owner":{"supplierId":"agency.fern.harp"}}`), "harpist")
	p.commit(`UPDATE weddings SET agency = 'nobody'`)
	p.has(p.get("weddings/c1/participants"), "harpist")
	p.commit(`UPDATE weddings SET agency = NULL`)
	p.wantDifferences()
}

func TestOutboxOutlastsRenamedColumns(t *testing.T) {
	t.Parallel()
	p := startLoadedProduct(t)
	p.commit(`ALTER TABLE weddings RENAME venue TO hall; UPDATE weddings SET hall = 'Boathouse'`)
	p.has(p.get("weddings/c1"), `"place":"Old Mill"`, "has no column")
	p.wantDifferences(`has no column "venue"`)
	p.db.exec(`ALTER TABLE weddings RENAME hall TO venue`)
	p.waitEmpty()
	p.wantMails(map[string]string{"rosa": "Boathouse", "theo": "Boathouse"})

	p.commit(`ALTER TABLE bookings RENAME wedding_id TO event_id; DELETE FROM bookings WHERE supplier_id = 2`)
	p.db.exec(`ALTER TABLE bookings RENAME event_id TO wedding_id`)
	testkit.Eventually(t, "the removal that the trigger has missed", func() (result, bool) {
		got := p.outboxCommand(nil, "approve", "--dry-run")
		return got, strings.Contains(got.out, "remove participant 2 (unreported)")
	})
	p.approve()
	p.waitEmpty()
	p.wantMails(map[string]string{"theo": "no longer"})

	p.commit(`CREATE TRIGGER wedsync_truncate AFTER TRUNCATE ON items EXECUTE FUNCTION wedsync.mirror(); TRUNCATE items`)
	p.wantWaiting(3, "remove item")
	p.approve()
	p.lacks("weddings/c1/schedule", "Dinner")
	p.wantDifferences()
	p.db.exec(`DROP TABLE wedsync.outbox CASCADE; UPDATE weddings SET venue = 'Barn'`)
}

func TestOutboxNotifiesASupplierBeforeHerContactGoes(t *testing.T) {
	t.Parallel()
	p := startLoadedProduct(t)
	p.commit(`DELETE FROM suppliers WHERE id = 2; DELETE FROM bookings WHERE supplier_id = 2`)
	p.wantMails(map[string]string{"theo": "no longer"})
	p.lacks("contacts", "theo@")
}

func TestOutboxReadsNoMoreThanItMay(t *testing.T) {
	t.Parallel()
	p := startLoadedProduct(t)
	if got := p.db.value(`SELECT wedsync.node_read('wedding c1')`); !strings.Contains(got, "Old Mill") || strings.Contains(got, "31415") {
		t.Errorf("the node reads %s", got)
	}
	p.db.exec(`CREATE ROLE backend; GRANT USAGE ON SCHEMA wedsync TO backend; GRANT SELECT, INSERT ON wedsync.outbox TO backend`)
	for _, call := range []string{`node_read('wedding c1')`, `node_subjects()`, `node_mark('{}', true)`} {
		if err := p.db.try(`SET ROLE backend; SELECT wedsync.` + call); err == nil || !strings.Contains(err.Error(), "permission denied") {
			t.Errorf("another role calls %s: %v", call, err)
		}
	}

	// Rows that are hidden from the schema's owner do not count as deleted, and their changes still arrive.
	p.commit(`GRANT SELECT ON ALL TABLES IN SCHEMA public TO backend; GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA wedsync TO backend;
		ALTER FUNCTION wedsync.node_read OWNER TO backend; ALTER TABLE bookings ENABLE ROW LEVEL SECURITY;
		INSERT INTO bookings VALUES ('c1', 3, 'driver')`)
	p.wantMails(map[string]string{"ida": "Zoë & Ben"})
	p.wantDifferences("row-level security")
}

func TestOutboxDoesNotTakeARewrittenTableForEmpty(t *testing.T) {
	t.Parallel()
	p := startLoadedProduct(t)
	migration := p.db.connect()
	if _, err := migration.Exec(t.Context(), `BEGIN; ALTER TABLE bookings ADD number serial`); err != nil {
		t.Fatal(err)
	}
	p.db.exec(`UPDATE items SET starts_at = '08:20' WHERE id = 1`)
	testkit.EventuallyEqual(t, "the node to wait for the table", "1", func() string { return p.db.value(`SELECT count(*) FROM pg_locks WHERE NOT granted`) })
	if _, err := migration.Exec(t.Context(), `COMMIT`); err != nil {
		t.Fatal(err)
	}
	p.db.waitDrained()
	p.wantMails(map[string]string{"rosa": "08:20"})
}

func TestOutboxLeavesACouplesNumberAlone(t *testing.T) {
	t.Parallel()
	p := startLoadedProduct(t)
	p.commit(`INSERT INTO wedsync.outbox (event) SELECT jsonb_build_object('channels', ARRAY['couple:updates:' || n], 'type', 'timeline.updated',
		'payload', jsonb_build_object('coupleId', n::text, 'venue', 'Granary', 'ceremonyTime', 'YEAR-08-07T12:00:00Z')) FROM generate_series(61, 64) n`)
	p.commit(`INSERT INTO weddings (id, ceremony_time, venue, archived) VALUES
			('61', 'YEAR-09-04T12:00Z', 'Pier', false), ('62', NULL, 'Pier', true), ('63', 'YEAR-08-07T13:00Z', 'Pier', false);
		INSERT INTO bookings VALUES ('62', 3, 'driver');
		SELECT wedsync.set_wedding('64', '{"place": "Pier"}')`)
	p.has(p.get("weddings/wedding:61"), `"place":"Pier"`)
	p.has(p.get("weddings/couple:63"), `"place":"Pier"`)
	p.lacks("weddings/couple:62/participants", "driver")
	p.db.exec(unseen + `INSERT INTO weddings (id) VALUES ('64')`) // it has been written, but never read
	p.commit(`DELETE FROM weddings WHERE id LIKE '6_'`)
	p.approve()
	p.has(p.get("weddings/couple:61"), `"place":"Granary"`)
	p.has(p.get("weddings/couple:64"), "refused")
}
