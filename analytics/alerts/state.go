package alerts

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
)

// stateVersion rises with what an older release would misread.
const stateVersion = 1

// state is what is known of all alerts.
type state struct {
	V      int               `json:"v"`
	Alerts map[string]*alert `json:"alerts,omitempty"` // by vendor and objective
	Untold []Notice          `json:"untold,omitempty"` // to be published, in order
}

// alert is a budget that burns.
type alert struct {
	Vendor    string              `json:"vendor"`
	Objective analytics.Objective `json:"objective"`
	Severity  analytics.Severity  `json:"severity"` // the worst since it began
	Since     time.Time           `json:"since"`
	CalmSince time.Time           `json:"calmSince,omitzero"` // no pair burns since then; zero: one does
	Lately    string              `json:"lately,omitempty"`   // how many failed
	At        time.Time           `json:"at,omitzero"`        // when they did
	Late      bool                `json:"late,omitempty"`     // they were late, and not lost
	Name      string              `json:"name,omitempty"`     // of the vendor, for people
	Began     time.Time           `json:"began,omitzero"`     // its incident, before it was told
}

// Notice is an event to be published.
type Notice struct {
	ID      string          `json:"id"`
	Channel string          `json:"channel"`
	Type    string          `json:"type"`
	At      time.Time       `json:"at"`
	Payload json.RawMessage `json:"payload"`
}

func decodeState(data []byte) (state, error) {
	s := state{V: stateVersion, Alerts: map[string]*alert{}}
	if data == nil {
		return s, nil
	}
	if err := json.Unmarshal(data, &s); err != nil {
		return s, fmt.Errorf("decode burn alert state: %w", err)
	}
	if s.V != stateVersion {
		return s, fmt.Errorf("the burn alert state has version %d, but this release reads version %d", s.V, stateVersion)
	}
	for key, a := range s.Alerts {
		if a == nil {
			return s, fmt.Errorf("the burn alert state has an empty entry for %.100q", key)
		}
	}
	return s, nil
}

func objectives() []analytics.Objective {
	return []analytics.Objective{analytics.ForSuccess, analytics.ForLatency}
}

// keyOf is where the alert of a vendor and objective is. What is late now and lost later is one incident: whichever burns
// first is told, and the other belongs to it.
func (s *state) keyOf(vendor string, o analytics.Objective) string {
	own := vendor + "/" + string(o)
	for _, other := range objectives() {
		if key := vendor + "/" + string(other); s.Alerts[own] == nil && s.Alerts[key] != nil {
			return key
		}
	}
	return own
}

// BurningIn returns what burns by a Ledger's value.
func BurningIn(data []byte) ([]Burning, error) {
	s, err := decodeState(data)
	if err != nil {
		return nil, err
	}
	return s.burning(), nil
}

func (s *state) burning() (all []Burning) {
	for _, key := range slices.Sorted(maps.Keys(s.Alerts)) {
		a := s.Alerts[key]
		if !slices.ContainsFunc(all, func(b Burning) bool { return b.Vendor == a.Vendor }) && a.CalmSince.IsZero() {
			all = append(all, Burning{Vendor: a.Vendor, Since: a.Since, Lately: a.Lately, At: a.At, Late: a.Late})
		}
	}
	return all
}

// next returns the state after a look at what burns, and whether anything changed. It leaves s as it is. Alerts are told in
// the words of incidents, which are asked for where there is an alert.
func (s *state) next(rows []analytics.BurnRow, incidents func([]Burning) []Incident, since, now time.Time, cfg *Config) (state, bool) {
	n := state{V: s.V, Alerts: maps.Clone(s.Alerts), Untold: slices.Clone(s.Untold)}
	if n.Alerts == nil {
		n.Alerts = map[string]*alert{}
	}
	burns := map[string][]analytics.Burn{} // a vendor may be told of in several rows
	for _, row := range rows {
		burns[row.Key] = append(burns[row.Key], row.Burn...)
	}
	burning := map[string]bool{}
	begun := map[string]analytics.Burn{} // or become worse
	for _, vendor := range slices.Sorted(maps.Keys(burns)) {
		for _, o := range objectives() {
			b, ok := worst(burns[vendor], o, cfg.MinFailures)
			if !ok {
				continue
			}
			key := n.keyOf(vendor, o)
			if n.burns(key, vendor, b, now, !burning[key]) {
				begun[key] = b
			}
			burning[key] = true
		}
	}
	if len(n.Alerts) == 0 {
		return n, len(n.Untold) != len(s.Untold) || len(s.Alerts) > 0
	}
	wrong := map[string]*Incident{}
	for _, i := range incidents(n.burning()) {
		wrong[i.Vendor] = &i
	}
	for _, key := range slices.Sorted(maps.Keys(n.Alerts)) {
		a := n.Alerts[key]
		if b, ok := begun[key]; ok {
			a.name(wrong[a.Vendor])
			n.tell(a, string(a.Severity), event.BurnStarted, started(a, b, wrong[a.Vendor]), now)
		}
		if burning[key] {
			continue
		}
		after := cfg.ResolveAfter
		if !heard(burns[a.Vendor]) {
			after = max(after, silence)
		}
		known := time.Time{}
		if since.After(a.Since) { // by nodes of which one has been started since
			known = since.Add(decisive(burns[a.Vendor]))
		}
		n.calm(key, now, known, after, wrong[a.Vendor])
	}
	changed := len(n.Untold) != len(s.Untold) || !maps.EqualFunc(n.Alerts, s.Alerts, func(a, b *alert) bool { return a == b })
	return n, changed
}

// silence is how long nothing is known of a vendor until its alerts are over: no news is not good news.
const silence = time.Hour

// decisive is how far back nodes must know of all to say that nothing burns. A budget burns in both windows of a pair, so that
// the short one is enough, of the pairs that they can tell of: they remember an hour.
func decisive(burns []analytics.Burn) (span time.Duration) {
	for _, b := range burns {
		if time.Duration(b.Long.Window) <= time.Hour {
			span = max(span, time.Duration(b.Short.Window))
		}
	}
	return span
}

// heard reports whether anything ended in any window.
func heard(burns []analytics.Burn) bool {
	return slices.ContainsFunc(burns, func(b analytics.Burn) bool { return b.Long.Total > 0 })
}

// worst returns the burn of an objective that somebody is to be told of: a page before a ticket, and the first of
// these.
func worst(burns []analytics.Burn, o analytics.Objective, minFailures uint64) (worst analytics.Burn, ok bool) {
	for _, b := range burns {
		if b.Objective != o || !b.Burning || b.Long.Bad < minFailures {
			continue
		}
		if !ok || b.Severity == analytics.SeverityPage && worst.Severity != analytics.SeverityPage {
			worst, ok = b, true
		}
	}
	return worst, ok
}

// burns takes note of a budget that burns, and reports whether people are to be told. Numbers are those of the first
// objective that burns.
func (s *state) burns(key, vendor string, b analytics.Burn, now time.Time, first bool) (tell bool) {
	a := alert{Vendor: vendor, Objective: b.Objective, Since: now}
	if before := s.Alerts[key]; before != nil {
		a = *before
	}
	a.CalmSince = time.Time{}
	if first {
		a.Lately, a.At, a.Late = share(b.Objective, b.Short), now, b.Objective == analytics.ForLatency
	}
	if tell = a.Severity == "" || a.Severity != b.Severity && b.Severity == analytics.SeverityPage; tell {
		a.Severity = b.Severity
	}
	s.Alerts[key] = &a
	return tell
}

// name keeps what the vendor is called, and since when its incident lasts.
func (a *alert) name(i *Incident) {
	if i != nil {
		a.Name, a.Began = i.vendorName, i.Since
	}
}

// calm takes note of a budget that does not burn, which is sure from known on. What is left of the vendor's incident is told with
// the end.
func (s *state) calm(key string, now, known time.Time, after time.Duration, left *Incident) {
	a := *s.Alerts[key]
	if now.Before(known) {
		return
	}
	if a.CalmSince.IsZero() || a.CalmSince.Before(known) {
		a.CalmSince = now
		s.Alerts[key] = &a
	}
	if now.Sub(a.CalmSince) >= after {
		delete(s.Alerts, key)
		s.tell(&a, "ended", event.BurnEnded, ended(&a, left, now), now)
	}
}

// tell adds a notice under an id that is the same whoever publishes it.
func (s *state) tell(a *alert, what, eventType string, payload any, now time.Time) {
	text, err := json.Marshal(payload)
	if err != nil {
		panic(err) // cannot be: it is made of texts and numbers
	}
	s.Untold = append(s.Untold, Notice{
		ID:      fmt.Sprintf("burn-%s-%s-%d-%s", a.Vendor, a.Objective, a.Since.UnixMilli(), what),
		Channel: event.BurnChannel + a.Vendor, Type: eventType, At: now, Payload: text,
	})
}
