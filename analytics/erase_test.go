package analytics_test

import (
	"bytes"
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
)

func couple(t *testing.T, id string) *event.DataSubject {
	t.Helper()
	who, err := event.Couple(id)
	if err != nil {
		t.Fatal(err)
	}
	return who
}

// An erased wedding can no longer be found, and the numbers stay as they are.
func TestErase(t *testing.T) {
	t.Parallel()
	store, records := recorded(t, 3, 400)
	const wedding = "couple-7"
	rows, calls, theirs := uint64(0), 0, map[string]bool{}
	minutes, blocks := map[time.Time]bool{}, map[[2]int64]bool{}
	for _, r := range records {
		if d := r.Delivery; d != nil && d.WeddingID == wedding {
			rows, calls = rows+uint64(len(d.Attempts)), calls+len(d.Attempts)
			if d.Result != nil {
				rows++
				if failure(d) {
					rows++
				}
				if d.Replay == 0 { // else in those of its first end
					minutes[d.AcceptedAt.Truncate(time.Minute)] = true
					at := d.AcceptedAt.UTC()
					month := time.Date(at.Year(), at.Month(), 1, 0, 0, 0, 0, time.UTC).Unix()
					for _, size := range []int64{3600, 8 * 3600, 96 * 3600} {
						blocks[[2]int64{size, max(at.Unix()/size*size, month)}] = true
					}
				}
			}
			theirs[d.ID] = true
		}
	}
	rows += uint64(len(minutes) + len(blocks))
	for _, h := range historiesOf(records, time.Time{}, time.Now()) {
		if h.first.WeddingID == wedding {
			rows += uint64(h.problemRows())
		}
	}
	for _, r := range records {
		if r.Receipt != nil && theirs[r.Receipt.DeliveryID] {
			rows++
		}
	}
	before, err := store.SLO(t.Context(), analytics.SLOQuery{Now: time.Now()})
	if err != nil || rows == 0 {
		t.Fatalf("%d rows, %v", rows, err)
	}
	if n, err := store.Identified(t.Context(), couple(t, wedding)); n != rows || err != nil {
		t.Fatalf("identified %d, %v; want %d", n, err, rows)
	}
	if n, left, err := store.Erase(t.Context(), couple(t, wedding)); n != rows || left != 0 || err != nil {
		t.Fatalf("erased %d, left %d, %v; want %d", n, left, err, rows)
	}
	if found, _, err := store.Deliveries(t.Context(), analytics.DeliveryQuery{WeddingID: wedding}); len(found) != 0 || err != nil {
		t.Errorf("found %d, %v", len(found), err)
	}
	anonymous := 0
	for id := range theirs { // which, in this season, may be another wedding's too
		attempts, err := store.Attempts(t.Context(), id)
		if err != nil {
			t.Fatal(err)
		}
		for _, a := range attempts {
			if a.EventID != event.Erased {
				continue
			}
			anonymous++
			if a.Channel != event.Erased || a.Detail != "" || a.TraceID != "" {
				t.Errorf("an attempt still tells %+v", a)
			}
		}
	}
	if anonymous != calls {
		t.Errorf("%d attempts are anonymous, want %d", anonymous, calls)
	}
	after, err := store.SLO(t.Context(), analytics.SLOQuery{Now: before.Now, Since: before.Since})
	if err != nil || len(after.Rows) != 1 || after.Rows[0].Total != before.Rows[0].Total || after.Rows[0].Delivered != before.Rows[0].Delivered {
		t.Errorf("the objective is %+v, was %+v, %v", after.Rows, before.Rows, err)
	}
	byWedding, err := store.SLO(t.Context(), analytics.SLOQuery{By: model.ByWedding, Now: before.Now})
	if err != nil || len(byWedding.Rows) != 19 || slices.ContainsFunc(byWedding.Rows, func(r model.SLORow) bool { return r.Key == wedding || r.Key == event.Erased }) {
		t.Errorf("by wedding there are %d, %v", len(byWedding.Rows), err)
	}
	if n, _, err := store.Erase(t.Context(), couple(t, wedding)); n != 0 || err != nil {
		t.Errorf("once more: %d, %v", n, err)
	}
}

// holds returns a file under dir that contains text, or "". It skips the given path prefixes and tolerates
// files that disappear during the search.
func holds(t *testing.T, dir, text string, except ...string) (where string) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error {
		if slices.ContainsFunc(except, func(old string) bool { return strings.HasPrefix(path, old) }) {
			return nil
		}
		if data, err := os.ReadFile(path); err == nil && bytes.Contains(data, []byte(text)) {
			where = path
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return where
}

// After an erasure, no ClickHouse file contains the wedding's id, not even the mutation log. Vendor messages
// about the wedding's pending deliveries are gone too.
func TestErasedFromClickHouseFiles(t *testing.T) {
	t.Parallel()
	dsn := engine.MigratedDSN(t)
	store, conn, log := openStore(t, dsn), connect(t, dsn), newLog()
	wedding, words := "couple-"+name(), "no such guest "+name()
	now := time.Now()
	of := func(id, wedding string) *event.Record {
		return &event.Record{Delivery: &event.DeliveryRecord{
			ID: id, EventID: "event-" + wedding, Channel: "couple:updates:" + wedding, WeddingID: wedding, AcceptedAt: now, RoutedAt: now,
			Attempts: []event.Attempt{{Number: 1, StartedAt: now, Verdict: "retry", Detail: words}}, // it goes on
		}}
	}
	said := func(id string) *event.Record {
		return &event.Record{Receipt: &event.Receipt{DeliveryID: id, EventID: "whk_" + id, Status: event.ReceiptFailed, At: now, Detail: words}}
	}
	dead := of("dlv_0", wedding)
	dead.Delivery.Result = &event.Result{Outcome: event.Dead, FinishedAt: now, Reason: "rejected"}
	other := of("dlv_2", "other")
	other.Delivery.Attempts[0].Detail = ""
	log.append(of("dlv_1", wedding), other, said("dlv_1"), dead, &event.Record{Receipt: &event.Receipt{
		DeliveryID: "dlv_2", EventID: "whk_2", Status: event.ReceiptFailed, At: now, Detail: "theirs",
	}})
	r := run(t, store, log, analytics.RecorderConfig{BatchWait: time.Millisecond})
	r.reaches(t, 5, time.Minute)
	for _, text := range []string{wedding, words} {
		if holds(t, engine.Dir(), text) == "" {
			t.Fatalf("%q cannot be found: the test looks in the wrong place", text)
		}
	}
	if n, left, err := store.Erase(t.Context(), couple(t, wedding)); n != 10 || left != 0 || err != nil {
		t.Fatalf("erased %d, left %d, %v; want two calls, an end, two rows for its failure, its numbers by minute, hour and two larger blocks, and the receipt", n, left, err)
	}
	log.append(said("dlv_1")) // arrives late, when the delivery is already anonymous
	r.reaches(t, 6, time.Minute)
	report, err := store.SLO(t.Context(), analytics.SLOQuery{Now: now})
	if b := report.Burnt; err != nil || len(b.Weddings) != 1 || b.Weddings[0].Key != event.Erased || b.Weddings[0].Dead != 1 {
		t.Errorf("what burnt the budget: %+v, %v", b, err)
	}
	if n, left, err := store.Erase(t.Context(), couple(t, wedding)); n != 1 || left != 0 || err != nil {
		t.Fatalf("once more: erased %d, left %d, %v; want the late receipt", n, left, err)
	}
	if got, err := store.Receipts(t.Context(), "dlv_2"); err != nil || len(got) != 1 || got[0].Detail != "theirs" {
		t.Errorf("another wedding's receipt is %+v, %v", got, err)
	}
	var old []string // ClickHouse removes them after some minutes; see Erase
	if err := conn.QueryRow(t.Context(), "SELECT groupArray(path) FROM system.parts WHERE database = currentDatabase() AND NOT active").Scan(&old); err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{wedding, words} {
		if where := holds(t, engine.Dir(), text, old...); where != "" {
			t.Errorf("%s still holds %s", where, text)
		}
	}
}

// Erase also removes a subject's name from channels, vendor messages and audit records, and leaves other data alone.
func TestEraseMentionsOfSubject(t *testing.T) {
	t.Parallel()
	person := func(address string) *event.DataSubject {
		who, err := event.Person(address)
		if err != nil {
			t.Fatal(err)
		}
		return who
	}
	for name, c := range map[string]struct {
		who                                *event.DataSubject
		channel, words, target, theirOwner string
		rows                               uint64
	}{
		"couple":       {couple(t, "cpl_8Rn3y"), "couple:v2:updates:cpl_8Rn3y", "coupleId=cpl_8Rn3y is unknown", "couple:updates:cpl_8Rn3y", "cpl_8Rn3y", 7},
		"number":       {couple(t, "4711"), "couple:messages:4711", "couple:4711 is unknown", "4711", "4711", 7},
		"address":      {person("Ada.o'Neil@venue.example"), "supplier:7", "550 <ada.o'neil@venue.example>: no such user", "Ada.O'Neil@venue.example", "7", 4},
		"phone":        {person("+33 6 12 34 56 78"), "supplier:33612345678", "(+33)612345678 has no WhatsApp", "+33612345678", "7", 6},
		"trunk prefix": {person("+447700900123"), "supplier:7", "+44 (0)7700 900123 2 times", "+44 7700 900123", "7", 4},
		"punycode":     {person("søren@blåbær.example"), "supplier:7", "550 <søren@xn--blbr-roah.example>", "Søren@Blåbær.example", "7", 4},
		"quoted word":  {couple(t, "anna-jonas"), "couple:anna-jonas:chat", "couple:anna-jonas, 'gone'", "anna-jonas", "anna-jonas", 7},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dsn := engine.MigratedDSN(t)
			store, log, now := openStore(t, dsn), newLog(), time.Now()
			of := func(id, channel, words string) *event.Record {
				return &event.Record{Delivery: &event.DeliveryRecord{
					ID: id, EventID: "e", Channel: channel, AcceptedAt: now, RoutedAt: now,
					Attempts: []event.Attempt{{Number: 1, StartedAt: now, Verdict: "delivered", Detail: words}},
					Result:   &event.Result{Outcome: event.Delivered, FinishedAt: now, Attempts: 1},
				}}
			}
			log.append(of("d1", c.channel, ""), of("d2", "supplier:7", c.words), of("d3", "supplier:7", "other words"),
				&event.Record{Receipt: &event.Receipt{DeliveryID: "d3", EventID: "r1", Status: event.ReceiptFailed, At: now, Detail: c.words}},
				&event.Record{Audit: &event.Audit{At: now, Actor: "admin:ada", Action: "dead.replay", Target: c.target, Outcome: "ok"}},
				&event.Record{Audit: &event.Audit{At: now, Actor: "admin:ada", Action: "dead.replay_many", Target: "t2", Outcome: "ok", Detail: `words "` + c.words + `"`}},
				&event.Record{Audit: &event.Audit{At: now, Actor: "admin:ada", Action: "integration.put", Target: "t3", Outcome: "ok", Owner: map[string]string{"coupleId": c.theirOwner}}},
				&event.Record{Audit: &event.Audit{At: now, Actor: "admin:ada", Action: "integration.put", Target: "other", Outcome: "ok", Detail: "other words", Owner: map[string]string{"coupleId": "c1", "supplierId": "4711"}}})
			run(t, store, log, analytics.RecorderConfig{BatchWait: time.Millisecond}).reaches(t, 8, time.Minute)
			var told uint64
			err := store.DataOf(t.Context(), c.who, func(kind string, row []byte) {
				if told++; !json.Valid(row) || kind == "" || strings.Contains(string(row), "other words") {
					t.Errorf("%s: %s", kind, row)
				}
			})
			if told != c.rows || err != nil {
				t.Errorf("told of %d rows, %v; want %d", told, err, c.rows)
			}
			if n, left, err := store.Erase(t.Context(), c.who); n != c.rows || left != 0 || err != nil {
				t.Errorf("erased %d, left %d, %v; want %d", n, left, err, c.rows)
			}
			rows, _, err := store.Audit(t.Context(), analytics.AuditQuery{Target: "other", Owner: map[string]string{"coupleId": "c1"}})
			if err != nil || len(rows) != 1 || rows[0].Detail != "other words" || rows[0].Actor != "admin:ada" {
				t.Errorf("another's record is %+v, %v", rows, err)
			}
			if rows, err := store.Attempts(t.Context(), "d3"); err != nil || len(rows) != 1 || rows[0].Detail != "other words" || rows[0].Channel != "supplier:7" {
				t.Errorf("another's call is %+v, %v", rows, err)
			}
		})
	}
}
