package portal

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/edge/internal/vendors"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/deliveries"
	"github.com/wedsync/wedsync/edge/service/integrations"
)

const sentPath = "/portal/updates"

// update is a delivery to one of the guest's systems.
type update struct {
	kind, event, wedding string
	to                   string    // the system's name or the address
	accepted             time.Time // when the event was
	heldUntil            time.Time
	outcome              event.Outcome
	reason               string
	letter               uint64 // sequence of the dead letter to replay; 0 if it cannot be resent
}

// outcomePending marks a delivery that has not finished, because the system is down or the delivery is held.
const outcomePending event.Outcome = "waiting"

// trouble is a system that is not receiving updates.
type trouble struct {
	id       string
	name     string
	waiting  uint64
	lacking  bool // its setup is incomplete
	unmapped bool
	lost     bool // it is a calendar that the guest must connect again
	shared   bool // its shared account has an outage, so the guest can do nothing
}

// Limits of the list.
const (
	sentShown    = 100  // updates on a page
	lettersShown = 1000 // dead letters that are read
	failingFor   = time.Hour
)

func (p *Portal) showSent(v *visit) (http.Handler, error) {
	all, err := v.systems()
	if err != nil {
		return nil, err
	}
	list, next, err := v.sentList(all)
	partial := err != nil && isMissing(err)
	if err != nil && !partial {
		return nil, err
	}
	letters := 0
	for _, s := range list {
		if s.letter > 0 {
			letters++
		}
	}
	return v.show(http.StatusOK, v.say("Updates"), sentPath, sentPage(v, v.troubles(all), v.byWedding(list), letters, partial, next)), nil
}

// isMissing reports whether err means that ClickHouse is not configured or not responding.
func isMissing(err error) bool {
	code := problem.Of(err).Code
	return code == problem.AnalyticsMissing || code == problem.AnalyticsFailed
}

// systems returns the guest's integrations.
func (v *visit) systems() ([]integrations.Integration, error) {
	return op.Items(v.Integrations.List(v.Context(), integrations.Filter{Limit: 1000}))
}

// healths returns the health of the guest's integrations. It ignores errors, because pages are still useful without it.
func (v *visit) healths() []event.Health {
	page, _ := v.Integrations.Healths(v.Context(), integrations.HealthFilter{Limit: op.NoLimit})
	return page.Items
}

// systemName returns an integration's display name.
func systemName(in *integrations.Integration) string {
	name := cmp.Or(vendors.Describe(in.Vendor).Name, in.Vendor)
	if in.Name == "" || strings.Contains(in.Name, name) {
		return cmp.Or(in.Name, name)
	}
	return in.Name + " (" + name + ")"
}

// nameOf is like systemName, but names a contact by its address.
func (v *visit) nameOf(in *integrations.Integration) string {
	if in.Account != "" {
		return v.contactName(in.Vendor) + " " + integrations.SettingTexts(in.Settings)["to"]
	}
	return systemName(in)
}

// sentList returns one page of updates, newest first. Without ClickHouse, it returns only pending and failed
// updates, together with an error for which isMissing is true.
func (v *visit) sentList(all []integrations.Integration) (list []update, next string, err error) {
	after, names := v.URL.Query().Get("after"), map[string]string{}
	for i := range all {
		names[all[i].ID] = v.nameOf(&all[i])
	}
	seen := map[string]bool{}
	if after == "" {
		waiting, _ := op.Items(v.Deliveries.FindWaiting(v.Context(), deliveries.WaitingFilter{Limit: sentShown})) // on error, still show the finished ones
		for _, w := range waiting {
			seen[w.ID] = true
			list = append(list, update{
				kind: w.EventType, event: w.EventID, wedding: w.WeddingID, to: names[w.Integration], accepted: w.AcceptedAt, heldUntil: w.HeldUntil, outcome: outcomePending,
			})
		}
	}
	page, err := v.Deliveries.DeadLetters(v.Context(), deliveries.DeadPage{Limit: lettersShown})
	if err != nil {
		return nil, "", err
	}
	letters := slices.DeleteFunc(page.Items, func(l deliveries.BuriedLetter) bool { return l.Letter.Incoming != nil })
	byDelivery := map[string]*deliveries.BuriedLetter{}
	for i := range letters {
		byDelivery[letters[i].Letter.Delivery.ID] = &letters[i]
	}
	rows, next, err := op.Paged(v.Deliveries.Find(v.Context(), deliveries.Filter{After: after, Limit: sentShown}))
	for _, r := range rows {
		if seen[r.ID] || r.Outcome == event.Skipped && !mattersSkipped(r.EventType, r.Reason) {
			continue // a replayed delivery has several rows, and the newest counts
		}
		seen[r.ID] = true
		one := update{kind: r.EventType, event: r.EventID, wedding: r.WeddingID, to: names[r.Integration], accepted: r.AcceptedAt, outcome: r.Outcome, reason: r.Reason}
		if l := byDelivery[r.ID]; l != nil && r.Outcome == event.Dead {
			one.letter = l.Seq
		}
		list = append(list, one)
	}
	for _, l := range letters {
		if d := &l.Letter.Delivery; after == "" && !seen[d.ID] {
			list = append(list, update{
				kind: d.EventType, event: d.EventID, wedding: d.WeddingID, to: names[d.Integration], accepted: d.AcceptedAt, outcome: event.Dead, reason: l.Letter.Reason, letter: l.Seq,
			})
		}
	}
	slices.SortStableFunc(list, func(a, b update) int { return cmp.Or(b.accepted.Compare(a.accepted), cmp.Compare(a.to, b.to)) })
	return list, next, err
}

// mattersSkipped reports whether the guest should see a delivery although it was skipped.
func mattersSkipped(kind, reason string) bool {
	cancels := kind == event.TypeWeddingCancelled || kind == event.TypeBookingCancelled
	return reason == event.ReasonDigested || reason == event.ReasonUnsupported && cancels
}

// troubles returns the systems that have been failing for an hour, whose setup is incomplete, or that no mapping feeds.
func (v *visit) troubles(all []integrations.Integration) (found []trouble) {
	healths, err := op.Items(v.Integrations.Healths(v.Context(), integrations.HealthFilter{Limit: op.NoLimit}))
	if err != nil {
		return nil // the page is still useful without health data
	}
	for i := range all {
		at := slices.IndexFunc(healths, func(h event.Health) bool { return h.Integration == all[i].ID })
		switch {
		case switchedOff(&all[i]):
		case all[i].Paused.NeedsConsent():
			found = append(found, trouble{id: all[i].ID, name: v.nameOf(&all[i]), lost: true})
		case len(all[i].Problems) > 0:
			found = append(found, trouble{id: all[i].ID, name: v.nameOf(&all[i]), lacking: true})
		case at >= 0 && healths[at].Condition == event.ConditionUnmapped && all[i].Channel == "":
			found = append(found, trouble{id: all[i].ID, name: v.nameOf(&all[i]), unmapped: true})
		case at >= 0 && fails(&healths[at], v.now()):
			found = append(found, trouble{id: all[i].ID, name: v.nameOf(&all[i]), waiting: healths[at].InLine(), shared: healths[at].StoppedBy != "" && all[i].Account != ""})
		}
	}
	return found
}

// fails reports whether an integration has been failing for an hour. Health.Since resets when the actor moves to
// another node, so the age of the oldest pending delivery counts too.
func fails(h *event.Health, now time.Time) bool {
	long := func(since time.Time) bool { return now.Sub(since) >= failingFor }
	return slices.Contains([]event.State{event.Open, event.Degraded, event.Paused, event.Suspended}, h.State) &&
		(long(h.Since) || !h.WaitingSince.IsZero() && long(h.WaitingSince))
}

// retry resends one failed update, or all of them.
func (p *Portal) retry(v *visit) (http.Handler, error) {
	var err error
	var went bool
	if text := v.PathValue("seq"); text == "" {
		var all deliveries.ReplayedMany
		all, err = v.Deliveries.ReplayMany(v.Context(), op.BodyOf(deliveries.ReplayManyInputBody{Limit: lettersShown}))
		went = slices.ContainsFunc(all.Items, func(one deliveries.ReplayedOne) bool { return one.Problem == "" && !one.Superseded })
	} else {
		seq, _ := strconv.ParseUint(text, 10, 64) // no dead letter has the sequence 0
		var one deliveries.Replayed
		one, err = v.Deliveries.Replay(v.Context(), deliveries.DeadRef{Seq: seq})
		went = !one.Superseded
	}
	switch {
	case err != nil && problem.Of(err).Code != problem.ReplayImpossible:
		return nil, err
	case err != nil || !went:
		return redirect(sentPath, "stuck"), nil
	default:
		return redirect(sentPath, "retried"), nil
	}
}

// why explains to the guest why an update was not delivered.
func (v *visit) why(reason string) string {
	switch reason {
	case event.ReasonExhausted, event.ReasonExpired, event.ReasonTimeout, event.ReasonConnection:
		return v.say("Your system did not respond.")
	case event.ReasonEncode, event.ReasonExpression, event.ReasonPanic:
		return v.say("This update is missing information that your system needs.")
	case event.ReasonMisconfigured:
		return v.say("Your system was not fully set up.")
	case event.ReasonOptedOut, event.ReasonUnsubscribed, event.ReasonComplained, event.ReasonBounced:
		return v.whyUnreachable(reason)
	case routing.ReasonNoMapping:
		return v.say("This update is no longer set up to be sent to you.")
	case event.ReasonQueueShare:
		return v.say("Too many updates were already waiting for your systems. Please check that they are running, then resend this update.")
	case event.ReasonBudget, event.ReasonCeiling:
		return v.say("Your daily message limit had been reached. You can resend this update from the next day.")
	}
	return v.say("Your system rejected this update.")
}
