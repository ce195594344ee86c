package main

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/edge/ws"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

func TestAReusedEventIDIsAConflict(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	publish := func(eventType, payload string) string {
		return o.send("", "POST", "/api/channels/couple:updates:c1/publish", fmt.Sprintf(`{"id":"e1","type":%q,"payload":%s}`, eventType, payload))
	}
	o.has(o.send("", "PATCH", "/api/weddings/c1", `{"couple":"Ida & Per","start":"YEAR-06-12T15:00:00Z"}`), "Ida")
	o.has(publish("guest_count.changed", `{"coupleId":"c1","guestCount":100}`), `"id":"e1"`)
	for range 2 {
		o.has(publish("guest_count.changed", `{"guestCount": 100, "coupleId": "c1"}`), `"duplicate":true`)
		o.has(publish("guest_count.changed", `{"coupleId":"c1","guestCount":110}`), "refused", "409", "id_reused", "its own id")
		o.has(publish("wedding.cancelled", `{"coupleId":"c1"}`), "refused", "id_reused")
		o.has(o.send("", "GET", "/api/weddings/c1", ""), `"guestCount":100`, `"status":"planned"`)
		if err := o.node.Close(); err != nil {
			t.Fatal(err)
		}
		o.node.StartAgain()
	}
}

func TestAReusedEventIDInABatchRefusesOnlyThatEvent(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	note := func(id string, n int, channels string) string {
		return fmt.Sprintf(`{"id":%q,"channels":[%s],"type":"note.added","payload":{"n":%d}}`, id, channels, n)
	}
	batch := []string{note("e1", 1, `"a:1"`), note("e1", 2, `"a:2","a:1"`), note("e1", 1, `"a:1"`), note("e2", 3, `"a:1","a:2"`)}
	o.has(o.send("", "POST", "/api/events", `{"events":[`+strings.Join(batch, ",")+`]}`), "id_reused", `"duplicate":true`)
	if got := fmt.Sprint(numbersOn(t, o.node, "a:1"), numbersOn(t, o.node, "a:2")); got != "[1 3] [3]" {
		t.Errorf("the channels have %s, want [1 3] [3]", got)
	}
}

// The log has the wedding's date in place of the one that the supplier has proposed.
func TestARetriedProposalIsADuplicate(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	o.has(o.send("", "PATCH", "/api/weddings/c1", `{"couple":"Ida & Per","start":"YEAR-06-12T15:00:00Z"}`), "Ida")
	o.has(o.send("", "PUT", "/api/weddings/c1/participants/dj1", `{"role":"dj"}`), "dj1")
	_, key, _ := strings.Cut(o.send("", "POST", "/api/keys", `{"name":"dj","scopes":["channels:publish"],"owner":{"supplierId":"dj1"},"channels":["supplier:dashboard:dj1"]}`), `"key":"`)
	key, _, _ = strings.Cut(key, `"`)
	propose := func(hour string) string {
		return o.send(key, "POST", "/api/channels/supplier:dashboard:dj1/publish", `{"id":"e1","type":"timeline.updated",
			"payload":{"coupleId":"c1","ceremonyTime":"YEAR-06-12T`+hour+`:00:00Z","firstSong":"Waltz"}}`)
	}
	o.has(propose("17"), `"id":"e1"`)
	o.has(propose("17"), `"duplicate":true`)
	o.has(propose("18"), "refused", "id_reused")
}

// The log has the date with the time of day that the wedding had at first.
func TestARetriedUpdateIsADuplicateAfterTheWeddingHasChanged(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	const move = `{"id":"e1","type":"wedding.date_changed","payload":{"coupleId":"c1","ceremonyTime":"YEAR-07-03"}}`
	o.has(o.send("", "PATCH", "/api/weddings/c1", `{"couple":"Ida & Per","start":"YEAR-06-12T15:00:00Z"}`), "Ida")
	o.has(o.send("", "POST", "/api/channels/couple:updates:c1/publish", move), `"id":"e1"`)
	o.has(o.send("", "PATCH", "/api/weddings/c1", `{"start":"YEAR-07-03T17:00:00Z"}`), "17:00")
	o.has(o.send("", "POST", "/api/channels/couple:updates:c1/publish", move), `"duplicate":true`)
}

func TestAReusedEventIDIsRefusedOverWebSocket(t *testing.T) {
	t.Parallel()
	const key = "0123456789abcdef0123456789abcdef"
	o := newWeddingOffice(t, func(c *node.Config) { c.WS.TokenKeys = []event.Secret{event.SecretOf(key)} })
	claims := jwt.MapClaims{"sub": "ida", "exp": time.Now().Add(time.Hour).Unix(), "publish": []string{"a:1"}}
	token, _ := jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString([]byte(key)) // any key signs
	client, err := wsclient.Dial(t.Context(), "ws"+strings.TrimPrefix(o.node.URL(), "http")+ws.Path, token)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	publish := func(payload string) (err error) {
		o.node.Do(func() {
			err = client.Publish(t.Context(), "a:1", wsclient.Event{ID: "e1", Type: "note.added", Payload: []byte(payload)})
		})
		return err
	}
	if err := errors.Join(publish(`{"n":1}`), publish(`{"n":1}`)); err != nil {
		t.Fatal(err)
	}
	if refusal, ok := errors.AsType[*wsclient.Error](publish(`{"n":2}`)); !ok || refusal.Code != http.StatusConflict {
		t.Errorf("got %v, want a conflict", refusal)
	}
}

func TestOutboxSetsAReusedEventIDAside(t *testing.T) {
	t.Parallel()
	p := startMirroredProduct(t)
	for _, n := range []int{1, 1, 2} {
		p.db.exec(`INSERT INTO wedsync.outbox (id, event) VALUES ('7d7f2f0e-52c4-4c53-9d3b-0a4a7e6c1f11', $1::text::jsonb)`,
			fmt.Sprintf(`{"channels":["a:1"],"type":"note.added","payload":{"n":%d},"occurredAt":"2024-05-06T12:00:00Z"}`, n))
		p.node.Do(p.db.waitDrained)
	}
	p.has(p.db.value(`SELECT string_agg(event ->> 'payload' || ' ' || error, ',') FROM wedsync.outbox`), `{"n": 2} id_reused`)
	if got := numbersOn(t, p.node, "a:1"); len(got) != 1 {
		t.Errorf("the channel has %v, want the first event", got)
	}
}
