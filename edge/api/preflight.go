package api

import (
	"context"
	"fmt"

	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

type preflightInput struct {
	Days int `query:"days" default:"7" minimum:"0" maximum:"90" doc:"The number of days after today to include, in each wedding's local time. 0 checks only today."`
}

// PublishedPreflight is a preflight that was published as an event.
type PublishedPreflight struct {
	readiness.Preflight
	EventID string `json:"eventId"`
	Routed  bool   `json:"routed" doc:"Whether a mapping sends the event to the planner."`
}

func (a *API) routePreflight(r router) {
	handle(r, "get-preflight", "GET /api/preflight", a.getPreflight, needs(access.WeddingsRead),
		"List what needs attention before the upcoming weddings",
		details("A cancelled wedding is listed until everybody knows about the cancellation."+plannersOnlyDoc))
	handle(r, "publish-preflight", "POST /api/preflight", a.publishPreflight, needs(access.WeddingsWrite),
		"Publish the preflight as an event",
		details("Publishes wedding.preflight on wedsync:planner:preflight, which reaches the planner's email address and any mapping of that channel."+plannersOnlyDoc))
}

func (a *API) getPreflight(ctx context.Context, in *preflightInput) (*body[*readiness.Preflight], error) {
	if err := requirePlanner(ctx, plannersOnly); err != nil {
		return nil, err
	}
	if in.Days < 0 || in.Days > readiness.MaxPreflightDays {
		return nil, problem.New(problem.FieldInvalid, "days %d must be between 0 and %d", in.Days, readiness.MaxPreflightDays)
	}
	if a.cfg.Weddings == nil {
		return &body[*readiness.Preflight]{readiness.NewPreflight(in.Days, nil)}, nil
	}
	p, err := a.weddings(ctx).Preflight(ctx, in.Days, a.cfg.Engine.Healths)
	return &body[*readiness.Preflight]{p}, err
}

func (a *API) publishPreflight(ctx context.Context, in *preflightInput) (_ *body[PublishedPreflight], err error) {
	id := newID("preflight_")
	defer func() { a.audit(ctx, nil, "preflight.publish", id, fmt.Sprint(in.Days, " days"), err) }()
	p, err := bodyOf(a.getPreflight(ctx, in))
	switch {
	case err != nil:
		return nil, err
	case a.cfg.Weddings == nil:
		return nil, problem.New(problem.NotFound, "this node keeps no weddings")
	}
	if err := a.cfg.Throttle(senderOf(callerOf(ctx).Caller), 1); err != nil {
		return nil, err
	}
	return &body[PublishedPreflight]{PublishedPreflight{*p, id, a.weddings(ctx).PreflightRouted()}}, a.weddings(ctx).PublishPreflight(ctx, id, p)
}

// Preflight checks the weddings from today until some days later (get-preflight).
func (l Local) Preflight(ctx context.Context, days int) (*readiness.Preflight, error) {
	return bodyOf(call(ctx, l, "get-preflight", l.api.getPreflight, &preflightInput{days}))
}

// Glance approximates [Local.Preflight] for one page of weddings, and [Local.Attention] for up to limit weddings. The preflight is
// nil if the whole one would not take much longer; see [actors.Weddings.Glance]. It has the same requirements as get-preflight.
func (l Local) Glance(ctx context.Context, days, page, size, limit int) (p *readiness.Preflight, needy Attention, err error) {
	err = l.asPlanner(ctx, func(ctx context.Context) (err error) {
		weddings := l.api.weddings(ctx)
		if p, err = weddings.Glance(ctx, days, page, size); p != nil {
			needy.Items, needy.More, err = weddings.FlaggedAttention(ctx, limit)
		}
		return err
	})
	return p, needy, err
}

// PublishPreflight is like Preflight, but also publishes the result as an event (publish-preflight).
func (l Local) PublishPreflight(ctx context.Context, days int) (PublishedPreflight, error) {
	return bodyOf(call(ctx, l, "publish-preflight", l.api.publishPreflight, &preflightInput{days}))
}
