package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/golang-jwt/jwt/v5"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/pgtest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

const insertEvent = `INSERT INTO wedsync.outbox (event) VALUES ($1::text::jsonb)`

// numberedEvent returns an outbox event whose payload has a number.
func numberedEvent(n int, channels ...string) string {
	list, _ := json.Marshal(channels)
	return fmt.Sprintf(`{"channels":%s,"type":"note.added","payload":{"n":%d}}`, list, n)
}

// numbersOn returns the numbers of a channel's events.
func numbersOn(t *testing.T, n *testnode.Node, channel string) (numbers []int) {
	t.Helper()
	entries, err := n.Journal.History(t.Context(), channel, 0, 1<<30)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		var ev struct{ Payload struct{ N int } }
		if err := json.Unmarshal(e.Data, &ev); err != nil {
			t.Fatal(err)
		}
		numbers = append(numbers, ev.Payload.N)
	}
	return numbers
}

func startOutboxNode(t *testing.T, dsn string) *testnode.Node {
	t.Helper()
	c := testConfig(t, postgresTime)
	c.Outbox.DSN = node.Credential(dsn)
	return startNode(t, c)
}

// waitOutboxIncident waits until "wedsync incidents" prints text or, if text is empty, nothing about the outbox.
func waitOutboxIncident(t *testing.T, n *testnode.Node, text string) {
	t.Helper()
	testkit.Eventually(t, "the incident "+strconv.Quote(text), func() (result, bool) {
		got := wedsync(t, "incidents", "--addr", n.URL(), "--data", n.Config().Data)
		return got, got.errors == "" && strings.Contains(got.out, text) && strings.Contains(got.out, "outbox") == (text != "")
	})
}

func TestSceneOutboxAsDocumented(t *testing.T) {
	t.Parallel()
	db := startOutbox(t)
	n := startOutboxNode(t, db.nodeDSN())
	waitStart := func(want string) {
		t.Helper()
		testkit.Eventually(t, "the wedding to start at "+want, func() (result, bool) {
			got := wedsync(t, "weddings", "show", "c1", "--json", "--addr", n.URL(), "--data", n.Config().Data)
			return got, strings.Contains(got.out, want)
		})
	}

	// The trigger works for a role that has no access to the outbox.
	db.exec(`CREATE ROLE app; GRANT ALL ON weddings TO app`)
	db.exec(testkit.NextYear(`SET ROLE app; INSERT INTO weddings VALUES ('c1', 'YYYY-06-12T13:00:00Z', 'Europe/Berlin')`))
	waitStart(testkit.NextYear("YYYY-06-12T15:00:00+02:00"))
	if err := db.try(`SET ROLE app; SELECT * FROM wedsync.outbox`); err == nil || !strings.Contains(err.Error(), "permission denied") {
		t.Errorf("another role reads the outbox: %v", err)
	}
	db.exec(testkit.NextYear(`BEGIN; UPDATE weddings SET ceremony_time = 'YYYY-06-12T09:00:00Z'; ROLLBACK`))
	db.exec(`UPDATE weddings SET ceremony_time = ceremony_time`)
	db.exec(`DROP TRIGGER wedsync ON weddings`)
	for _, example := range outboxManual(t)[1:] {
		db.exec(strings.ReplaceAll(example, "2027-", testkit.NextYear("YYYY-")))
	}
	waitStart(testkit.NextYear("YYYY-06-12T16:00:00+02:00"))
	db.waitDrained()
	if couple, supplier := numbersOn(t, n, "couple:updates:c1"), numbersOn(t, n, "supplier:dashboard:42"); len(couple) != 3 || len(supplier) != 1 {
		t.Errorf("the couple has %d events and the supplier %d, want 3 and 1", len(couple), len(supplier))
	}
	waitMetric(t, n.URL(), "wedsync_outbox_published_total 5") // the first load marks the wedding too
}

func TestTheExampleTriggerFollowsAnUntidyWedding(t *testing.T) {
	t.Parallel()
	db := startOutbox(t)
	db.exec(`DROP TABLE bookings, items; ALTER TABLE weddings ALTER id TYPE bigint USING id::bigint`)
	n := startOutboxNode(t, db.nodeDSN())
	for _, step := range [][2]string{
		{testkit.NextYear(`INSERT INTO weddings VALUES (7, 'YYYY-06-12T13:00:00Z', 'Europe/Berlin'), (8, NULL, NULL)`), testkit.NextYear("YYYY-06-12T15:00:00+02:00")},
		{`UPDATE weddings SET time_zone = 'Europe/London' WHERE id = 7`, "Europe/London"},
		{`UPDATE weddings SET ceremony_time = NULL`, `"postponed"`},
		{testkit.NextYear(`UPDATE weddings SET ceremony_time = 'YYYY-09-04T13:00:00Z' WHERE id = 7`), testkit.NextYear("YYYY-09-04T14:00:00+01:00")},
	} {
		db.exec(step[0])
		testkit.Eventually(t, step[1], func() (result, bool) {
			got := wedsync(t, "weddings", "show", "7", "--json", "--addr", n.URL(), "--data", n.Config().Data)
			return got, strings.Contains(got.out, step[1])
		})
	}
	if got := numbersOn(t, n, "couple:updates:8"); len(got) > 0 {
		t.Errorf("a wedding without any facts has %d events", len(got))
	}
}

func TestOutboxReportsWhatHidesItsRows(t *testing.T) {
	t.Parallel()
	db := startOutbox(t)
	db.exec(`ALTER TABLE wedsync.outbox ENABLE ROW LEVEL SECURITY`)
	db.exec(insertEvent, numberedEvent(1, "a:1"))
	n := startOutboxNode(t, db.nodeDSN())
	waitOutboxIncident(t, n, "DISABLE ROW LEVEL SECURITY")
	db.exec(`REVOKE UPDATE ON wedsync.outbox FROM wedsync; ALTER TABLE wedsync.outbox DISABLE ROW LEVEL SECURITY`)
	waitOutboxIncident(t, n, "lacks a grant")
	db.exec(`GRANT UPDATE ON wedsync.outbox TO wedsync`)
	db.waitDrained()
}

func TestOutboxIsPublishedAfterAPanic(t *testing.T) {
	t.Parallel()
	db := startOutbox(t)
	db.exec(insertEvent, numberedEvent(1, "a:1"))
	var panicked atomic.Bool
	n := testnode.Start(t, postgresTime, func(c *node.Config) {
		c.Outbox.DSN, c.Logging.Level = node.Credential(db.nodeDSN()), "info"
		c.Logger = c.Logger.Hook(zerolog.HookFunc(func(_ *zerolog.Event, _ zerolog.Level, message string) {
			if message == "reading the outbox" && !panicked.Swap(true) {
				panic("a defect in the reader")
			}
		}))
	})
	db.waitDrained()
	if got := fmt.Sprint(numbersOn(t, n, "a:1")); got != "[1]" {
		t.Errorf("the channel has %s", got)
	}
	if got := wedsync(t, "actors", "--addr", n.URL(), "--data", n.Config().Data); !strings.Contains(got.out, "a defect in the reader") {
		t.Errorf("the list of actors lacks the panic: %+v", got)
	}
}

func TestOutboxPublishesLateCommits(t *testing.T) {
	t.Parallel()
	db := startOutbox(t)
	n := startOutboxNode(t, db.DSN("wedsync", pgtest.ServerPort))
	slow, err := db.connect().Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var id string
	if err := slow.QueryRow(t.Context(), insertEvent+" RETURNING id::text", numberedEvent(2, "a:1")).Scan(&id); err != nil {
		t.Fatal(err)
	}
	db.exec(insertEvent, numberedEvent(1, "a:1"))
	db.waitDrained()
	if err := slow.Commit(t.Context()); err != nil {
		t.Fatal(err)
	}
	db.exec(insertEvent, numberedEvent(3, "a:1", "a:1"))
	db.waitDrained()
	if got := fmt.Sprint(numbersOn(t, n, "a:1")); got != "[1 2 3]" {
		t.Fatalf("the channel has %s", got)
	}
	entries, _ := n.Journal.History(t.Context(), "a:1", 0, 2)
	var early, late event.Event
	_, _ = json.Unmarshal(entries[0].Data, &early), json.Unmarshal(entries[1].Data, &late)
	if late.ID != id || late.Source != "api" || !late.OccurredAt.Before(early.OccurredAt) {
		t.Errorf("row %s became %s, after %s", id, entries[1].Data, entries[0].Data)
	}
}

func TestOutboxSetsInvalidRowsAside(t *testing.T) {
	t.Parallel()
	db := startOutbox(t)
	const start = `{"channels":["a:1"],"type":"note.added"`
	invalid := [][2]string{
		{`null`, "has 0 channels"},
		{`[1]`, "the event is a JSON array; the event must be an object"},
		{`{"channels":"a:1"}`, "a list of channels"},
		{start + `,"payload":{},"wedding_id":"c1"}`, `unknown field "wedding_id"`},
		{start + `,"payload":{},"occurredAt":"today"}`, `"today"`},
		{start + `}`, "payload"},
		{start + `,"payload":[]}`, "object"},
		{start + `,"payload":{"text":"` + strings.Repeat("x", 300<<10) + `"}}`, "payload_too_large"},
		{start + `,"payload":{"text":"` + strings.Repeat("x", 5<<20) + `"}}`, "the limit is 524288"},
		{`{"channels":["a:1"],"type":"Ä \"b\\","payload":{}}`, "type_invalid"},
		{numberedEvent(-1, "a:1", "a:*"), "channel_wildcard"},
		{numberedEvent(-1, "a:1", "wedsync:incidents"), "channel_reserved"},
		{numberedEvent(-1, make([]string, 1001)...), "has 1001 channels"},
	}
	var want []int
	for i, row := range invalid {
		db.exec(insertEvent, row[0])
		db.exec(insertEvent, numberedEvent(i, "a:1"))
		want = append(want, i)
	}
	n := startOutboxNode(t, db.nodeDSN())
	db.waitDrained()
	for i, row := range invalid {
		if got := db.value(fmt.Sprint("SELECT error FROM wedsync.outbox WHERE seq = ", 2*i+1)); !strings.Contains(got, row[1]) {
			t.Errorf("%.80s has the error %q, want %q", row[0], got, row[1])
		}
	}
	waitMetric(t, n.URL(), fmt.Sprint("wedsync_outbox_invalid_rows ", len(invalid)))
	waitOutboxIncident(t, n, fmt.Sprint(len(invalid), " set aside"))

	db.exec(`UPDATE wedsync.outbox SET event = $1::text::jsonb WHERE seq = 1`, numberedEvent(99, "a:1"))
	db.exec(`UPDATE wedsync.outbox SET error = NULL`)
	db.waitDrained()
	db.exec(`DELETE FROM wedsync.outbox`)
	waitOutboxIncident(t, n, "")
	if got, want := fmt.Sprint(numbersOn(t, n, "a:1")), fmt.Sprint(append(want, 99)); got != want {
		t.Errorf("the channel has %s, want %s", got, want)
	}
}

func TestOutboxReportsDelays(t *testing.T) {
	t.Parallel()
	db := startPostgres(t)
	n := startOutboxNode(t, db.DSN("postgres", pgtest.PoolerPort))
	waitOutboxIncident(t, n, `the table wedsync.outbox does not exist; create it with the SQL from "wedsync outbox init"`)
	for range 2 {
		db.exec(wedsync(t, "outbox", "init").out)
	}
	waitOutboxIncident(t, n, "")

	// An old row that the node cannot claim yet.
	db.exec(`CREATE FUNCTION wait() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_advisory_xact_lock(1); RETURN NEW; END';
		CREATE TRIGGER wait BEFORE UPDATE ON wedsync.outbox FOR EACH ROW EXECUTE FUNCTION wait()`)
	holder := db.connect()
	if _, err := holder.Exec(t.Context(), `SELECT pg_advisory_lock(1)`); err != nil {
		t.Fatal(err)
	}
	db.exec(`INSERT INTO wedsync.outbox (event, created_at) VALUES ($1::text::jsonb, now() - interval '1 hour')`, numberedEvent(1, "a:1"))
	waitOutboxIncident(t, n, "its oldest row has been pending for 1h0m")
	if _, metrics := get(t, n.URL()+"/metrics"); !regexp.MustCompile(`\nwedsync_outbox_lag_seconds 36\d\d`).MatchString(metrics) {
		t.Error("the lag is not an hour")
	}
	holder.Close(t.Context())
	db.waitDrained()
	waitOutboxIncident(t, n, "")

	db.CrashServer()
	db.KillPooler()
	waitOutboxIncident(t, n, "its rows cannot be read or published")
	waitReady(t, n.URL())
	if status, body := get(t, n.URL()+"/readyz"); status != http.StatusOK || strings.Contains(body, db.Dir) {
		t.Errorf("/readyz: %d %s", status, body)
	}
	db.startServer()
	db.startPooler()
	waitOutboxIncident(t, n, "")
}

func TestOutboxAndClaimSettingsAreChecked(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ key, value, want string }{
		{"outbox.dsn", "postgres://app:hunter2/x@127.0.0.1/app", "percent-encode"},
		{"outbox.dsn", "mysql://app:hunter2@127.0.0.1/app", "must be a URL such as postgres://"},
		{"outbox.dsn", "postgres://app:hunter2@127.0.0.1/app?sslmode=verify-full&sslrootcert=missing.crt", "missing.crt"},
		{"ws.channelsClaim", "user_metadata.channels", "users can edit"},
		{"ws.channelTemplates", "couple:updates:{user_metadata.wedding}", "users can edit"},
	} {
		_, err := node.ReadConfig("", nil, []node.Flag{{Key: c.key, Value: c.value}})
		if err == nil || !strings.Contains(err.Error(), c.key) || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestSupabaseGuideConfiguresANode(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "wedsync.yaml")
	if err := os.WriteFile(path, []byte(readDocument(t, "build/clients.md").blocks["yaml"][0]), 0o600); err != nil {
		t.Fatal(err)
	}
	c, err := node.ReadConfig(path, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	secret := strings.Repeat("k", 32)
	cfg := testConfig(t)
	cfg.WS, cfg.WS.JWKS, cfg.WS.TokenKeys = c.WS, "", []event.Secret{event.SecretOf(secret)}
	n := startNode(t, cfg)
	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{
		"iss": c.WS.Issuer, "aud": "authenticated", "sub": "u1", "iat": n.Now().Unix(),
		"app_metadata": map[string]any{"weddings": []string{"c1"}, "channels": []string{"supplier:dashboard:42"}},
	}).SignedString([]byte(secret))
	if err != nil {
		t.Fatal(err)
	}
	for channel, want := range map[string]int{"user:u1": exitOK, "couple:updates:c1": exitOK, "supplier:dashboard:42": exitOK, "couple:updates:c2": exitFailed} {
		if got := wedsync(t, "tail", channel, "--no-follow", "--token", token, "--addr", n.URL()); got.code != want {
			t.Errorf("%s: %+v", channel, got)
		}
	}
}
