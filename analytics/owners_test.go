package analytics_test

import (
	"fmt"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/analytics/schema"
)

// by returns the delivery with an owner and a publisher.
func (p planned) by(owner, publisher string) planned {
	p.Owner, p.Publisher = owner, publisher
	return p
}

// sentTo returns the record of a delivery that arrived at its first attempt.
func (p planned) sentTo(destination string) *event.Record {
	p.Attempts = []event.Attempt{{Number: 1, StartedAt: p.AcceptedAt, Verdict: "delivered", Destination: destination}}
	return p.delivered(time.Second)
}

func deletion(id, name string, owner map[string]string, at time.Time) *event.Record {
	return &event.Record{Audit: &event.Audit{At: at, Action: "integration.delete", Target: id, TargetName: name, Outcome: "ok", Owner: owner}}
}

// A filtered report reads the deliveries instead of the rollups, and must count them in the same way.
func TestFilteredSLOAgreesWithTheRecords(t *testing.T) {
	t.Parallel()
	store, records := recorded(t, 5, 2500)
	base := newSeason().base
	for _, q := range []analytics.SLOQuery{
		{By: model.ByOverall, Owner: "supplierId=1", Now: base.Add(17 * time.Minute), Since: base.Add(17*time.Minute - 720*time.Hour)},
		{By: model.ByOverall, Publisher: "key:it's-3", Now: base, Since: base.Add(-720 * time.Hour)},
		{By: model.ByWedding, Publisher: "key:it's-2", Now: base.Add(-time.Second), Since: base.Add(-48*time.Hour - time.Second)},
		{By: model.ByPublisher, Owner: "supplierId=0", Now: base, Since: base.Add(-6 * time.Hour)},
		{By: model.ByVendor, Owner: "supplierId=2", Publisher: "key:it's-1", Now: base, Since: base.Add(-100 * time.Hour)},
	} {
		theirs := slices.DeleteFunc(slices.Clone(records), func(r *event.Record) bool {
			d := r.Delivery
			return d == nil || q.Owner != "" && d.Owner != q.Owner || d.Replay == 0 && q.Publisher != "" && d.Publisher != q.Publisher
		})
		got, err := store.SLO(t.Context(), q)
		want := sloOf(theirs, q.By, q.Since, q.Now)
		if err != nil || len(want) == 0 || !reflect.DeepEqual(got.Rows, want) {
			t.Fatalf("%+v: %v, rows\n%+v\nwant\n%+v", q, err, got.Rows, want)
		}
		if want := burntOf(theirs, q.Since, q.Now); !reflect.DeepEqual(got.Burnt, want) {
			t.Errorf("%+v: burnt\n%+v\nwant\n%+v", q, got.Burnt, want)
		}
		series, err := store.Series(t.Context(), q, want[0].Key)
		var sum model.Tally
		for _, p := range series.Points {
			sum.Add(p.Tally)
		}
		if err != nil || sum != want[0].Tally {
			t.Errorf("%+v: the series adds up to %+v, %v; want %+v", q, sum, err, want[0].Tally)
		}
		q.Worst, q.Compare = 1, true
		worst := slices.MinFunc(want, func(a, b model.SLORow) int { return model.CompareStandings(&a.Standing, &b.Standing) })
		if got, err = store.SLO(t.Context(), q); err != nil || len(got.Rows) != 1 || got.Rows[0].Key != worst.Key || int(got.Others) != len(want)-1 {
			t.Errorf("%+v: the worst is %+v of %d more, %v; want %s", q, got.Rows, got.Others, err, worst.Key)
		}
	}
	if got, err := store.SLO(t.Context(), analytics.SLOQuery{Owner: "supplierId=none", Now: base}); err != nil || len(got.Rows) > 0 {
		t.Errorf("an unknown owner has %+v, %v", got.Rows, err)
	}
}

// totals describes the groups of a report as key:delivered/total+late.
func totals(t *testing.T, store *analytics.Store, q analytics.SLOQuery) string {
	t.Helper()
	q.Now = time.Now()
	report, err := store.SLO(t.Context(), q)
	if err != nil {
		t.Fatal(err)
	}
	var all []string
	for _, r := range report.Rows {
		all = append(all, fmt.Sprintf("%s:%d/%d+%d", r.Key, r.Delivered, r.Total, r.Waiting))
	}
	return strings.Join(all, " ")
}

// Release 1.7 has recorded deliveries without an owner. They stay in every report, and a replay still corrects them.
func TestUpgradeKeepsDeliveriesWithoutOwners(t *testing.T) {
	t.Parallel()
	dsn := engine.FreshDSN(t)
	store := openStore(t, dsn)
	status, _ := store.SchemaStatus(t.Context())
	execute(t, connect(t, engine.Server(t).DSN()), "CREATE DATABASE "+status.Database)
	conn := connect(t, dsn)
	released, err := os.ReadFile("testdata/outcomes_without_owners.sql")
	if err != nil {
		t.Fatal(err)
	}
	execute(t, conn, "CREATE TABLE schema_versions ENGINE = MergeTree ORDER BY version AS SELECT toUInt32(18) AS version, '' AS name, now64() AS applied_at")
	outcomes := schema.Step{Statements: strings.Split(strings.TrimSuffix(string(released), ";\n"), ";\n")}
	for _, step := range append(schema.Steps(), schema.File("additions.sql"), schema.File("causes.sql"), outcomes, schema.File("rebuilds.sql"), schema.File("messages.sql")) {
		for _, statement := range step.Statements {
			execute(t, conn, statement)
		}
	}
	due := time.Now().Add(-time.Hour).Truncate(time.Second)
	recordAsReleased := func(id, outcome string) {
		at := fmt.Sprintf("toDateTime64(%d, 6)", due.Unix())
		execute(t, conn, fmt.Sprintf("INSERT INTO deliveries (delivery_id, outcome, vendor, agency, accepted_at, finished_at) SELECT '%s', '%s', 'slack', 'rose', %s, %[3]s", id, outcome, at))
		execute(t, conn, fmt.Sprintf("INSERT INTO result_index (key, hour) SELECT xxHash64('%s'), toStartOfHour(%s)", id, at))
		execute(t, conn, fmt.Sprintf("INSERT INTO outcome_feed (due_at, sign, outcome, vendor, agency, minutes, hours) SELECT %s, 1, '%s', 'slack', 'rose', true, true", at, outcome))
	}
	recordAsReleased("old", "delivered")
	recordAsReleased("failed", "dead")
	if _, _, err := store.Erase(t.Context(), couple(t, "c9")); err != nil {
		t.Errorf("erasing before the migration: %v", err)
	}
	if err := store.DataOf(t.Context(), couple(t, "c9"), func(string, []byte) {}); err != nil {
		t.Errorf("exporting before the migration: %v", err)
	}
	if status, err = store.SchemaStatus(t.Context()); fmt.Sprint(status.Pending) != "[outcomes.sql]" {
		t.Errorf("before the upgrade: %+v, %v", status, err)
	}
	for range 2 {
		execute(t, conn, "DROP TABLE integrations") // the second time, as if the migration had been interrupted
		if err := store.Migrate(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	recordAsReleased("meanwhile", "delivered")
	log := newLog()
	log.append(
		plan("new", "c1", "slack", due).by("supplierId=42", "key:billing").delivered(time.Second),
		plan("failed", "c1", "slack", due).by("supplierId=42", "key:billing").replayed().delivered(time.Minute),
		plan("stuck", "c1", "slack", due).by("supplierId=7", "outbox").pending(),
	)
	recordLog(t, store, log)
	for want, q := range map[string]analytics.SLOQuery{
		":4/4+1": {},
		":3/3+0 supplierId=42:1/1+0 supplierId=7:0/0+1": {By: model.ByOwner},
		":3/3+0 key:billing:1/1+0 outbox:0/0+1":         {By: model.ByPublisher, Since: due.Add(-time.Hour)},
		":3/3+0":                                        {By: model.ByOwner, Agency: "rose"},
		":0/0+1":                                        {Owner: "supplierId=7", Compare: true},
		"slack:1/1+0":                                   {By: model.ByVendor, Owner: "supplierId=42"},
		"supplierId=7:0/0+1":                            {By: model.ByOwner, Publisher: "outbox"},
	} {
		if got := totals(t, store, q); got != want {
			t.Errorf("%+v: got %s, want %s", q, got, want)
		}
	}
	checkRows(t, conn, "SELECT delivery_id, state, owner, publisher FROM event_deliveries",
		"('failed','fixed','','') ('meanwhile','delivered','','') ('new','delivered','supplierId=42','key:billing') ('old','delivered','','') ('stuck','pending','supplierId=7','outbox')")
	checkRows(t, conn, "SELECT key, finished, late_pending FROM hourly_figures WHERE dimension = 'owner'", "('',3,0) ('supplierId=42',1,0) ('supplierId=7',0,1)")
}

// Each erasure removes what identifies its subject from the new columns, and leaves the others' figures alone.
func TestEraseOwnersPublishersAndDestinations(t *testing.T) {
	t.Parallel()
	store, conn := newStore(t)
	due := time.Now().Add(-time.Hour)
	of := func(id, wedding, owner, publisher string) planned {
		return plan(id, wedding, "email", due).by(owner, publisher)
	}
	log := newLog()
	log.append(
		of("a", "c1", "coupleId=c1", "client:amelie").sentTo("amelie@example.com"),
		of("b", "c1", "supplierId=42", "key:billing").sentTo("https://example.com/weddings/c1"),
		of("c", "c1", "coupleId=c1", "portal:coupleId=c1").dies(),
		of("d", "c2", "supplierId=42", "key:app (coupleId=c1)").pending(),
		of("e", "c2", "supplierId=42", "client:Rosa@example.com").sentTo("office@example.com, rosa@example.com"),
		of("f", "c2", "supplierId=agency.rose.s1", "key:app (agencyId=rose)").sentTo("+4915112345678"),
		of("g", "c2", "agencyId=rosemary", "client:ben").sentTo("ben@example.com"),
		deletion("i1", "Amelie's calendar", map[string]string{"coupleId": "c1"}, due), deletion("i2", "Mail to rosa@example.com", nil, due),
		deletion("i3", "Rose's CRM", map[string]string{"agencyId": "rose"}, due), deletion("i4", "Billing", nil, due),
	)
	recordLog(t, store, log)
	rosa, err := event.Person("rosa@example.com")
	if err != nil {
		t.Fatal(err)
	}
	var exported []string
	if err := store.DataOf(t.Context(), rosa, func(kind string, row []byte) { exported = append(exported, kind+string(row)) }); err != nil {
		t.Fatal(err)
	}
	if len(exported) != 1 || !strings.Contains(exported[0], `"delivery":"e"`) || strings.Contains(exported[0], "office@") {
		t.Errorf("her export is %q", exported)
	}
	for _, who := range []*event.DataSubject{couple(t, "c1"), rosa} {
		if rows, left, err := store.Erase(t.Context(), who); rows == 0 || left != 0 || err != nil {
			t.Fatalf("erased %d rows, left %d, %v", rows, left, err)
		}
	}
	if err := store.EraseAgency(t.Context(), "rose"); err != nil {
		t.Fatal(err)
	}
	checkRows(t, conn, "SELECT delivery_id, owner, publisher FROM delivery_states",
		"('a','erased','erased') ('b','supplierId=42','key:billing') ('c','erased','erased') ('d','supplierId=42','erased') "+
			"('e','supplierId=42','erased') ('f','erased','erased') ('g','agencyId=rosemary','client:ben')")
	checkRows(t, conn, "SELECT delivery_id, publisher, destination FROM attempts",
		"('a','erased','') ('b','key:billing','') ('e','erased','') ('f','erased','+4915112345678') ('g','client:ben','ben@example.com')")
	checkRows(t, conn, "SELECT owner, publisher FROM problem_changes", "('erased','erased')")
	for _, table := range []string{"slo_minutes", "slo_hours"} {
		checkRows(t, conn, "SELECT DISTINCT key FROM "+table+" WHERE match(dimension, '^(owner|publisher)')",
			"('agencyId=rosemary') ('client:ben') ('key:billing') ('supplierId=42')")
	}
	checkRows(t, conn, "SELECT name FROM integrations", "('Billing')")
}

func TestDeletedIntegrationsKeepTheirNames(t *testing.T) {
	t.Parallel()
	store, conn := newStore(t)
	copyIntegrations := func(all map[string]analytics.Integration) {
		if err := store.CopyIntegrations(t.Context(), all); err != nil {
			t.Fatal(err)
		}
	}
	copyIntegrations(map[string]analytics.Integration{"crm": {Name: "Old name", Owner: "supplierId=42"}})
	hers, now := map[string]string{"supplierId": "42"}, time.Now()
	log := newLog()
	log.append(deletion("crm", "First", hers, now.Add(-time.Hour)), deletion("crm", "Anna's CRM", hers, now), deletion("again", "Before", nil, now))
	recordLog(t, store, log)
	checkRows(t, conn, "SELECT integration, deleted FROM integrations", "('again',true) ('crm',true)")
	copyIntegrations(map[string]analytics.Integration{"again": {Name: "After", Owner: "supplierId=7"}})
	checkRows(t, conn, "SELECT * FROM integrations", `('again','After','supplierId=7',false) ('crm','Anna\'s CRM','',true)`)
	if got, err := store.DeletedIntegrations(t.Context(), hers); err != nil || !maps.Equal(got, map[string]string{"crm": "Anna's CRM"}) {
		t.Errorf("she has deleted %v, %v", got, err)
	}
}
