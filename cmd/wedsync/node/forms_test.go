package node_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/service/deliveries"
)

// openCrew returns a studio whose wedding w1 has a caterer with two roles and a florist. It had a band, which was removed, and a DJ,
// whose booking is cancelled. Forms on form:all:* go to all participants.
func openCrew(t *testing.T) agency {
	t.Helper()
	a := openStudio(t)
	a.call("PUT /api/weddings/w1/participants/cook", `{"role":"Caterer","email":"cook@crew.test"}`)
	a.call("PUT /api/weddings/w1/participants/bar", `{"role":"Wine bar","owner":{"supplierId":"cook"}}`)
	for _, id := range []string{"florist", "band", "dj"} {
		a.call("PUT /api/weddings/w1/participants/"+id, `{"role":%q}`, id)
	}
	a.call("DELETE /api/weddings/w1/participants/band", "")
	a.stateBooking("dj", "cancelled", "")
	a.call("PUT /api/mappings/all", `{"pattern":"form:all:*","targets":[{"participants":true}]}`)
	return a
}

// submit publishes an event, and returns the sorted results of its deliveries to an integration.
func (a agency) submit(integration, channel, eventType, fields string) string {
	a.t.Helper()
	id := fmt.Sprint("e", time.Now().UnixNano())
	a.call("POST /api/channels/"+channel+"/publish", `{"id":%q,"type":%q,"payload":{%s}}`, id, eventType, fields)
	a.flush()
	var s deliveries.Settlement
	a.must(json.Unmarshal([]byte(a.get("events/"+id+"?wait=30s").text), &s))
	var results []string
	for _, d := range s.Deliveries {
		if d.Integration == integration {
			results = append(results, strings.TrimSpace(fmt.Sprint(d.Outcome, " ", d.Reason)))
		}
	}
	slices.Sort(results)
	return strings.Join(results, ", ")
}

// forwarded returns the events that the target for the participants has published on a supplier's dashboard.
func (a agency) forwarded(supplier string) []*event.Event {
	a.t.Helper()
	return slices.DeleteFunc(a.events("supplier:dashboard:"+supplier), func(ev *event.Event) bool {
		return ev.Source != event.IntegrationSource+event.ParticipantsID
	})
}

// dashboardsWith lists a supplier once for each forwarded event with a text.
func (a agency) dashboardsWith(text string) string {
	a.t.Helper()
	var all []string
	for _, supplier := range []string{"cook", "florist", "band", "dj", "baker"} {
		for _, ev := range a.forwarded(supplier) {
			if strings.Contains(string(ev.Payload), text) {
				all = append(all, supplier)
			}
		}
	}
	return strings.Join(all, " ")
}

func TestAFormReachesThoseWhoWorkOnItsWedding(t *testing.T) {
	t.Parallel()
	a := openCrew(t)
	a.call("PATCH /api/weddings/w2", `{"couple":"Ida & Max"}`)
	a.call("PUT /api/mappings/food", `{"pattern":"form:food:*","targets":[{"participants":true,"roles":["caterer","wine-bar","baker","band"]}]}`)
	a.call("PUT /api/mappings/shared", `{"pattern":"supplier:dashboard:*","types":["offer.shared"],"targets":[{"participants":true}]}`)
	const form = "form.submitted"
	for i, tt := range []struct{ channel, eventType, fields, results, dashboards string }{
		{"form:all:1", form, `"coupleId":"w1","guestCount":2`, "delivered", "cook florist"},
		{"form:all:1", form, `"coupleId":"w1","supplierId":"florist"`, "delivered", "florist"},
		{"form:all:1", form, `"coupleId":"w1","supplierId":"baker"`, "skipped no_participant", ""},
		{"form:all:1", form, `"coupleId":"w2"`, "skipped no_participant", ""},
		{"form:all:1", form, `"coupleId":"unknown"`, "skipped no_wedding", ""},
		{"form:all:1", form, `"name":"Kim"`, "skipped no_wedding", ""},
		{"form:food:1", form, `"weddingId":"w1"`, "delivered, delivered, skipped no_participant, skipped no_participant", "cook"},
		{"supplier:dashboard:cook", "offer.shared", `"coupleId":"w1"`, "delivered", "florist"},
		{"form:all:1", "timeline.updated", `"coupleId":"w1"`, "delivered", "cook florist"},
		{"form:all:1", "guest_count.changed", `"coupleId":"w1","guestCount":64`, "skipped sent_as_update", ""},
	} {
		note := fmt.Sprintf("Fish & chips %d.", i)
		results := a.submit(event.ParticipantsID, tt.channel, tt.eventType, fmt.Sprintf(`%s,"notes":%q`, tt.fields, note))
		if got := a.dashboardsWith(fmt.Sprintf("chips %d.", i)); results != tt.results || got != tt.dashboards {
			t.Errorf("%s on %s with %s is %q and reaches %q; want %q and %q", tt.eventType, tt.channel, tt.fields, results, got, tt.results, tt.dashboards)
		}
	}
	a.wantTexts("the caterer's mail", a.awaitMail("cook@crew.test", "chips 0."), "Noor")
	a.wantTexts("the wedding", a.get("weddings/w1").text, `"guestCount":64`)
	a.wantTexts("the participants", a.get("weddings/w1/participants").text, "!baker", "!band")
}

func TestOnlyGuestsAndThoseWhoBelongToAWeddingReachItsParticipants(t *testing.T) {
	t.Parallel()
	a := openCrew(t)
	for name, tt := range map[string]struct{ claims, want string }{
		"a guest":        {"", "cook florist"},
		"the couple":     {ownersClaim("coupleId", "w1"), "cook florist"},
		"another couple": {ownersClaim("coupleId", "w2"), ""},
		"the band":       {ownersClaim("supplierId", "band"), ""},
	} {
		a.must(a.emitWithClaims(tt.claims, "form:all:1", "form.submitted", `"coupleId":"w1","guestCount":2,"from":"`+name+`"`))
		a.flush()
		if got := a.dashboardsWith(name); got != tt.want {
			t.Errorf("the form of %s reaches %q, want %q", name, got, tt.want)
		}
	}
	a.wantTexts("the wedding", a.get("weddings/w1").text, `"guestCount":64`)
}

func TestAForwardedEventStatesNoFactsAndKeepsItsClass(t *testing.T) {
	t.Parallel()
	a := openCrew(t)
	a.call("PUT /api/event-types/hall.chosen", `{"statesFacts":true}`)
	a.call("PUT /api/mappings/all", `{"pattern":"form:all:*","fields":{"room":"'Cellar'"},"targets":[{"participants":true}]}`)
	a.emit("form:all:1", "hall.chosen", 0, `"coupleId":"w1","venue":"Barn"`)
	if w := a.get("weddings/w1"); w.Place != "Barn" || w.Room != "" || a.dashboardsWith("Cellar") != "cook florist" {
		t.Errorf("the event has reached %q, and the wedding is %s", a.dashboardsWith("Cellar"), w.text)
	}

	_, err := a.Journal.Append(t.Context(), &event.Event{
		V: event.Version, ID: "imported", Channel: "form:all:1", Type: "form.submitted", Payload: []byte(`{"coupleId":"w1"}`),
		OccurredAt: a.now(), AcceptedAt: a.now(), Source: "api", Bulk: true, Heavy: true,
	})
	a.must(err)
	a.flush()
	if all := a.forwarded("florist"); len(all) != 2 || all[0].Bulk || !all[1].Bulk || !all[1].Heavy {
		t.Errorf("the florist has %+v, want a normal event, and then a heavy one that is bulk work", all)
	}
}

func TestAFormWeighsAsMuchAsItsWeddingHasParticipants(t *testing.T) {
	t.Parallel()
	a := openCrew(t)
	weight := func(id string) int {
		return a.Registry.Fanout(&event.Event{Channel: "form:all:1", Type: "form.submitted", Payload: []byte(`{"coupleId":"` + id + `"}`)})
	}
	if more := weight("w1") - weight("unknown"); more != 4 {
		t.Errorf("a form counts as %d further deliveries, want one for each of the four roles", more)
	}
}

func TestAFormIsPublishedOnceOnEachChannel(t *testing.T) {
	t.Parallel()
	a := openCrew(t)
	for range 2 {
		a.call("POST /api/events", `{"id":"f1","channels":["form:all:1","form:all:2"],"type":"form.submitted","payload":{"coupleId":"w1","menu":"fish"}}`)
	}
	accepted := a.now().Add(time.Millisecond) // another sender has chosen the same ID
	_, err := a.Journal.Append(t.Context(), &event.Event{
		V: event.Version, ID: "f1", Channel: "form:all:3", Type: "form.submitted", Payload: []byte(`{"coupleId":"w1","menu":"soup"}`),
		OccurredAt: accepted, AcceptedAt: accepted, Source: "api",
	})
	a.must(err)
	a.advanceTo(a.now().Add(time.Minute))
	a.call("PUT /api/weddings/w1/participants/baker", `{}`)
	a.call("POST /api/integrations/"+event.ParticipantsID+"/backfill", `{"since":"1h"}`)
	a.flush()
	for _, menu := range []string{"fish", "soup"} {
		if got := a.dashboardsWith(menu); got != "cook florist baker" {
			t.Errorf("after a backfill, the %s has reached %q, want each supplier once", menu, got)
		}
	}
}

func TestAFormThatIsAlsoPublishedOnADashboardArrivesThereOnce(t *testing.T) {
	t.Parallel()
	a := openCrew(t)
	a.call("POST /api/events", `{"channels":["form:all:1","supplier:dashboard:cook"],"type":"form.submitted","payload":{"coupleId":"w1","menu":"fish"}}`)
	a.flush()
	if got := a.dashboardsWith("fish"); got != "florist" {
		t.Errorf("the form was forwarded to %q, want only the florist", got)
	}
}

func TestAFormAfterACouplesWeddingsIsAboutTheLatest(t *testing.T) {
	t.Parallel()
	a := openCrew(t)
	for supplier, day := range map[string]int{"cook": -30, "florist": -10, "baker": -5} {
		a.planForCouple("with-"+supplier, day)
		a.call("PUT /api/weddings/with-"+supplier+"/participants/"+supplier+"?notify=false", `{}`)
	}
	a.call("PATCH /api/weddings/with-baker", `{"status":"cancelled"}`)
	a.emit("form:all:1", "form.submitted", 0, `"coupleId":"c1","feedback":"lovely"`)
	if got := a.dashboardsWith("lovely"); got != "florist" {
		t.Errorf("the feedback has reached %q, want the florist", got)
	}
}

func TestAFormFollowsTheBookingsJustBeforeIt(t *testing.T) {
	t.Parallel()
	a := openCrew(t)
	a.call("POST /api/events", `{"events":[
		{"channels":["supplier:dashboard:baker"],"type":"booking.confirmed","payload":{"coupleId":"w1"}},
		{"channels":["supplier:dashboard:florist"],"type":"booking.cancelled","payload":{"coupleId":"w1"}},
		{"channels":["form:all:1"],"type":"form.submitted","payload":{"coupleId":"w1","menu":"fish"}}]}`)
	a.flush()
	if got := a.dashboardsWith("fish"); got != "cook baker" {
		t.Errorf("the form has reached %q, want the cook and the baker", got)
	}
}

func TestPreviewsShowWhomAFormWouldReach(t *testing.T) {
	t.Parallel()
	a := openCrew(t)
	preview := func(fields string) string {
		return a.call("POST /api/integrations/"+event.ParticipantsID+"/preview", `{"channel":"form:all:1","type":"form.submitted","payload":{%s}}`, fields).text
	}
	a.wantTexts("the preview", preview(`"coupleId":"w1"`), `"sends":true`, `["supplier:dashboard:cook","supplier:dashboard:florist"]`)
	a.wantTexts("the preview without a wedding", preview(""), `"sends":false`, "no_wedding")

	a.emit("form:new:1", "form.submitted", 0, `"coupleId":"w1"`)
	compared := a.call("POST /api/mappings/preview", `{"mapping":{"id":"new","pattern":"form:new:*","targets":[{"participants":true,"roles":["florist","caterrer"]}]}}`)
	a.wantTexts("the comparison", compared.text, `"more":1`, `"skipped":1`, "no_participant", `the role \"caterrer\"`)
	if got := a.dashboardsWith("w1"); got != "" {
		t.Errorf("the previews have reached %q", got)
	}
}

func TestAnInvalidTargetForTheParticipantsIsRefused(t *testing.T) {
	t.Parallel()
	a := openAgency(t)
	for target, says := range map[string]string{
		`"participants":true,"integration":"archive"`:   "exactly one",
		`"roles":["caterer"]`:                           "participants: true",
		`"participants":true,"roles":[]`:                "roles",
		`"participants":true,"roles":[" "]`:             "a role must be",
		`"participants":true,"roles":["dj","dj"]`:       "listed twice",
		`"participants":true,"digest":{"window":"1h"}`:  "own mappings",
		`"participants":true,"recipients":["a@b.test"]`: "own mappings",
		`"integration":"` + event.ParticipantsID + `"`:  "participants: true",
	} {
		a.wantStatus(http.StatusUnprocessableEntity, says, "PUT /api/mappings/forms", `{"pattern":"form:*","targets":[{`+target+`}]}`)
	}
	for _, limit := range []string{`,"channels":["form:*"]`, `,"channels":["form:dj"],"owner":{"supplierId":"dj"}`} {
		limited := a.withKey("mappings:write", limit)
		limited.wantStatus(http.StatusUnprocessableEntity, "without an owner or channels", "POST /api/mappings", `{"pattern":"form:dj","targets":[{"participants":true}]}`)
	}
	path := "/api/integrations/" + event.ParticipantsID
	a.wantStatus(http.StatusUnprocessableEntity, "built in", "PUT "+path, `{"vendor":"supplier-dashboards","settings":{"channel":"news"}}`)
	a.wantStatus(http.StatusUnprocessableEntity, "built in", "POST "+path+"/pause", `{"reason":"check"}`)
	a.wantTexts("the integrations", a.get("integrations").text, "!"+event.ParticipantsID)
}

// ownSystem connects a supplier's system, which mappings send all events on the couples' channels, the forms' and her own.
func (a agency) ownSystem(supplier string) *ledger {
	a.t.Helper()
	l := a.ownedLedger(supplier, "unused", map[string]string{"supplierId": supplier})
	l.setOpen()
	for id, pattern := range map[string]string{"": "couple:updates:*", "-forms": "form:diet:*", "-own": "supplier:dashboard:" + supplier} {
		a.call("PUT /api/mappings/"+supplier+id, `{"pattern":%q,"targets":[{"integration":%q}]}`, pattern, supplier)
	}
	return l
}

func TestASuppliersIntegrationGetsOnlyHerWeddings(t *testing.T) {
	t.Parallel()
	a := openCrew(t)
	a.call("PATCH /api/weddings/w2", `{"couple":"Ida & Max"}`)
	for _, supplier := range []string{"florist", "band", "dj", "baker"} {
		a.ownSystem(supplier)
	}
	const form, sent, withheld = "form.submitted", "delivered", "skipped other_owner"
	for _, tt := range []struct{ supplier, channel, eventType, fields, want string }{
		{"florist", "form:diet:1", form, `"coupleId":"w1"`, sent},
		{"florist", "form:diet:1", form, `"coupleId":"w2"`, withheld},
		{"florist", "form:diet:1", form, `"coupleId":"unknown"`, withheld},
		{"florist", "form:diet:1", form, `"name":"about no wedding"`, sent},
		{"florist", "couple:updates:w2", "guest_count.changed", `"guestCount":9`, withheld},
		{"band", "form:diet:1", form, `"coupleId":"w1"`, withheld},
		{"dj", "couple:updates:w1", "note.added", "", withheld},
		{"baker", "supplier:dashboard:baker", "enquiry.sent", `"coupleId":"w1"`, sent},
		{"baker", "form:diet:1", "enquiry.sent", `"coupleId":"w1","supplierId":"baker"`, sent},
		{"baker", "couple:updates:w1", "note.added", "", withheld}, // an enquiry has booked nobody
		{"baker", "couple:updates:w1", "booking.confirmed", `"supplierId":"baker","bookingId":"b1"`, sent},
		{"baker", "couple:updates:w1", "note.added", "", sent},
		{"baker", "couple:updates:w1", "booking.cancelled", `"bookingId":"b1"`, sent + ", skipped unaffected"}, // it also gets her own channel
		{"baker", "couple:updates:w1", "note.added", "", withheld},
	} {
		if got := a.submit(tt.supplier, tt.channel, tt.eventType, tt.fields); got != tt.want {
			t.Errorf("%s on %s with {%s} is %q for the %s, want %q", tt.eventType, tt.channel, tt.fields, got, tt.supplier, tt.want)
		}
	}
	backfill := a.call("POST /api/integrations/band/backfill", `{"since":%q,"dryRun":true}`, a.now().Add(-time.Minute).Format(time.RFC3339))
	a.wantTexts("the band's backfill", backfill.text, "!couple:updates:w2", `!"type":"note.added"`)
}

func TestASupplierGetsTheChangeBeforeHerBookingAndHerRemoval(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	system := a.ownSystem("baker")
	a.call("POST /api/events", `{"events":[
		{"channels":["couple:updates:w1"],"type":"guest_count.changed","payload":{"guestCount":77,"receipt":"private"}},
		{"channels":["couple:updates:w1"],"type":"booking.confirmed","payload":{"supplierId":"baker"}},
		{"channels":["couple:updates:w1"],"type":"note.added","payload":{"receipt":"welcome"}}]}`)
	a.advanceTo(a.now().Add(time.Minute))
	a.wantTexts("her system", system.entries(), "77/", "welcome", "!private")

	before := len(strings.Fields(system.entries()))
	a.call("DELETE /api/weddings/w1/participants/baker", "")
	a.advanceTo(a.now().Add(time.Minute))
	a.emit("couple:updates:w1", "guest_count.changed", 0, `"guestCount":78`)
	if since := strings.Fields(system.entries())[before:]; len(since) != 1 || strings.HasPrefix(since[0], "78/") {
		t.Errorf("since her removal, her system has received %q, want only that removal", since)
	}
}

func TestABroadcastDoesNotOvertakeABookingOnItsChannel(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	system := a.ownSystem("baker")
	a.call("POST /api/events", `{"events":[
		{"channels":["couple:updates:w1"],"type":"booking.confirmed","payload":{"supplierId":"baker"}},
		{"channels":["desk:notes","couple:updates:w1"],"type":"note.added","payload":{"coupleId":"w1","receipt":"welcome"}}]}`)
	a.advanceTo(a.now().Add(time.Minute))
	a.wantTexts("her system", system.entries(), "welcome")
}

func TestAnUnreadableWeddingHoldsUpNoOtherForm(t *testing.T) {
	t.Parallel()
	a := openCrew(t)
	a.ownSystem("florist")
	a.ownSystem("baker")
	a.call("PATCH /api/weddings/w2", `{"couple":"Ida & Max"}`)
	a.call("PUT /api/weddings/w2/participants/florist?notify=false", `{}`)
	stored, err := a.Journal.Weddings().Get(t.Context(), "w2")
	a.must(err)
	damaged, err := a.Journal.Weddings().Save(t.Context(), "w2", []byte("{"), stored.Revision)
	a.must(err)

	got := []string{
		a.submit("florist", "form:diet:1", "form.submitted", `"coupleId":"w2"`),
		a.submit("baker", "form:diet:1", "form.submitted", `"coupleId":"w2"`),
		a.submit(event.ParticipantsID, "form:all:1", "form.submitted", `"coupleId":"w2","menu":"soup"`),
		a.submit(event.ParticipantsID, "form:all:1", "form.submitted", `"coupleId":"w1"`),
	}
	if want := []string{"delivered", "skipped other_owner", "dead encode_failed", "delivered"}; !slices.Equal(got, want) {
		t.Errorf("the results are %q, want %q", got, want)
	}

	_, err = a.Journal.Weddings().Save(t.Context(), "w2", stored.Data, damaged)
	a.must(err)
	a.call("POST /api/dead-letters/replay", `{"integration":%q}`, event.ParticipantsID)
	a.flush()
	if got := a.dashboardsWith("soup"); got != "florist" {
		t.Errorf("the replay has reached %q, want the florist", got)
	}
}

func TestAForwardedEnquiryBooksNobody(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.call("PUT /api/integrations/dashboards", `{"vendor":"supplier-dashboards","settings":{"channel":"supplier:dashboard:{supplierId}"}}`)
	a.call("PUT /api/mappings/enquiries", `{"pattern":"form:enquiry:*","targets":[{"integration":"dashboards"}]}`)
	system := a.ownSystem("dj")
	const fields = `"coupleId":"w1","supplierId":"dj","venue":"Barn","receipt":"enquiry"`
	a.must(a.emitWithClaims(ownersClaim("coupleId", "w1"), "form:enquiry:1", "form.submitted", fields))
	a.emit("form:enquiry:1", "form.submitted", 0, fields)
	preview := a.call("POST /api/integrations/dashboards/preview", `{"channel":"form:enquiry:1","type":"form.submitted","payload":{%s}}`, fields)
	a.wantTexts("the preview", preview.text, `"sends":true`, `"channels":["supplier:dashboard:dj"]`)
	a.call("PATCH /api/weddings/w1", `{"guestCount":70}`)
	a.advanceTo(a.now().Add(time.Minute))
	a.wantTexts("the participants", a.get("weddings/w1/participants").text, "!dj")
	if got := system.receipts(); got != "enquiry enquiry" {
		t.Errorf("the DJ has received %q, want only the two enquiries", got)
	}
}
