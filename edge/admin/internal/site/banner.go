package site

import (
	"cmp"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/deliveries"
)

// Every page shows an incident banner and badges in the navigation. They are computed in a live view of their own,
// so that no page has to wait for them.

// badgeKind describes a counter in the navigation.
type badgeKind struct {
	id, one, many string
	most          int              // counting stops here; 0 means no limit
	peek          func(*Visit) int // returns the cached count
}

// badges returns the navigation's badges by page path.
func badges() map[string]*badgeKind {
	return map[string]*badgeKind{
		HomePath: {"badge-fleet", " integration is not working", " integrations are not working", 0, func(v *Visit) int {
			return cmp.Or(v.Server.fleets.Peek(v), &Fleet{}).Failing
		}},
		DeliveriesPath: {"badge-late", " delivery is late", " deliveries are late", lateCounted, func(v *Visit) int {
			return int(min(cmp.Or(v.Server.fleets.Peek(v), &Fleet{}).allLate, lateCounted)) // #nosec G115 -- a thousand at most
		}},
		DeadPath: {"badge-dead", " delivery failed", " deliveries failed", deadCounted, func(v *Visit) int { return v.Server.deadCounts.Peek(v) }},
		ClusterPath: {"badge-cluster", " node is down", " nodes are down", 0, func(v *Visit) (n int) {
			for _, i := range v.Server.Incidents.Peek(v) {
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
func countDead(v *Visit) (int, error) {
	if !v.Caller().Limited() { // the list would have to read past the webhooks with unknown names
		counts, err := v.Deliveries.DeadCounts(v.Context())
		var sum uint64
		for _, n := range counts {
			sum += n
		}
		return int(min(sum, deadCounted)), err
	}
	letters, err := v.Deliveries.DeadLetters(v.Context(), deliveries.DeadPage{Limit: deadCounted})
	return len(slices.DeleteFunc(letters.Items, func(l deliveries.BuriedLetter) bool { return l.Letter.HasUnknownName() })), err
}

// around returns the live parts that all pages share. They must not identify the signed-in user.
func (v *Visit) around() []Part {
	if v.May(access.IntegrationsRead) {
		// On error, the banner keeps showing the last known incidents.
		all, _ := v.CachedIncidents()
		// Skip the other queries while the event log is down. They would be slow and would delay the banner.
		if len(all) == 0 || all[0].Kind != alerts.LogDown {
			if !v.Server.fleets.Peek(v).ServesBadges(time.Now()) {
				_, _ = v.Fleet()
			}
			if v.May(access.DeadRead) {
				_, _ = v.Server.deadCounts.Get(v, deadEvery, countDead)
			}
		}
	}
	parts := []Part{{"incident", incidentPart(v, v.Server.Incidents.Peek(v))}}
	for _, b := range badges() {
		parts = append(parts, Part{b.id, badge(b, b.peek(v))})
	}
	return parts
}

// CachedIncidents returns the active incidents that the visitor may see. They are about a second old.
func (v *Visit) CachedIncidents() ([]alerts.Incident, error) {
	return v.Server.Incidents.Get(v, LiveEvery, func(v *Visit) ([]alerts.Incident, error) {
		return op.Items(v.Reports.Incidents(v.Context(), op.None{}))
	})
}

// remedy returns the URL and label of an incident's button.
func remedy(v *Visit, i *alerts.Incident) (to, name string) {
	fails := URL(HomePath, map[string]string{"state": FailingState, "vendor": i.Vendor})
	switch {
	case i.Kind == alerts.Jobs:
		return JobsURL, "Show jobs"
	case i.Kind == alerts.Behind && i.Backlog.Account != "":
		return IntegrationURL(i.Backlog.Account), "Show the account"
	case i.Kind == alerts.Behind && i.Backlog.Limit == "": // the visitor may not see the cause
		return HomePath, "Show integrations"
	case i.Kind == alerts.Behind:
		return HomePath + "#backlog", "Show the backlog"
	case i.Kind == alerts.Unapplied && i.ID == "review" && v.SeesWeddings():
		return WeddingsPath, "Show weddings"
	case i.Kind == alerts.Setup, i.RefusesLogin() && i.Integration != "" && i.Integration == v.Server.Config.API.Keys.MailAccount():
		return SetupPath, "Open Settings"
	case i.RefusesLogin() && i.Integration != "":
		return IntegrationURL(i.Integration) + "?tab=settings", "Open its settings"
	case i.Kind == alerts.Loop:
		return URL(HomePath, map[string]string{"vendor": "webhook"}), "Show webhooks"
	case slices.Contains([]alerts.Kind{alerts.LogDown, alerts.NodeDown, alerts.Full, alerts.Unapplied, alerts.Outbox}, i.Kind):
		return ClusterPath, "Show nodes"
	case i.Kind == alerts.Refused:
		return fails, "Show affected integrations"
	case (i.Kind == alerts.Failing || i.Kind == alerts.Ceiling) && v.May(access.DeadRead):
		return URL(DeadPath, map[string]string{"vendor": i.Vendor, "integration": i.Integration}), "Show failed deliveries"
	case i.Kind == alerts.Late && i.Waiting == 0 && v.May(access.DeliveriesRead):
		slow := map[string]string{"vendor": i.Vendor, "outcome": string(event.Delivered), "slower": model.LatencyLimit.String()}
		return URL(DeliveriesPath, slow), "Show late deliveries"
	case i.Waiting > 0 && v.May(access.DeliveriesRead):
		return URL(DeliveriesPath, map[string]string{"outcome": WaitingOutcome, "vendor": i.Vendor, "integration": i.Integration}), "Show affected weddings"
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
