package node_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// Twilio's codes for a failure that is worth a retry, and for one that is final.
const (
	carrierBusy    = "20503"
	carrierBlocked = "30005"
)

// resultRecords returns the first record of each result of the messages to a wedding's participants.
func (o *office) resultRecords() (all []*event.DeliveryRecord) {
	o.t.Helper()
	entries, err := o.Journal.Records(o.t.Context(), 0, 1000, 0)
	o.must(err)
	seen := map[string]bool{}
	for _, e := range entries {
		for _, one := range e.Record.Each() {
			r := one.Delivery
			if r == nil || r.Result == nil || seen[r.MessageID()] {
				continue
			}
			seen[r.MessageID()] = true
			if r.WeddingID != "" && !strings.HasPrefix(r.Channel, event.PlannerChannel) {
				all = append(all, r)
			}
		}
	}
	return all
}

// wantOutcomes checks the results of the one delivery that has had a late failure, in the order of its replays.
func (o *office) wantOutcomes(want ...event.Outcome) {
	o.t.Helper()
	all := o.resultRecords()
	at := slices.IndexFunc(all, func(r *event.DeliveryRecord) bool { return r.LateFailure == 1 })
	if at < 0 || all[at].News == nil && strings.HasPrefix(all[at].Channel, event.RemindersChannel) {
		o.t.Fatal("no late failure of news is recorded")
	}
	id := all[at].ID
	slices.SortFunc(all, func(a, b *event.DeliveryRecord) int { return a.Replay - b.Replay })
	var got []event.Outcome
	for _, r := range all {
		if r.ID == id {
			got = append(got, r.Result.Outcome)
		}
	}
	if !slices.Equal(got, want) {
		o.t.Errorf("the results are %v, want %v", got, want)
	}
}

func (o *office) wantSkipped(reason string, want int) {
	o.t.Helper()
	o.advanceTo(o.now().Add(time.Minute))
	others := func(r *event.DeliveryRecord) bool { return r.Result.Reason != reason || r.WeddingID == "" }
	if got := len(slices.DeleteFunc(o.resultRecords(), others)); got != want {
		o.t.Fatalf("%d results have the reason %s, want %d", got, reason, want)
	}
}

// replayOnly replays the only dead letter, which must have a kind.
func (a agency) replayOnly(kind string) {
	a.t.Helper()
	letters, err := a.Journal.DeadLetters(a.t.Context(), journal.DeadQuery{Limit: 10})
	a.must(err)
	if len(letters) != 1 || letters[0].Letter.Delivery.Kind != kind {
		a.t.Fatalf("want one dead %s: %s", kind, a.get("dead-letters").text)
	}
	_, err = a.System.Replay(a.t.Context(), letters[0].Seq)
	a.must(err)
	a.advanceTo(a.now().Add(time.Minute))
}

func (a agency) hireByText(id string) {
	a.t.Helper()
	a.call("PUT /api/weddings/"+id+"/participants/rosa", `{"mobile":%q}`, rosaPhone)
}

func TestLostNewsIsSentAgain(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, kind, request, body, text string }{
		{"introduction", "update", "PUT /api/weddings/w1/participants/rosa", `{"mobile":"` + rosaPhone + `"}`, "Boathouse"},
		{"change", "event", "POST /api/channels/couple:updates:w1/publish", `{"type":"wedding.cancelled","payload":{"coupleId":"w1"}}`, "ancelled"},
		{"removal", "removal", "DELETE /api/weddings/w1/participants/rosa", "", "no longer"},
		{"deletion", "removal", "DELETE /api/weddings/w1", "", "ancelled"},
	} {
		for _, code := range []string{carrierBusy, carrierBlocked} {
			for _, early := range []bool{false, true} {
				if early && c.name == "deletion" { // no wedding notes the attempt
					continue
				}
				t.Run(fmt.Sprint(c.name, " ", code, " early=", early), func(t *testing.T) {
					t.Parallel()
					a := openStudio(t)
					if c.name != "introduction" {
						a.hireByText("w1")
						a.flush()
					}
					before := len(a.sims.SMS.Received())
					a.failNext(a.sims.SMS, code, early, func() { a.try(c.request, "%s", c.body) })
					if code == carrierBlocked {
						a.wantSMS(before + 1)
						a.wantOutcomes(event.Delivered, event.Dead)
						a.replayOnly(c.kind)
					}
					a.wantSMS(before+2, "Noor", c.text)
					a.wantOutcomes(event.Delivered, event.Dead, event.Delivered)
					if c.kind != "removal" {
						a.wantState("rosa", tracking.Delivered)
					}
					if c.name != "deletion" && slices.ContainsFunc(a.wedding().Recipients, func(r *tracking.Recipient) bool { return len(r.Pending) > 0 }) {
						t.Error("a delivery is still pending")
					}
				})
			}
		}
	}
}

func TestLostNewsIsNotRetriedForever(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.hireByText("w1")
	const attempts = 21
	for n := 1; n <= attempts; n++ {
		a.reportFailure(a.received(a.sims.SMS, n), carrierBusy)
		a.advanceTo(a.now().Add(2 * time.Hour))
	}
	a.wantSMS(attempts)
	if row := a.wantState("rosa", tracking.Failed); row.Reason != event.ReasonExhausted {
		t.Errorf("the reason is %q", row.Reason)
	}
}

func TestLostNewsThatNoLongerHoldsIsNotSentAgain(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.hireByText("w1")
	introduction := a.received(a.sims.SMS, 1)
	a.try("DELETE /api/weddings/w1/participants/rosa", "")
	removal := a.received(a.sims.SMS, 2)
	a.reportFailure(introduction, carrierBusy)
	a.advanceTo(a.now().Add(time.Hour))
	a.wantSMS(2)

	a.hireByText("w1")
	a.wantSMS(3, "Boathouse")
	a.reportFailure(removal, carrierBusy)
	a.advanceTo(a.now().Add(time.Hour))
	a.wantSMS(3)
	a.wantState("rosa", tracking.Delivered)
}

func TestLostNewsWaitsForQuietHours(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.route("rosa", event.Target{Integration: "sms", Recipients: []string{rosaPhone}, QuietHours: &event.QuietHours{From: "22:00", To: "07:00", TimeZone: "UTC"}})
	a.call("PUT /api/weddings/w1/participants/rosa?notify=true", `{}`)
	a.advanceTo(monday.Add(23 * time.Hour))
	a.reportFailure(a.received(a.sims.SMS, 1), carrierBusy)
	a.advanceTo(monday.Add(day + 6*time.Hour))
	a.wantSMS(1)
	a.wantOutcomes(event.Delivered, event.Dead)
	a.advanceTo(monday.Add(day + 8*time.Hour))
	a.wantSMS(2, "Boathouse")
}

func TestLostNewsCountsAfterItsMappingIsGone(t *testing.T) {
	t.Parallel()
	o := openOffice(t)
	o.share("rosa", "sms", rosaPhone)
	o.move("rosa", 11)
	message := o.received(o.sims.SMS, 1)
	o.must(o.Registry.DeleteMapping(t.Context(), "rosa-rosa-sms"))
	o.reportFailure(message, carrierBusy)
	o.advanceTo(o.now().Add(time.Hour))
	entries, err := o.Journal.Records(t.Context(), 0, 1000, 0)
	o.must(err)
	recorded := slices.ContainsFunc(entries, func(e event.RecordEntry) bool { return e.Record.Delivery != nil && e.Record.Delivery.LateFailure == 1 })
	if sent := len(o.sims.SMS.Received()); !recorded || sent != 1 {
		t.Errorf("%d texts were sent, and the failure is recorded: %t", sent, recorded)
	}
}

func TestLostNewsOfSeveralWeddingsFailsForEach(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.hireByText("w1")
	a.advanceTo(a.now().Add(time.Hour))
	ids := []string{"Ada", "Bea", "Cleo"}
	for i, id := range ids {
		a.call("PATCH /api/weddings/"+id, `{"couple":"%s & Kim","start":%q}`, id, a.day(50+i))
	}
	a.failNext(a.sims.SMS, carrierBlocked, false, func() {
		for _, id := range ids {
			a.hireByText(id)
		}
	})
	a.wantSMS(2, ids...)
	a.wantSkipped(event.ReasonDigested, 2)
	carriesAll := func(r *event.DeliveryRecord) bool {
		return slices.Equal(slices.Sorted(slices.Values(append(r.OtherWeddings, r.WeddingID))), ids)
	}
	if !slices.ContainsFunc(a.resultRecords(), carriesAll) {
		t.Error("no result names all three weddings")
	}
	for _, id := range ids {
		a.awaitRowOf(id, tracking.Failed)
	}
	a.replayOnly("update")
	a.wantSMS(3, ids...)
	a.wantOutcomes(event.Delivered, event.Dead, event.Delivered)
	for _, id := range ids {
		a.awaitRowOf(id, tracking.Delivered)
	}
}

func TestUnsentNewsForASupplierWithoutAnAddress(t *testing.T) {
	t.Parallel()
	a := openStudio(t, withReminders)
	a.call("PUT /api/weddings/w1/participants/dj?notify=false", `{}`)
	a.call("PUT /api/weddings/w1/participants/rosa?notify=true", `{}`)
	a.wantSkipped(event.ReasonUnreachable, 1)
	a.restart()
	a.advanceTo(a.now().Add(3 * day))
	a.wantSkipped(event.ReasonUnreachable, 1)
	a.call("PATCH /api/weddings/w1", `{"place":"Orangery"}`)
	a.wantSkipped(event.ReasonUnreachable, 2)

	a.hireByText("w1")
	a.call("PATCH /api/weddings/w1", `{"place":"Barn"}`)
	a.wantSkipped(event.ReasonUnreachable, 2)
}

func TestUnsentNewsForABouncedAddress(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.call("PUT /api/weddings/w1/participants/rosa", `{"email":%q}`, rosaMail)
	a.flush()
	a.failNext(a.sims.Email, "bounce", false, func() { a.call("PATCH /api/weddings/w1", `{"guestCount":90}`) })
	a.wantSkipped(event.ReasonUnreachable, 0) // the bounce itself counts
	a.call("PATCH /api/weddings/w2", `{"couple":"Ida & Max","start":%q}`, a.day(47))
	a.call("PUT /api/weddings/w2/participants/rosa", `{}`)
	a.wantSkipped(event.ReasonUnreachable, 1)
	a.try("DELETE /api/weddings/w1/participants/rosa", "")
	a.wantSkipped(event.ReasonUnreachable, 2)
	a.wantMailCount(2)
}

func TestUnsentNewsOfADeletedIntegration(t *testing.T) {
	t.Parallel()
	for name, quiet := range map[string]*event.QuietHours{"in an outage": nil, "held": {From: "22:00", To: "07:00", TimeZone: "UTC"}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := openStudio(t)
			a.account("own", "sms", "")
			a.route("rosa", event.Target{Integration: "own", Recipients: []string{rosaPhone}, QuietHours: quiet})
			a.sims.SMS.Faults().Add(vendors.Fault{Status: 503})
			a.advanceTo(monday.Add(23 * time.Hour))
			a.call("PUT /api/weddings/w1/participants/rosa?notify=true", `{}`)
			a.advanceTo(a.now().Add(time.Minute))
			a.call("DELETE /api/mappings/rosa-own", "")
			a.call("DELETE /api/integrations/own", "")
			a.advanceTo(monday.Add(day + 8*time.Hour))
			a.wantSkipped(event.ReasonDeleted, 1)
		})
	}
}
