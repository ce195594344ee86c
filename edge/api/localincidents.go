package api

import (
	"context"

	"github.com/wedsync/wedsync/analytics/alerts"
)

// Incidents returns the active incidents (incidents).
func (l Local) Incidents(ctx context.Context) ([]alerts.Incident, error) {
	return items(call(ctx, l, "incidents", l.api.incidents, &struct{}{}))
}

// WaitingSought is the filter for [Local.FindWaiting]. Empty fields match everything.
type WaitingSought = waitingInput

// Waits is a pending delivery.
type Waits = waitingDelivery

// FindWaiting returns a page of pending deliveries and the cursor of the next page (find-waiting).
func (l Local) FindWaiting(ctx context.Context, what WaitingSought) ([]Waits, string, error) {
	p, err := bodyOf(call(ctx, l, "find-waiting", l.api.findWaiting, &what))
	return p.Items, p.Next, err
}

// Wedding is a result of [Local.WeddingsByName].
type Wedding = foundWedding

// WeddingsByName finds weddings by the couple's name (weddings-by-name).
func (l Local) WeddingsByName(ctx context.Context, name string) ([]Wedding, error) {
	return items(call(ctx, l, "weddings-by-name", l.api.findWeddings, &weddingsInput{name}))
}

// RecentCouples returns the couples' names by wedding id, from the newest events. It requires the same scopes
// as weddings-by-name.
func (l Local) RecentCouples(ctx context.Context) (map[string]string, error) {
	return valueOf(call(ctx, l, "weddings-by-name", l.api.recentCouples, &struct{}{}))
}
