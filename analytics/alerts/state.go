package alerts

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/model"
)

// stateVersion must be increased for any change that an older release would misread.
const stateVersion = 1

// state is the stored state of all burn rate alerts.
type state struct {
	V      int               `json:"v"`
	Alerts map[string]*alert `json:"alerts,omitempty"` // by scope and objective
	Untold []Notice          `json:"untold,omitempty"` // notices to publish, in order

	Outages map[string]outage `json:"outages,omitempty"` // by scope
	// Drained is when each vendor's last backlog was gone. Delays before then have been reported and resolved.
	Drained map[string]time.Time `json:"drained,omitempty"`
	// Behind is when wedsync was last behind, by the vendor of the limited account. The key "" stands for all vendors.
	Behind map[string]time.Time `json:"behind,omitempty"`
}

// alert is an active burn rate alert.
type alert struct {
	Scope
	Objective model.Objective `json:"objective"`
	Severity  model.Severity  `json:"severity"` // the highest severity so far
	Since     time.Time       `json:"since"`
	CalmSince time.Time       `json:"calmSince,omitzero"` // when the burning stopped; zero while it continues
	Lately    string          `json:"lately,omitempty"`   // the recent failure counts, as text
	At        time.Time       `json:"at,omitzero"`        // when Lately was measured
	Late      bool            `json:"late,omitempty"`     // deliveries were late rather than failing
	Name      string          `json:"name,omitempty"`     // the scope's display name
	Began     time.Time       `json:"began,omitzero"`     // when the incident began, which may be before Since
	Backlog   bool            `json:"backlog,omitempty"`  // late deliveries were pending during the alert
}

// Notice is an event to be published.
type Notice struct {
	ID      string          `json:"id"`
	Channel string          `json:"channel"`
	Type    string          `json:"type"`
	At      time.Time       `json:"at"`
	Payload json.RawMessage `json:"payload"`
}

func newNotice(id, channel, eventType string, now time.Time, payload any) Notice {
	text, err := json.Marshal(payload)
	if err != nil {
		panic(err) // unreachable: payloads contain only strings, numbers and times
	}
	return Notice{ID: id, Channel: channel, Type: eventType, At: now, Payload: text}
}

func decodeState(data []byte) (state, error) {
	s := state{V: stateVersion, Alerts: map[string]*alert{}}
	if err := decodeStored("burn alert", data, &s, &s.V); err != nil {
		return s, err
	}
	for key, a := range s.Alerts {
		if a == nil {
			return s, fmt.Errorf("the burn alert state has an empty entry for %.100q", key)
		}
	}
	return s, nil
}

// decodeStored decodes the value of a Ledger, if there is one, and checks its version. what names the state in errors.
func decodeStored(what string, data []byte, into any, version *int) error {
	if data == nil {
		return nil
	}
	if err := json.Unmarshal(data, into); err != nil {
		return fmt.Errorf("decode %s state: %w", what, err)
	}
	if *version != stateVersion {
		return fmt.Errorf("the %s state has version %d, but this release reads version %d", what, *version, stateVersion)
	}
	return nil
}

func objectives() []model.Objective {
	return []model.Objective{model.ForSuccess, model.ForLatency}
}

// keyOf returns the key of the alert for a scope and objective. Late deliveries that fail later are one
// incident, so the second objective to burn joins the alert of the first.
func (s *state) keyOf(scope Scope, o model.Objective) string {
	own := scope.key() + "/" + string(o)
	for _, other := range objectives() {
		if key := scope.key() + "/" + string(other); s.Alerts[own] == nil && s.Alerts[key] != nil {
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
		if !slices.ContainsFunc(all, func(b Burning) bool { return b.Scope == a.Scope }) && a.CalmSince.IsZero() {
			all = append(all, Burning{Scope: a.Scope, Severity: a.Severity, Since: a.Since, Lately: a.Lately, At: a.At, Late: a.Late})
		}
	}
	return all
}

// equal reports whether two states would be stored as the same value.
func (s *state) equal(o *state) bool {
	a, errA := json.Marshal(s)
	b, errB := json.Marshal(o)
	return errA == nil && errB == nil && bytes.Equal(a, b)
}

// incidents returns each scope's incident, by its key. A scope with an alert has one as long as any late delivery is pending.
// The second result is false if the log is down, because nothing is known about the vendors then.
func (s *state) incidents(ctx context.Context, cfg *Config) (found map[string]*Incident, known bool) {
	burning := s.burning()
	for i := range burning {
		burning[i].describe = true
	}
	for key, o := range s.Outages {
		if !o.Quiet {
			burning = append(burning, Burning{Scope: scopeOf(key), Since: o.Since, Late: true})
		}
	}
	found, known = map[string]*Incident{}, true
	for _, i := range cfg.Incidents(ctx, burning) {
		found[i.scope().key()], known = &i, known && i.Kind != LogDown
	}
	return found, known
}

// next returns the state after an evaluation. It does not modify s.
func (s *state) next(ctx context.Context, rows []model.BurnRow, since, now time.Time, cfg *Config) (state, error) {
	n := state{V: s.V, Alerts: map[string]*alert{}, Untold: slices.Clone(s.Untold), Outages: map[string]outage{}, Drained: map[string]time.Time{}}
	maps.Copy(n.Alerts, s.Alerts)
	maps.Copy(n.Outages, s.Outages)
	maps.Copy(n.Drained, s.Drained)
	delays := cfg.Delays()
	n.Behind = lastBehind(s.Behind, delays, now)
	found, known := n.incidents(ctx, cfg)
	if known {
		if err := n.trackOutages(ctx, found, now, cfg); err != nil {
			return n, err
		}
	}
	burns := map[string][]model.Burn{} // a vendor may appear in several rows
	for _, row := range rows {
		burns[row.Key] = append(burns[row.Key], row.Burn...)
	}
	burning := map[string]bool{}
	begun := map[string]model.Burn{} // alerts that are new or have escalated
	for scope, blamed := range n.blame(ctx, burns, cfg) {
		i := found[scope.key()]
		current := slices.DeleteFunc(blamed.burns, func(b model.Burn) bool {
			return n.explains(scope, b, i, now) || i == nil && n.causedByDelay(scope.Vendor, b, delays, now)
		})
		for _, o := range objectives() {
			b, ok := worst(current, o, cfg.MinFailures)
			if !ok {
				continue
			}
			key := n.keyOf(scope, o)
			if n.markBurning(key, scope, b, blamed.mostly, now, !burning[key]) {
				begun[key] = b
			}
			burning[key] = true
		}
	}
	if len(begun) > 0 || !maps.EqualFunc(n.Alerts, s.Alerts, func(a, b *alert) bool { return a.CalmSince.Equal(b.CalmSince) }) {
		found, _ = n.incidents(ctx, cfg)
	}
	for _, key := range slices.Sorted(maps.Keys(n.Alerts)) {
		a := n.Alerts[key]
		i := found[a.key()]
		if b, ok := begun[key]; ok {
			if i != nil {
				a.Name, a.Began = i.name, i.Since
			}
			n.queueNotice(a, string(a.Severity), event.BurnStarted, started(a, b, i, cfg.AdminURL), now)
		}
		if burning[key] {
			a.Backlog = a.Backlog || i != nil && i.Waiting > 0
		} else {
			n.calm(key, burns[a.Vendor], since, now, i, cfg)
		}
	}
	return n, nil
}

// explains reports whether a latency burn needs no alert, because it comes from an outage or from a backlog that has
// drained. Long windows keep burning for hours after everything has arrived. i is the scope's incident, if any.
func (s *state) explains(scope Scope, b model.Burn, i *Incident, now time.Time) bool {
	if b.Objective != model.ForLatency {
		return false
	}
	window := time.Duration(b.Short.Window)
	for key, o := range s.Outages {
		down := scopeOf(key)
		if o.covers(b.Severity) && (down == scope || down.Vendor == scope.Vendor && (scope.Integration == "" || s.announced(scope))) {
			return true
		}
	}
	drained := now.Sub(s.Drained[scope.Vendor]) <= window+time.Minute // windows consist of whole minutes
	if drained && (scope.Integration == "" || i == nil || i.Waiting == 0) {
		return true
	}
	a := s.Alerts[s.keyOf(scope, b.Objective)]
	nothingPending := i == nil || i.Waiting == 0
	return a != nil && a.Backlog && nothingPending && window > time.Minute
}

// lastBehind returns the next value of state.Behind.
func lastBehind(before map[string]time.Time, delays []Delay, now time.Time) map[string]time.Time {
	last := map[string]time.Time{}
	maps.Copy(last, before)
	for _, d := range delays {
		if d.Lasting {
			last[d.Vendor] = now
		}
	}
	return last
}

// causedByDelay reports whether a burn is that of deliveries which were late while wedsync was behind. A delay that never
// becomes an incident only postpones the alert.
func (s *state) causedByDelay(vendor string, b model.Burn, delays []Delay, now time.Time) bool {
	if b.Objective != model.ForLatency {
		return false
	}
	since := now.Add(-time.Duration(b.Short.Window) - time.Minute) // windows consist of whole minutes
	if !s.Behind[""].Before(since) || !s.Behind[vendor].Before(since) {
		return true
	}
	return slices.ContainsFunc(delays, func(d Delay) bool { return d.Vendor == "" || d.Vendor == vendor })
}

// silence is how long a vendor must have had no deliveries before its alerts are resolved. It is long because
// a lack of data does not show recovery.
const silence = time.Hour

// decisive returns how much complete data is needed to conclude that no budget is burning. An alert needs
// both windows of a pair, so the short window is enough. Only pairs within the nodes' one-hour memory count.
func decisive(burns []model.Burn) (span time.Duration) {
	for _, b := range burns {
		if time.Duration(b.Long.Window) <= time.Hour {
			span = max(span, time.Duration(b.Short.Window))
		}
	}
	return span
}

// hasData reports whether any delivery finished in any window.
func hasData(burns []model.Burn) bool {
	return slices.ContainsFunc(burns, func(b model.Burn) bool { return b.Long.Total > 0 })
}

// worst returns the burn that should trigger an alert for the objective. A page outranks a ticket. Among
// equals, the first is chosen.
func worst(burns []model.Burn, o model.Objective, minFailures uint64) (worst model.Burn, ok bool) {
	for _, b := range burns {
		if b.Objective != o || !b.Burning || b.Long.Bad < minFailures {
			continue
		}
		if !ok || b.Severity == model.SeverityPage && worst.Severity != model.SeverityPage {
			worst, ok = b, true
		}
	}
	return worst, ok
}

// markBurning records a burning budget, and reports whether to send an alert. The counts come from the first
// objective that is burning. For mostly, see blamed.
func (s *state) markBurning(key string, scope Scope, b model.Burn, mostly string, now time.Time, first bool) (notify bool) {
	a := alert{Scope: scope, Objective: b.Objective, Since: now}
	if before := s.Alerts[key]; before != nil {
		a = *before
	}
	a.CalmSince = time.Time{}
	if first {
		a.Lately, a.At, a.Late = lately(b), now, b.Objective == model.ForLatency
		if mostly != "" {
			a.Lately += ", most of them to " + mostly
		}
	}
	if notify = a.Severity == "" || a.Severity != b.Severity && b.Severity == model.SeverityPage; notify {
		a.Severity = b.Severity
	}
	s.Alerts[key] = &a
	return notify
}

// calm records that a budget is not burning, and resolves the alert once that has lasted for ResolveAfter. It does
// nothing until the data, which is complete from since, is conclusive. The recovery notice mentions left, the
// scope's remaining incident.
func (s *state) calm(key string, burns []model.Burn, since, now time.Time, left *Incident, cfg *Config) {
	a, after, known := *s.Alerts[key], cfg.ResolveAfter, time.Time{}
	if !hasData(burns) {
		after = max(after, silence)
	}
	if since.After(a.Since) { // a node restarted after the alert began, so the data is incomplete
		known = since.Add(decisive(burns))
	}
	if now.Before(known) {
		return
	}
	aboutDeliveries := left != nil && (left.Kind == Failing || left.Kind == Late)
	if aboutDeliveries && left.Waiting == 0 {
		left = nil // it only describes this alert
	}
	if a.CalmSince.IsZero() || a.CalmSince.Before(known) {
		a.CalmSince = now
		s.Alerts[key] = &a
	}
	if now.Sub(a.CalmSince) >= after {
		delete(s.Alerts, key)
		if a.Backlog {
			s.Drained[a.Vendor] = a.CalmSince
		}
		s.queueNotice(&a, "ended", event.BurnEnded, ended(&a, left, now, cfg.AdminURL), now)
	}
}

// queueNotice adds a notice to publish. Its id is deterministic, so it is the same on every node.
func (s *state) queueNotice(a *alert, what, eventType string, payload any, now time.Time) {
	id := fmt.Sprintf("burn-%s-%s-%d-%s", strings.ReplaceAll(a.key(), ":", "-"), a.Objective, a.Since.UnixMilli(), what)
	s.Untold = append(s.Untold, newNotice(id, event.BurnChannel+a.Vendor, eventType, now, payload))
}
