package season_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/golang-jwt/jwt/v5"

	"github.com/wedsync/wedsync/edge/ws"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/vendors"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

// refusedNote is in each event that must be refused or withheld, so that the check "refusal" finds any that was sent.
const refusedNote = "This must reach nobody"

// A sender publishes an event with its own credentials, on its own channel.
type sender func(eventType string, payload object) response

func (w *wedding) channel() string { return "couple:updates:" + w.id }

func (w *wedding) couple() object { return object{"coupleId": w.id} }

// withKey returns a sender that uses the HTTP API.
func (t *turn) withKey(key, channel string) sender {
	return func(eventType string, payload object) response {
		return t.callAs(key, "POST /api/channels/"+channel+"/publish", object{"id": t.unique("event"), "type": eventType, "payload": payload})
	}
}

// asOwner returns a sender whose key is bound to an owner.
func (t *turn) asOwner(owner object, channel string) sender {
	key := object{"name": t.unique("key"), "owner": owner, "channels": []string{channel}, "scopes": []string{"channels:publish"}}
	return t.withKey(decode[struct{ Key string }](t.call("POST /api/keys", key)).Key, channel)
}

// editorKey returns a key with which an owner may edit weddings.
func (t *turn) editorKey(owner object) string {
	key := object{"name": t.unique("key"), "owner": owner, "scopes": []string{"weddings:read", "weddings:write"}}
	return decode[struct{ Key string }](t.call("POST /api/keys", key)).Key
}

// afterSeason is the expiry of tokens.
var afterSeason = opening.AddDate(10, 0, 0).Unix()

// fromApp returns a sender that uses a WebSocket. Its token names the owner. If that is nil, it is a guest's, who may also read the
// couple's channel.
func (t *turn) fromApp(owner object, channel string) sender {
	claims := jwt.MapClaims{"sub": "guest", "channels": []string{t.wedding.channel()}, "publish": []string{channel}}
	if owner != nil {
		claims = jwt.MapClaims{"sub": fmt.Sprint(owner), "publish": []string{channel}, "weddingViewer": object{"owner": owner}}
	}
	claims["exp"] = afterSeason
	token := must.Get(jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString([]byte(tokenKey)))
	return func(eventType string, payload object) response {
		client := must.Get(wsclient.Dial(t.ctx, "ws"+strings.TrimPrefix(t.nextURL(), "http")+ws.Path, token))
		defer client.Close()
		t.wroteAt = append(t.wroteAt, t.now())
		err := client.Publish(t.ctx, channel, wsclient.Event{Type: eventType, Payload: must.Get(json.Marshal(payload))})
		if refusal, ok := errors.AsType[*wsclient.Error](err); ok {
			return response{request: eventType, status: int(refusal.Code), body: refusal.Message}
		}
		must.Do(err)
		return response{request: eventType, status: http.StatusOK}
	}
}

// fromCRM returns a sender of a supplier's webhooks.
func (t *turn) fromCRM(s *supplier) sender {
	return func(eventType string, payload object) response {
		hook := vendors.Webhook{ID: t.unique("hook"), Type: eventType, Data: payload}
		t.wroteAt = append(t.wroteAt, t.now())
		return t.persist(func() response {
			sent := must.Get(t.crm.Send(t.ctx, t.nextURL()+"/api/webhooks/webhook/crm-"+s.id, hook))[0]
			return response{request: eventType, status: sent.Status, body: string(sent.Body)}
		})
	}
}

// changesNothing fails the season if an action changes the wedding.
func (t *turn) changesNothing(action func()) {
	t.observe()
	before := t.wedding.view.Version
	action()
	t.observe()
	if after := t.wedding.view.Version; after != before {
		must.Failf("the request has taken wedding %s from version %d to %d", t.wedding.id, before, after)
	}
}

// refused fails unless the response has a status, and its error has some words.
func (r response) refused(status int, words string) {
	if r.status != status || !strings.Contains(r.body, words) {
		must.Failf("%s: %d %s; want %d with %q", r.request, r.status, r.body, status, words)
	}
}

// isRefused publishes an event about the wedding that must be refused, and must change nothing.
func (t *turn) isRefused(send sender, eventType string, payload object, status int, words string) {
	payload["coupleId"], payload["notes"] = t.wedding.id, refusedNote
	t.changesNothing(func() { send(eventType, payload).refused(status, words) })
}

// checkRefusals makes sure that nothing of a refused event has reached her or her CRM.
func (e *evidence) checkRefusals() string {
	read := slices.ContainsFunc(e.inbox, func(m message) bool { return strings.Contains(m.text, refusedNote) })
	if read || slices.ContainsFunc(e.calls, func(c crmCall) bool { return c.Data.Notes == refusedNote }) {
		return "an event has arrived that was refused or withheld"
	}
	return ""
}

// requireAttention fails the season unless "Needs you" has a finding about one of the wedding's facts.
func (t *turn) requireAttention(kind, fact string) {
	all := list[readiness](&t.stage, "/api/attention")
	for _, r := range all {
		if r.ID == t.wedding.id && slices.ContainsFunc(r.Problems, func(p preflightProblem) bool { return p.Kind == kind && p.Subject == fact }) {
			return
		}
	}
	must.Failf(`"Needs you" has no finding of the kind %s about the %s of %s: %+v`, kind, fact, t.wedding.id, all)
}

// dismiss dismisses the conflict or the problem about a fact.
func (t *turn) dismiss(fact string) {
	t.changesNothing(func() { t.call("DELETE "+t.wedding.path()+"/conflicts/"+fact, nil).ok() })
}
