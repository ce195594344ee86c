package season_test

import (
	"net/http"
	"strconv"
	"strings"
)

const chatPrefix = "Who sits at table "

func (m message) hasChat() bool { return strings.Contains(m.text, chatPrefix) }

// publishAppEvent publishes an event of the product or a guest, whose fields only have the names of facts.
func (t *turn) publishAppEvent() {
	ev := pick(t.dice,
		object{"type": "rsvp.received", "payload": object{"guestCount": 2}},
		object{"type": "hotel.booked", "payload": object{"venue": "Hôtel Post", "room": "12", "endTime": t.now().Add(day)}},
		object{"type": "table.assigned", "payload": object{"guestCount": 8, "layout": "Round"}},
		object{"type": "device.registered", "payload": object{"timeZone": "Asia/Tokyo"}},
		object{"type": "invoice.split", "payload": object{"schedule": []object{{"title": "First half"}, {"title": "Second half"}}}},
	)
	send := pick(t.dice, t.withKey(adminKey, t.wedding.channel()), t.fromApp(nil, t.wedding.channel()))
	t.tell("the app publishes %s", ev["type"])
	t.changesNothing(func() { send(ev["type"].(string), ev["payload"].(object)).ok() })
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

// updateAsGuest lets a guest, who may read the couple's channel, publish an update where guests may write.
func (t *turn) updateAsGuest() {
	channel, d := pick(t.dice, "photos:", "wedding:photos:", "couple:updates:")+t.wedding.id, t.someDemand()
	t.tell("a guest publishes %s on %s", d.eventType, channel)
	t.isRefused(t.fromApp(nil, channel), d.eventType, d.payload, http.StatusForbidden, "weddingViewer")
}
