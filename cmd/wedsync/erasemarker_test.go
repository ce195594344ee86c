package main

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2"
	"github.com/klauspost/compress/s2"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/natstest"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// The markers are a couple's ID, their names and a person's address. The ID is a number, which is the hardest kind
// to find, and long enough not to occur by chance.
const (
	markerID      = "918273645501"
	markerName    = "Quillon & Zephyrine"
	markerAddress = "quillfeather@marker.example"
)

var markers = regexp.MustCompile(markerID + "|Zephyrine|quillfeather")

// markerStores searches every stream, bucket and table that the servers have, so that it also covers future stores.
type markerStores struct {
	t   *testing.T
	log jetstream.JetStream
	dsn string // empty without ClickHouse
}

// search returns one item with a marker for each place that has one. A place is a table, a stream, or the first
// segment of a bucket's keys.
func (s *markerStores) search() map[string]string {
	s.t.Helper()
	found := map[string]string{}
	s.searchLog(found)
	if s.dsn != "" {
		s.searchTables(found)
	}
	return found
}

func (s *markerStores) check(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *markerStores) searchLog(found map[string]string) {
	s.t.Helper()
	var names []string
	lister := s.log.StreamNames(s.t.Context()) // it times out after five seconds, and the search can take longer
	for name := range lister.Name() {
		names = append(names, name)
	}
	s.check(lister.Err())
	for _, name := range names {
		stream, err := s.log.Stream(s.t.Context(), name)
		s.check(err)
		for seq := uint64(1); ; {
			m, err := stream.GetMsg(s.t.Context(), seq, jetstream.WithGetMsgSubject(">"))
			if errors.Is(err, jetstream.ErrMsgNotFound) {
				break
			}
			s.check(err)
			place := name
			if parts := strings.Split(m.Subject, "."); name == "KV_config" || name == "KV_answers" {
				place += "/" + parts[2]
			}
			if text := fmt.Sprint(m.Subject, m.Header, string(s.uncompressed(name, m.Data))); markers.MatchString(text) {
				found[place] = text
			}
			seq = m.Sequence + 1
		}
	}
}

// uncompressed returns a message's body, with the original text if it is a compressed wedding.
func (s *markerStores) uncompressed(stream string, body []byte) []byte {
	s.t.Helper()
	record, compressed := bytes.CutPrefix(body, []byte("\xff\x7f"))
	if stream != "WED" || !compressed {
		return body
	}
	idBytes, n := binary.Uvarint(record)
	text, err := s2.Decode(nil, record[n:][idBytes:])
	s.check(err)
	return slices.Concat(record[n:][:idBytes], text)
}

func (s *markerStores) searchTables(found map[string]string) {
	s.t.Helper()
	options, err := clickhouse.ParseDSN(s.dsn)
	s.check(err)
	conn, err := clickhouse.Open(options)
	s.check(err)
	defer func() { _ = conn.Close() }()
	var tables []string
	s.check(conn.QueryRow(s.t.Context(), "SELECT groupArray(name) FROM system.tables WHERE database = currentDatabase() AND engine NOT LIKE '%View'").Scan(&tables))
	for _, table := range tables {
		var rows []string
		s.check(conn.QueryRow(s.t.Context(), "SELECT groupArray(row) FROM (SELECT formatRow('JSONEachRow', *) AS row FROM `"+table+"`)").Scan(&rows))
		if at := slices.IndexFunc(rows, markers.MatchString); at >= 0 {
			found["table "+table] = rows[at]
		}
	}
}

// portalGuest is a browser with a portal session.
type portalGuest struct {
	d      *desk
	client *http.Client
}

// portalLink creates a portal link and returns its token.
func (d *desk) portalLink(body string) string {
	d.t.Helper()
	status, text := d.asks(http.MethodPost, "/api/portal-links", "", "application/json", body, d.bearer())
	var link struct{ URL string }
	if err := json.Unmarshal([]byte(text), &link); err != nil || status != http.StatusCreated {
		d.t.Fatalf("the link: %d %s", status, text)
	}
	_, token, _ := strings.Cut(link.URL, "link=")
	return token
}

func (d *desk) bearer() http.Header {
	d.t.Helper()
	var made struct{ Key string }
	d.read(&made, "keys", "create", "product", "--scope=portals:write,integrations:read,people:write,weddings:read")
	return http.Header{"Authorization": {"Bearer " + made.Key}}
}

func (d *desk) portalGuest(body string) portalGuest {
	d.t.Helper()
	jar, _ := cookiejar.New(nil) // never fails
	g := portalGuest{d, &http.Client{Jar: jar}}
	g.open("/portal/enter", url.Values{"link": {d.portalLink(body)}}) // the start page creates the calendar
	return g
}

// open submits a form, and fails unless the resulting page is shown.
func (g portalGuest) open(path string, form url.Values) {
	g.d.t.Helper()
	resp, err := g.client.PostForm(g.d.node.URL()+path, form)
	if err != nil {
		g.d.t.Fatal(err)
	}
	defer func() { _ = resp.Body.Close() }()
	if page, err := io.ReadAll(resp.Body); err != nil || resp.StatusCode != http.StatusOK {
		g.d.t.Fatalf("%s: %d %s, %v", path, resp.StatusCode, page, err)
	}
}

// plantMarkers uses every feature that stores something about a couple or a person.
func plantMarkers(d *desk) {
	d.t.Helper()
	d.do("integrations", "pause", "sim-slack") // pending deliveries
	d.do("integrations", "sync-profiles", "sim-studiocloud", fmt.Sprintf(`[{"clientId":%q,"name":%q}]`, markerID, markerName), "--wait")
	d.t.Cleanup(d.sims.StudioCloud.Faults().Add(vendors.Fault{Status: 422})) // dead letters
	whatsApp, _ := d.sims.WhatsApp.Integration("sim-whatsapp")
	whatsApp.Channel = "status:whatsapp" // for receipts
	if _, err := d.node.Registry.Put(d.t.Context(), whatsApp); err != nil {
		d.t.Fatal(err)
	}
	digest := event.Mapping{ID: "digest", Pattern: "supplier:dashboard:*", Targets: []event.Target{{Integration: "sim-sms", Digest: &event.Digest{Window: event.Duration(time.Hour)}}}}
	if _, err := d.node.Registry.PutMapping(d.t.Context(), digest); err != nil { // held deliveries
		d.t.Fatal(err)
	}
	details := fmt.Sprintf(`"coupleName":%q,"ceremonyTime":%q}`, markerName, time.Now().AddDate(0, 6, 0).Format(time.RFC3339))
	d.do("publish", "supplier:dashboard:42", "timeline.updated", `{"coupleId":"`+markerID+`",`+details)
	d.do("publish", "supplier:dashboard:43", "timeline.updated", `{"weddingId":"wed_a1","coupleId":`+markerID+`,`+details)
	d.do("publish", "couple:updates:"+markerID, "timeline.updated", `{"weddingId":"wed_a1",`+details)
	d.do("publish", "supplier:dashboard:43", "timeline.updated", `{"weddingId":"wed_a1",`+details) // only under the other ID
	d.do("publish", "couple:updates:c77", "timeline.updated", `{"schedule":[{"title":"Write to `+markerAddress+`"}]}`)
	d.do("publish", "supplier:dashboard:44", "note.added", `{"contact":"`+markerAddress+`"}`)
	sendChannelEvent(d.t, d, "sim-webhook", `{"channelName":"couple:updates:`+markerID+`","eventType":"note.added","payload":{"text":"From Zephyrine"}}`)
	ctx, cancel := context.WithTimeout(d.t.Context(), testkit.Timeout)
	defer cancel()
	if err := d.sims.WhatsApp.Wait(ctx, 1); err != nil {
		d.t.Fatal(err)
	}
	receipt := vendors.Webhook{ID: "wamid.1", Type: "status", Data: map[string]any{
		"status": "delivered", "recipient_id": "33612345678", "biz_opaque_callback_data": d.sims.WhatsApp.Received()[0].ID,
		"errors": []any{map[string]any{"code": 131026, "title": "delayed for coupleId=" + markerID}},
	}}
	if sent, err := d.sims.WhatsApp.Send(ctx, d.node.URL()+"/api/webhooks/whatsapp/sim-whatsapp", receipt); err != nil || sent[0].Status/100 != 2 {
		d.t.Fatalf("the receipt: %+v, %v", sent, err)
	}
	d.awaitRecord("the receipt", func(r *event.Record) bool { return r.Receipt != nil })
	d.do("weddings", "confirm", "couple:"+markerID, "42", "--comment", "Spoke about "+markerName) // questions and answers
	d.awaitRecord("the answer", func(r *event.Record) bool { return r.Confirmation != nil && r.Confirmation.Kind == "confirmed" })

	code := func(address string) url.Values {
		return url.Values{"account": {"sim-email"}, "address": {address}, "type": {"timeline.updated"}}
	}
	couple := `{"owner":{"coupleId":"` + markerID + `"}}`
	d.portalGuest(couple).open("/portal/notify", code("Zephyrine@couple.example"))
	d.portalLink(couple)
	d.portalGuest(`{"owner":{"supplierId":"42"},"channels":["supplier:dashboard:42","couple:updates:` + markerID + `"]}`)
	d.portalGuest(`{"owner":{"supplierId":"43"}}`).open("/portal/notify", code(markerAddress))

	// A person who signs in must be removed first. The audit log then still has her address.
	product := d.bearer()
	var person struct{ ID string }
	_, text := d.asks(http.MethodPost, "/api/people", "", "application/json", `{"email":"`+markerAddress+`","name":"Zephyrine","role":"viewer"}`, product)
	if err := json.Unmarshal([]byte(text), &person); err != nil {
		d.t.Fatal(err)
	}
	d.portalGuest(`{"owner":{"supplierId":"43"}}`).open("/admin/sign-in/email", url.Values{"email": {markerAddress}})
	d.do("keys", "revoke", person.ID)

	// Audit records are stored in the background, in order, so the others precede this one.
	d.do("integrations", "pause", "sim-email")
	d.awaitRecord("the last audit record", func(r *event.Record) bool {
		return r.Audit != nil && r.Audit.Target == "sim-email" && strings.Contains(r.Audit.Action, "pause")
	})
}

// awaitRecord waits until the log has a matching record.
func (d *desk) awaitRecord(what string, matches func(*event.Record) bool) {
	d.t.Helper()
	testkit.Eventually(d.t, what, func() (string, bool) {
		entries, err := d.node.Journal.Records(d.t.Context(), 0, 1000, time.Millisecond)
		return fmt.Sprintf("%d records, %v", len(entries), err), slices.ContainsFunc(entries, func(e event.RecordEntry) bool { return matches(e.Record) })
	})
}

// After an erasure, no store has a marker. If this test fails for a new store, make the erasure cover that store.
// When you add a feature that stores personal data, use it in plantMarkers.
func TestErasureLeavesNoMarker(t *testing.T) {
	t.Parallel()
	inLog := []string{
		"EV", "DL", "DEAD", "WED", "WEDIX", "KV_clients", "KV_syncs", "KV_config/portal-calendar", "KV_config/portal-channels", "KV_answers/session", "KV_answers/portal-code",
	}
	for name, planted := range map[string][]string{
		"log":        {"REC"},
		"ClickHouse": {"table attempts", "table deliveries", "table failures", "table receipts", "table audit", "table wedding_copies", "table messages"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testkit.Integration(t)
			log := natstest.Serve(t)
			js, err := jetstream.New(log.Connect(t))
			stores := &markerStores{t: t, log: js}
			stores.check(err)
			if name == "ClickHouse" {
				stores.dsn = newDatabase(t)
			}
			d := newDesk(t, clickHouseTime, func(c *node.Config) {
				c.Log.URL, c.Portal.Accounts = log.URL(), []string{"sim-email"}
				if stores.dsn != "" {
					c.ClickHouse.DSN = stores.dsn
				}
			})
			if stores.dsn != "" {
				waitComponent(t, d.node.URL(), "clickhouse", "")
			}
			plantMarkers(d)
			testkit.EventuallyEqual(t, "the notice about the dead letters", true, func() bool {
				notices, _ := d.node.Journal.HistoryLast(t.Context(), "integration:health:sim-studiocloud", 10)
				return slices.ContainsFunc(notices, func(e journal.Entry) bool { return strings.Contains(string(e.Data), markerID) })
			})
			testkit.Eventually(t, "a marker in every store", func() ([]string, bool) {
				found := stores.search()
				missing := slices.DeleteFunc(slices.Concat(inLog, planted), func(place string) bool { return found[place] != "" })
				return missing, len(missing) == 0
			})

			for _, subject := range [][]string{{"couple:" + markerID}, {"--person", markerAddress}} {
				var seen, erased eraseResult
				d.read(&seen, append([]string{"erase", "--dry-run"}, subject...)...)
				d.read(&erased, append([]string{"erase", "--yes"}, subject...)...)
				if seen.Left.Weddings == 0 || seen.Left.Weddings != erased.Removed.Weddings || seen.Left.Portal == 0 || seen.Left.Portal != erased.Removed.Portal || seen.Left.Calendars != erased.Removed.Calendars || !erased.Left.none() {
					t.Errorf("%v: there was %+v, removed was %+v, left is %+v", subject, seen.Left, erased.Removed, erased.Left)
				}
			}
			left := stores.search()
			if stores.dsn != "" {
				delete(left, "REC") // the erasure reports that these copies expire after ten minutes
			}
			for _, place := range slices.Sorted(maps.Keys(left)) {
				t.Errorf("%s still has %s", place, left[place])
			}
		})
	}
}
