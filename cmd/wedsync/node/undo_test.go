package node_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// manyItems returns the field that gives numbered items one value.
func manyItems(prefix string, count int, value string) string {
	items := make([]string, count)
	for i := range items {
		items[i] = fmt.Sprintf(`"%s%d":%s`, prefix, i, value)
	}
	return `"items":{` + strings.Join(items, ",") + `}`
}

// refusesUndo checks that undoing a version is refused and changes nothing.
func (a agency) refusesUndo(id string, version uint64, reason string) {
	a.t.Helper()
	before := a.get("weddings/" + id).Version
	status, text := a.try("PATCH /api/weddings/"+id, `{"undo":%d}`, version)
	if status != http.StatusUnprocessableEntity || !strings.Contains(text, reason) || a.get("weddings/"+id).Version != before {
		a.t.Errorf("undoing version %d: %d %.300s, want a refusal with %q", version, status, text, reason)
	}
}

func TestUndoIsAllOrNothing(t *testing.T) {
	t.Parallel()
	a := openAgency(t)
	const early, late = `{"title":"Shuttle","time":"09:10"}`, `{"title":"Shuttle","time":"11:20"}`
	patch := func(fields string) uint64 { return a.call("PATCH /api/weddings/w1", "{%s}", fields).Version }
	undo := func(version uint64, wantEarly int) {
		t.Helper()
		patch(fmt.Sprint(`"undo":`, version))
		sheet := a.get("weddings/w1/schedule").text
		if got := strings.Count(sheet, `"time":"09:10"`); got != wantEarly || strings.Contains(sheet, `"time":"11:20"`) {
			t.Errorf("after undoing version %d, %d items are early, want %d and no late one", version, got, wantEarly)
		}
	}
	patch(`"couple":"Ida & Bo","start":"` + a.day(90) + `"`)
	room := patch(`"place":"Barn"`)
	undo(patch(manyItems("a", 60, early)), 0)
	patch(manyItems("a", 60, early))
	undo(patch(manyItems("a", 60, "null")), 60)
	moved := patch(`"guestCount":70,` + manyItems("a", 45, late))
	patch(manyItems("b", 3, early))
	undo(moved, 63)
	undo(room, 63)

	mixed := patch(`"guestCount":80,` + manyItems("a", 2, late))
	patch(manyItems("c", 30, early))
	a.refusesUndo("w1", mixed, "does not have everything")
}

func TestUndoRefusesWhatOnlyAPublishedListCanRestore(t *testing.T) {
	t.Parallel()
	a := openAgency(t)
	publish := func(days int, dinner string) uint64 {
		a.emit("couple:updates:w1", "timeline.updated", 0,
			`"coupleId":"w1","ceremonyTime":%q,"schedule":[{"time":%q,"title":"Dinner"},{"time":"21:00","title":"Cake"}]`, a.day(days), dinner)
		return a.get("weddings/w1").Version
	}
	patch := func(body string) uint64 { return a.call("PATCH /api/weddings/w1", "%s", body).Version }
	publish(90, "18:00")
	patch(fmt.Sprintf(`{"undo":%d}`, patch(`{"items":{"toast":{"title":"Toast","time":"17:00"}}}`)))
	a.refusesUndo("w1", publish(91, "18:30"), "schedule cannot be undone")
	a.refusesUndo("w1", patch(`{"items":{"dinner":{"title":"Dinner","time":"19:00"}}}`), "dinner came from a published schedule")
	patch(fmt.Sprintf(`{"undo":%d}`, patch(`{"items":{"dinner":{"title":"Dinner","time":"19:30"}}}`)))
	a.refusesUndo("w1", patch(`{"guestCount":50,"items":{"cake":null}}`), "does not have everything")
}

func TestUndoOfAHistoryThatAnEarlierReleaseHasCut(t *testing.T) {
	t.Parallel()
	w := wedding.New("w1")
	for i := range 24 {
		c := facts.Change{Version: uint64(5 + i/20)}
		c.Fact, c.Value = fmt.Sprint("item:a", i), "Shuttle, 09:10"
		w.History = append(w.History, c)
	}
	if changes, err := w.Editor().Undo(5); err == nil {
		t.Errorf("the oldest version may have had more items, but %d are undone", len(changes))
	}
	if changes, err := w.Editor().Undo(6); len(changes) != 4 {
		t.Errorf("%d items of the newest version are undone, want 4: %v", len(changes), err)
	}
}
