package alerts

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/wedsync/wedsync/analytics/model"
)

// Alert payloads. People read them directly, because adapters print one line per field.
type (
	burnStarted struct {
		Status string `json:"status,omitempty"` // the incident's text
		Scope
		Severity  model.Severity  `json:"severity"`
		Objective model.Objective `json:"objective"`
		Goal      string          `json:"goal"`
		Lately    string          `json:"lately"`
		Before    string          `json:"before"`
		BurnRate  float64         `json:"burnRate"` // over the long window
		Threshold float64         `json:"threshold"`
		Since     time.Time       `json:"since"`
		Kind      Kind            `json:"kind,omitempty"`  // set for an outage
		Cause     string          `json:"cause,omitempty"` // set for an outage
		Notes     string          `json:"notes"`
	}
	burnEnded struct {
		Status string `json:"status"`
		Scope
		Severity  model.Severity  `json:"severity"`
		Objective model.Objective `json:"objective"`
		Goal      string          `json:"goal"`
		Since     time.Time       `json:"since"`
		Until     time.Time       `json:"until"`
		Notes     string          `json:"notes"`
	}
)

func started(a *alert, b model.Burn, i *Incident, adminURL func() string) burnStarted {
	status, page := "", deliveriesPage(a.Vendor)
	if b.Objective == model.ForSuccess {
		page = failedPage(a.Vendor)
	}
	if i != nil {
		status = i.Text
	}
	return burnStarted{
		Status: status, Scope: a.Scope, Severity: b.Severity, Objective: b.Objective, Goal: goal(b.Objective),
		Lately: share(b.Objective, b.Short), Before: share(b.Objective, b.Long),
		BurnRate: math.Round(10*b.Long.Rate) / 10, Threshold: b.Threshold, Since: a.Since,
		Notes: details(adminURL, page),
	}
}

// ended returns the payload for a resolved alert. left is the scope's remaining incident, if any.
func ended(a *alert, left *Incident, now time.Time, adminURL func() string) burnEnded {
	e := burnEnded{
		Scope: a.Scope, Severity: a.Severity, Objective: a.Objective, Goal: goal(a.Objective), Since: a.Since, Until: a.CalmSince,
		Notes: details(adminURL, deliveriesPage(a.Vendor)),
	}
	began := a.Since
	if !a.Began.IsZero() && a.Began.Before(began) {
		began = a.Began
	}
	e.Status = fmt.Sprintf("Deliveries to %s have been on time again since %s; the problem began at %s", cmp.Or(a.Name, a.Vendor), timeOfDay(a.CalmSince, now), timeOfDay(began, now))
	if left != nil {
		e.Status, e.Notes = "Most d"+strings.TrimPrefix(e.Status, "D"), left.Text+". "+e.Notes
	}
	return e
}

func goal(o model.Objective) string {
	if o == model.ForSuccess {
		return fmt.Sprintf("%g %% are delivered", 100*o.Goal())
	}
	return fmt.Sprintf("%g %% are delivered within %s", 100*o.Goal(), model.LatencyLimit)
}

// lately describes a burn in the text of an incident.
func lately(b model.Burn) string {
	if b.Objective == model.ForLatency {
		return counted(b.Short.Bad, "update was", "updates were") + " late in " + short(time.Duration(b.Short.Window))
	}
	return share(b.Objective, b.Short)
}

func share(o model.Objective, w model.BurnWindow) string {
	what := "deliveries failed"
	if o == model.ForLatency {
		what = "deliveries were late or failed"
	}
	return fmt.Sprintf("%d of %d %s in %s", w.Bad, w.Total, what, short(time.Duration(w.Window)))
}

// short formats a window as "5 min" or "1 h".
func short(d time.Duration) string {
	if d%time.Hour == 0 {
		return fmt.Sprintf("%d h", d/time.Hour)
	}
	return fmt.Sprintf("%d min", d/time.Minute)
}
