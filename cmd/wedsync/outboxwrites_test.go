package main

import (
	"bytes"
	"fmt"
	"maps"
	"mime"
	"net/mail"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/simulate"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// mirroredProduct is a database with the example triggers, and a node that reads it and sends mail.
type mirroredProduct struct {
	weddingOffice
	db  *postgres
	cfg node.Config

	mu       sync.Mutex
	subjects map[string][]string // of the mails that have not been checked, by the local part of their address
}

func startMirroredProduct(t *testing.T, change ...func(*node.Config)) *mirroredProduct {
	t.Helper()
	p := &mirroredProduct{db: startOutbox(t), cfg: testConfig(t), subjects: map[string][]string{}}
	p.t = t
	server, err := vendors.StartEmail(t.Context(), vendors.Config{Notify: p.receive})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Close() })
	p.cfg.Outbox.DSN = node.Credential(p.db.nodeDSN() + "&pgbouncer=true&supa=base-pooler.x")
	p.cfg.Delivery.AllowPrivate = []string{"127.0.0.1/32"}
	for _, apply := range change {
		apply(&p.cfg)
	}
	p.node = startNode(t, p.cfg)
	c := simulate.DemoClient(p.node.Node)
	defer c.Close()
	account, secrets := server.Integration("post")
	if err := c.Connect(t.Context(), account, secrets); err != nil {
		t.Fatal(err)
	}
	p.has(p.send("", "PATCH", "/api/settings", `{"accounts":["post"]}`), `"post"`)
	return p
}

func (p *mirroredProduct) receive(r vendors.Receipt) {
	m, err := mail.ReadMessage(bytes.NewReader(r.Body))
	if err != nil {
		return // a probe
	}
	to, _ := mail.ParseAddress(m.Header.Get("To"))
	name, _, _ := strings.Cut(to.Address, "@")
	subject, _ := new(mime.WordDecoder).DecodeHeader(m.Header.Get("Subject"))
	p.mu.Lock()
	defer p.mu.Unlock()
	p.subjects[name] = append(p.subjects[name], subject)
}

// commit runs statements in one transaction, and waits until the node has carried out their rows.
func (p *mirroredProduct) commit(sql string) {
	p.t.Helper()
	p.db.exec(p.dated(sql))
	if strings.Contains(sql, "DELETE FROM weddings") || strings.Contains(sql, "DELETE FROM suppliers") { // a deletion waits for jobs
		p.node.Do(p.db.waitDrained)
		return
	}
	p.db.waitDrained() // settling between two rows would skip the pause that combines their messages
	p.node.Settle()
}

// wantMails waits until no wedding has anything left to send. Exactly the given people must then have one new mail each, with a text in its subject.
func (p *mirroredProduct) wantMails(want map[string]string) {
	p.t.Helper()
	testnode.Expect(p.node, "the messages to settle", func() (string, bool) {
		weddings := p.node.System.Weddings()
		entries, err := weddings.Find(p.t.Context(), wedding.Query{})
		for _, e := range entries {
			if w, err := weddings.Get(p.t.Context(), e.Key); err != nil || p.owesMessages(w) {
				return e.Key, false
			}
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		return fmt.Sprint(p.subjects), err == nil && len(p.subjects) >= len(want)
	})
	p.mu.Lock()
	defer p.mu.Unlock()
	if !maps.EqualFunc(p.subjects, want, func(got []string, text string) bool { return len(got) == 1 && strings.Contains(got[0], text) }) {
		p.t.Fatalf("the mails are %q, want %q", p.subjects, want)
	}
	clear(p.subjects)
}

func (p *mirroredProduct) owesMessages(w *wedding.Wedding) bool {
	due := !w.Due.IsZero() && w.Due.Sub(p.node.Now()) < 10*time.Second
	return due || len(w.Notices) > 0 || slices.ContainsFunc(w.Recipients, func(r *tracking.Recipient) bool { return len(r.Pending) > 0 })
}

func (p *mirroredProduct) get(path string) string {
	p.t.Helper()
	return p.send("", "GET", "/api/"+path, "")
}

// takeErrors deletes the invalid rows, and checks that each has its text in its error.
func (p *mirroredProduct) takeErrors(want ...string) {
	p.t.Helper()
	got := strings.FieldsFunc(p.db.value(`SELECT string_agg(error, chr(10) ORDER BY seq) FROM wedsync.outbox`), func(r rune) bool { return r == '\n' })
	if !slices.EqualFunc(got, want, strings.Contains) {
		p.t.Errorf("the errors are\n%s\nwant %q", strings.Join(got, "\n"), want)
	}
	p.db.exec(`DELETE FROM wedsync.outbox`)
}

const (
	threeSuppliers = `INSERT INTO suppliers VALUES (1, 'Rosa Lang', 'rosa@example.org'), (2, 'Théo & Söhne', 'theo@example.org'), (3, 'Ida', 'ida@example.org');`
	juneWedding    = `INSERT INTO weddings VALUES ('c1', 'YEAR-06-12T15:00:00+02:00', 'Europe/Berlin', 'Zoë & Ben', 'Old Mill');
		INSERT INTO items VALUES ('c1', 1, 'Set-up', '09:00', 1), ('c1', 2, 'Sound check', '13:00', 2), ('c1', 3, 'Dinner', '19:00', NULL);
		INSERT INTO bookings VALUES ('c1', 1, 'florist'), ('c1', 2, 'band');`
)

func TestOutboxSendsOneMessageForATransaction(t *testing.T) {
	t.Parallel()
	p := startMirroredProduct(t)
	p.commit(threeSuppliers + juneWedding)
	p.wantMails(map[string]string{"rosa": "Zoë & Ben", "theo": "Zoë & Ben"})

	p.commit(`UPDATE weddings SET ceremony_time = ceremony_time + '1 hour';
		UPDATE items SET starts_at = starts_at + '30 minutes';
		SELECT wedsync.set_wedding('c1', '{"guestCount": 80}');
		INSERT INTO items VALUES ('c1', 4, 'Portraits', '17:00', 3);
		INSERT INTO bookings VALUES ('c1', 3, 'photographer')`)
	p.wantMails(map[string]string{"rosa": "", "theo": "", "ida": "Zoë & Ben"})
	p.has(p.get("weddings/c1"), "T16:00:00+02:00", `"09:30"`, `"19:30"`, `"Portraits"`, `"guestCount":80`)

	// Only the columns that change are sent, so the planner's changes stay.
	p.has(p.send("", "PATCH", "/api/weddings/c1/schedule/1", `{"time":"08:00"}`), "08:00")
	p.wantMails(map[string]string{"rosa": "08:00"})
	p.commit(`UPDATE items SET title = 'Flowers' WHERE id = 1; UPDATE weddings SET venue = venue; UPDATE bookings SET role = role`)
	p.wantMails(map[string]string{"rosa": ""})
	p.has(p.get("weddings/c1/schedule/1"), `"Flowers"`, `"08:00"`)

	p.commit(`DELETE FROM bookings WHERE supplier_id = 2; DELETE FROM items WHERE id = 2; UPDATE weddings SET venue = 'Barn'`)
	p.wantMails(map[string]string{"rosa": "Barn", "ida": "Barn", "theo": "no longer"})

	p.commit(`UPDATE items SET starts_at = '17:30' WHERE id = 4; UPDATE suppliers SET email = 'ida.new@example.org' WHERE id = 3`)
	p.wantMails(map[string]string{"ida.new": "Zoë & Ben"})
	p.commit(`DELETE FROM weddings`)
	p.wantMails(map[string]string{"rosa": "no longer", "ida.new": "no longer"})
	p.has(p.get("weddings/c1"), "refused")

	p.commit(`UPDATE suppliers SET email = '' WHERE id = 1; DELETE FROM suppliers WHERE id > 1`)
	if got := p.get("contacts"); !strings.Contains(got, "Rosa Lang") || strings.Contains(got, "@") {
		t.Errorf("the contacts are %s", got)
	}
	p.takeErrors()
}

func TestOutboxCombinesTheWeddingsOfATransaction(t *testing.T) {
	t.Parallel()
	p := startMirroredProduct(t)
	p.commit(`SELECT wedsync.quietly();` + threeSuppliers + juneWedding + `
		INSERT INTO weddings VALUES ('c2', 'YEAR-07-03T12:00:00Z', 'Europe/Berlin', 'Eva & Max', 'Old Mill'); INSERT INTO bookings VALUES ('c2', 1, NULL)`)
	p.commit(`UPDATE weddings SET venue = 'Barn'`)
	p.wantMails(map[string]string{"rosa": "(+1 more)", "theo": "Barn"})
}

func TestOutboxLoadsQuietly(t *testing.T) {
	t.Parallel()
	p := startMirroredProduct(t, func(c *node.Config) {
		c.Reminders.Enabled = true
	})
	p.commit(`SET session_replication_role = replica;` + threeSuppliers + juneWedding + `
		INSERT INTO weddings VALUES ('past', '2020-05-02T12:00:00Z', 'Europe/Berlin', 'Eva & Max', NULL), ('open', NULL, NULL, NULL, NULL);
		INSERT INTO bookings VALUES ('past', 1, NULL), ('open', 2, NULL)`)
	p.db.exec(`REVOKE UPDATE ON wedsync.outbox FROM wedsync`)
	if got := p.db.value(`SELECT wedsync.first_load()`); got != "13" {
		t.Errorf("%s rows are loaded", got)
	}
	waitMetric(t, p.node.URL(), "wedsync_outbox_loading_rows 14") // the last one looks for deleted rows
	if got := p.db.value(`SELECT p FROM wedsync.progress p`); got != "(14,14,0)" {
		t.Errorf("the progress is %s", got)
	}
	p.commit(`GRANT UPDATE ON wedsync.outbox TO wedsync`)
	waitMetric(t, p.node.URL(), "wedsync_outbox_loading_rows 0")

	// A further part of the load has the contact after the booking.
	p.commit(`SELECT wedsync.quietly(); INSERT INTO bookings VALUES ('c1', 4, 'baker'); INSERT INTO items VALUES ('c1', 4, 'Cake', '21:00', NULL);
		INSERT INTO suppliers VALUES (4, 'Bo', 'bo@example.org')`)
	p.wantMails(nil)
	if got := p.get("weddings/c1/recipients"); strings.Count(got, `"state":"not_notified"`) != 3 || strings.Contains(got, "nextReminder") {
		t.Errorf("the rows are %s", got)
	}

	p.commit(`UPDATE weddings SET couple = 'Eva & Maximilian' WHERE id = 'past'; INSERT INTO bookings VALUES ('past', 3, NULL);
		UPDATE items SET starts_at = '08:30' WHERE id = 1`)
	p.wantMails(map[string]string{"rosa": "08:30 (was 09:00)"})
	p.has(p.get("weddings/c1/recipients"), "nextReminder")
	p.commit(`DELETE FROM bookings WHERE (wedding_id, supplier_id) = ('c1', 2)`)
	p.wantMails(map[string]string{"theo": "no longer"})
	p.has(p.send("", "POST", "/api/weddings/c1/recipients/4/ask", `{}`), "")
	p.wantMails(map[string]string{"bo": "Zoë & Ben"})
	p.takeErrors()
}

func TestOutboxSetsOnlyTheInvalidWritesAside(t *testing.T) {
	t.Parallel()
	p := startMirroredProduct(t, postgresTime)
	p.has(p.send("", "PATCH", "/api/agencies/7", `{"name":"Rose"}`), "Rose")
	p.commit(`INSERT INTO suppliers VALUES (1, 'Rosa Lang', 'rosa at example.org');
		INSERT INTO weddings VALUES ('c1', 'YEAR-06-12T15:00:00Z', 'Berlin', 'Zoë & Ben', 'Old Mill')`)
	p.takeErrors("rosa at example.org", "Berlin")

	p.commit(`UPDATE suppliers SET email = 'rosa@example.org'; UPDATE weddings SET time_zone = 'Europe/Berlin';
		INSERT INTO bookings VALUES ('c1', 1, 'florist');
		INSERT INTO items VALUES ('c1', 1, 'Set-up', '09:00', 1), ('c1', 2, 'Sound check', '13:00', 9), ('c1', 3, NULL, '19:00', NULL);
		SELECT wedsync.set_item('c1', 'arch', '{"title": "Arch", "start": "YEAR-06-11T10:00:00Z"}');
		SELECT wedsync.set_item('c1', 'toast', '{"title": "Toast", "time": "20:00", "speaker": "Ann"}');
		SELECT wedsync.set_wedding('c1', '{"guestCount": "many", "agency": 7, "coupleAddresses": "zoe@example.org"}');
		SELECT wedsync.set_wedding('c1', '{"undo": 1}');
		SELECT wedsync.set_participant('c1', '5', '{"colour": "red"}');
		SELECT wedsync.remove_participant('c1', '6'), wedsync.remove_item('c1', 'none'), wedsync.remove_contact('6'), wedsync.remove_wedding('c9');
		SELECT wedsync.set_wedding('c2', '{"agency": "nobody"}'), wedsync.set_wedding('a b', '{"couple": "A & B"}'), wedsync.set_wedding(NULL, '{}');
		SELECT wedsync.write('create_key', NULL, 'x', '{"scopes": ["admin"]}');
		INSERT INTO wedsync.outbox (event) VALUES ('{"operation": "set_item", "weddingId": "c1"}')`)
	p.takeErrors(`"9" does not work on this wedding`, "items.3.title", "speaker", `"many"`, "undo: is not a fact", "colour", `no agency "nobody"`,
		`"a b"`, "must have a wedding", `"create_key" is not an operation`, `unknown field "weddingId"`)
	p.has(p.get("weddings/c1"), "Zoë & Ben", "Old Mill", `"agency":"7"`, "Set-up", `"time":"12:00","day":-1`)
	p.has(p.get("weddings/c1/couple"), "zoe@example.org")
	p.has(p.get("contacts"), "Rosa Lang")

	p.commit(`INSERT INTO items SELECT 'c1', n, 'Station ' || n, time '06:00' + n * interval '3 minutes', 1 FROM generate_series(100, 399) n;
		DELETE FROM items WHERE id >= 300 OR id IN (2, 3)`)
	p.takeErrors()
	if got := strings.Count(p.get("weddings/c1/schedule"), `"title":"Station`); got != 200 {
		t.Errorf("the schedule has %d of 200 items", got)
	}
}

func TestOutboxOrdersChangesByTheirLocks(t *testing.T) {
	t.Parallel()
	p := startMirroredProduct(t)
	p.commit(juneWedding)
	p.db.exec(`REVOKE UPDATE ON wedsync.outbox FROM wedsync`)
	slow := p.db.connect()
	for _, step := range []string{
		`BEGIN; UPDATE items SET title = 'Flowers' WHERE id = 1`,
		`UPDATE weddings SET venue = 'Barn'; COMMIT`,
	} {
		p.db.exec(`UPDATE weddings SET venue = venue || '!'`)
		if _, err := slow.Exec(t.Context(), step); err != nil {
			t.Fatal(err)
		}
	}
	p.commit(`GRANT UPDATE ON wedsync.outbox TO wedsync`)
	p.has(p.get("weddings/c1"), `"place":"Barn"`, "Flowers")
}

func TestOutboxRepeatsNoWrite(t *testing.T) {
	t.Parallel()
	p := startMirroredProduct(t, postgresTime)
	p.commit(threeSuppliers + juneWedding)
	p.wantMails(map[string]string{"rosa": "", "theo": ""})

	// Both sides stop between a change and the deletion of its rows, and the planner undoes it meanwhile.
	p.db.exec(`REVOKE DELETE ON wedsync.outbox FROM wedsync; UPDATE weddings SET venue = 'Barn'; INSERT INTO bookings VALUES ('c1', 3, NULL)`)
	p.wantMails(map[string]string{"rosa": "Barn", "theo": "Barn", "ida": ""})
	p.has(p.send("", "DELETE", "/api/weddings/c1/participants/3", ""), "")
	p.has(p.send("", "PATCH", "/api/weddings/c1", `{"place":"Castle"}`), "Castle")
	p.wantMails(map[string]string{"rosa": "Castle", "theo": "Castle", "ida": "no longer"})
	p.db.CrashServer()
	if err := p.node.Close(); err != nil {
		t.Fatal(err)
	}
	p.db.startServer()
	p.node = startNode(t, p.cfg)
	p.commit(`GRANT DELETE ON wedsync.outbox TO wedsync`)
	p.wantMails(nil)

	// An attempt was interrupted before its receipt. The rest of its change follows, but not what the planner has changed since.
	_, position, err := p.node.Journal.Bounds(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	p.has(p.send("", "PATCH", "/api/weddings/c1", `{"place":"Abbey"}`), "Abbey")
	p.wantMails(map[string]string{"rosa": "Abbey", "theo": "Abbey"})
	p.commit(fmt.Sprint(`UPDATE weddings SET venue = 'Tent'; UPDATE items SET starts_at = '10:00' WHERE id = 1; UPDATE wedsync.outbox SET log_position = `, position))
	p.wantMails(map[string]string{"rosa": "10:00"})
	p.has(p.get("weddings/c1"), `"place":"Abbey"`)

	// It had stored a new supplier, but not yet introduced her.
	p.has(p.send("", "PUT", "/api/weddings/c1/participants/3?notify=false", `{}`), "ida@example.org")
	p.commit(`UPDATE bookings SET role = 'photographer' WHERE supplier_id = 3; UPDATE wedsync.outbox SET log_position = 1`)
	p.wantMails(map[string]string{"ida": "Zoë & Ben"})
}

func TestOutboxKeepsACoupleErased(t *testing.T) {
	t.Parallel()
	p := startMirroredProduct(t, postgresTime)
	p.commit(juneWedding + `INSERT INTO weddings (id, couple) VALUES ('c2', 'Eva & Max')`)
	slow := p.db.connect()
	if _, err := slow.Exec(t.Context(), `BEGIN; UPDATE weddings SET couple = couple || ' Roth'; INSERT INTO wedsync.outbox (event)
		VALUES ('{"channels": ["couple:updates:c1"], "type": "timeline.updated", "payload": {"coupleName": "Zoë & Ben"}}')`); err != nil {
		t.Fatal(err)
	}
	p.has(p.send("", "POST", "/api/weddings/c1/erase", `{}`), `"dryRun":false`)
	if _, err := slow.Exec(t.Context(), `COMMIT`); err != nil {
		t.Fatal(err)
	}
	p.db.waitDrained()
	p.takeErrors()
	p.has(p.get("weddings/c1"), "refused")
	p.has(p.get("weddings/c2"), "Eva & Max Roth")
	if got := numbersOn(t, p.node, "couple:updates:c1"); len(got) > 0 {
		t.Errorf("the couple's channel has %d events", len(got))
	}

	p.commit(`UPDATE weddings SET venue = 'Barn' WHERE id = 'c1'`)
	if got := p.get("weddings/c1"); !strings.Contains(got, "Barn") || strings.Contains(got, "Zoë") {
		t.Errorf("after a later write, the wedding is %s", got)
	}
}

func TestOutboxEventWithALongScheduleReachesItsParticipants(t *testing.T) {
	t.Parallel()
	p := startMirroredProduct(t, postgresTime)
	p.commit(threeSuppliers + juneWedding + `DELETE FROM items`)
	p.wantMails(map[string]string{"rosa": "", "theo": ""})
	publish := func(first, last string) {
		t.Helper()
		p.commit(`INSERT INTO wedsync.outbox (event)
			SELECT jsonb_build_object('channels', '["couple:updates:c1"]'::jsonb, 'type', 'timeline.updated', 'payload', jsonb_build_object('schedule',
				'[` + first + `]' || jsonb_agg(jsonb_build_object('id', 'station-' || n, 'title', 'Station ' || n, 'time', time '16:00' + n * interval '2 minutes',
					'duration', 1, 'place', 'Garden', 'note', 'Bring the long cables', 'participants', ARRAY[2])) || '[` + last + `]'))
			FROM generate_series(1, 198) n`)
	}
	const toast = `{"title": "Toast", "time": "23:00", "color": "gold"}`
	publish(`{"title": "Set-up", "time": "09:00", "participants": ["1"]}`, toast)
	p.wantMails(map[string]string{"rosa": "", "theo": ""})
	p.has(p.get("weddings/c1"), "Station 198")
	publish(`{"title": "Set-up", "time": "08:00", "participants": 1}`, toast)
	p.wantMails(map[string]string{"rosa": "08:00"})
}
