package node_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// migrationKeys record the finished steps of the migration.
const migrationKeys = "weddings-converted-1.9 weddings-separated contacts-adopted choices-completed-1.8 calendars-imported weddings-rewritten-1.8"

func (a agency) configBucket() *buckets.Bucket {
	a.t.Helper()
	config, err := a.Journal.KV(a.t.Context(), "config")
	a.must(err)
	return config
}

// forgetMigration removes the progress of the migration, which the data of an earlier release lacks.
func (a agency) forgetMigration() {
	a.t.Helper()
	for key := range strings.FieldsSeq(migrationKeys) {
		a.must(a.configBucket().Delete(a.t.Context(), key))
	}
}

func (a agency) awaitMigration() {
	a.t.Helper()
	for key := range strings.FieldsSeq(migrationKeys) {
		testkit.Eventually(a.t, "the step "+key, func() (error, bool) {
			a.advanceTo(a.now().Add(time.Second)) // the weddings catch up when the clock moves
			_, err := a.configBucket().Get(a.t.Context(), key)
			return err, err == nil
		})
	}
	a.flush()
}

// storeRaw replaces a stored wedding, but not its index entry.
func (a agency) storeRaw(w *wedding.Wedding) {
	a.t.Helper()
	data, err := event.Encode(w)
	a.must(err)
	stored, _ := a.Journal.Weddings().Get(a.t.Context(), w.ID) // the revision of a missing wedding is 0
	_, err = a.Journal.Weddings().Save(a.t.Context(), w.ID, data, stored.Revision)
	a.must(err)
}

func (a agency) storeEntry(w *wedding.Wedding) {
	a.t.Helper()
	entry, err := event.Encode(w.Entry())
	a.must(err)
	a.must(a.Journal.Weddings().SaveEntry(a.t.Context(), w.ID, entry))
}

// mergeAsRelease12 replaces all stored weddings with what release 1.2 has made of wedding 1 of couple 2, and wedding 2 of couple 3.
func (a agency) mergeAsRelease12() *wedding.Wedding {
	a.t.Helper()
	ctx := a.t.Context()
	merged, err := a.System.Weddings().Get(ctx, "wedding:1")
	a.must(err)
	second, err := a.System.Weddings().Get(ctx, "wedding:2")
	a.must(err)
	a.awaitRouting() // otherwise the crash could route the events again, by mappings that are newer than they are
	a.crash()        // no actor holds a wedding afterwards
	store := a.Journal.Weddings()
	a.must(store.Each(ctx, func(key string, _ []byte) error { return store.Delete(ctx, key) }))
	merged.Absorb(second, a.now())
	merged.ID, merged.Aliases = "1", []string{"2", "3"}
	merged.Kinds, merged.Stored, merged.KeptKey = wedding.Kinds{}, nil, ""
	a.storeRaw(merged)
	a.storeEntry(merged)
	for _, alias := range merged.Aliases {
		a.storeRaw(&wedding.Wedding{V: event.Version, ID: alias, AliasOf: "1"})
	}
	return merged
}

func TestANewInstallationSkipsTheMigration(t *testing.T) {
	t.Parallel()
	a := openAgency(t)
	for i, key := range strings.Fields(migrationKeys) {
		if stored, err := a.configBucket().Get(t.Context(), key); err != nil || stored.Revision != uint64(i+1) {
			t.Errorf("%s has the revision %d (%v), want it among the first writes", key, stored.Revision, err)
		}
	}
}

func TestTheMigrationSeparatesMergedWeddings(t *testing.T) {
	t.Parallel()
	for name, interrupt := range map[string]func(agency, *wedding.Wedding){
		"in one run": func(agency, *wedding.Wedding) {},
		"after a repair that has saved only the entry": func(a agency, merged *wedding.Wedding) {
			a.must(a.Journal.Weddings().Delete(a.t.Context(), "3"))
			merged.Aliases, merged.Checked = []string{"2"}, true
			a.storeEntry(merged)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := openStudio(t)
			a.emit("supplier:dashboard:7", "timeline.updated", 0, `"weddingId":1,"coupleId":2,"coupleName":"Ana","venue":"Barn","ceremonyTime":%q`, a.day(50))
			a.advanceTo(a.now().Add(day))
			a.emit("supplier:dashboard:8", "timeline.updated", 0, `"weddingId":2,"coupleId":3,"coupleName":"Bea","venue":"Pier","ceremonyTime":%q`, a.day(60))
			a.step("PUT wedding:1/participants/7?notify=false", `{"email":"7@studio.test"}`)
			a.step("PUT wedding:2/participants/8?notify=false", `{"email":"8@studio.test"}`)
			interrupt(a, a.mergeAsRelease12())

			a.forgetMigration()
			a.crash()
			a.awaitMigration()
			first, second := a.get("weddings/wedding:1"), a.get("weddings/wedding:2")
			a.wantTexts("the first wedding", first.text, "Ana", "Barn", "mixed", "!Bea", "!Pier")
			a.wantTexts("the second wedding", second.text, "Bea", "Pier", "mixed", "!Ana", "!Barn")
			a.wantStatus(http.StatusOK, "Bea", "GET /api/weddings/couple:3", "")

			a.forgetMigration()
			a.crash()
			a.awaitMigration()
			if a.get("weddings/wedding:1").text != first.text || a.get("weddings/wedding:2").text != second.text {
				t.Error("a second run has changed the weddings")
			}
			a.advanceTo(a.now().Add(day))
			a.wantMailCount(0)
		})
	}
}
