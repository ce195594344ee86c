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
