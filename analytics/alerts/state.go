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

// stateVersion must be increased for any change that an older release would misread.
const stateVersion = 1

// state is the stored state of all burn rate alerts.
type state struct {
	V      int               `json:"v"`
	Alerts map[string]*alert `json:"alerts,omitempty"` // by vendor and objective
	Untold []Notice          `json:"untold,omitempty"` // notices to publish, in order
}

// alert is an active burn rate alert.
type alert struct {
	Vendor    string              `json:"vendor"`
	Objective analytics.Objective `json:"objective"`
	Severity  analytics.Severity  `json:"severity"` // the highest severity so far
	Since     time.Time           `json:"since"`
	CalmSince time.Time           `json:"calmSince,omitzero"` // when the burning stopped; zero while it continues
	Lately    string              `json:"lately,omitempty"`   // the recent failure counts, as text
	At        time.Time           `json:"at,omitzero"`        // when Lately was measured
	Late      bool                `json:"late,omitempty"`     // deliveries were late rather than failing
	Name      string              `json:"name,omitempty"`     // the vendor's display name
	Began     time.Time           `json:"began,omitzero"`     // when the incident began, which may be before Since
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

// keyOf returns the key of the alert for a vendor and objective. Late deliveries that fail later are one
// incident, so the second objective to burn joins the alert of the first.
func (s *state) keyOf(vendor string, o analytics.Objective) string {
	own := vendor + "/" + string(o)
	for _, other := range objectives() {
		if key := vendor + "/" + string(other); s.Alerts[own] == nil && s.Alerts[key] != nil {
			return key
		}
	}
	return own
}

// BurningIn returns the burning error budgets in the value of an Evaluator's [Ledger].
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

// next returns the state after an evaluation, and whether it changed. It does not modify s. It calls
// incidents only if there is an alert, to get the alert's text.
func (s *state) next(rows []analytics.BurnRow, incidents func([]Burning) []Incident, since, now time.Time, cfg *Config) (state, bool) {
	n := state{V: s.V, Alerts: maps.Clone(s.Alerts), Untold: slices.Clone(s.Untold)}
	if n.Alerts == nil {
		n.Alerts = map[string]*alert{}
	}
	burns := map[string][]analytics.Burn{} // a vendor may appear in several rows
	for _, row := range rows {
		burns[row.Key] = append(burns[row.Key], row.Burn...)
	}
	burning := map[string]bool{}
	begun := map[string]analytics.Burn{} // alerts that are new or have escalated
	for _, vendor := range slices.Sorted(maps.Keys(burns)) {
		for _, o := range objectives() {
			b, ok := worst(burns[vendor], o, cfg.MinFailures)
			if !ok {
				continue
			}
			key := n.keyOf(vendor, o)
			if n.markBurning(key, vendor, b, now, !burning[key]) {
				begun[key] = b
			}
			burning[key] = true
		}
	}
	if len(n.Alerts) == 0 {
		return n, len(n.Untold) != len(s.Untold) || len(s.Alerts) > 0
	}
	byVendor := map[string]*Incident{}
	for _, i := range incidents(n.burning()) {
		byVendor[i.Vendor] = &i
	}
	for _, key := range slices.Sorted(maps.Keys(n.Alerts)) {
		a := n.Alerts[key]
		if b, ok := begun[key]; ok {
			a.name(byVendor[a.Vendor])
			n.queueNotice(a, string(a.Severity), event.BurnStarted, started(a, b, byVendor[a.Vendor]), now)
		}
		if burning[key] {
			continue
		}
		after := cfg.ResolveAfter
		if !hasData(burns[a.Vendor]) {
			after = max(after, silence)
		}
		known := time.Time{}
		if since.After(a.Since) { // a node restarted after the alert began, so the data is incomplete
			known = since.Add(decisive(burns[a.Vendor]))
		}
		n.calm(key, now, known, after, byVendor[a.Vendor])
	}
	changed := len(n.Untold) != len(s.Untold) || !maps.EqualFunc(n.Alerts, s.Alerts, func(a, b *alert) bool { return a == b })
	return n, changed
}

// silence is how long a vendor must have had no deliveries before its alerts are resolved. It is long because
// a lack of data does not show recovery.
const silence = time.Hour

// decisive returns how much complete data is needed to conclude that no budget is burning. An alert needs
// both windows of a pair, so the short window is enough. Only pairs within the nodes' one-hour memory count.
func decisive(burns []analytics.Burn) (span time.Duration) {
	for _, b := range burns {
		if time.Duration(b.Long.Window) <= time.Hour {
			span = max(span, time.Duration(b.Short.Window))
		}
	}
	return span
}

// hasData reports whether any delivery finished in any window.
func hasData(burns []analytics.Burn) bool {
	return slices.ContainsFunc(burns, func(b analytics.Burn) bool { return b.Long.Total > 0 })
}

// worst returns the burn that should trigger an alert for the objective. A page outranks a ticket. Among
// equals, the first is chosen.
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

// markBurning records a burning budget, and reports whether to send an alert. The counts come from the first
// objective that is burning.
func (s *state) markBurning(key, vendor string, b analytics.Burn, now time.Time, first bool) (notify bool) {
	a := alert{Vendor: vendor, Objective: b.Objective, Since: now}
	if before := s.Alerts[key]; before != nil {
		a = *before
	}
	a.CalmSince = time.Time{}
	if first {
		a.Lately, a.At, a.Late = share(b.Objective, b.Short), now, b.Objective == analytics.ForLatency
	}
	if notify = a.Severity == "" || a.Severity != b.Severity && b.Severity == analytics.SeverityPage; notify {
		a.Severity = b.Severity
	}
	s.Alerts[key] = &a
	return notify
}

// name records the vendor's display name and the start of its incident.
func (a *alert) name(i *Incident) {
	if i != nil {
		a.Name, a.Began = i.vendorName, i.Since
	}
}

// calm records that a budget is not burning, and resolves the alert once that has lasted for after. It does
// nothing before known, when the data becomes conclusive. The recovery notice mentions left, the vendor's
// remaining incident.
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
		s.queueNotice(&a, "ended", event.BurnEnded, ended(&a, left, now), now)
	}
}

// queueNotice adds a notice to publish. Its id is deterministic, so it is the same on every node.
func (s *state) queueNotice(a *alert, what, eventType string, payload any, now time.Time) {
	text, err := json.Marshal(payload)
	if err != nil {
		panic(err) // unreachable: payloads contain only strings and numbers
	}
	s.Untold = append(s.Untold, Notice{
		ID:      fmt.Sprintf("burn-%s-%s-%d-%s", a.Vendor, a.Objective, a.Since.UnixMilli(), what),
		Channel: event.BurnChannel + a.Vendor, Type: eventType, At: now, Payload: text,
	})
}
