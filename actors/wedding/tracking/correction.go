package tracking

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Correction asks for an event to be sent to a recipient again, because an older one has overwritten its values.
type Correction struct {
	Address
	Wedding  string       `json:"wedding"`          // the key of the stored wedding
	ID       string       `json:"id,omitempty"`     // the wedding's
	Couple   string       `json:"couple,omitempty"` // the ID by which vendors know the couple
	Stamp    event.Stamp  `json:"stamp"`            // of the event
	Owed     []string     `json:"owed"`             // the facts that the recipient has lost
	Newest   []event.Fact `json:"newest"`           // the newest value of each fact that has reached the recipient
	Setbacks int          `json:"setbacks"`         // see Recipient.Setbacks
}

// Key distinguishes the corrections of one event. cause identifies the delivery that made the correction necessary. If
// that delivery arrives again, it needs a new correction, which the log must not discard as a duplicate.
func (c *Correction) Key(cause string) string {
	return fmt.Sprint(cause, "\x00", c.To, "\x00", c.Setbacks)
}

// Corrections returns the corrections that a recipient needs for the given facts, or for all if there are none. It
// leaves out the facts for which a delivery of the same or a newer value is pending.
func (tr *Tracker) Corrections(r *Recipient, about []event.Fact) (all []Correction) {
	if r.Personal && tr.Snapshot.SendsUpdates() && tr.Snapshot.Admits(r.Owner) {
		// a person gets a message instead; see messaging.Messenger.Lags
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(r.Owed)) {
		owed := r.Owed[name].Stamp
		if name == facts.Schedule && r.Personal && tr.Snapshot.Itemized() { // no event has the person's items; see messaging.Messenger.Lags
			continue
		}
		wanted := len(about) == 0 || facts.HasFact(about, name)
		brings := func(p *Pending) bool {
			return p.origin() != unexpected && !owed.After(p.Stamp) && slices.Contains(p.Facts, name)
		}
		if !wanted || slices.ContainsFunc(r.Pending, brings) {
			continue
		}
		at := slices.IndexFunc(all, func(c Correction) bool { return c.Stamp == owed })
		if at < 0 {
			at, all = len(all), append(all, Correction{
				Address: r.Address, Wedding: tr.Snapshot.Key(), ID: facts.PublicID(tr.Snapshot.ID),
				Couple: tr.Snapshot.CoupleID(), Stamp: owed, Newest: tr.newestAt(r), Setbacks: r.Setbacks,
			})
		}
		all[at].Owed = append(all[at].Owed, name)
	}
	slices.SortFunc(all, func(a, b Correction) int { return a.Stamp.Compare(b.Stamp) })
	return all
}

// newestAt returns the newest values that have reached a recipient. A schedule that is no longer known has no value.
func (tr *Tracker) newestAt(r *Recipient) (values []event.Fact) {
	for _, name := range slices.Sorted(maps.Keys(r.Delivered)) {
		best := r.best(name)
		f := event.Fact{Name: name, Value: best.Value, Stamp: best.Stamp}
		if name == facts.Schedule {
			f.Value = ""
			for _, c := range cmp.Or(tr.Facts[name], &facts.Fact{}).Claims {
				if facts.Hash(c.Value) == best.Value {
					f.Value = c.Value
				}
			}
		}
		if !facts.IsDetail(name) {
			values = append(values, f)
		}
	}
	return values
}

// Update replaces the outdated facts in the correction's event, so that the correction sets nothing back. s is the
// event's statement. Update returns the content of the correction, or false if the payload is unreadable.
func (c *Correction) Update(ev *event.Event, s *facts.Statement) (event.Content, bool) {
	var payload map[string]json.RawMessage
	if event.Decode(ev.Payload, &payload) != nil {
		return event.Content{}, false
	}
	updated := facts.Statement{Stamp: s.Stamp, Keep: true}
	for _, stated := range s.Facts {
		for _, newest := range c.Newest {
			if facts.IsBooking(newest.Name) && facts.SharedName(newest.Name) == stated.Name {
				stated.Name = newest.Name // the wedding may keep it apart from another supplier's
			}
		}
		f, isField := fact.Named(stated.Name)
		at := slices.IndexFunc(c.Newest, func(n event.Fact) bool { return n.Name == stated.Name && n.Stamp.After(stated.Stamp) })
		switch {
		case at < 0 || !isField:
		case c.Newest[at].Value == "" && stated.Name == facts.Schedule:
			delete(payload, f.Field)
			continue
		default:
			stated = c.Newest[at]
			delete(payload, f.Field)
			facts.SetField(payload, stated.Name, stated.Value, "")
		}
		updated.Facts = append(updated.Facts, stated)
	}
	var err error
	ev.Payload, err = event.Encode(payload)
	return updated.Content(c.Wedding), err == nil
}

// Announcements returns events that state the owed facts, for a correction whose own event has left the log. It also
// returns the content of each.
func (c *Correction) Announcements() ([]facts.Announcement, []event.Content) {
	values, byName := map[string]string{}, map[string]event.Fact{}
	for _, f := range c.Newest {
		byName[f.Name] = f
		if (f.Value != "" || f.Name != facts.Schedule) && slices.Contains(c.Owed, f.Name) {
			values[f.Name] = f.Value
		}
	}
	all := facts.Announce(cmp.Or(c.Couple, facts.PublicID(c.Wedding)), values, nil, byName[facts.Start].Value, false)
	contents := make([]event.Content, len(all))
	for i, a := range all {
		s := facts.Statement{Stamp: c.Stamp, Keep: true}
		for _, name := range a.Facts {
			s.Facts = append(s.Facts, byName[name])
		}
		if start := byName[facts.Start]; start.Value != "" && facts.RepeatsStart(a.Type) && !slices.Contains(a.Facts, facts.Start) {
			s.Facts = append(s.Facts, start)
		}
		contents[i] = s.Content(c.Wedding)
	}
	return all, contents
}
