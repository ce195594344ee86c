package node_test

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/queue/submit"
)

const senderSecret = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"

// sender is a system that sends signed webhooks to an integration without a URL.
type sender struct {
	agency
	id, vendor string
	owner      string // the integration's fields that say whose it is
}

// openSender returns a sender that may change every wedding, and creates the wedding w1.
func openSender(t *testing.T, vendor, incoming string) sender {
	t.Helper()
	s := sender{agency: openAgency(t), id: "mill", vendor: vendor, owner: `"everybody":true`}
	s.call("PATCH /api/weddings/w1", `{"couple":"Noor & Sam","start":%q,"guestCount":64}`, s.day(40))
	s.connect(incoming)
	s.pass(time.Minute)
	return s
}

func (s sender) connect(incoming string) {
	s.t.Helper()
	s.setIncoming(incoming)
	s.call("PUT /api/integrations/"+s.id+"/secrets", `{"webhook":%q}`, senderSecret)
}

func (s sender) setIncoming(expression string) {
	s.t.Helper()
	s.call("PUT /api/integrations/"+s.id, `{"vendor":%q,"category":"venue-management",%s,"channel":"couple:updates:{coupleId}","settings":{"incoming":%q}}`,
		s.vendor, s.owner, expression)
}

func (s sender) pass(d time.Duration) { s.advanceTo(s.now().Add(d)) }

// send sends a webhook, checks its status, and lets the node settle.
func (s sender) send(status int, id, body string, args ...any) {
	s.t.Helper()
	s.Do(func() { s.post(status, senderSecret, id, fmt.Sprintf(body, args...)) })
}

func (s sender) post(status int, secret, id, body string) {
	s.t.Helper()
	signer, err := standardwebhooks.NewWebhook(secret)
	s.must(err)
	now := s.now()
	signature, err := signer.Sign(id, now, []byte(body))
	s.must(err)
	req, err := http.NewRequestWithContext(s.t.Context(), http.MethodPost, s.URL()+"/api/webhooks/"+s.vendor+"/"+s.id, strings.NewReader(body))
	s.must(err)
	req.Header = http.Header{"Webhook-Id": {id}, "Webhook-Timestamp": {strconv.FormatInt(now.Unix(), 10)}, "Webhook-Signature": {signature}}
	res, err := http.DefaultClient.Do(req)
	s.must(err)
	defer res.Body.Close()
	if text, _ := io.ReadAll(res.Body); res.StatusCode != status {
		s.t.Errorf("webhook %s: %d %s, want %d", id, res.StatusCode, text, status)
	}
}

// wantLetters checks the number of the sender's dead letters, and returns their paths.
func (s sender) wantLetters(want int) (paths []string) {
	s.t.Helper()
	list := s.get("dead-letters?limit=1000&integration=" + s.id)
	if len(list.Items) != want {
		s.t.Fatalf("%d dead letters, want %d: %.3000s", len(list.Items), want, list.text)
	}
	for _, l := range list.Items {
		paths = append(paths, fmt.Sprint("dead-letters/", l.Seq))
	}
	return paths
}

// wantEvents checks the number of events that webhooks have published about w1, and returns the channel's history.
func (s sender) wantEvents(want int) string {
	s.t.Helper()
	history := s.get("channels/couple:updates:w1/history?limit=500").text
	if got := strings.Count(history, `"source":"webhook:`); got != want {
		s.t.Errorf("%d events from webhooks, want %d: %.3000s", got, want, history)
	}
	return history
}

func (s sender) wantGuests(want int) {
	s.t.Helper()
	s.wantTexts("the wedding", s.get("weddings/w1").text, fmt.Sprintf(`"guestCount":%d`, want))
}

func (s sender) replayAll() string { return s.call("POST /api/dead-letters/replay", `{}`).text }

const venueFix = `body.type startsWith "event." ? {"type": "event.details", "payload": {
	"coupleId": body.data.client_id, "ceremonyTime": body.data.starts ?? body.data.event_date, "guestCount": body.data.headcount ?? body.data.guest_count}} : nil`

func TestARenamingIsRepairedByOneRuleAndAReplay(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		eventType, fields, says string
		status, published       int
	}{
		"required field": {"event.details", `"starts":%q,"guest_count":77`, "data.event_date", 422, 0},
		"type":           {"event.updated", `"event_date":%q,"guest_count":77`, "type event.updated", 200, 0},
		"optional field": {"event.details", `"event_date":%q,"headcount":77`, "field data.headcount", 202, 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := openSender(t, "venuemaster", "")
			body := `{ "type":"` + c.eventType + `", "data":{"venue_id":"v", "client_id":"w1",` + c.fields + "}}\n"
			s.send(c.status, "friday", body, s.day(40))
			s.pass(time.Hour)
			s.send(map[bool]int{true: 422, false: 200}[c.status == 422], "friday", body, s.day(40)) // the vendor's retry
			letter := s.wantLetters(1)[0]
			s.wantTexts("the dead letter", s.get(letter).text, c.says, `"client_id":"w1"`, `"kind":"incoming"`, `!"raw"`)
			s.wantTexts("the health", s.get("integrations/mill/health").text, c.says)
			s.wantError("replay_impossible", "POST /api/"+letter+"/replay", "")
			s.wantTexts("the preview", s.call("POST /api/"+letter+"/preview", `{"incoming":%q}`, venueFix).text, `"guestCount":77`, "couple:updates:w1")
			s.wantError("line 1", "POST /api/"+letter+"/preview", `{"incoming":"{type: "}`)
			s.wantEvents(c.published)
			s.wantGuests(64)

			s.setIncoming(venueFix)
			stored, err := s.Journal.DeadLetter(t.Context(), s.get(letter).Seq)
			s.must(err)
			s.wantTexts("the replay", s.replayAll(), "!problem")
			s.wantLetters(0)
			s.wantGuests(77)

			s.pass(time.Hour)
			stored.Letter.Delivery.Replay = 9 // as if a crash had prevented its removal
			s.must(s.Journal.AddDeadLetter(t.Context(), stored.Letter))
			s.replayAll()
			s.wantLetters(0)
			if c.status == 422 {
				s.send(200, "friday", body, s.day(40))
			}
			s.wantEvents(c.published + 1)
		})
	}
}

func TestAnUpdateThatChangedNothingCanBeReplayed(t *testing.T) {
	t.Parallel()
	s := openSender(t, "webhook", "")
	s.send(202, "a", `{"type":"guest_count.changed","data":{"coupleId":"w1","guestCount":70,"own":"field"}}`)
	s.wantLetters(0)
	s.pass(time.Minute)
	s.send(202, "b", `{"type":"guest_count.changed","data":{"coupleId":"w1","headcount":77}}`)
	s.wantTexts("the dead letter", s.get(s.wantLetters(1)[0]).text, "unusable guestCount", `"weddingId":"w1"`)
	s.setIncoming(`{"type": body.type, "payload": {"coupleId": body.data.coupleId, "guestCount": body.data.headcount}}`)
	s.replayAll()
	s.wantLetters(0)
	s.wantGuests(77)
}

func TestAReplayedWebhookDoesNotUndoANewerChange(t *testing.T) {
	t.Parallel()
	s := openSender(t, "venuemaster", "")
	ahead := s.now().Add(3 * time.Hour).Format(time.RFC3339) // the venue's clock is wrong
	s.send(422, "a", `{"type":"event.details","data":{"client_id":"w1","starts":%q,"headcount":77}}`, s.day(41))
	s.send(422, "b", `{"type":"event.details","timestamp":%q,"data":{"client_id":"w1","starts":%q,"headcount":78}}`, ahead, s.day(41))
	s.pass(time.Hour)
	s.call("PATCH /api/weddings/w1", `{"guestCount":90}`)
	s.pass(4 * time.Hour)
	s.setIncoming(venueFix)
	s.replayAll()
	s.wantEvents(2)
	s.wantGuests(90)
	s.wantTexts("the start", s.get("weddings/w1").Start, s.day(41))
}

func TestWhatAVendorAlwaysSendsRaisesNoAlarm(t *testing.T) {
	t.Parallel()
	s := openSender(t, "venuemaster", "")
	sendMany := func(count, status int, name, body string) {
		s.Do(func() {
			for i := range count {
				s.post(status, senderSecret, fmt.Sprint(name, i), body)
			}
		})
	}
	const invoice = `{"type":"invoice.paid","data":{"total":5}}`
	sendMany(205, 200, "invoice", invoice)
	s.wantLetters(200)
	inbox := s.get("integrations/mill/health").text
	s.wantTexts("the health", inbox, "type invoice.paid", `"kept":200`, "!degraded", "!dead_letters", "!deadLetters", "!unmapped")
	if list := s.get("dead-letters"); len(list.Items) != 1 {
		t.Errorf("the list without a filter has %d webhooks, want the first", len(list.Items))
	}
	s.wantTexts("a replay", s.replayAll(), `"items":[]`)

	s.pass(time.Minute)
	before, err := s.Journal.Status(t.Context())
	s.must(err)
	sendMany(5, 200, "later", invoice)
	after, err := s.Journal.Status(t.Context())
	s.must(err)
	for i, stream := range after.Streams {
		if (stream.Name == "KV_seen" || stream.Name == "DEAD") && stream.Messages != before.Streams[i].Messages {
			t.Errorf("the usual webhooks were written to %s", stream.Name)
		}
	}

	sendMany(5, 200, "renamed", `{"type":"event.updated","data":{"client_id":"w1","guest_count":77}}`)
	s.wantLetters(205)
	s.pass(25 * time.Hour)
	sendMany(1, 200, "tomorrow", invoice)
	s.wantLetters(206)
	s.setIncoming(venueFix)
	s.replayAll()
	s.wantEvents(5)
	s.wantGuests(77)
}

func TestKeptWebhooksAreNoDeliveries(t *testing.T) {
	t.Parallel()
	s := openSender(t, "webhook", "")
	s.Do(func() { s.post(401, "whsec_"+strings.Repeat("A", 32), "forged", `{"type":"a.b","data":{}}`) })
	s.wantLetters(0)
	s.send(422, "a", `{"type":"guest_count.changed","data":{"clientId":"w1","guestCount":77}}`)
	s.send(400, "b", `{"type":"guest_count.changed", <b>`)
	letters := s.wantLetters(2)
	s.wantTexts("the malformed body", s.get(letters[1]).text, "json_malformed", "guest_count.changed")
	s.pass(5 * time.Minute)
	s.wantTexts("the log", s.everythingStored(), "!"+event.DeliveriesFailed)

	// An earlier release replays every dead letter as a delivery.
	s.call("PUT /api/integrations/mill", `{"vendor":"webhook","category":"crm","everybody":true,"channel":"couple:updates:c1","settings":{"url":%q,"signature":"none"}}`, s.URL())
	s.send(422, "c", `{"type":"%s","data":{}}`, event.DeliveriesFailed)
	s.call("PUT /api/mappings/all", `{"pattern":"couple:updates:c1","targets":[{"integration":"mill"}]}`)
	for _, letter := range s.wantLetters(3) {
		if _, err := s.System.Replay(t.Context(), s.get(letter).Seq); !errors.Is(err, submit.ErrPassedOver) {
			t.Errorf("%s as a delivery: %v", letter, err)
		}
	}
}

func TestKeptWebhooksFollowTheRulesOfAccessAndErasure(t *testing.T) {
	t.Parallel()
	s := openSender(t, "webhook", "")
	s.id, s.owner = "pias", `"owner":{"supplierId":"pia"}`
	s.connect("")
	s.send(422, "a", `{ "type":"a.b","data":{"kunde":"w1","note":"Orangery"}}`)
	s.send(422, "b", `{"type":"a.b","data":{"clientId":77,"note":"Vineyard"}}`)
	s.send(422, "c", `{"type":"a.b","data":{"clientId":"w12","guests":77,"street":"77 Main Street","sizes":["77, 78","77\" wide"],"mail":"zoe@guests.test"}}`)
	s.send(400, "d", `{"kunde":"77", <b>`)
	letter := s.wantLetters(4)[0]
	as := func(id string) agency {
		return s.withKey("dead-letters:read dead-letters:replay integrations:read", `,"owner":{"supplierId":"`+id+`"},"channels":["supplier:dashboard:{supplierId}"]`)
	}
	s.wantTexts("the owner's dead letter", as("pia").get(letter).text, "Orangery")
	stranger := as("tuva")
	stranger.wantError("dead_letter_unknown", "GET /api/"+letter, "")
	stranger.wantError("dead_letter_unknown", "POST /api/"+letter+"/replay", "")
	stranger.wantError("dead_letter_unknown", "POST /api/"+letter+"/preview", "{}")

	s.call("POST /api/weddings/w1/erase", `{}`)
	s.call("POST /api/weddings/77/erase", `{}`)
	s.wantTexts("the other couple's dead letter", s.get(s.wantLetters(1)[0]).text, "w12")
	s.owner = `"owner":{"supplierId":"tuva"}`
	s.setIncoming(`{"type": "a.b", "payload": {"coupleId": body.data.clientId}}`)
	s.wantTexts("the replay for a new owner", s.replayAll(), "another owner")
	s.call("POST /api/people/erase", `{"person":"zoe@guests.test"}`)
	s.wantLetters(0)
}

func TestTheIncomingExpressionReshapesAVendorsJSON(t *testing.T) {
	t.Parallel()
	const form = `body.event == "response" ? {"type": "guest_count.changed", "id": body.token, "occurredAt": body.at,
		"payload": {"coupleId": body.hidden.couple, "guestCount": %s}} : nil`
	response := func(token, fields string) string {
		return fmt.Sprintf(`{"event":"response","token":%q,"hidden":{"couple":"w1"},%s}`, token, fields)
	}
	s := openSender(t, "webhook", fmt.Sprintf(form, "body.guests"))
	s.send(202, "a", "%s", response("t1", `"guests":70`))
	s.send(200, "b", "%s", response("t1", `"guests":70,"attempt":2`))
	s.send(202, "c", "%s", response("t2", `"guests":10,"at":"2021-01-01T10:00:00Z"`))
	s.wantGuests(70)
	s.wantLetters(0)

	s.pass(time.Minute)
	s.send(200, "d", `{"event":"ping"}`)
	s.send(202, "e", "%s", response("t3", `"people":80`))
	s.wantGuests(70) // a missing value does not clear the fact
	s.wantTexts("the health", s.get("integrations/mill/health").text, "type ping", "no value for payload.guestCount")
	s.pass(time.Minute)
	s.send(202, "f", `[%s,{"event":"ping"},{"event":"response","token":"t5","couple":"w1","people":85}]`, response("t4", `"guests":81`))
	s.wantTexts("the batch", s.get(s.wantLetters(3)[2]).text, "1 of 3 messages were refused")
	s.wantEvents(3) // the update without a value is only a problem of its wedding

	s.setIncoming(strings.Replace(fmt.Sprintf(form, "body.guests ?? body.people"), "body.hidden.couple", "body.hidden?.couple ?? body.couple", 1))
	s.replayAll()
	s.wantEvents(5)
	s.wantGuests(85)

	for i, expression := range []string{`"text"`, `{"type": "a b", "payload": {}}`, `{"type": "a.b"}`, `{"type": "a.b", "data": {}}`, `int(body.name)`} {
		s.setIncoming(expression)
		s.pass(time.Minute)
		s.send(422, fmt.Sprint("wrong", i), `{"name":"Amélie"}`)
		s.wantTexts("the health", s.get("integrations/mill/health").text, "the incoming expression", "!Amélie")
	}
}

func TestAReshapedEventHasItsIntegrationsRights(t *testing.T) {
	t.Parallel()
	s := openSender(t, "webhook", "")
	s.id, s.owner = "strangers", `"owner":{"supplierId":"stranger"}`
	s.connect(`{"type": body.kind, "payload": {"coupleId": "w1", "guestCount": 2}}`)
	s.send(202, "a", `{"kind":"guest_count.changed"}`)
	s.wantGuests(64)
	s.send(422, "b", `{"kind":%q}`, event.DeliveriesFailed)
}

func TestNothingIsSentToAnIntegrationThatOnlyReceives(t *testing.T) {
	t.Parallel()
	s := openSender(t, "venuemaster", "")
	s.wantError("settings.url", "PUT /api/integrations/forgot", `{"vendor":"venuemaster","everybody":true}`)
	s.wantTexts("the integration", s.get("integrations/mill").text, "!problems")
	const mapping = `{"pattern":"couple:updates:*","targets":[%s]}`
	for target, reason := range map[string]string{`{"integration":"mill"}`: event.ReasonReceiveOnly, `{"category":"venue-management"}`: "no_mapping"} {
		saved := s.call("PUT /api/mappings/m", mapping, target).text
		if warned := strings.Contains(saved, "only receives"); warned != (reason == event.ReasonReceiveOnly) {
			t.Errorf("the mapping to %s: %s", target, saved)
		}
		var preview struct{ Reason string }
		text := s.call("POST /api/integrations/mill/preview", `{"channel":"couple:updates:w1","type":"guest_count.changed","payload":{"coupleId":"w1","guestCount":5}}`).text
		if err := json.Unmarshal([]byte(text), &preview); err != nil || preview.Reason != reason {
			t.Errorf("the preview with %s: %s", target, cmp.Or(preview.Reason, text))
		}
		s.emit("couple:updates:w1", "guest_count.changed", 0, `"coupleId":"w1","guestCount":5`)
		s.wantLetters(0)
		s.wantTexts("the health", s.get("integrations/mill/health").text, `"queued":0`, "!degraded")
	}
	_, tested := s.try("POST /api/integrations/mill/test", `{}`)
	s.wantTexts("the test", tested, "only receives")
}
