package alerts

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/model"
)

// watchState is the stored state of all incidents of the nodes and the log.
type watchState struct {
	V      int                     `json:"v"`
	Open   map[string]openIncident `json:"open,omitempty"`   // by Incident.ID
	Untold []Notice                `json:"untold,omitempty"` // notices to publish, in order
}

// openIncident is an unresolved incident.
type openIncident struct {
	Kind      Kind           `json:"kind"`
	Was       string         `json:"was"` // past-tense description for the recovery notice
	Since     time.Time      `json:"since"`
	Severity  model.Severity `json:"severity,omitempty"` // empty for a page
	Seen      time.Time      `json:"seen"`               // when it was first detected; the delay before an alert counts from here
	Told      bool           `json:"told,omitempty"`     // an alert was sent
	CalmSince time.Time      `json:"calmSince,omitzero"` // when it was last found to be gone; zero while it is active
}

func decodeWatchState(data []byte) (watchState, error) {
	s := watchState{V: stateVersion}
	err := decodeStored("incident", data, &s, &s.V)
	if s.Open == nil {
		s.Open = map[string]openIncident{}
	}
	return s, err
}

// BeganIn returns the start time of each open incident, by id, from the value of a Watch's [Ledger].
func BeganIn(data []byte) (map[string]time.Time, error) {
	s, err := decodeWatchState(data)
	if err != nil {
		return nil, err
	}
	began := map[string]time.Time{}
	for id, o := range s.Open {
		began[id] = o.Since
	}
	return began, nil
}

// next returns the state after a check, and whether it changed. It does not modify s. Nodes send alerts about
// a log outage directly, so next sends only the recovery notice for one.
func (s *watchState) next(found []Incident, now time.Time, cfg *WatchConfig) (watchState, bool) {
	n := watchState{V: s.V, Open: maps.Clone(s.Open), Untold: slices.Clone(s.Untold)}
	seen, lost := map[string]bool{}, false
	for i := range found {
		f := &found[i]
		o, known := n.Open[f.ID]
		if lost = lost || f.Kind == LogDown; f.Kind == LogDown && !known {
			continue
		}
		if !known {
			o = openIncident{Kind: f.Kind, Severity: f.Severity, Was: f.was, Since: f.Since, Seen: now}
		}
		o.CalmSince = time.Time{}
		if !o.Told && now.Sub(o.Seen) >= cfg.TellAfter {
			o.Told = true
			n.Untold = append(n.Untold, startedNotice(f, o.Since, now, details(cfg.AdminURL, pageOf(f.Kind))))
		}
		n.Open[f.ID], seen[f.ID] = o, true
	}
	for _, id := range slices.Sorted(maps.Keys(n.Open)) {
		if !seen[id] && !lost { // while the log is down, the state of other incidents is unknown
			n.calm(id, now, cfg.ResolveAfter)
		}
	}
	return n, len(n.Untold) != len(s.Untold) || !maps.Equal(n.Open, s.Open)
}

// calm records that an incident is no longer active, and resolves it once that has lasted for after.
func (s *watchState) calm(id string, now time.Time, after time.Duration) {
	o := s.Open[id]
	if o.CalmSince.IsZero() {
		o.CalmSince = now
	}
	s.Open[id] = o
	over := now.Sub(o.CalmSince) >= after
	if over || !o.Told {
		delete(s.Open, id)
	}
	if over && o.Told {
		s.Untold = append(s.Untold, endedNotice(id, o, now))
	}
}

// incidentPayload is the payload of an alert or of its resolution. People read it directly: status describes the
// incident, and notes suggests what to do.
type incidentPayload struct {
	Status   string         `json:"status"`
	Incident string         `json:"incident"`
	Kind     Kind           `json:"kind"`
	Severity model.Severity `json:"severity"`
	Since    time.Time      `json:"since"`
	Until    time.Time      `json:"until,omitzero"` // set in a resolution
	Notes    string         `json:"notes"`
}

func startedNotice(i *Incident, since, now time.Time, notes string) Notice {
	return incidentNotice(now, event.IncidentStarted, incidentPayload{Status: i.Text, Incident: i.ID, Kind: i.Kind, Severity: i.Severity, Since: since, Notes: notes})
}

func endedNotice(id string, o openIncident, now time.Time) Notice {
	return incidentNotice(now, event.IncidentEnded, incidentPayload{
		Status:   fmt.Sprintf("Resolved: %s from %s to %s", o.Was, timeOfDay(o.Since, now), timeOfDay(o.CalmSince, now)),
		Incident: id, Kind: o.Kind, Severity: cmp.Or(o.Severity, model.SeverityPage), Since: o.Since, Until: o.CalmSince,
		Notes: `Run "wedsync incidents" to check for other active incidents.`,
	})
}

// incidentNotice builds a notice. Its id is deterministic, so it is the same on every node.
func incidentNotice(now time.Time, eventType string, p incidentPayload) Notice {
	_, what, _ := strings.Cut(eventType, ".")
	id := fmt.Sprintf("incident-%s-%d-%s", strings.ReplaceAll(p.Incident, ":", "-"), p.Since.UnixMilli(), what)
	return newNotice(id, event.IncidentsChannel, eventType, now, p)
}
