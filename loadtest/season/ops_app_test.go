package season_test

import (
	"encoding/json"
	"net/http"
	"strconv"
	"strings"

	"github.com/golang-jwt/jwt/v5"

	"github.com/wedsync/wedsync/edge/ws"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

const chatPrefix = "Who sits at table "

func (m message) hasChat() bool { return strings.Contains(m.text, chatPrefix) }

// changesNothing fails the season if an action changes the wedding.
func (t *turn) changesNothing(action func()) {
	t.observe()
	before := t.wedding.view.Version
	action()
	t.observe()
	if after := t.wedding.view.Version; after != before {
		must.Failf("the event has taken wedding %s from version %d to %d", t.wedding.id, before, after)
	}
}

// publishAppEvent publishes an event of the product whose fields only have the names of facts.
func (t *turn) publishAppEvent() {
	ev := pick(t.dice,
		object{"type": "table.assigned", "payload": object{"guestCount": 8, "layout": "Round"}},
		object{"type": "fitting.booked", "payload": object{"venue": "Tailor's shop", "endTime": t.now()}},
		object{"type": "device.registered", "payload": object{"timeZone": "Asia/Tokyo"}},
		object{"type": "invoice.split", "payload": object{"schedule": []object{{"title": "First half"}, {"title": "Second half"}}}},
	)
	t.tell("the app publishes %s", ev["type"])
	t.changesNothing(func() { t.publish("couple:updates:"+t.wedding.id, ev) })
}

// publishChat sends her a message that mentions a time and a place, which are usually not the wedding's.
func (t *turn) publishChat() {
	start, place := t.someTime(), pick(t.dice, places...)
	payload := t.timeline(start, place)
	text := t.unique(chatPrefix)
	payload["text"] = text
	t.her.notes = append(t.her.notes, text)
	t.tell("a chat message to %s mentions %s at %s", t.her.name, start.Format(timeOfDay), place)
	t.changesNothing(func() { t.publish(t.her.channel(), object{"type": "client.message", "payload": payload}) })
}

// publishDeclared changes the guest count with one of the product's own types.
func (t *turn) publishDeclared() {
	const path = "/api/event-types/guest_list.closed"
	t.call("PUT "+path, object{"statesFacts": true}).ok()
	t.await("every node to know the type", func() bool {
		known := true
		for range t.nodes { // requests go to the nodes in turn
			known = t.call("GET "+path, nil).status == http.StatusOK && known
		}
		return known
	})
	guests := t.between(60, 99)
	t.tell("the guest list is closed with %d guests", guests)
	t.publish("couple:updates:"+t.wedding.id, object{"type": "guest_list.closed", "payload": object{"guestCount": guests}})
	t.expect(facts{factGuests: strconv.Itoa(guests)})
}

// cancelAsGuest lets a guest, who may read the couple's channel, publish a cancellation where guests may write.
func (t *turn) cancelAsGuest() {
	channel := pick(t.dice, "photos:", "wedding:photos:") + t.wedding.id
	claims := jwt.MapClaims{"sub": "guest", "channels": []string{"couple:updates:" + t.wedding.id}, "publish": []string{channel}}
	token := must.Get(jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString([]byte(tokenKey)))
	payload := must.Get(json.Marshal(object{"coupleId": t.wedding.id}))
	t.tell("a guest publishes a cancellation on %s", channel)
	t.changesNothing(func() {
		client := must.Get(wsclient.Dial(t.ctx, "ws"+strings.TrimPrefix(t.nextURL(), "http")+ws.Path, token))
		defer client.Close()
		must.Do(client.Publish(t.ctx, channel, wsclient.Event{Type: "wedding.cancelled", Payload: payload}))
	})
}
