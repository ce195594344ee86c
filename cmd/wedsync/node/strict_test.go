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
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/ws"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

func inBothModes(t *testing.T, test func(t *testing.T, a agency, strict bool)) {
	t.Helper()
	for _, strict := range []bool{false, true} {
		t.Run(fmt.Sprint("strict=", strict), func(t *testing.T) {
			t.Parallel()
			test(t, openStudio(t, func(c *node.Config) { c.Weddings.Strict = strict }), strict)
		})
	}
}

func (a agency) strictReport() (r api.StrictReport) {
	a.t.Helper()
	a.must(json.Unmarshal([]byte(a.get("strict-report").text), &r))
	return r
}

// strictFindings returns the strict report in one line.
func (a agency) strictFindings() string {
	a.t.Helper()
	var all []string
	for _, f := range a.strictReport().Items {
		all = append(all, fmt.Sprint(f.Type, " ", f.Reason, " ", f.Fields, f.Sources))
	}
	return strings.Join(all, "; ")
}

func (a agency) wantStrictFindings(want string) {
	a.t.Helper()
	testnode.ExpectEqual(a.Node, "the strict report", want, a.strictFindings)
}

func (a agency) wantPlace(id, want string) {
	a.t.Helper()
	if got := a.get("weddings/" + id).Place; got != want {
		a.t.Errorf("wedding %s is at %q, want %q", id, got, want)
	}
}

// emitWithClaims publishes over WebSocket. The claims are members of a JSON object.
func (a agency) emitWithClaims(claims, channel, eventType, fields string) {
	a.t.Helper()
	all := jwt.MapClaims{"sub": "kim", "publish": []string{channel}}
	a.must(json.Unmarshal([]byte("{"+claims+"}"), &all))
	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, all).SignedString([]byte(agencyKey))
	a.must(err)
	c, err := wsclient.Dial(a.t.Context(), "ws"+strings.TrimPrefix(a.URL(), "http")+ws.Path, token)
	a.must(err)
	defer c.Close()
	a.must(c.Publish(a.t.Context(), channel, wsclient.Event{Type: eventType, Payload: []byte("{" + fields + "}")}))
	a.Settle()
}

// formSystem connects a system without an owner, and returns a function that posts one of its webhooks.
func (a agency) formSystem(channel string) func(eventType, fields string) (response string) {
	a.t.Helper()
	a.call("PUT /api/integrations/forms", `{"vendor":"webhook","category":"forms","channel":%q,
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

func TestStrictTypesOnEveryWayIn(t *testing.T) {
	t.Parallel()
	inBothModes(t, func(t *testing.T, a agency, strict bool) {
		t.Helper()
		const channel = "couple:updates:w1"
		a.call("PUT /api/event-types/hall.chosen", `{"statesFacts":true}`)
		viaWebhook := a.formSystem(channel)
		for way, send := range map[string]func(eventType, fields string) (response string){
			"publish": func(eventType, fields string) string { return a.emit(channel, eventType, 0, "%s", fields).text },
			"broadcast": func(eventType, fields string) string {
				return a.call("POST /api/events", `{"channels":["news",%q],"type":%q,"payload":{%s}}`, channel, eventType, fields).text
			},
			"batch": func(eventType, fields string) string {
				return a.call("POST /api/events", `{"events":[{"channels":[%q],"type":%q,"payload":{%s}}]}`, channel, eventType, fields).text
			},
			"webhook": viaWebhook,
			"websocket": func(eventType, fields string) string {
				a.emitAsClient(channel, channel, eventType, fields)
				return ""
			},
		} {
			for _, eventType := range []string{"timeline.updated", "hall.chosen", "fitting.booked"} {
				want, place := a.get("weddings/w1").Place, way+" "+eventType
				response := send(eventType, `"venue":"`+place+`"`)
				undeclared := eventType == "fitting.booked"
				if !undeclared || !strict {
					want = place
				}
				a.wantPlace("w1", want)
				warns := undeclared && !strict && way != "websocket"
				if strings.Contains(response, "weddings.strict") != warns {
					t.Errorf("%s: the response is %s", place, response)
				}
			}
		}
		a.emit("shops:7", "shop.opened", 0, `"venue":"It names no wedding"`)
		a.emit(channel, "photo.added", 0, `"caption":"The venue","room":"Lobby"`)
		if !strict {
			a.wantStrictFindings("fitting.booked type [venue] [api client webhook]")
			a.call("PUT /api/event-types/fitting.booked", `{"statesFacts":true}`)
		}
		a.wantStrictFindings("")
	})
}

func TestStrictTokens(t *testing.T) {
	t.Parallel()
	const (
		reader = `"channels":["couple:updates:ID"]`
		named  = `,"coupleId":"ID"`
	)
	viewer := func(owner string) string { return reader + `,"weddingViewer":{"owner":{` + owner + `}}` }
	inBothModes(t, func(t *testing.T, a agency, strict bool) {
		t.Helper()
		for id, pattern := range map[string]string{"albums": "album:{coupleId}", "owners": "supplier:dashboard:{supplierId}"} {
			a.call("PUT /api/mappings/"+id, `{"pattern":%q,"targets":[{"category":"photography-crm"}]}`, pattern)
		}
		for _, tt := range []struct {
			id, claims, channel, fields string
			lenient, strict             bool // whether the event changes the wedding
		}{
			{"reader1", reader, "photos:ID", named, true, false},
			{"subscriber1", `"subs":{"couple:updates:ID":{}}`, "photos:ID", named, true, false},
			{"planner1", reader + `,"weddingViewer":{"planner":true}`, "photos:ID", named, true, false},
			{"chat1", "", "wedding:chat:ID", "", true, false},
			{"mapped1", "", "album:ID", "", true, false},
			{"outsider1", reader, "supplier:dashboard:dj", named, true, false},
			{"stranger1", "", "photos:ID", named, false, false},
			{"couple1", "", "couple:updates:ID", "", true, true},
			{"couple2", "", "wedding:updates:ID", "", true, true},
			{"word", "", "couple:updates:ID", "", true, true},
			{"elsewhere1", `"publish":["photos:*","couple:updates:ID"]`, "photos:ID", named, true, true},
			{"elsewhere2", `"publish":["album:*","couple:updates:*"]`, "album:ID", "", true, true},
			{"named1", viewer(`"coupleId":"ID"`), "photos:ID", named, true, true},
			{"supplier1", reader, "supplier:dashboard:cake", named, true, true},
			{"supplier2", viewer(`"supplierId":"cake"`), "photos:ID", named, true, true},
			{"neighbor1", viewer(`"coupleId":"w1"`), "couple:updates:ID", "", false, false},
			{"removed1", viewer(`"supplierId":"band"`), "couple:updates:ID", "", false, false},
			{"removed2", viewer(`"supplierId":"band"`), "album:ID", "", false, false},
			{"removed3", viewer(`"supplierId":"band"`), "supplier:dashboard:cake", named, false, false},
			{"removed", viewer(`"supplierId":"band"`), "couple:updates:ID", "", false, false},
		} {
			a.book(tt.id)
			a.call("DELETE /api/weddings/"+tt.id+"/participants/band", "")
			a.call("DELETE /api/strict-report", "")
			withID := strings.NewReplacer("ID", tt.id).Replace
			a.emitWithClaims(withID(tt.claims), withID(tt.channel), "timeline.updated", `"venue":"Barn"`+withID(tt.fields))
			place, findings := "Boathouse", ""
			if tt.strict {
				place = "Barn"
			} else if tt.lenient && !strict {
				place, findings = "Barn", "timeline.updated token [venue] [client]"
			}
			a.wantPlace(tt.id, place)
			if got := a.strictFindings(); got != findings {
				t.Errorf("%s: the report has %q, want %q", tt.id, got, findings)
			}
		}
	})
}

func TestStrictOrNotAChatMessageOverwritesNothing(t *testing.T) {
	t.Parallel()
	inBothModes(t, func(t *testing.T, a agency, strict bool) {
		t.Helper()
		a.route("rosa", event.Target{Integration: "email", Recipients: []string{rosaMail}})
		a.call("PUT /api/integrations/copy", `{"vendor":"client-communications","settings":{"channel":"inbox","type":"chat.copied"}}`)
		a.route("rosa", event.Target{Integration: "copy"})
		before := a.get("weddings/w1").Version
		a.emit("supplier:dashboard:rosa", "client.message", 0, `"coupleId":"w1","text":"Tulips?","venue":"Barn","ceremonyTime":%q`, a.day(33))
		if got := a.get("weddings/w1"); got.Version != before || len(a.events("inbox")) != 1 {
			t.Errorf("after %d forwarded copies, the wedding is %s", len(a.events("inbox")), got.text)
		}
		mail := string(a.received(a.sims.Email, 1).Body)
		if !strings.Contains(mail, "Tulips?") || !strings.Contains(mail, "Boathouse") || strings.Contains(mail, "Barn") {
			t.Errorf("the mail should have the text and the wedding's venue: %s", mail)
		}
		a.wantStrictFindings("")

		a.emit("couple:updates:w2", "client.message", 0, `"text":"Hello","venue":"Barn"`)
		if !strict {
			a.wantPlace("w2", "Barn")
			a.wantStrictFindings("client.message type [venue] [api]")
		} else if status, text := a.try("GET /api/weddings/w2", ""); status != http.StatusNotFound {
			t.Errorf("a chat message has created %s", text)
		}
	})
}

func TestStrictIsDecidedWhenAnEventIsAccepted(t *testing.T) {
	t.Parallel()
	inBothModes(t, func(t *testing.T, a agency, strict bool) {
		t.Helper()
		a.emit("couple:updates:w1", "fitting.booked", 0, `"venue":"Tailor"`)
		a.emitWithClaims("", "wedding:chat:w1", "guest_count.changed", `"guestCount":3`)
		want, findings := a.get("weddings/w1"), a.strictFindings()

		cfg := a.Config()
		cfg.Weddings.Strict = !strict
		a.must(a.Close())
		a.Node = testnode.Start(t, func(c *node.Config) { *c = cfg })
		a.wantStrictFindings(findings)
		stored, err := a.Journal.Weddings().Get(t.Context(), "w1")
		a.must(err)
		_, err = a.Journal.Weddings().Save(t.Context(), "w1", []byte(`{"v":1,"facts":[`), stored.Revision) // it is rebuilt from its events
		a.must(err)
		a.emit("couple:updates:w1", "setup.changed", 0, `"layout":"Rows"`)
		testkit.Eventually(t, "the rebuilt wedding", func() (string, bool) {
			a.advanceTo(a.now().Add(time.Second)) // catching up polls by the clock, but rests in real time
			_, text := a.try("GET /api/weddings/w1", "")
			return text, strings.Contains(text, "Rows")
		})
		got := a.get("weddings/w1")
		if got.Place != want.Place || *got.GuestCount != *want.GuestCount {
			t.Errorf("the rebuilt wedding is %s, want the values of %s", got.text, want.text)
		}
	})
}

func TestStrictReportIsBounded(t *testing.T) {
	t.Parallel()
	a := openAgency(t)
	var events []string
	for i := range 210 {
		events = append(events, fmt.Sprintf(`{"channels":["couple:updates:w1"],"type":"t%d","payload":{"guestCount":2}}`, i))
	}
	a.call("POST /api/events", `{"events":[%s]}`, strings.Join(events, ","))
	if r := a.strictReport(); len(r.Items) != 200 || !r.Full {
		t.Errorf("the report has %d items, and full is %t", len(r.Items), r.Full)
	}
	visit := a.visitor()
	visit("/admin/sign-in", "key", agencyKey)
	if _, page := visit("/admin/channels"); !strings.Contains(page, ">t17<") || !strings.Contains(page, "The list is full") {
		t.Errorf("the page lacks the report: %s", page)
	}
}

func TestClusterSharesTheStrictReport(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	var both []agency
	for i, n := range startTwoNodes(t).nodes {
		a := agency{&office{Node: n, t: t}, agencyKey}
		a.call("POST /api/channels/couple:updates:w1/publish", `{"type":"t%d","payload":{"guestCount":2}}`, i)
		both = append(both, a)
	}
	for _, a := range both {
		a.wantStrictFindings("t0 type [guestCount] [api]; t1 type [guestCount] [api]")
	}
	both[0].call("DELETE /api/strict-report", "")
	both[1].wantStrictFindings("")
}
