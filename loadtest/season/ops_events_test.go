package season_test

import (
	"cmp"
	"strconv"
	"time"
)

const (
	notePrefix = "Park at gate "
	draftNote  = "See you soon"
)

// publish sends an event as the planning product does. It gives the event an ID, so that it can be repeated.
func (t *turn) publish(channel string, ev object) {
	if ev["id"] == nil {
		ev["id"] = t.unique("event")
	}
	t.call("POST /api/channels/"+channel+"/publish", ev).ok()
}

// someChannel returns the couple's channel or the supplier's. Either way, the wedding passes the change on to the others.
func (t *turn) someChannel() string {
	return pick(t.dice, "couple:updates:"+t.wedding.id, t.her.channel())
}

// change makes the change of a patch by any way: by the patch itself, or by an event on the couple's channel, a form's or hers.
func (t *turn) change(patch object) {
	channel := pick(t.dice, "", "", "couple:updates:"+t.wedding.id, "couple:updates:"+t.wedding.id, "form:details:1", t.her.channel())
	if channel == "" {
		t.patch(patch)
		return
	}
	t.tell("that is published on %s", channel)
	t.publish(channel, eventFor(t.wedding.id, patch))
}

// eventFor returns the update that does what a patch does.
func eventFor(coupleID string, patch object) object {
	fields := map[string]string{"start": "ceremonyTime", "place": "venue", "couple": "coupleName"}
	eventType, payload := "timeline.updated", object{"coupleId": coupleID}
	for name, value := range patch {
		switch field := cmp.Or(fields[name], name); {
		case value == nil:
			payload["cleared"] = []string{field}
		case name != "status":
			payload[field] = value
		case value == "cancelled":
			eventType = "wedding.cancelled"
		case value == "postponed":
			eventType, payload["cleared"] = "wedding.date_changed", []string{"ceremonyTime"}
		default:
			eventType, payload["status"] = "wedding.date_changed", value
		}
	}
	return object{"type": eventType, "payload": payload}
}

func (t *turn) timeline(start time.Time, place string) object {
	if t.features.has(utc) {
		start = start.UTC()
	}
	return object{"coupleId": t.wedding.id, "ceremonyTime": start, "venue": place, "room": nil}
}

func (t *turn) publishTimeline() {
	channel, start, place := t.someChannel(), t.someTime(), pick(t.dice, places...)
	t.tell("an event on %s says %s at %s", channel, start.Format(timeOfDay), place)
	t.publish(channel, object{"type": "timeline.updated", "payload": t.timeline(start, place)})
	t.expect(facts{factStart: instant(start), factPlace: place})
}

func (t *turn) publishGuestsTwice() {
	channel, guests := t.someChannel(), t.between(60, 99)
	t.tell("an event on %s says %d guests, and is repeated", channel, guests)
	ev := object{"type": "guest_count.changed", "payload": object{"coupleId": t.wedding.id, "guestCount": guests}}
	t.publish(channel, ev)
	t.publish(channel, ev)
	t.expect(facts{factGuests: strconv.Itoa(guests)})
}

// publishOutOfOrder follows an event with an older one. If that has a note, it must be delivered despite its outdated values.
func (t *turn) publishOutOfOrder() {
	t.publishTimeline()
	t.observe()
	t.advance(pick(t.dice, time.Second, time.Minute))

	start, place := t.someTime(), pick(t.dice, places...)
	payload := t.timeline(start, place)
	kind := "an older event"
	if !t.oneIn(3) {
		payload["notes"] = t.newNote()
		kind += " with a note"
	}
	t.tell("%s tells %s %s at %s", kind, t.her.name, start.Format(timeOfDay), place)
	t.publish(t.her.channel(), object{"type": "timeline.updated", "payload": payload, "occurredAt": t.now().Add(-30 * time.Minute)})
}

// publishNote sends her a note, with a guest count that may be the current one.
func (t *turn) publishNote() {
	guests, note := pick(t.dice, t.wedding.view.GuestCount, t.between(60, 99)), t.newNote()
	t.tell("an event tells %s %d guests, and %q", t.her.name, guests, note)
	payload := object{"coupleId": t.wedding.id, "guestCount": guests, "notes": note}
	t.publish(t.her.channel(), object{"type": "guest_count.changed", "payload": payload})
	t.expect(facts{factGuests: strconv.Itoa(guests)})
}

// publishBareNote sends her a note in an event that states no fact.
func (t *turn) publishBareNote() {
	note := t.newNote()
	t.tell("an event tells %s only %q", t.her.name, note)
	t.publish(t.her.channel(), object{"type": "timeline.updated", "payload": object{"coupleId": t.wedding.id, "notes": note}})
}

// newNote returns a note that she must get.
func (t *turn) newNote() string {
	note := t.unique(notePrefix)
	t.her.notes = append(t.her.notes, note)
	return note
}
