package node_test

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/ws"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

func (a agency) wantPlace(id, want string) {
	a.t.Helper()
	if got := a.get("weddings/" + id).Place; got != want {
		a.t.Errorf("wedding %s is at %q, want %q", id, got, want)
	}
}

// plannersClaim lets a token speak for the planner.
const plannersClaim = `"weddingViewer":{"planner":true}`

// ownersClaim lets a token speak for the owner with one variable.
func ownersClaim(name, id string) string {
	return fmt.Sprintf(`"weddingViewer":{"owner":{%q:%q}}`, name, id)
}

// emitWithClaims publishes over WebSocket, and returns any refusal. The claims are members of a JSON object.
func (a agency) emitWithClaims(claims, channel, eventType, fields string) error {
	a.t.Helper()
	all := jwt.MapClaims{"sub": "kim", "iat": a.Now().Unix(), "publish": []string{channel}}
	a.must(json.Unmarshal([]byte("{"+claims+"}"), &all))
	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, all).SignedString([]byte(agencyKey))
	a.must(err)
	c, err := wsclient.Dial(a.t.Context(), "ws"+strings.TrimPrefix(a.URL(), "http")+ws.Path, token)
	a.must(err)
	defer c.Close()
	defer a.Settle()
	return c.Publish(a.t.Context(), channel, wsclient.Event{Type: eventType, Payload: []byte("{" + fields + "}")})
}

// formSystem connects a system without an owner, and returns a function that posts one of its webhooks.
func (a agency) formSystem(channel string) func(eventType, fields string) (response string) {
	a.t.Helper()
	a.call("PUT /api/integrations/forms", `{"vendor":"webhook","category":"forms","everybody":true,"channel":%q,
		"settings":{"url":%q,"signature":"none","verify_header":"X-Signature"}}`, channel, a.URL())
	a.call("PUT /api/integrations/forms/secrets", `{"webhook":%q}`, agencyKey)
	return func(eventType, fields string) string {
		body := fmt.Sprintf(`{"type":%q,"data":{%s}}`, eventType, fields)
		mac := hmac.New(sha256.New, []byte(agencyKey))
		mac.Write([]byte(body))
		req, err := http.NewRequestWithContext(a.t.Context(), http.MethodPost, a.hook("webhook", "forms"), strings.NewReader(body))
		a.must(err)
		req.Header.Set("Content-Type", "application/json")
		req.Header.Set("X-Signature", hex.EncodeToString(mac.Sum(nil)))
		res, err := a.Client().Do(req)
		a.must(err)
		defer res.Body.Close()
		response, err := io.ReadAll(res.Body)
		a.must(err)
		return string(response)
	}
}

func TestOnlyUpdatesAndDeclaredTypesChangeAWedding(t *testing.T) {
	t.Parallel()
	const channel = "couple:updates:w1"
	a := openStudio(t)
	a.call("PUT /api/event-types/hall.chosen", `{"statesFacts":true}`)
	viaWebhook := a.formSystem(channel)
	for way, send := range map[string]func(eventType, fields string){
		"publish": func(eventType, fields string) { a.emit(channel, eventType, 0, "%s", fields) },
		"broadcast": func(eventType, fields string) {
			a.call("POST /api/events", `{"channels":["news",%q],"type":%q,"payload":{%s}}`, channel, eventType, fields)
		},
		"batch": func(eventType, fields string) {
			a.call("POST /api/events", `{"events":[{"channels":[%q],"type":%q,"payload":{%s}}]}`, channel, eventType, fields)
		},
		"webhook":   func(eventType, fields string) { a.Do(func() { viaWebhook(eventType, fields) }) },
		"websocket": func(eventType, fields string) { a.must(a.emitWithClaims(plannersClaim, channel, eventType, fields)) },
	} {
		for eventType, changes := range map[string]bool{"timeline.updated": true, "hall.chosen": true, "fitting.booked": false} {
			want, place := a.get("weddings/w1").Place, way+" "+eventType
			if changes {
				want = place
			}
			send(eventType, `"venue":"`+place+`"`)
			a.wantPlace("w1", want)
		}
	}
	for _, eventType := range []string{"fitting.booked", "client.message"} {
		a.emit("couple:updates:w2", eventType, 0, `"weddingId":"party2","text":"Hello","venue":"Barn"`)
		a.wantStatus(http.StatusNotFound, "", "GET /api/weddings/w2", "")
	}
}

func TestATokenSpeaksOnlyForItsViewer(t *testing.T) {
	t.Parallel()
	const named = `,"coupleId":"ID"`
	a := openStudio(t)
	a.call("PUT /api/mappings/albums", `{"pattern":"album:{coupleId}","targets":[{"integration":"archive"}]}`)
	for _, tt := range []struct {
		id, claims, channel, fields string
		refusal                     string // "" if the event changes the wedding
	}{
		{"reader1", `"channels":["couple:updates:*"]`, "photos:ID", named, "weddingViewer"},
		{"writer1", "", "couple:updates:ID", "", "weddingViewer"},
		{"writer", "", "couple:updates:ID", "", "weddingViewer"},
		{"chat1", "", "wedding:chat:ID", "", "weddingViewer"},
		{"mapped1", "", "album:ID", "", "weddingViewer"},
		{"dashboard1", "", "supplier:dashboard:cake", named, "weddingViewer"},
		{"neighbor1", ownersClaim("coupleId", "w1"), "couple:updates:ID", "", "may not change"},
		{"removed1", ownersClaim("supplierId", "band"), "supplier:dashboard:cake", named, "may not change"},
		{"removed2", ownersClaim("supplierId", "band"), "album:ID", "", "may not change"},
		{"planner1", plannersClaim, "photos:ID", named, ""},
		{"planner2", plannersClaim, "album:ID", "", ""},
		{"couple1", ownersClaim("coupleId", "ID"), "photos:ID", named, ""},
		{"couple2", ownersClaim("coupleId", "ID"), "album:ID", "", ""},
		{"couple", ownersClaim("coupleId", "ID"), "couple:updates:ID", "", ""},
	} {
		a.book(tt.id)
		a.call("DELETE /api/weddings/"+tt.id+"/participants/band", "")
		withID := strings.NewReplacer("ID", tt.id).Replace
		err := a.emitWithClaims(withID(tt.claims), withID(tt.channel), "timeline.updated", `"venue":"Barn"`+withID(tt.fields))
		if (err == nil) != (tt.refusal == "") || !strings.Contains(fmt.Sprint(err), tt.refusal) {
			t.Errorf("%s: the error is %v, want %q", tt.id, err, tt.refusal)
		}
		a.wantPlace(tt.id, map[bool]string{true: "Barn", false: "Boathouse"}[tt.refusal == ""])
	}
	if err := a.emitWithClaims("", "couple:guestbook:w1", "rsvp.received", `"guestCount":2`); err != nil {
		t.Errorf("a guest cannot publish an event that changes nothing: %v", err)
	}
}

func TestAChatMessageShowsTheWeddingsValues(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.route("rosa", event.Target{Integration: "email", Recipients: []string{rosaMail}})
	a.call("PUT /api/integrations/copy", `{"vendor":"client-communications","settings":{"channel":"inbox","type":"chat.copied"}}`)
	a.route("rosa", event.Target{Integration: "copy"})
	a.call("PUT /api/weddings/w1/participants/rosa?notify=false", `{}`)
	before := a.get("weddings/w1").Version
	a.emit("supplier:dashboard:rosa", "client.message", 0, `"coupleId":"w1","text":"Tulips?","venue":"Barn","ceremonyTime":%q`, a.day(33))
	if got := a.get("weddings/w1"); got.Version != before || len(a.events("inbox")) != 1 {
		t.Errorf("after %d forwarded copies, the wedding is %s", len(a.events("inbox")), got.text)
	}
	a.wantMail(1, "Tulips?", "Boathouse", "!Barn")
}

func TestTheStoredStrictReportBecomesOneIncident(t *testing.T) {
	t.Parallel()
	const incident = "before the upgrade"
	a := openAgency(t)
	config, err := a.Journal.KV(t.Context(), "config")
	a.must(err)
	wantIncident := func(after time.Duration, want ...string) {
		t.Helper()
		a.advanceTo(a.now().Add(after))
		got := a.get("incidents").text
		_, err := config.Get(t.Context(), "strict-findings")
		if active := len(want) > 0; strings.Contains(got, incident) != active || (err == nil) != active {
			t.Errorf("the incidents are %s, and reading the report gives %v", got, err)
		}
		a.wantTexts("the incident", got, want...)
	}
	wantIncident(time.Minute)
	_, err = config.Put(t.Context(), "strict-findings", []byte(`[{"type":"fitting.booked","reason":"type"},{"type":"hall.chosen","reason":"type"},
		{"type":"wedding.cancelled","reason":"token"}]`))
	a.must(err)
	wantIncident(10*time.Minute, "declare fitting.booked, hall.chosen,", "may publish wedding.cancelled")
	a.call("PUT /api/event-types/hall.chosen", `{"statesFacts":true}`)
	wantIncident(6*24*time.Hour, "declare fitting.booked, with")
	wantIncident(2 * 24 * time.Hour)
}
