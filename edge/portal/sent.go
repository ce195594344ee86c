package portal

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/problem"
)

func (p *Portal) routeSent(mux *http.ServeMux) {
	p.endpoint(mux, "GET "+home, p.showSent)
	p.endpoint(mux, "POST /portal/retry", p.retry)
	p.endpoint(mux, "POST /portal/retry/{seq}", p.retry)
}

// sent is an update that went to one of the guest's systems.
type sent struct {
	kind    string
	to      string // the system's name
	at      time.Time
	outcome event.Outcome
	reason  string
	letter  uint64 // by which it can be sent again; 0: it cannot
}

// onItsWay is what has not ended: her system does not answer, or she wants it later.
const onItsWay event.Outcome = "waiting"

// about is what was sent about one wedding.
type about struct {
	name string
	sent []sent
}

// trouble is a system that takes nothing.
type trouble struct {
	id      string
	name    string
	waiting uint64
	lacking bool // it was never set up
}

// Bounds of what is listed.
const (
	sentShown    = 100  // updates on a page
	lettersShown = 1000 // failed ones that are looked for
	failingFor   = time.Hour
)

func (p *Portal) showSent(w http.ResponseWriter, v *visit) {
	all, err := v.systems()
	if err != nil {
		p.fail(w, v, err)
		return
	}
	list, next, err := v.sentList(all)
	less := err != nil && isMissing(err)
	if err != nil && !less {
		p.fail(w, v, err)
		return
	}
	letters := 0
	for _, s := range list {
		if s.letter > 0 {
			letters++
		}
	}
	p.show(w, v, v.sentTitle, home, sentPage(v, v.troubles(all), v.byWedding(list), letters, less, next))
}

// isMissing reports whether the numbers are not there, or do not answer.
func isMissing(err error) bool {
	code := problem.Of(err).Code
	return code == problem.AnalyticsMissing || code == problem.AnalyticsFailed
}

// systems are the guest's integrations.
func (v *visit) systems() ([]api.Integration, error) {
	return v.Integrations(v.Context(), "", 1000)
}

// systemName is what people call an integration.
func systemName(in *api.Integration) string {
	name := in.Vendor
	if vendor, err := adapter.Lookup(in.Vendor); err == nil {
		name = vendor.Describe().Name
	}
	if in.Name == "" || strings.Contains(in.Name, name) {
		return cmp.Or(in.Name, name)
	}
	return in.Name + " (" + name + ")"
}

// sentRow is an update, and the wedding and event that it is about.
type sentRow struct {
	sent
	event, wedding string
}

// sentList returns a page of what was sent, the newest first. Without the numbers it has the failed ones alone, and an
// error for which isMissing holds.
func (v *visit) sentList(all []api.Integration) (list []sentRow, next string, err error) {
	after, names := v.URL.Query().Get("after"), map[string]string{}
	for i := range all {
		names[all[i].ID] = systemName(&all[i])
	}
	if after == "" {
		waiting, _, _ := v.FindWaiting(v.Context(), api.WaitingSought{Paging: api.Paging{Limit: sentShown}}) // the others are worth showing without them
		for _, w := range waiting {
			list = append(list, sentRow{sent{kind: w.EventType, to: names[w.Integration], at: w.AcceptedAt, outcome: onItsWay}, w.EventID, w.WeddingID})
		}
	}
	letters, _, err := v.DeadLetters(v.Context(), api.DeadFilter{}, 0, lettersShown)
	if err != nil {
		return nil, "", err
	}
	byDelivery := map[string]*api.DeadLetter{}
	for i := range letters {
		byDelivery[letters[i].Letter.Delivery.ID] = &letters[i]
	}
	rows, next, err := v.FindDeliveries(v.Context(), api.Sought{Paging: api.Paging{After: after, Limit: sentShown}})
	seen := map[string]bool{}
	for _, r := range rows {
		if hidden := r.Outcome == event.Skipped && r.Reason != event.ReasonDigested; seen[r.ID] || hidden {
			continue // the newest end of a delivery counts
		}
		seen[r.ID] = true
		one := sentRow{sent{r.EventType, names[r.Integration], r.FinishedAt, r.Outcome, r.Reason, 0}, r.EventID, r.WeddingID}
		if l := byDelivery[r.ID]; l != nil && r.Outcome == event.Dead {
			one.letter = l.Seq
		}
		list = append(list, one)
	}
	for _, l := range letters {
		if d := &l.Letter.Delivery; after == "" && !seen[d.ID] {
			list = append(list, sentRow{sent{d.EventType, names[d.Integration], l.Letter.DiedAt, event.Dead, l.Letter.Reason, l.Seq}, d.EventID, d.WeddingID})
		}
	}
	slices.SortStableFunc(list, func(a, b sentRow) int { return b.at.Compare(a.at) })
	return list, next, err
}

// byWedding puts together what is about one wedding; that with the newest update comes first.
func (v *visit) byWedding(list []sentRow) (all []about) {
	names, at := v.coupleNames(), map[string]int{}
	for _, s := range list {
		i, known := at[s.wedding]
		if !known {
			i = len(all)
			at[s.wedding] = i
			all = append(all, about{name: cmp.Or(names[s.wedding], s.wedding, v.otherNews)})
		}
		all[i].sent = append(all[i].sent, s.sent)
	}
	return all
}

// coupleNames returns how the couples are called, by wedding, as far as that was ever told.
func (v *visit) coupleNames() map[string]string {
	names := map[string]string{}
	c, err := v.calendar()
	if err != nil {
		return names // the list is worth showing without them
	}
	for id, w := range c.Weddings {
		names[id] = w.Couple
	}
	return names
}

// patterns are those of the invitation with the guest's name in them.
func (v *visit) patterns() []string {
	all := slices.Clone(v.invited.Channels)
	for i := range all {
		for name, value := range v.invited.Owner {
			all[i] = strings.ReplaceAll(all[i], "{"+name+"}", value)
		}
	}
	return all
}

// troubles are the systems that have taken nothing for a while, and those that lack something.
func (v *visit) troubles(all []api.Integration) (found []trouble) {
	healths, err := v.Healths(v.Context())
	if err != nil {
		return nil // the list is worth showing without them
	}
	for i := range all {
		at := slices.IndexFunc(healths, func(h event.Health) bool { return h.Integration == all[i].ID })
		switch {
		case all[i].Disabled || all[i].Paused.Wanted():
		case len(all[i].Problems) > 0:
			found = append(found, trouble{id: all[i].ID, name: systemName(&all[i]), lacking: true})
		case at >= 0 && fails(&healths[at], v.now()):
			found = append(found, trouble{id: all[i].ID, name: systemName(&all[i]), waiting: healths[at].InLine()})
		}
	}
	return found
}

// fails reports whether an integration has not worked for an hour: since its state began or, where its actor has moved
// meanwhile, since what waits longest came.
func fails(h *event.Health, now time.Time) bool {
	switch h.State {
	case event.Open, event.Degraded, event.Paused, event.Suspended:
		since := h.Since
		if !h.WaitingSince.IsZero() && h.WaitingSince.Before(since) {
			since = h.WaitingSince
		}
		return now.Sub(since) >= failingFor
	}
	return false
}

// retry sends one update again, or all that failed.
func (p *Portal) retry(w http.ResponseWriter, v *visit) {
	var err error
	var went bool
	if text := v.PathValue("seq"); text == "" {
		var all api.Replayed
		all, err = v.ReplayMany(v.Context(), api.DeadFilter{}, 0, lettersShown, false)
		went = slices.ContainsFunc(all.Items, func(one api.ReplayedOne) bool { return one.Problem == "" && !one.Superseded })
	} else {
		seq, _ := strconv.ParseUint(text, 10, 64) // 0 is none
		var one api.ReplayedOne
		one, err = v.Replay(v.Context(), seq)
		went = !one.Superseded
	}
	switch {
	case err != nil && problem.Of(err).Code != problem.ReplayImpossible:
		p.fail(w, v, err)
	case err != nil || !went:
		goOn(w, v, home, "stuck")
	default:
		goOn(w, v, home, "retried")
	}
}

// why says in plain words why an update did not arrive.
func (v *visit) why(reason string) string {
	switch reason {
	case event.ReasonExhausted, event.ReasonExpired, event.ReasonTimeout, event.ReasonConnection:
		return v.noAnswer
	case event.ReasonEncode, event.ReasonExpression, event.ReasonPanic:
		return v.lacking
	case event.ReasonMisconfigured:
		return v.unready
	case event.ReasonOptedOut:
		return v.optedOut
	}
	return v.refused
}
