package admin

import (
	"cmp"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
)

// Every page shows an incident banner and badges in the navigation. They are computed in a live view of their own,
// so that no page has to wait for them.

// badgeKind describes a counter in the navigation.
type badgeKind struct {
	id, one, many string
	most          int              // counting stops here; 0 means no limit
	peek          func(*visit) int // returns the cached count
}

// badges returns the navigation's badges by page path.
func badges() map[string]*badgeKind {
	return map[string]*badgeKind{
		home: {"badge-fleet", " integration is not working", " integrations are not working", 0, func(v *visit) int {
			return cmp.Or(v.admin.fleets.peek(v), &fleet{}).failing
		}},
		deliveriesPath: {"badge-late", " delivery is late", " deliveries are late", lateCounted, func(v *visit) int {
			return int(min(cmp.Or(v.admin.fleets.peek(v), &fleet{}).allLate, lateCounted)) // #nosec G115 -- a thousand at most
		}},
		deadPath: {"badge-dead", " delivery failed", " deliveries failed", deadCounted, func(v *visit) int { return v.admin.deadCounts.peek(v) }},
		clusterPath: {"badge-cluster", " node is down", " nodes are down", 0, func(v *visit) (n int) {
			for _, i := range v.admin.incidents.peek(v) {
				if i.Kind == alerts.NodeDown || i.Kind == alerts.LogDown {
					n++
				}
			}
			return n
		}},
	}
}

// How often failed deliveries are counted, and where the counts of failed and late deliveries stop.
const (
	deadEvery   = 10 * time.Second
	deadCounted = 100
	lateCounted = 1000
)

// countDead counts the failed deliveries that have not been replayed or discarded.
func countDead(v *visit) (int, error) {
	letters, _, err := v.DeadLetters(v.Context(), api.DeadFilter{}, 0, deadCounted)
	return len(letters), err
}

// around returns the live parts that all pages share. They must not identify the signed-in user.
func (v *visit) around() []part {
	if v.may(access.IntegrationsRead) {
		// On error, the banner keeps showing the last known incidents.
		all, _ := v.incidents()
		// Skip the other queries while the event log is down. They would be slow and would delay the banner.
		if len(all) == 0 || all[0].Kind != alerts.LogDown {
			_, _ = v.fleet()
			if v.may(access.DeadRead) {
				_, _ = v.admin.deadCounts.get(v, deadEvery, countDead)
			}
		}
	}
	parts := []part{{"incident", incidentPart(v, v.admin.incidents.peek(v))}}
	for _, b := range badges() {
		parts = append(parts, part{b.id, badge(b, b.peek(v))})
	}
	return parts
}

func (v *visit) incidents() ([]alerts.Incident, error) {
	return v.admin.incidents.get(v, liveEvery, func(v *visit) ([]alerts.Incident, error) { return v.Incidents(v.Context()) })
}

// remedy returns the URL and label of an incident's button.
func remedy(v *visit, i *alerts.Incident) (to, name string) {
	fails := address(home, map[string]string{"state": failingState, "vendor": i.Vendor})
	switch {
	case i.Kind == alerts.Jobs:
		return jobsURL, "Show jobs"
	case i.Kind == alerts.Loop:
		return address(home, map[string]string{"vendor": "webhook"}), "Show webhooks"
	case slices.Contains([]alerts.Kind{alerts.LogDown, alerts.NodeDown, alerts.Full, alerts.Unapplied, alerts.Outbox}, i.Kind):
		return clusterPath, "Show nodes"
	case i.Kind == alerts.Refused:
		return fails, "Show affected integrations"
	case (i.Kind == alerts.Failing || i.Kind == alerts.Ceiling) && v.may(access.DeadRead):
		return address(deadPath, map[string]string{"vendor": i.Vendor}), "Show failed deliveries"
	case i.Kind == alerts.Late && i.Waiting == 0 && v.may(access.DeliveriesRead):
		return selection{api.Sought{Vendor: i.Vendor, Outcome: event.Delivered, SlowerThan: analytics.LatencyLimit.String()}}.url(), "Show late deliveries"
	case i.Waiting > 0 && v.may(access.DeliveriesRead):
		return address(deliveriesPath, map[string]string{"outcome": waitingOutcome, "vendor": i.Vendor}), "Show affected weddings"
	}
	return fails, "Show affected integrations"
}

// effect returns the text that follows an incident's start time.
func effect(i *alerts.Incident) string {
	if i.Effect == "" {
		return ""
	}
	return ": " + i.Effect
}
