package node_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// dashboard follows a supplier's channel.
type dashboard struct {
	agency
	channel string
	read    int
}

func (a agency) dashboardOf(supplier string) *dashboard {
	return &dashboard{agency: a, channel: "supplier:dashboard:" + supplier}
}

// wantNext checks the types of the events since the last call, and the texts in their payloads.
func (d *dashboard) wantNext(types string, texts ...string) {
	d.t.Helper()
	d.advanceTo(d.now().Add(time.Minute))
	var got []string
	var payloads strings.Builder
	for _, ev := range d.events(d.channel)[d.read:] {
		got = append(got, ev.Type)
		payloads.Write(ev.Payload)
	}
	d.read += len(got)
	if strings.Join(got, " ") != types {
		d.t.Errorf("%s has got %v, want [%s]: %s", d.channel, got, types, &payloads)
	}
	d.wantTexts(d.channel, payloads.String(), texts...)
}

// guestCounts returns the guest counts that a system has accepted since the last call.
func (l *ledger) guestCounts() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	var counts []any
	for _, data := range l.accepted {
		if count := data["guestCount"]; count != nil {
			counts = append(counts, count)
		}
	}
	l.accepted = nil
	return fmt.Sprint(counts)
}

func (a agency) wantGuestCounts(l *ledger, want string) {
	a.t.Helper()
	a.advanceTo(a.now().Add(time.Minute))
	if got := l.guestCounts(); got != want {
		a.t.Errorf("the system has got the guest counts %s, want %s", got, want)
	}
}

const introductionTypes = "timeline.updated guest_count.changed"

// openWithDashboard returns a studio whose supplier pia has a mailbox and a system, and has been introduced to w1.
func openWithDashboard(t *testing.T) (agency, *dashboard, *ledger) {
	t.Helper()
	a := openStudio(t)
	pia, crm := a.dashboardOf("pia"), a.ledger("crm", "supplier:dashboard:pia")
	crm.setOpen()
	a.engage("w1", "photos", "pia")
	pia.wantNext(introductionTypes, "Noor", "Boathouse", "Deck", `"guestCount":64`, "!previous")
	a.wantGuestCounts(crm, "[64]")
	return a, pia, crm
}

func TestAChannelGetsEachChangeOnce(t *testing.T) {
	t.Parallel()
	a, pia, crm := openWithDashboard(t)
	backend := a.ledger("backend", "supplier:dashboard:*")
	backend.setOpen()
	backend.ignoreRepeats()
	crm.ignoreRepeats()
	a.call("PATCH /api/weddings/w1", `{"guestCount":65}`)
	pia.wantNext("guest_count.changed", "65")
	a.emit("couple:updates:w1", "guest_count.changed", 0, `"guestCount":66,"notes":"Aunt Vi comes","budget":9000`)
	pia.wantNext("guest_count.changed", `"guestCount":66`, `"previousGuestCount":65`, "Aunt Vi comes", "!budget")
	a.crash()
	pia.wantNext("")
	a.wantGuestCounts(crm, "[65 66]")
	a.wantGuestCounts(backend, "[65 66]")
	a.wantMailCount(3)

	a.emit("couple:updates:w1", "wedding.date_changed", 0, `"ceremonyTime":%q`, a.day(47))
	pia.wantNext("wedding.date_changed", a.day(47)[:10], "endTime")
	a.emit("couple:updates:w1", "timeline.updated", 0, `"venue":"Pier 4","schedule":["17:00 Portraits"]`)
	pia.wantNext("timeline.updated", "Pier 4", `"cleared":["room"]`, "Portraits")
	a.call("PATCH /api/weddings/w1", `{"start":%q,"place":"Barn"}`, a.day(50))
	pia.wantNext("wedding.date_changed", "Barn")
	a.emit("couple:updates:w1", "wedding.cancelled", 0, "")
	pia.wantNext("wedding.cancelled")
	a.emit("couple:updates:w1", "guest_count.changed", 0, `"guestCount":20`)
	pia.wantNext("")
	a.emit("couple:updates:w1", "wedding.date_changed", 0, `"ceremonyTime":%q`, a.day(60))
	pia.wantNext("guest_count.changed wedding.date_changed", `"guestCount":20`, a.day(60)[:10])
}

func TestAChannelGetsNoUpdateThatItDoesNotNeed(t *testing.T) {
	t.Parallel()
	a, pia, crm := openWithDashboard(t)
	a.engage("w1", "cake", "tuva")
	publish := func(channel string, guests int) {
		a.call("POST /api/channels/"+channel+"/publish", `{"type":"guest_count.changed","payload":{"coupleId":"w1","guestCount":%d}}`, guests)
		a.advanceTo(a.now().Add(time.Millisecond))
	}
	const tuva = "supplier:dashboard:tuva"
	publish(tuva, 70)
	publish(pia.channel, 70)
	pia.wantNext("guest_count.changed")
	publish(tuva, 71)
	publish(tuva, 70)
	pia.wantNext("")
	publish(tuva, 72)
	a.call("PATCH /api/weddings/w1", `{"guestCount":73}`)
	pia.wantNext("guest_count.changed", `"guestCount":73`)
	a.call("POST /api/events", `{"channels":["couple:updates:w1",%q],"type":"guest_count.changed","payload":{"coupleId":"w1","guestCount":69}}`, pia.channel)
	pia.wantNext("guest_count.changed", `"guestCount":69`, "!previous")
	a.wantGuestCounts(crm, "[70 73 69]")

	a.emit("couple:updates:w1", "booking.confirmed", 0, `"supplierId":"dj","bookingId":"b7"`)
	a.emit("couple:updates:w1", "booking.cancelled", 0, `"supplierId":"dj","bookingId":"b7"`)
	pia.wantNext("")
	a.dashboardOf("dj").wantNext(introductionTypes+" booking.cancelled", "b7")

	quiet := a.dashboardOf("quiet")
	a.call("PUT /api/weddings/w1/participants/quiet?notify=false", `{}`)
	publish("couple:updates:w1", 74)
	quiet.wantNext("")
	a.call("PUT /api/weddings/w1/participants/quiet?notify=true", `{}`)
	quiet.wantNext(introductionTypes, `"guestCount":74`)
	a.call("DELETE /api/weddings/w1/participants/quiet?notify=false", "")
	quiet.wantNext("")
}

func TestAChannelEndsOnTheCurrentValueAfterAnOldEvent(t *testing.T) {
	t.Parallel()
	a, pia, _ := openWithDashboard(t)
	a.call("POST /api/channels/"+pia.channel+"/publish", `{"type":"guest_count.changed","occurredAt":%q,"payload":{"coupleId":"w1","guestCount":50}}`,
		a.now().Add(-time.Hour).Format(time.RFC3339))
	pia.wantNext("guest_count.changed guest_count.changed", `"guestCount":64`, `"previousGuestCount":50`)
}

func TestAChannelGetsTheRemoval(t *testing.T) {
	t.Parallel()
	a, pia, _ := openWithDashboard(t)
	a.call("DELETE /api/weddings/w1/participants/photos", "")
	a.emit("couple:updates:w1", "guest_count.changed", 0, `"guestCount":66`)
	pia.wantNext("booking.cancelled", `"w1"`)
	a.engage("w1", "photos", "pia")
	pia.wantNext(introductionTypes, `"guestCount":66`)

	a.step("PATCH w2", `{"couple":"Noor & Sam","start":%q}`, a.day(40))
	a.engage("w2", "photos", "pia")
	pia.wantNext("timeline.updated", `"w2"`)
	a.step("POST w1/merge", `{"duplicate":"w2"}`)
	pia.wantNext("booking.cancelled", `"w2"`)
	a.step("DELETE w1", "")
	pia.wantNext("booking.cancelled", `"w1"`)
}

func TestPreviewsCountUpdates(t *testing.T) {
	t.Parallel()
	a, _, _ := openWithDashboard(t)
	a.ledger("backend", "supplier:dashboard:*")
	a.emit("couple:updates:w1", "guest_count.changed", 0, `"guestCount":66`)
	preview := func(id, pattern string) string {
		return a.call("POST /api/mappings/preview", `{"mapping":{"id":%q,"pattern":%q,"types":["invoice.paid"],"targets":[{"integration":%[1]q}]}}`, id, pattern).text
	}
	a.wantTexts("the supplier's mapping", preview("crm", "supplier:dashboard:pia"), `"fewer":1`)
	a.wantTexts("the product's mapping", preview("backend", "supplier:dashboard:*"), `"fewer":1`)

	const change = `{"channel":"couple:updates:w1","type":"guest_count.changed","payload":{"guestCount":%d}}`
	a.wantTexts("a change", a.call("POST /api/integrations/crm/preview", change, 130).text, `"sends":true`, "supplier:dashboard:pia", "130")
	a.wantTexts("no change", a.call("POST /api/integrations/crm/preview", change, 66).text, "no_mapping")
	a.wantTexts("the product's system", a.call("POST /api/integrations/backend/preview", change, 130).text, `"sends":true`)
}

func TestABackfillRepeatsTheChangesThatWerePassedOn(t *testing.T) {
	t.Parallel()
	a, _, crm := openWithDashboard(t)
	began := a.now().Add(-time.Hour)
	backfill := func(since, until time.Time) (part struct{ Sent int }) {
		text := a.call("POST /api/integrations/crm/backfill", `{"since":%q,"until":%q}`, since.Format(time.RFC3339), until.Format(time.RFC3339)).text
		a.must(json.Unmarshal([]byte(text), &part))
		return part
	}
	a.call("PATCH /api/weddings/w1", `{"guestCount":110}`)
	a.emit("couple:updates:w1", "guest_count.changed", 0, `"guestCount":120`)
	a.wantGuestCounts(crm, "[110 120]")
	backfill(began, a.now())
	a.wantGuestCounts(crm, "[110 120]")

	left := a.now()
	a.step("DELETE w1/participants/photos", "")
	returned := a.now()
	a.engage("w1", "photos", "pia")
	if part := backfill(left, returned); part.Sent != 0 {
		t.Errorf("the backfill of a removal that no longer holds: %+v", part)
	}
}

func TestAFilterLimitsASystemButNotTheChannel(t *testing.T) {
	t.Parallel()
	a, pia, crm := openWithDashboard(t)
	a.call("PUT /api/mappings/crm", `{"pattern":%q,"types":[%q],"targets":[{"integration":"crm"}]}`, pia.channel, event.TypeTimelineUpdated)
	a.emit("couple:updates:w1", "guest_count.changed", 0, `"guestCount":66`)
	pia.wantNext("guest_count.changed")
	a.wantGuestCounts(crm, "[]")
}

func TestAChannelGetsEachChangeOfTheRunSheetOnce(t *testing.T) {
	t.Parallel()
	a, pia, _ := openWithDashboard(t)
	a.step("PUT w1/schedule/portraits", `{"title":"Portraits","after":"ceremony","offset":30}`)
	pia.wantNext("timeline.updated", "Portraits")
	a.step("PATCH w1", `{"start":%q}`, strings.Replace(a.day(40), "T14", "T15", 1))
	pia.wantNext("timeline.updated", "Portraits")
	a.emit("couple:updates:w1", "timeline.updated", 0, `"ceremonyTime":%q`, strings.Replace(a.day(40), "T14", "T16", 1))
	pia.wantNext("timeline.updated", "Portraits", "T16")
	a.call("PATCH /api/weddings/w1", `{"guestCount":65}`)
	pia.wantNext("guest_count.changed")
	a.engage("w1", "band", "dj")
	pia.wantNext("")
	a.dashboardOf("dj").wantNext(introductionTypes, "Portraits")
}
