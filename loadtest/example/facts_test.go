package main

import (
	"net/http"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/pgtest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestFactsComeBackWithoutAnEcho(t *testing.T) {
	t.Parallel()
	testkit.WholeNode(t)
	ctx := t.Context()
	play(t, func(s *stack) {
		value := func(sql string) string { return strings.Join(s.query(ctx, sql), "; ") }
		row := func() string {
			return value(`SELECT concat_ws(', ', venue, to_char(ceremony_time AT TIME ZONE time_zone, 'HH24:MI'), status) FROM weddings WHERE id = 'w1'`)
		}
		edit := func(fact string, to any, want string) {
			t.Helper()
			must.Do(s.api.Call(ctx, http.MethodPatch, "/api/weddings/w1", map[string]any{fact: to}, nil))
			testkit.EventuallyEqual(t, "the product's row", want, row)
		}
		// deliver returns once the handler has had an event, and so all earlier ones of its channel.
		deliver := func(from *nodeproc.Client, channel, body string) {
			must.Do(from.Publish(ctx, channel, []byte(body)))
			var sent struct{ Settled bool }
			last := map[string]any{"type": "ping", "payload": struct{}{}}
			must.Do(s.api.Call(ctx, http.MethodPost, "/api/channels/"+channel+"/publish?wait=30s", last, &sent))
			if !sent.Settled {
				must.Failf("the handler has not got the events on %s", channel)
			}
		}
		const outboxRows = "SELECT last_value::text FROM wedsync.outbox_seq_seq"
		const countWrites = "CREATE SEQUENCE writes; ALTER TABLE weddings ADD CHECK (nextval('writes') > 0) NOT VALID"
		must.Do(s.db.Exec(ctx, pgtest.ServerPort, countWrites))

		for _, venue := range []string{"Vineyard", "Harbour"} {
			must.Do(s.db.Exec(ctx, pgtest.ServerPort, "UPDATE weddings SET venue = '"+venue+"' WHERE id = 'w1'"))
		}
		written := value(outboxRows)
		s.awaitOutbox(ctx)
		deliver(s.api, "couple:updates:w1", `{"type":"wedding.participant_changed","payload":
			{"weddingId":"w1","participant":"s9","state":"confirmed","need":"needed","unread":0,"sequence":1}}`)
		if got := value("SELECT last_value::text FROM writes"); got != "4" {
			t.Errorf("the row was written %s times, want twice by the product and once for each of the two events from the API", got)
		}
		if state := value("SELECT state FROM answers WHERE supplier_id = 's9'"); state != "" {
			t.Errorf("the handler has stored the state %q from a couple's channel", state)
		}

		stranger := nodeproc.NewClient(s.node.URL(), s.createKey(ctx, map[string]any{
			"name": "noor", "scopes": []string{"channels:publish"}, "owner": map[string]string{"coupleId": "w2"}, "channels": []string{"couple:updates:{coupleId}"},
		}))
		defer stranger.Close()
		deliver(stranger, "couple:updates:w2", `{"type":"timeline.updated","weddingId":"w1","payload":{"venue":"Car park"}}`)
		if got := row(); got != "Harbour, 15:00, planned" {
			t.Errorf("another couple has changed the row to %q", got)
		}

		edit("place", "Glasshouse", "Glasshouse, 15:00, planned")
		edit("start", value("SELECT (current_date + 50)::text"), "Glasshouse, 00:00, planned")
		edit("place", nil, "00:00, planned")
		edit("status", "cancelled", "00:00, cancelled")
		if got := value(outboxRows); got != written {
			t.Errorf("the handler has written to the outbox: it has had %s rows, want %s", got, written)
		}

		must.Do(s.db.Exec(ctx, pgtest.ServerPort, "UPDATE weddings SET status = 'planned', venue = 'Pier' WHERE id = 'w1'"))
		edit("couple", "Amélie & Jo", "Pier, 00:00, planned") // usually before the node has read that row
		s.awaitAgreement(t)

		deliver(s.api, "wedding:updates:w1", `{"type":"timeline.updated","weddingId":"w1","payload":{"venue":"Jetty"}}`)
		testkit.EventuallyEqual(t, "a change on the wedding's own channel", "Jetty, 00:00, planned", row)

		// The product returns to the value that the node has last read, because the handler's write has bypassed the trigger.
		must.Do(s.db.Exec(ctx, pgtest.ServerPort, "UPDATE weddings SET venue = 'Pier' WHERE id = 'w1'"))
		s.awaitAgreement(t)
		if got := row(); got != "Pier, 00:00, planned" {
			t.Errorf("the product's change was undone: the row is %q", got)
		}

		const unreported = "SET session_replication_role = replica; UPDATE weddings SET status = 'cancelled' WHERE id = 'w1'; SELECT wedsync.first_load()"
		must.Do(s.db.Exec(ctx, pgtest.ServerPort, unreported))
		testkit.EventuallyEqual(t, "the cancellation to wait, with the wedding's five other rows", "(0,0,6)", func() string {
			return value("SELECT p::text FROM wedsync.progress p")
		})
		deliver(s.api, "couple:updates:w1", `{"type":"ping","payload":{}}`)
		if got := row(); got != "Pier, 00:00, cancelled" {
			t.Errorf("the waiting cancellation was undone: the row is %q", got)
		}
		s.wedsync(ctx, "", "outbox", "approve", "--yes")
		s.awaitAgreement(t)
	})
}
