package node_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"
)

// publishOn returns the response to an event on a couple's channel.
func (a agency) publishOn(id, eventType, fields string) (status int, response string) {
	a.t.Helper()
	return a.try("POST /api/channels/couple:updates:"+id+"/publish", `{"type":%q,"payload":{%s}}`, eventType, fields)
}

// wantNeedsYou checks that "Needs you" has each text, and none that begins with "!".
func (a agency) wantNeedsYou(texts ...string) {
	a.t.Helper()
	got := a.get("attention").text
	for _, text := range texts {
		if absent, ok := strings.CutPrefix(text, "!"); strings.Contains(got, absent) == ok {
			a.t.Errorf("%q fails for %s", text, got)
		}
	}
}

// badUpdate is an update for the wedding of openStudio that cannot do what it says.
type badUpdate struct{ eventType, fields, reason string }

func (a agency) badUpdates() []badUpdate {
	return []badUpdate{
		{"wedding.date_changed", `"newDate":"` + a.day(50)[:10] + `"`, "weddingDate"},
		{"wedding.date_changed", `"ceremony_time":"` + a.day(50) + `"`, "ceremonyTime"},
		{"wedding.date_changed", `"ceremonyTime":null,"notes":"As planned"`, "to postpone"},
		{"wedding.canceled", ``, "publish wedding.cancelled"},
		{"wedding.postponed", ``, "publish wedding.date_changed"},
		{"timeline.updated", `"vneue":"Quay"`, "called venue"},
		{"timeline.updated", `"cleared":"room"`, "must be a list"},
		{"booking.updated", `"supplier_id":"tuva"`, "called supplierId"},
		{"event.details", `"status":"Canceled"`, "cancels nothing"},
		{"timeline.updated", `"location":"Quay"`, "called venue"},
		{"timeline.updated", `"ceremonyTmie":"` + a.day(41) + `"`, "called ceremonyTime"},
		{"timeline.updated", `"ceremonyTime":"17:00"`, "ceremonyTime"},
		{"timeline.updated", `"ceremonyTime":"0001-01-01T00:00:00Z"`, "never set"},
		{"timeline.updated", `"ceremonyTime":"` + a.day(-325) + `"`, "in the past"},
		{"timeline.updated", `"endTime":"` + strings.Replace(a.day(40), "T14", "T02", 1) + `"`, "after the start"},
		{"timeline.updated", `"timeZone":"CEST"`, "time zone"},
		{"timeline.updated", `"supplierAdvice":"` + strings.Repeat("é", 201) + `"`, "the maximum is 200"},
		{"timeline.updated", `"cleared":["place"]`, "called venue"},
		{"timeline.updated", `"cleared":["room"],"room":"Loft"`, "both cleared and set"},
		{"timeline.updated", `"schedule":"17:00 Portraits"`, "must be a list"},
		{"timeline.updated", `"schedule":[{"start":"17:00","title":"Portraits"}]`, "schedule[0]"},
		{"timeline.updated", `"schedule":[{"time":"17:00","title":"Portraits","participants":["Tuva"]}]`, "does not work on this wedding"},
		{"guest_count.changed", `"count":70`, "has no guestCount"},
		{"guest_count.changed", `"guestCount":"some 70"`, "whole number"},
		{"capacity.changed", `"capacity":20,"room":"Cabin"`, "the wedding is in"},
		{"capacity.changed", `"capacity":20,"effectiveFrom":"` + a.day(41) + `"`, "applies from"},
		{"booking.cancelled", `"supplier":"tuva"`, "supplierId"},
	}
}

func TestAnUpdateThatCannotDoWhatItSaysIsRefused(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.engage("w1", "baker", "tuva")
	version, events, mails := a.get("weddings/w1").Version, len(a.published("w1")), a.mailCount()
	for _, u := range a.badUpdates() {
		if status, text := a.publishOn("w1", u.eventType, u.fields); status != http.StatusUnprocessableEntity || !strings.Contains(text, u.reason) {
			t.Errorf("%v: got %d %s", u, status, text)
		}
		if err := a.emitWithClaims(plannersClaim, "couple:updates:w1", u.eventType, u.fields); !strings.Contains(fmt.Sprint(err), "field_invalid") {
			t.Errorf("%v: over WebSocket, got %v", u, err)
		}
		a.wantError(u.reason, "POST /api/events", `{"channels":["news","couple:updates:w1"],"type":%q,"payload":{%s}}`, u.eventType, u.fields)
	}
	a.flush()
	if w := a.get("weddings/w1"); w.Version != version || len(a.published("w1")) != events || a.mailCount() != mails || len(a.events("news")) > 0 {
		t.Errorf("after refusals, there are %d mails, and the wedding is %s", a.mailCount(), w.text)
	}
}

func TestAWebhookThatCannotDoWhatItSaysNeedsThePlanner(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.engage("w1", "baker", "tuva")
	send := a.formSystem("couple:updates:w1")
	version, mails := a.get("weddings/w1").Version, a.mailCount()
	for _, u := range a.badUpdates() {
		a.Do(func() { send(u.eventType, u.fields) })
		a.wantNeedsYou("webhook:forms was not applied", u.reason)
		for _, p := range a.get("weddings/w1").Problems {
			a.call("DELETE /api/weddings/w1/conflicts/"+p.Fact, "")
		}
		a.wantNeedsYou("!was not applied")
		a.advanceTo(a.now().Add(time.Second))
	}
	a.flush()
	if w := a.get("weddings/w1"); w.Version != version || a.mailCount() != mails || strings.Contains(fmt.Sprint(a.published("w1")), `"type":"wedding.date_changed"`) {
		t.Errorf("there are %d mails, and the wedding is %s, after %v", a.mailCount(), w.text, a.published("w1"))
	}
	a.Do(func() { send("event.details", `"guestCount":70,"timeZone":"CEST"`) })
	a.wantNeedsYou("CEST")
	a.call("PATCH /api/weddings/w1", `{"timeZone":"Europe/Oslo"}`)
	a.wantNeedsYou("!CEST")
	if w := a.get("weddings/w1"); *w.GuestCount != 70 {
		t.Errorf("the readable value is lost: %s", w.text)
	}
}

func TestAnUpdateDoesWhatItSays(t *testing.T) {
	t.Parallel()
	a := openAgency(t)
	a.call("PUT /api/event-types/booking.confirme", `{"title":"A type of our own"}`)
	day := a.day(40)[:10]
	for i, tt := range []struct {
		before, eventType, fields string // before is a PATCH
		want                      string // separated by |; ! means absent
	}{
		{``, "timeline.updated", `"venue":"Quay","location":{"lat":59.9},"status":"draft"`, `"place":"Quay"`},
		{``, "booking.confirme", `"location":"Quay"`, `"place":"Boathouse"`},
		{``, "timeline.updated", `"weddingDate":"` + a.day(47)[:10] + `"`, `"start":"` + a.day(47)},
		{``, "wedding.date_changed", `"weddingDate":"` + a.day(47)[:10] + `"`, `"start":"` + a.day(47)},
		{``, "event.details", `"ceremonyTime":"` + day + `","guestCount":9`, `"start":"` + a.day(40) + `|"guestCount":9`},
		{``, "wedding.date_changed", `"cleared":["ceremonyTime"]`, `"postponed":true`},
		{`"status":"cancelled"`, "wedding.date_changed", `"ceremonyTime":"` + a.day(47) + `"`, `"status":"planned"`},
		{`"status":"cancelled"`, "wedding.date_changed", `"ceremonyTime":"` + a.day(40) + `","status":"planned"`, `"status":"planned"`},
		{`"room":"Deck","address":"1 Quay","capacity":90`, "timeline.updated", `"venue":"Boat house"`, `"room":"Deck"|1 Quay|"capacity":90`},
		{`"room":"Deck","address":"1 Quay","capacity":90`, "timeline.updated", `"venue":"Barn"`, `!"room":"Deck"|!"address":"1|!"capacity":90`},
		{`"room":"Deck"`, "capacity.changed", `"capacity":20,"room":"deck","effectiveFrom":"` + day + `"`, `"capacity":20`},
		{`"items":{"cake":{"title":"Cake","time":"21:00"}}`, "event.details", `"schedule":[],"guestCount":9`, `"title":"Cake"`},
		{`"end":"` + day + `T22:00:00Z"`, "booking.updated", `"supplierId":"band","endTime":"` + day + `T18:00:00Z"`, `"end":"` + day + `T22`},
		{
			`"setupTime":"` + day + `T09:00:00Z"`, "wedding.date_changed", `"ceremonyTime":"` + a.day(200)[:10] + `T14:00:00+01:00"`,
			a.day(200)[:10] + `T09:00:00+01:00`,
		},
	} {
		id := fmt.Sprint("w", i)
		a.book(id)
		if tt.before != "" {
			a.call("PATCH /api/weddings/"+id, "{%s}", tt.before)
		}
		a.emit("couple:updates:"+id, tt.eventType, 0, "%s", tt.fields)
		got := a.get("weddings/" + id).text
		for text := range strings.SplitSeq(tt.want+`|!"problems"`, "|") {
			if absent, ok := strings.CutPrefix(text, "!"); strings.Contains(got, absent) == ok {
				t.Errorf("%s %s: %s fails for %s", tt.eventType, tt.fields, text, got)
			}
		}
	}
	a.emit("shops:7", "timeline.updated", 0, `"location":"It names no wedding"`)
}

func TestUpdatesThatDependOnTheWeddingsState(t *testing.T) {
	t.Parallel()
	a := openAgency(t)
	a.book("w1")
	a.book("w2")
	a.wantError("another couple", "POST /api/channels/couple:updates:w1/publish", `{"type":"wedding.cancelled","payload":{"coupleId":"w2"}}`)

	a.call("PATCH /api/weddings/w1", `{"guestCount":50,"status":"cancelled"}`)
	a.wantError("to plan it again", "POST /api/channels/couple:updates:w1/publish", `{"type":"wedding.date_changed","payload":{"ceremonyTime":%q}}`, a.day(40))
	for _, fields := range []string{`"status":"planned"`, `"ceremonyTime":"` + a.day(47) + `"`} {
		a.wantError("to plan it again", "POST /api/channels/couple:updates:w1/publish", `{"type":"timeline.updated","payload":{%s}}`, fields)
	}
	a.wantTexts("a mistyped supplier", a.emit("couple:updates:w2", "booking.cancelled", 0, `"supplierId":"cakes"`).text, "check the ID")
	a.wantTexts("a known supplier", a.emit("couple:updates:w2", "booking.cancelled", 0, `"supplierId":"cake"`).text, "!warnings")
	a.wantTexts("a mistyped wedding", a.emit("couple:updates:w22", "wedding.cancelled", 0, "").text, "check the ID")
	if r := a.emit("couple:updates:w1", "guest_count.changed", 5*time.Minute, `"guestCount":8`); !strings.Contains(r.text, "newer than occurredAt: guest count") {
		t.Errorf("the response to a late update is %s", r.text)
	}

	a.call("DELETE /api/weddings/w2", "")
	a.wantError("has been deleted", "POST /api/channels/couple:updates:w2/publish", `{"type":"guest_count.changed","payload":{"guestCount":8}}`)
	a.book("w2")
	a.emit("couple:updates:w3", "guest_count.changed", 0, `"guestCount":8`)
}

func TestForwardedEventBringsNoDeletedWeddingBack(t *testing.T) {
	t.Parallel()
	a := openAgency(t)
	a.call("PUT /api/integrations/wall", `{"vendor":"supplier-dashboards","everybody":true,"settings":{"channel":"office:wall"}}`)
	a.call("POST /api/mappings", `{"pattern":"couple:updates:*","targets":[{"integration":"wall"}]}`)
	a.call("POST /api/integrations/wall/pause", `{"reason":"repainting"}`)
	const update = `"weddingId":"w1","coupleName":"Ilse & Wim"`
	a.emit("couple:updates:w1", "timeline.updated", 0, update)
	a.call("DELETE /api/weddings/w1", "")
	a.call("POST /api/integrations/wall/resume", "")
	a.flush()
	if forwarded := a.events("office:wall"); len(forwarded) != 1 {
		t.Fatalf("%d events were forwarded, want 1", len(forwarded))
	}
	a.wantRefusal(http.StatusNotFound, "no wedding", "GET /api/weddings/w1", "")

	a.emit("couple:updates:w1", "timeline.updated", 0, update)
	a.wantTexts("the wedding after a new event", a.get("weddings/w1").text, "Ilse")
}

func TestOnlyAPlannerMovesAWeddingIntoThePast(t *testing.T) {
	t.Parallel()
	a := openAgency(t)
	a.book("w1")
	a.wantError("in the past", "PATCH /api/weddings/w1", `{"start":%q}`, a.day(-325))
	couple := a.withKey("weddings:write weddings:read", `,"owner":{"coupleId":"w1"}`)
	couple.wantError("only the planner", "PATCH /api/weddings/w1", `{"start":%q,"past":true}`, a.day(-325))
	a.call("PATCH /api/weddings/w1", `{"status":"postponed"}`)
	a.wantError("in the past", "PATCH /api/weddings/w1", `{"start":%q}`, a.day(-325))
	if w := a.call("PATCH /api/weddings/w1", `{"start":%q,"past":true}`, a.day(-325)); w.Start != a.day(-325) {
		t.Errorf("the confirmed move gave %s", w.text)
	}

	a.call("PATCH /api/weddings/old1", `{"couple":"Ida & Bo","start":%q}`, a.day(-300))
	a.emit("couple:updates:old2", "timeline.updated", 0, `"ceremonyTime":%q`, a.day(-300))
	a.emit("couple:updates:old2", "wedding.date_changed", 0, `"ceremonyTime":%q`, a.day(-301))
	if w := a.get("weddings/old2"); w.Start != a.day(-301) {
		t.Errorf("last year's wedding is %s", w.text)
	}
}

func TestANewWeddingTakesItsPlannersTimeZone(t *testing.T) {
	t.Parallel()
	a := openAgency(t)
	a.book("before1")
	a.call("PATCH /api/settings", `{"timeZone":"Europe/Oslo"}`)
	a.call("PATCH /api/agencies/rose", `{"name":"Rose","timeZone":"Asia/Tokyo"}`)
	a.call("PUT /api/weddings/agency1/agency", `{"agency":"rose"}`)
	a.book("agency1")
	a.book("event1")
	a.call("PATCH /api/weddings/patch1", `{"start":%q}`, a.day(40))
	a.call("PATCH /api/weddings/stated1", `{"start":%q,"timeZone":"Europe/Lisbon"}`, a.day(40))
	a.call("PATCH /api/weddings/abroad1", `{"start":"%sT15:00:00-04:00"}`, a.day(40)[:10])
	a.call("PATCH /api/weddings/before1", `{"guestCount":9}`)
	a.book("late1")
	a.emit("couple:updates:late1", "event.details", 2*time.Hour, `"timeZone":"Europe/Rome"`)
	for id, want := range map[string]string{
		"agency1": "Asia/Tokyo", "event1": "Europe/Oslo", "patch1": "Europe/Oslo", "stated1": "Europe/Lisbon", "late1": "Europe/Rome",
		"abroad1": "", "before1": "",
	} {
		if w := a.get("weddings/" + id); w.TimeZone != want || len(w.Conflicts) > 0 {
			t.Errorf("want %q, got %s", want, w.text)
		}
	}
}
