package season_test

import (
	"maps"
	"net/http"
	"strconv"
	"time"
)

// A typo is an update that cannot do what its sender means.
type typo struct {
	eventType string
	payload   object
	fact      string // the fact that it is meant to change
	says      string // in the error
}

// someEssentialTypo returns a typo without which nothing would remain of the update.
func (t *turn) someEssentialTypo() typo {
	date := t.someDate()
	return pick(t.dice,
		typo{"wedding.date_changed", object{"newDate": date}, "start", "ceremonyTime"},
		typo{"wedding.date_changed", object{}, "start", "cleared"},
		typo{"timeline.updated", object{"ceremonyTme": date}, "start", "ceremonyTime"},
		typo{"timeline.updated", object{"ceremonyTime": "next Saturday"}, "start", "next Saturday"},
		typo{"guest_count.changed", object{"guests": 7}, "guestCount", "guestCount"},
		typo{"guest_count.changed", object{"guestCount": "many"}, "guestCount", "many"},
		typo{"wedding.canceled", object{}, "status", "wedding.cancelled"},
	)
}

// someAuthor returns a sender who may change everything.
func (t *turn) someAuthor() sender {
	channel := t.wedding.channel()
	return pick(t.dice, t.withKey(adminKey, channel), t.withKey(adminKey, t.her.channel()), t.fromApp(t.wedding.couple(), channel))
}

// misspell publishes a typo. If it has a valid value too, that must not be applied either.
func (t *turn) misspell() {
	slip := pick(t.dice,
		t.someEssentialTypo(),
		t.someEssentialTypo(),
		typo{"timeline.updated", object{"place": "Car park", "guestCount": 7}, "place", "venue"},
		typo{"timeline.updated", object{"status": "cancelled", "guestCount": 7}, "status", "wedding.cancelled"},
	)
	if slip.payload["status"] != nil && t.isOff() { // an update may repeat the status that the wedding has
		slip = t.someEssentialTypo()
	}
	t.tell("%s is published with %v", slip.eventType, slip.payload)
	t.isRefused(t.someAuthor(), slip.eventType, slip.payload, http.StatusUnprocessableEntity, slip.says)
}

// misspellInWebhook sends a typo that cannot be refused, so it must reach the planner.
func (t *turn) misspellInWebhook() {
	slip := t.someEssentialTypo()
	t.tell("%s's CRM sends %s with %v", t.her.name, slip.eventType, slip.payload)
	maps.Copy(slip.payload, object{"coupleId": t.wedding.id, "notes": refusedNote})
	t.changesNothing(func() { t.fromCRM(t.her.supplier)(slip.eventType, slip.payload).ok() })
	t.requireAttention("unreadable", slip.fact)
	for _, p := range decode[struct{ Problems []struct{ Fact, Kind string } }](t.call("GET "+t.wedding.path(), nil)).Problems {
		if p.Kind == "unreadable" {
			t.dismiss(p.Fact)
		}
	}
}

// mistypeYear moves the wedding into the past, by an event or on the planner's page.
func (t *turn) mistypeYear() {
	start := t.someTime().AddDate(pick(t.dice, -1, -10, -1000), 0, 0).UTC()
	year := strconv.Itoa(start.Year())
	t.tell("the year is mistyped as %s", year)
	if t.oneIn(3) {
		t.changesNothing(func() {
			t.call("PATCH "+t.wedding.path(), object{"start": start}).refused(http.StatusUnprocessableEntity, year)
		})
		return
	}
	payload := object{"ceremonyTime": start.Format(pick(t.dice, time.RFC3339, time.DateOnly))}
	t.isRefused(t.someAuthor(), pick(t.dice, "timeline.updated", "wedding.date_changed"), payload, http.StatusUnprocessableEntity, year)
}
