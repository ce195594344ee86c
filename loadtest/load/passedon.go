package load

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// A wedding passes each change on to the channels of its couple and its suppliers. The plan cannot list these events, because their
// number depends on timing. The ledger finds them in the log.

// passedOnPrefix begins the ID of an event that passes on a change.
const passedOnPrefix = "change-"

// followers returns the channels on which each couple's wedding may pass a change on. A supplier joins a wedding with the first
// timeline update on the supplier's channel.
func (pl *plan) followers() map[string][]string {
	all := map[string][]string{}
	for _, a := range pl.arrivals {
		if a.edit != nil {
			continue
		}
		wedding := pl.people.couples[a.couple].id
		if all[wedding] == nil {
			all[wedding] = []string{"couple:updates:" + wedding}
		}
		follows := a.kind == "timeline.updated" || strings.HasSuffix(a.channel, ":"+wedding)
		if follows && !slices.Contains(all[wedding], a.channel) {
			all[wedding] = append(all[wedding], a.channel)
		}
	}
	return all
}

// owned returns the integrations of each couple and supplier, by the owner's ID.
func (p *population) owned() map[string][]int {
	all := map[string][]int{}
	for _, c := range p.couples {
		all[c.id] = c.own
	}
	for _, s := range p.suppliers {
		all[s.id] = s.integrations
	}
	return all
}

// noteLogged records an event of the log if it passes on a change, and returns its ID.
func (t *ledger) noteLogged(data []byte) string {
	id := idIn(data)
	var ev event.Event
	var payload map[string]any
	if !strings.HasPrefix(id, passedOnPrefix) || json.Unmarshal(data, &ev) != nil || ev.OwnIntent().Cause == nil {
		return id
	}
	_ = json.Unmarshal(ev.Payload, &payload) // the checker reports an event without a wedding
	p := checker.PassedOn{Channel: ev.Channel, ID: id, Cause: ev.Intent.Cause.ID, Type: ev.Type, Facts: map[string]string{}}
	p.Wedding, _ = payload["coupleId"].(string)
	p.HasNote = payload["notes"] != nil
	for _, k := range kinds {
		if value := payload[k.fact]; value != nil {
			p.Facts[k.fact] = vendors.FactValue(value)
		}
	}
	people := t.plan.people
	own := t.owned[ev.Channel[strings.LastIndex(ev.Channel, ":")+1:]]
	p.To = people.due(t.plan.routing, ev.Channel, ev.Type, own)

	t.mu.Lock()
	defer t.mu.Unlock()
	t.passedOn[ev.Channel+" "+id] = p
	for _, i := range own { // all of them, so that the checker sees a delivery that no mapping allows
		r := checker.Receipt{Integration: people.integrations[i].id, Channel: ev.Channel, EventID: id}
		r.DeliveryID = event.DeliveryID(r.Channel, id, r.Integration)
		t.passedOnTo[r.DeliveryID] = r
	}
	return id
}

// addPassedOn adds the passed-on events and their dead letters to a history. The caller must hold t.mu.
func (t *ledger) addPassedOn(h *checker.History) {
	h.Followers = t.plan.followers()
	for _, key := range slices.Sorted(maps.Keys(t.passedOn)) {
		h.PassedOn = append(h.PassedOn, t.passedOn[key])
	}
	for id := range t.otherDead {
		if r, ok := t.passedOnTo[id]; ok {
			h.Dead = append(h.Dead, r)
		}
	}
}

// addPassedOnCall adds a call to a history if it is for a passed-on event, and reports whether it is. The caller must hold t.mu.
func (t *ledger) addPassedOnCall(h *checker.History, c *unplannedCall) bool {
	r, ok := t.passedOnTo[c.id]
	if !ok {
		return false
	}
	r.At = c.at
	wedding := t.passedOn[r.Channel+" "+r.EventID].Wedding
	h.Receipts = append(h.Receipts, r)
	h.Updates = append(h.Updates, checker.Update{Integration: r.Integration, Wedding: wedding, At: c.at})
	h.Values = appendValues(h.Values, checker.Value{Integration: r.Integration, Wedding: cmp.Or(c.wedding, wedding), At: c.at, Current: true}, c.facts)
	return true
}
