package alerts

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// watched is what is known of all incidents of the nodes and the log.
type watched struct {
	V      int              `json:"v"`
	Open   map[string]lasts `json:"open,omitempty"`   // by Incident.ID
	Untold []Notice         `json:"untold,omitempty"` // to be published, in order
}

// lasts is an incident that is not over.
type lasts struct {
	Kind      Kind      `json:"kind"`
	Was       string    `json:"was"` // what is said of it when it is over
	Since     time.Time `json:"since"`
	Seen      time.Time `json:"seen"`               // when it was found first; that a node is back is known only later
	Told      bool      `json:"told,omitempty"`     // people know of it
	CalmSince time.Time `json:"calmSince,omitzero"` // it is not found since then; zero: it is
}

func decodeWatched(data []byte) (watched, error) {
	s := watched{V: stateVersion}
	if data == nil {
		return s, nil
	}
	if err := json.Unmarshal(data, &s); err != nil {
		return s, fmt.Errorf("decode incident state: %w", err)
	}
	if s.V != stateVersion {
		return s, fmt.Errorf("the incident state has version %d, but this release reads version %d", s.V, stateVersion)
	}
	return s, nil
}

// BeganIn returns since when the incidents last that a Watch knows of, by their ids, by its Ledger's value.
func BeganIn(data []byte) (map[string]time.Time, error) {
	s, err := decodeWatched(data)
	if err != nil {
		return nil, err
	}
	began := map[string]time.Time{}
	for id, o := range s.Open {
		began[id] = o.Since
	}
	return began, nil
}

// next returns the state after a look at what is wrong, and whether anything changed. It leaves s as it is. That nothing can
// be stored is told by the nodes themselves, and here its end.
func (s *watched) next(found []Incident, now time.Time, cfg *WatchConfig) (watched, bool) {
	n := watched{V: s.V, Open: maps.Clone(s.Open), Untold: slices.Clone(s.Untold)}
	if n.Open == nil {
		n.Open = map[string]lasts{}
	}
	seen, lost := map[string]bool{}, false
	for i := range found {
		f := &found[i]
		o, known := n.Open[f.ID]
		if lost = lost || f.Kind == LogDown; f.Kind == LogDown && !known {
			continue
		}
		if !known {
			o = lasts{Kind: f.Kind, Was: f.was, Since: f.Since, Seen: now}
		}
		o.CalmSince = time.Time{}
		if !o.Told && now.Sub(o.Seen) >= cfg.TellAfter {
			o.Told = true
			n.Untold = append(n.Untold, startedNotice(f, o.Since, now, `Run "wedsync incidents" for the current status, and "wedsync members" for the status of each node.`))
		}
		n.Open[f.ID], seen[f.ID] = o, true
	}
	for _, id := range slices.Sorted(maps.Keys(n.Open)) {
		if !seen[id] && !lost { // while nothing can be stored, the rest is not known
			n.calm(id, now, cfg.ResolveAfter)
		}
	}
	return n, len(n.Untold) != len(s.Untold) || !maps.Equal(n.Open, s.Open)
}

// calm takes note of an incident that is not found.
func (s *watched) calm(id string, now time.Time, after time.Duration) {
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

// The payloads, as people read them: status says all, and notes what helps.
type (
	incidentStarted struct {
		Status   string    `json:"status"`
		Incident string    `json:"incident"`
		Kind     Kind      `json:"kind"`
		Since    time.Time `json:"since"`
		Notes    string    `json:"notes"`
	}
	incidentEnded struct {
		Status   string    `json:"status"`
		Incident string    `json:"incident"`
		Kind     Kind      `json:"kind"`
		Since    time.Time `json:"since"`
		Until    time.Time `json:"until"`
		Notes    string    `json:"notes"`
	}
)

func startedNotice(i *Incident, since, now time.Time, notes string) Notice {
	return incidentNotice(i.ID, since, now, event.IncidentStarted, incidentStarted{Status: i.Text, Incident: i.ID, Kind: i.Kind, Since: since, Notes: notes})
}

func endedNotice(id string, o lasts, now time.Time) Notice {
	return incidentNotice(id, o.Since, now, event.IncidentEnded, incidentEnded{
		Status:   fmt.Sprintf("Resolved: %s from %s to %s", o.Was, clock(o.Since, now), clock(o.CalmSince, now)),
		Incident: id, Kind: o.Kind, Since: o.Since, Until: o.CalmSince,
		Notes: `Run "wedsync incidents" to check for other active incidents.`,
	})
}

// incidentNotice makes a notice under an id that is the same whoever publishes it.
func incidentNotice(incident string, since, now time.Time, eventType string, payload any) Notice {
	text, err := json.Marshal(payload)
	if err != nil {
		panic(err) // cannot be: it is made of texts and times
	}
	_, what, _ := strings.Cut(eventType, ".")
	return Notice{
		ID:      fmt.Sprintf("incident-%s-%d-%s", strings.ReplaceAll(incident, ":", "-"), since.UnixMilli(), what),
		Channel: event.IncidentsChannel, Type: eventType, At: now, Payload: text,
	}
}
