package weddings

import (
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/preflight"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
)

func (c *Client) checker() preflight.Checker { return preflight.NewChecker(c.s, c.agency) }

// Preflight checks the weddings on which somebody works from today until some days later. It calls healths at most once, and only if a
// delivery is pending.
func (c *Client) Preflight(ctx context.Context, days int, healths func(context.Context) []event.Health) (*readiness.Preflight, error) {
	return c.checker().Check(ctx, days, healths)
}

// Attention returns the first weddings that need the planner, whatever their dates; see [readiness.Checker.Attention]. more reports
// whether there may be others than these limit.
func (c *Client) Attention(ctx context.Context, limit int) (all []*readiness.Readiness, more bool, err error) {
	return c.checker().Attention(ctx, limit)
}

// Glance approximates [Client.Preflight], and reads only the weddings on one page. It returns nil if the preflight would not
// read much more. See [preflight.Checker.Glance] for what it lacks.
func (c *Client) Glance(ctx context.Context, days, page, size int) (*readiness.Preflight, error) {
	return c.checker().Glance(ctx, days, page, max(size, 1))
}

// FlaggedAttention is a quicker [Client.Attention]. It misses a wedding whose only problem is a missing address, or one that another wedding
// has found unreachable.
func (c *Client) FlaggedAttention(ctx context.Context, limit int) (all []*readiness.Readiness, more bool, err error) {
	return c.checker().FlaggedAttention(ctx, limit)
}

// PublishPreflight publishes a preflight as the event with the given ID.
func (c *Client) PublishPreflight(ctx context.Context, id string, p *readiness.Preflight) error {
	return c.checker().Publish(ctx, id, p)
}

// PreflightRouted reports whether a mapping can send the preflight event to the planner.
func (c *Client) PreflightRouted() bool {
	return c.checker().Routed()
}
