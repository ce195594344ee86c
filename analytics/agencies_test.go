package analytics_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/analytics/schema"
)

func TestRowsHaveTheAgencyUntilItIsErased(t *testing.T) {
	t.Parallel()
	store, conn := newStore(t)
	due := seasonEnd.Add(-time.Hour)
	of := func(id, wedding, agency string) planned {
		p := plan(id, wedding, "slack", due)
		p.Agency = agency
		return p
	}
	called, preflight := of("r-called", "r1", "rose"), of("r-preflight", "", "")
	called.Attempts = []event.Attempt{{Number: 1, StartedAt: due, Detail: "hello Rose"}}
	preflight.Channel = event.PlannerChannelOf("rose") + "preflight"
	asked := func(wedding string) *event.Record {
		return event.Confirmation{ID: wedding, At: due, Kind: "asked", WeddingID: wedding, Participant: "42"}.Record("n")
	}
	log := newLog()
	log.append(called.delivered(time.Second), preflight.dies(), of("r-pending", "r1", "rose").pending(),
		of("l-done", "l1", "lily").delivered(time.Second), of("l-pending", "l1", "lily").pending(), of("none", "w1", "").delivered(time.Second),
		&event.Record{V: event.Version, Receipt: &event.Receipt{DeliveryID: called.ID, At: due, Detail: "hello Rose"}},
		asked("r1"), asked("w1"))
	recordLog(t, store, log)
	copyWeddings(t, store, &model.Wedding{Key: "k", IDs: []string{"c1", "r1"}, Agency: "rose", Participants: []model.Participant{{ID: "42"}}})
	checkRows(t, conn, "SELECT delivery_id, agency FROM delivery_states WHERE agency != ''",
		"('l-done','lily') ('l-pending','lily') ('r-called','rose') ('r-pending','rose') ('r-preflight','rose')")
	checkRows(t, conn, "SELECT delivery_id FROM pending_deliveries WHERE agency != '' AND agency != 'lily'", "('r-pending')")
	checkRows(t, conn, "SELECT delivery_id FROM attempts WHERE agency = 'rose'", "('r-called')")
	checkRows(t, conn, "SELECT wedding_id FROM questions WHERE agency = 'rose'", "('r1')")
	checkRows(t, conn, "SELECT wedding_id FROM questions WHERE agency = ''", "('w1')")
	checkRows(t, conn, "SELECT wedding_id FROM participants WHERE agency = 'rose'", "('c1')")

	for _, agency := range []string{"", "ros", "rose"} {
		if err := store.EraseAgency(t.Context(), agency); err != nil {
			t.Fatal(err)
		}
	}
	checkRows(t, conn, "SELECT delivery_id, agency, wedding_id, channel = 'erased' FROM delivery_states",
		"('l-done','lily','l1',0) ('l-pending','lily','l1',0) ('none','','w1',0) ('r-called','','erased',1) ('r-preflight','','erased',1)")
	checkRows(t, conn, "SELECT agency, wedding_id, a.detail, r.detail FROM attempts AS a JOIN receipts AS r USING delivery_id", "('','erased','','')")
	checkRows(t, conn, "SELECT sum(finished) FROM hourly_figures WHERE dimension = 'overall'", "(4)")
}

// An earlier release knows only the numbered files. It refuses a higher version, and its inserts lack the agency.
func TestAdditionsKeepTheSchemaVersion(t *testing.T) {
	t.Parallel()
	dsn := engine.FreshDSN(t)
	store := openStore(t, dsn)
	status := func() analytics.SchemaStatus {
		s, err := store.SchemaStatus(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	execute(t, connect(t, engine.Server(t).DSN()), "CREATE DATABASE "+status().Database)
	conn := connect(t, dsn)
	steps := schema.Steps()
	for _, step := range steps {
		if step.Version == 1 {
			execute(t, conn, "CREATE TABLE schema_versions (version UInt32, name String, applied_at DateTime64(3, 'UTC')) ENGINE = MergeTree ORDER BY version")
		}
		for _, statement := range step.Statements {
			execute(t, conn, statement)
		}
	}
	execute(t, conn, fmt.Sprintf("INSERT INTO schema_versions (version) VALUES (%d)", len(steps)))
	record := func(id string) {
		execute(t, conn, "INSERT INTO deliveries (delivery_id, outcome) VALUES ('"+id+"', 'delivered')")
		execute(t, conn, "INSERT INTO pending_changes (key, sign, delivery_id) SELECT rand64(), 1, 'pending "+id+"'")
	}
	record("before")
	if s := status(); fmt.Sprint(s.Pending) != "[additions.sql causes.sql outcomes.sql rebuilds.sql messages.sql]" {
		t.Errorf("before the upgrade: %+v", s)
	}
	for range 2 {
		if err := store.Migrate(t.Context()); err != nil {
			t.Fatal(err)
		}
		if s := status(); s.Version != len(steps) || len(s.Pending) != 0 {
			t.Errorf("after the upgrade: %+v", s)
		}
		checkRows(t, conn, "SELECT count() FROM participants", "(0)")
		execute(t, conn, "DROP TABLE participants") // as if the migration had been interrupted
	}
	record("after")
	checkRows(t, conn, "SELECT delivery_id FROM delivery_states WHERE agency = ''", "('after') ('before') ('pending after') ('pending before')")
}
