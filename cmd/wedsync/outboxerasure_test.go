package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

// eachSchemaInRealTime is like eachSchema, for tests that compare the time of a row with that of an erasure or a deletion.
func eachSchemaInRealTime(t *testing.T, test func(*mirroredProduct)) {
	t.Helper()
	for name, setup := range map[string][]string{"marks": nil, "writes": {withoutMarks}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := startMirroredProduct(t, postgresTime)
			p.apply(setup...)
			p.apply(sixWeddings)
			test(p)
		})
	}
}

func (p *mirroredProduct) erase(path, body string) {
	p.t.Helper()
	p.has(p.send("", "POST", "/api/"+path+"/erase", body), `"dryRun":false`)
}

// loadIfMirrored runs a first load, unless the schema has no marks.
func (p *mirroredProduct) loadIfMirrored() {
	p.t.Helper()
	if p.db.value(`SELECT count(*) FROM pg_proc WHERE proname = 'node_read'`) == "1" {
		p.apply(`SELECT wedsync.first_load()`)
	}
}

// approveAfterErasure is like approve, but follows the command's advice to run it again. The reader retries the marks of an erased or
// deleted wedding and ends their wait, which can happen between the command's listing and its approval.
func (p *mirroredProduct) approveAfterErasure() {
	p.t.Helper()
	testkit.Eventually(p.t, "an approval of all that was shown", func() (result, bool) {
		got := p.outboxCommand(strings.NewReader("y\n"), "approve")
		if got.code != 0 && !strings.Contains(got.errors, "have changed since they were shown") {
			p.t.Fatalf("approving: %+v", got)
		}
		return got, got.code == 0
	})
	p.node.Do(p.db.waitDrained)
}

// approveAfterRetry confirms the command's prompt only when the reader has reduced the waiting rows to a number.
func (p *mirroredProduct) approveAfterRetry(erase func(), left int) {
	p.t.Helper()
	got := p.outboxCommand(lateYes(func() {
		erase()
		testkit.EventuallyEqual(p.t, "the rows that still wait", fmt.Sprint(left), func() string {
			// An idle reader retries seldom.
			p.apply(`INSERT INTO wedsync.outbox (event) VALUES ('{"channels": ["office:calls"], "type": "note.added", "payload": {}}')`)
			return p.db.value(`SELECT count(*) FROM wedsync.outbox WHERE event -> 'waiting' <> '[]'`)
		})
	}), "approve")
	p.has(got.errors, fmt.Sprintf("approved %d of", left))
	p.node.Do(p.db.waitDrained)
	p.wantWaiting(1, "No removal waits")
}

const cancelFour = `UPDATE weddings SET status = 'cancelled', couple = couple || ' Berg', venue = 'Loft' WHERE id <= 'w4'`

// removeThree erases w1, and deletes w2 and w3.
func (p *mirroredProduct) removeThree() {
	p.t.Helper()
	p.erase("weddings/w1", `{}`)
	p.send("", "DELETE", "/api/weddings/w2", "")
	p.send("", "DELETE", "/api/weddings/w3", "")
	// No memory of the deletion is needed, however long the wait has been.
	p.db.exec(`UPDATE wedsync.outbox SET created_at = clock_timestamp() WHERE event ->> 'wedding' = 'w3'`)
}

// wantThreeGone checks that cancelFour has changed only w4, and that a later write brings no erased value back.
func (p *mirroredProduct) wantThreeGone() {
	p.t.Helper()
	p.takeErrors()
	p.loadIfMirrored()
	for _, id := range []string{"w1", "w2", "w3"} {
		p.has(p.get("weddings/"+id), "refused")
	}
	p.has(p.get("weddings/w4"), "Berg", `"status":"cancelled"`)

	p.apply(`UPDATE weddings SET venue = 'Fort' WHERE id IN ('w1', 'w2')`)
	p.has(p.get("weddings/w1"), "Fort")
	p.lacks("weddings/w1", "Liv")
	p.has(p.get("weddings/w2"), "Fort", `"status":"cancelled"`)
}

func TestOutboxApprovalBringsNoWeddingBack(t *testing.T) {
	t.Parallel()
	eachSchemaInRealTime(t, func(p *mirroredProduct) {
		p.apply(cancelFour)
		p.removeThree()
		p.approveAfterErasure()
		p.wantThreeGone()
	})
}

func TestOutboxRetryBringsNoWeddingBack(t *testing.T) {
	t.Parallel()
	p := startMirroredProduct(t, postgresTime)
	p.apply(sixWeddings, cancelFour)
	p.approveAfterRetry(p.removeThree, 1)
	p.wantThreeGone()
}

func TestOutboxApprovalGivesAnErasedCoupleNoNewKey(t *testing.T) {
	t.Parallel()
	for name, retryFirst := range map[string]bool{"immediately": false, "after a retry": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := startMirroredProduct(t, postgresTime)
			p.apply(sixWeddings, `DELETE FROM weddings WHERE id <= 'w3';
				INSERT INTO weddings SELECT 'new-' || id, ceremony_time, time_zone, couple, venue FROM saved.weddings WHERE id <= 'w3'`)
			erase := func() { p.erase("weddings/w1", `{}`) }
			if retryFirst {
				p.approveAfterRetry(erase, 2)
				p.restart() // a new reader retries the new keys immediately
			} else {
				erase()
				p.approveAfterErasure()
			}
			p.waitEmpty()
			p.loadIfMirrored()
			p.has(p.get("weddings/new-w1"), "refused")
			p.has(p.get("weddings/new-w2"), "Liv & Per 2")
		})
	}
}

func TestOutboxApprovalBringsNoPersonBack(t *testing.T) {
	t.Parallel()
	eachSchemaInRealTime(t, func(p *mirroredProduct) {
		p.apply(`ALTER TABLE bookings ADD name text, ADD phone text;
			CREATE OR REPLACE TRIGGER wedsync AFTER INSERT OR UPDATE OR DELETE ON bookings FOR EACH ROW EXECUTE FUNCTION wedsync.mirror('participant',
				'{"wedding": "wedding_id", "id": "supplier_id", "role": "role", "name": "name", "phone": "phone"}');
			INSERT INTO bookings VALUES ('w6', 7, 'baker', 'Sigrid Moe', '+47 406 12 345')`,
			`DELETE FROM bookings WHERE supplier_id <= 3;
			INSERT INTO bookings VALUES ('w1', 7, 'band', 'Sigrid Moe', NULL), ('w2', 8, 'band', 'S. Moe', '004740612345'),
				('w3', 9, 'band', 'Tor Vik', '+47 406 12 346');
			INSERT INTO items VALUES ('w3', 2, 'Ring +47 40 61 23 45 10 minutes ahead', '12:00', 9), ('w3', 3, 'Encore', '23:00', 9)`)
		p.erase("people", `{"person":"+4740612345"}`)
		p.approveAfterErasure()
		p.loadIfMirrored()
		for id, participant := range map[string]string{"w1": "7", "w2": "8", "w6": "7"} {
			path := "weddings/" + id + "/participants"
			p.has(p.get(path), fmt.Sprintf(`"id":%q`, participant))
			p.lacks(path, "Moe")
			p.lacks(path, "406 12 345")
			p.lacks(path, "40612345")
		}
		p.has(p.get("weddings/w3/participants"), "Tor Vik", "346")
		p.has(p.get("weddings/w3/schedule"), "Encore")
		p.lacks("weddings/w3/schedule", "minutes ahead")

		p.apply(`INSERT INTO bookings VALUES ('w5', 7, 'baker', 'Sigrid Moe', '+47 406 12 345')`)
		p.has(p.get("weddings/w5/participants"), "Sigrid Moe", "345")
	})
}

func TestOutboxBacklogBringsNothingBack(t *testing.T) {
	t.Parallel()
	const insertEvent = `INSERT INTO wedsync.outbox (event) VALUES ('{"channels": [%q], "type": %q, "payload": %s}')`
	eachSchemaInRealTime(t, func(p *mirroredProduct) {
		p.db.exec(pauseReader)
		for _, sql := range []string{
			`UPDATE weddings SET venue = 'Loft' WHERE id IN ('w1', 'w3')`,
			fmt.Sprintf(insertEvent, "couple:updates:w2", "timeline.updated", `{"weddingId": "w2", "coupleName": "Liv & Per 2"}`),
			`UPDATE suppliers SET name = 'Studio Nord' WHERE id IN (4, 5)`,
			fmt.Sprintf(insertEvent, "office:calls", "note.added", `{"notes": "Write to\nS4@Example.org."}`),
			fmt.Sprintf(insertEvent, "office:calls", "note.added", `{"notes": "Write to as4@example.org."}`),
			// The outbox's own deletion precedes the rows that wait behind it.
			`SELECT wedsync.remove_wedding('w6')`,
			`SELECT wedsync.set_wedding('w6', '{"couple": "Uma & Lev"}')`,
		} {
			p.db.exec(sql)
		}
		p.send("", "DELETE", "/api/weddings/w1", "")
		p.send("", "DELETE", "/api/weddings/w2", "")
		p.erase("people", `{"person":"s4@example.org"}`)
		p.apply(resumeReader)
		p.takeErrors()
		if err := p.node.Journal.Routing.AwaitRouted(p.t.Context(), []string{"couple:updates:w2"}); err != nil {
			p.t.Fatal(err)
		}
		p.has(p.get("weddings/w1"), "refused")
		p.has(p.get("weddings/w2"), "refused")
		p.has(p.get("channels/couple:updates:w2/history"), "timeline.updated")
		p.has(p.get("weddings/w3"), "Loft")
		p.has(p.get("weddings/w6"), "Uma & Lev")
		p.has(p.get("channels/office:calls/history"), "as4@")
		p.lacks("channels/office:calls/history", "S4@")
		if contacts := p.get("contacts"); strings.Count(contacts, "Studio Nord") != 1 || strings.Contains(contacts, "s4@") {
			p.t.Errorf("the contacts are %s", contacts)
		}
	})
}

func TestOutboxDropsAnErasedCouplesRowsOnAnyChannel(t *testing.T) {
	t.Parallel()
	p := startMirroredProduct(t, postgresTime)
	p.send("", "POST", "/api/channels/couple:updates:c1/publish", `{"type":"timeline.updated","payload":{"venue":"Barn"}}`)
	p.send("", "POST", "/api/channels/couple:updates:c2/publish", `{"type":"timeline.updated","payload":{"venue":"Mill"}}`)
	published := map[string]bool{"couple:c1:chat": false, "couple:c1:updates:timeline": false, "couple:c2:c1": true, "couple:c3:chat": true}
	p.db.exec(pauseReader)
	for channel := range published {
		p.db.exec(fmt.Sprintf(`INSERT INTO wedsync.outbox (event) VALUES ('{"channels": [%q], "type": "note.added", "payload": {}}')`, channel))
	}
	p.erase("weddings/c1", `{}`)
	p.apply(resumeReader)
	for channel, want := range published {
		if history := p.get("channels/" + channel + "/history"); strings.Contains(history, "note.added") != want {
			t.Errorf("%s has the row: %v, want %v", channel, !want, want)
		}
	}
}

func TestOutboxGuardTakesNoInvalidItemForAReplacement(t *testing.T) {
	t.Parallel()
	const replace = `DELETE FROM items WHERE supplier_id <= 3; INSERT INTO items SELECT 'w' || id, 2, %s FROM suppliers WHERE id <= 3`
	eachSchema(t, func(p *mirroredProduct) {
		for _, columns := range []string{`'Rehearsal', NULL, id`, `NULL, '12:00', id`, `'Rehearsal', '12:00', 99`} {
			p.apply(fmt.Sprintf(replace, columns))
			p.wantWaiting(3, "remove item")
			p.wantNoHarm()
			p.apply(`DELETE FROM items WHERE id = 2; INSERT INTO items SELECT * FROM saved.items WHERE supplier_id <= 3`)
			p.takeErrors()
		}

		// Items are valid for a supplier who is booked with them.
		p.apply(`INSERT INTO bookings SELECT 'w' || id, 7, 'baker' FROM suppliers WHERE id <= 3;` + fmt.Sprintf(replace, `'Cake', '20:00', 7`))
		p.takeErrors()
		p.has(p.get("weddings/w3/schedule"), "Cake")
		p.lacks("weddings/w3/schedule", "Sound check")
	})
}
