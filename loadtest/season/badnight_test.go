package season_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// A mishap is what happens to one supplier's news during the bad night.
type mishap string

const (
	noMishap      mishap = "fine"
	bounces       mishap = "bounce"
	bouncesJoined mishap = "joined"  // one mail introduces two weddings, and bounces
	carrierDrops  mishap = "dropped" // for good
	carrierStalls mishap = "stalled" // the text is sent again
	noAddress     mishap = "unreachable"
	mailOutage    mishap = "outage"
	quietOutage   mishap = "quiet"   // her quiet hours begin during the outage
	pausedOutage  mishap = "paused"  // an admin pauses her CRM during the outage
	deletedOutage mishap = "deleted" // an admin deletes it
)

// A victim is a supplier with weddings of her own, who gets one piece of news. Her figures are therefore exact.
type victim struct {
	supplier
	mishap   mishap
	weddings []string
	newcomer bool // the news is her introduction, not a change
	lost     int  // messages that the vendor accepted, and that never arrived
}

// playBadNight sends news just before midnight, lets failures and recoveries follow on the next day, and checks the first day's
// reports against what arrived.
func (w *world) playBadNight(d dice) []finding {
	if w.features.has(mirroring) { // the product's deliveries would count for the victims' weddings too
		w.call("DELETE /api/mappings/product", nil).ok()
	}
	w.addCallback()
	early := w.newVictims(d, noMishap, bounces, bouncesJoined, carrierDrops, carrierStalls, noAddress)
	late := w.newVictims(d, mailOutage, quietOutage, pausedOutage, deletedOutage)
	victims := slices.Concat(early, late)
	night := at(w.now().AddDate(0, 0, 2), 23, d.between(0, 20))
	w.advanceTo(night)
	w.sendNews(early)
	w.tell("The mail server and the CRM go down")
	w.mail.Faults().Add(vendors.Fault{Status: smtpTryLater})
	w.crm.Faults().Add(vendors.Fault{Status: http.StatusServiceUnavailable})
	w.sendNews(late)
	w.advance(time.Duration(d.between(60, 120)) * time.Minute)
	for _, v := range victims {
		w.strike(v, night)
	}
	w.repairVendors()
	w.advance(8 * time.Hour)

	w.awaitRecords()
	got, findings := w.ask(question{"wedding", night, night})
	for _, v := range victims {
		for _, id := range v.weddings {
			if want := w.figuresOf(v, night); got[id] != want {
				findings = append(findings, finding{check: "slo", problem: fmt.Sprintf("%s counts as %+v instead of %+v", id, got[id], want)})
			}
		}
	}
	return findings
}

func (w *world) newVictims(d dice, mishaps ...mishap) (all []*victim) {
	for i, m := range mishaps {
		id := "night-" + string(m)
		v := &victim{id: id, name: id, mishap: m, weddings: []string{id}, newcomer: d.oneIn(2)}
		switch m {
		case carrierDrops, carrierStalls:
			v.mobile = fmt.Sprintf("+336399820%02d", i)
		case pausedOutage, deletedOutage:
			v.hasCRM, v.newcomer = true, false
			w.connectCRM(&v.supplier)
		case noAddress:
		default:
			v.email = id + "@supplier.test"
		}
		if m == bouncesJoined {
			v.weddings, v.newcomer = append(v.weddings, id+"-too"), true
		}
		if m == quietOutage {
			hours := object{"from": "23:50", "to": "06:00"}
			w.call("POST /api/contacts", object{"owner": v.owner(), "name": v.name, "timeZone": berlin.String(), "quietHours": hours}).ok()
		}
		for _, wedding := range v.weddings {
			w.call("PATCH /api/weddings/"+wedding, object{"couple": wedding, "start": at(w.now().AddDate(0, 6, 0), 15, 0), "place": places[0]}).ok()
			if !v.newcomer {
				w.introduce(v, wedding)
			}
		}
		all = append(all, v)
	}
	return all
}

func (w *world) introduce(v *victim, wedding string) {
	w.call("PUT /api/weddings/"+wedding+"/participants/p?notify=true", v.asParticipant()).ok()
}

func (w *world) sendNews(victims []*victim) {
	for _, v := range victims {
		for _, wedding := range v.weddings {
			if v.newcomer {
				w.tell("%s gets its supplier", wedding)
				w.introduce(v, wedding)
			} else {
				w.tell("%s gets another place", wedding)
				w.call("PATCH /api/weddings/"+wedding, object{"place": places[1]}).ok()
			}
		}
	}
	w.advance(5 * time.Minute)
}

// strike plays the part of a mishap that follows midnight.
func (w *world) strike(v *victim, night time.Time) {
	const filtered, queueOverflow = "30007", "30001" // Twilio's error codes
	crm := "/api/integrations/crm-" + v.id
	switch v.mishap {
	case bounces, bouncesJoined:
		bounce := vendors.MailReport("mail", w.lose(v, night), v.email, vendors.MailBounced)
		w.reportFailure(w.mail.Send, "/api/webhooks/email/"+mailAccount, bounce)
	case carrierDrops:
		w.dropText(w.lose(v, night), filtered)
	case carrierStalls:
		w.dropText(w.lose(v, night), queueOverflow)
	case pausedOutage:
		w.call("POST "+crm+"/pause", object{"reason": "outage"}).ok()
		w.advance(time.Minute)
		w.call("POST "+crm+"/resume", nil).ok()
	case deletedOutage:
		w.call("DELETE "+crm, nil).ok()
	default:
	}
	w.settle()
}

// lose returns her first message of the night, and notes that it has not arrived.
func (w *world) lose(v *victim, night time.Time) vendors.Receipt {
	accepted := w.acceptedFor(v, night)
	if len(accepted) == 0 {
		must.Failf("%s was sent nothing", v.id)
	}
	w.tell("The vendor reports that the message to %s has failed", v.id)
	v.lost++
	return accepted[0]
}

func (w *world) dropText(text vendors.Receipt, code string) {
	form := must.Get(url.ParseQuery(string(text.Body)))
	status := vendors.Webhook{ID: w.unique("SM"), Type: "status", Data: object{"MessageStatus": "undelivered", "ErrorCode": code, "To": form.Get("To")}}
	w.reportFailure(w.texts.Send, must.Get(url.Parse(form.Get("StatusCallback"))).RequestURI(), status)
}

func (w *world) reportFailure(send func(context.Context, string, vendors.Webhook) ([]vendors.Sent, error), path string, hook vendors.Webhook) {
	w.persist(func() response {
		sent := must.Get(send(w.ctx, w.nextURL()+path, hook))[0]
		return response{request: "the vendor's report", status: sent.Status, body: string(sent.Body)}
	}).ok()
}

// acceptedFor returns the news that the vendors have accepted for her since the night began.
func (w *world) acceptedFor(v *victim, night time.Time) []vendors.Receipt {
	isNews := func(m message) bool { return (m.to == v.email || m.to == v.mobile) && !m.isReminder() && !m.isAlert() }
	return filter(slices.Concat(w.mail.Received(), w.texts.Received(), w.crm.Received()), func(r vendors.Receipt) bool {
		switch {
		case !r.Taken || r.At.Before(night):
			return false
		case r.Vendor == w.mail.Name():
			return isNews(openMail(r)[0])
		case r.Vendor == w.texts.Name():
			return isNews(openText(r)[0])
		}
		return openCall(r).Channel == v.channel()
	})
}

// figuresOf returns how her news must count, given what she has received.
func (w *world) figuresOf(v *victim, night time.Time) figures {
	switch arrived := w.acceptedFor(v, night)[v.lost:]; {
	case len(arrived) > 0 && arrived[0].At.In(berlin).Day() == night.Day():
		return figures{Delivered: 1, InTime: 1}
	case len(arrived) > 0:
		return figures{Delivered: 1}
	case v.lost > 0:
		return figures{Dead: 1}
	case v.hasCRM:
		return figures{Dropped: 1}
	}
	return figures{Unreachable: 1}
}

// addCallback gives the SMS account a status callback, through which the carrier can report a failure.
func (w *world) addCallback() {
	in, secrets := w.texts.Integration(smsAccount)
	var settings object
	must.Do(json.Unmarshal(in.Settings, &settings))
	settings["webhook_url"] = publicURL + "/api/webhooks/sms/" + smsAccount
	in.Settings = must.Get(json.Marshal(settings))
	w.connect(in, secrets)
}
