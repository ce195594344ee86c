package main

import (
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestOutboxGuardLetsRunSheetsBeSaved(t *testing.T) {
	t.Parallel()
	eachSchema(t, func(p *mirroredProduct) {
		// All weddings get two new items at once, and then each planner saves a list with only one.
		p.apply(`DELETE FROM items; INSERT INTO items SELECT 'w' || id, n, 'Rehearsal', '12:00', id FROM suppliers, generate_series(2, 3) n`)
		for n := 1; n <= 6; n++ {
			p.apply(fmt.Sprintf(`DELETE FROM items WHERE supplier_id = %d; INSERT INTO items VALUES ('w%[1]d', 4, 'Encore', '23:00', %[1]d)`, n))
		}
		p.takeErrors()
		p.has(p.get("weddings/w6/schedule"), "Encore")
		p.lacks("weddings/w6/schedule", "Rehearsal")

		// One statement that shortens every run sheet is a mass removal, and what it inserts waits with it.
		p.apply(`INSERT INTO items SELECT 'w' || id, 5, 'Load out', '23:30', id FROM suppliers`,
			`DELETE FROM items; INSERT INTO items SELECT 'w' || id, 6, 'Placeholder', '08:00', id FROM suppliers`)
		p.wantWaiting(12, "remove item")
		p.lacks("weddings/w6/schedule", "Placeholder")
		p.approve()
		p.takeErrors()
		p.has(p.get("weddings/w6/schedule"), "Placeholder")
		p.lacks("weddings/w6/schedule", "Encore")
	})
}

func TestOutboxGuardHoldsAReplacementWithItsRemoval(t *testing.T) {
	t.Parallel()
	const swap = `UPDATE bookings SET supplier_id = 7 WHERE supplier_id <= 3; UPDATE items SET supplier_id = 7 WHERE supplier_id <= 3`
	eachSchema(t, func(p *mirroredProduct) {
		p.apply(`INSERT INTO suppliers VALUES (7, 'Studio 7', 's7@example.org')`, swap)
		p.wantWaiting(3, "remove participant")
		p.has(p.get("weddings/w1"), "other changes wait too")
		p.apply(`UPDATE bookings SET supplier_id = right(wedding_id, 1)::int; UPDATE items SET supplier_id = right(wedding_id, 1)::int`)
		p.takeErrors()
		p.wantNoHarm()
		p.lacks("weddings/w1", "may be an accident")

		// The colleague may also arrive in a later transaction. Other weddings still change, and may lose a supplier.
		p.apply(`DELETE FROM bookings WHERE supplier_id <= 4`,
			`INSERT INTO bookings VALUES ('w1', 7, 'band'); UPDATE items SET supplier_id = 7 WHERE supplier_id = 1`)
		shown := p.outboxCommand(nil, "approve", "--dry-run").out
		p.apply(`UPDATE weddings SET venue = 'Loft' WHERE id = 'w1'`, `UPDATE weddings SET venue = 'Barn' WHERE id IN ('w1', 'w5')`,
			`DELETE FROM bookings WHERE supplier_id = 6`)
		p.wantMails(map[string]string{"s5": "Barn", "s6": "no longer"})
		p.restart()
		p.has(p.outboxCommand(nil, "approve", "--dry-run").out, shown)
		p.approve("--wedding", "w1")
		p.wantMails(map[string]string{"s1": "no longer", "s7": "Liv & Per 1"})
		p.has(p.get("weddings/w1"), `"place":"Barn"`, `"participants":["7"]`)
		p.lacks("weddings/w1", "may be an accident")
		p.wantWaiting(3, "remove participant")
	})
}

func TestOutboxGuardHoldsAWholeTransaction(t *testing.T) {
	t.Parallel()
	eachSchema(t, func(p *mirroredProduct) {
		p.apply(`UPDATE weddings SET status = 'cancelled', venue = 'Loft' WHERE id <= 'w3';
			UPDATE items SET starts_at = '09:45' WHERE supplier_id = 1; DELETE FROM items WHERE supplier_id = 2`)
		p.wantNoHarm()
		p.wantWaiting(1, "remove item")
		p.apply(`UPDATE weddings SET status = 'planned' WHERE id = 'w1'`)
		p.wantMails(mailsTo("", 1))
		p.has(p.get("weddings/w1"), `"place":"Loft"`, "09:45")
		p.approve()
		p.wantMails(mailsTo("ancelled", 2, 3))
		p.has(p.get("weddings/w2"), `"place":"Loft"`)
		p.lacks("weddings/w2/schedule", "Sound check")
		p.takeErrors()
	})
}

func TestOutboxGuardHoldsAWeddingsNewKey(t *testing.T) {
	t.Parallel()
	p := startSixWeddings(t)
	p.apply(`DELETE FROM weddings WHERE id <= 'w3';
		INSERT INTO weddings SELECT 'new-' || id, ceremony_time, time_zone, couple, venue FROM saved.weddings WHERE id <= 'w3';
		INSERT INTO bookings SELECT 'new-' || wedding_id, supplier_id, role FROM saved.bookings WHERE supplier_id <= 3;
		INSERT INTO weddings VALUES ('namesakes', 'YEAR-09-09T12:00Z', 'UTC', 'Liv & Per 1', 'Barn')`)
	p.wantNoHarm()
	p.has(p.get("weddings/new-w1"), "refused")
	p.has(p.get("weddings/namesakes"), "Barn")
	p.approve()
	p.waitEmpty()
	p.has(p.get("weddings/new-w1/participants"), "band")
}

func TestOutboxGuardLetsHarmlessRemovalsPass(t *testing.T) {
	t.Parallel()
	p := startSixWeddings(t)
	p.apply(`INSERT INTO weddings (id, couple) SELECT 'lead' || n, 'Sign-up ' || n FROM generate_series(1, 7) n;
		UPDATE weddings SET ceremony_time = 'YEAR-08-01T12:00Z', time_zone = 'Europe/Oslo', venue = 'Pier' WHERE id IN ('lead2', 'lead5');
		INSERT INTO items VALUES ('lead2', 1, 'Dinner', '19:00', NULL), ('lead7', 1, 'Dinner', '19:00', NULL)`)
	p.has(p.send("", "PATCH", "/api/weddings/lead5", `{"place":"Orchard"}`), "Orchard")
	p.has(p.send("", "PUT", "/api/weddings/lead6/schedule/toast", `{"title":"Toast","time":"20:00"}`), "Toast")
	p.has(p.send("", "PATCH", "/api/weddings/lead7/schedule/1", `{"time":"18:30"}`), "18:30")
	p.apply(`DELETE FROM weddings WHERE id LIKE 'lead%' OR id = 'w6'`)
	p.wantMails(mailsTo("no longer", 6))
	for n := 1; n <= 4; n++ {
		p.has(p.get(fmt.Sprint("weddings/lead", n)), "refused")
	}
	p.wantWaiting(3, "remove wedding")
}

func TestOutboxGuardKeepsARemovalWaitingAfterAnInsert(t *testing.T) {
	t.Parallel()
	eachSchema(t, func(p *mirroredProduct) {
		p.apply(`DELETE FROM items`, `INSERT INTO items VALUES ('w1', 2, 'Photos', '16:00', 1)`)
		p.wantWaiting(6, "remove item")
		p.wantNoHarm()
		p.apply(restoreItems)
		p.takeErrors()
		p.has(p.get("weddings/w1/schedule"), "Sound check", "Photos")
	})
}

func TestOutboxGuardKeepsEditsThatFollowAHeldWrite(t *testing.T) {
	t.Parallel()
	eachSchema(t, func(p *mirroredProduct) {
		p.has(p.send("", "PATCH", "/api/weddings/w4", `{"place":"Orchard"}`), "Orchard")
		p.apply(`UPDATE weddings SET venue = 'Loft'; UPDATE items SET starts_at = '09:45'; DELETE FROM bookings`)
		for _, id := range []string{"w1", "w2", "w3"} {
			p.has(p.send("", "PATCH", "/api/weddings/"+id, `{"place":"Barn"}`), "Barn")
		}
		p.has(p.send("", "PATCH", "/api/weddings/w1/schedule/1", `{"time":"08:15"}`), "08:15")
		p.apply(`UPDATE weddings SET venue = 'Castle' WHERE id = 'w3'`, `UPDATE wedsync.outbox SET error = NULL`)
		p.restart()
		p.apply(`INSERT INTO bookings VALUES ('w2', 2, 'band')`)
		p.approve()
		p.takeErrors()
		p.has(p.get("weddings/w1"), `"place":"Barn"`, `"time":"08:15"`)
		p.has(p.get("weddings/w2"), `"place":"Barn"`, `"time":"09:45"`)
		p.has(p.get("weddings/w3"), `"place":"Castle"`)
		p.has(p.get("weddings/w4"), `"place":"Loft"`)
	})
}

func TestOutboxGuardStrandsNoHeldRow(t *testing.T) {
	t.Parallel()
	p := startSixWeddings(t, withoutMarks)
	p.apply(`DELETE FROM bookings; UPDATE weddings SET venue = 'Loft'`,
		`SELECT wedsync.set_wedding('w1', jsonb_build_object('guestCount', n)) FROM generate_series(1, 2010) n`,
		`DELETE FROM wedsync.outbox WHERE event ->> 'wedding' = 'w2' AND event -> 'waiting' <> '[]'`)
	waitDone := func(id string) {
		testkit.EventuallyEqual(t, "the rows of "+id, "0", func() string {
			p.node.Flush()
			return p.db.value(`SELECT count(*) FROM wedsync.outbox WHERE event ->> 'wedding' = '` + id + `'`)
		})
	}
	p.restart() // a new reader checks the rows immediately
	waitDone("w2")
	p.has(p.get("weddings/w2"), `"place":"Loft"`)
	p.approve("--wedding", "w1")
	waitDone("w1")
	p.has(p.get("weddings/w1"), `"place":"Loft"`, `"guestCount":2010`)
	p.has(p.get("weddings/w3"), `"place":"Pier"`)
	p.wantWaiting(4, "remove participant")
}

// page returns an admin page.
func (p *mirroredProduct) page(path string) string {
	p.t.Helper()
	jar, _ := cookiejar.New(nil) // never fails
	browser := &http.Client{Jar: jar}
	defer browser.CloseIdleConnections()
	read := func(resp *http.Response, err error) string {
		if err != nil {
			p.t.Fatal(err)
		}
		defer resp.Body.Close()
		text, _ := io.ReadAll(resp.Body)
		return string(text)
	}
	read(browser.PostForm(p.node.URL()+"/admin/sign-in", url.Values{"key": {cli.ReadKey(filepath.Join(p.cfg.Data, node.APIKeyFile))}}))
	return read(browser.Get(p.node.URL() + "/admin/" + path))
}

func TestOutboxGuardWarnsOfTodaysCancellation(t *testing.T) {
	t.Parallel()
	eachSchema(t, func(p *mirroredProduct) {
		waitIncidents := func(want string, today bool) {
			testkit.Eventually(p.t, "the incidents", func() (result, bool) {
				p.node.Flush()
				got := wedsyncOn(p.t, p.node, nil, "incidents")
				return got, strings.Contains(got.out, want) && strings.Contains(got.out, "today's weddings") == today
			})
		}
		p.apply(`UPDATE weddings SET ceremony_time = '`+p.node.Now().Add(2*time.Hour).Format(time.RFC3339)+`' WHERE id = 'w1'`,
			`UPDATE weddings SET status = 'cancelled' WHERE id <= 'w3'`)
		waitIncidents("has cancelled, postponed or deleted 1 of the weddings", true)
		p.has(p.page("wedding/w1"), `id="call-off`, "’s wedding is cancelled in your planning software")
		p.has(p.page("weddings"), `id="call-off`, "This wedding is cancelled in your planning software")
		if later := p.page("wedding/w2"); strings.Contains(later, `id="call-off`) || !strings.Contains(later, "This wedding is cancelled") {
			p.t.Errorf("the page of a later wedding is %s", later)
		}

		p.approve("--wedding", "w1")
		waitIncidents("2 of them with removals", false)
		if page := p.page("wedding/w1"); strings.Contains(page, "in your planning software") {
			p.t.Errorf("the page still warns: %s", page)
		}
	})
}
