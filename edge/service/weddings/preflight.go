package weddings

import (
	"context"
	"fmt"

	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/visible"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

type PreflightInput struct {
	Days int `query:"days" default:"7" minimum:"0" maximum:"90" doc:"The number of days after today to include, in each wedding's local time. 0 checks only today."`
}

// PublishedPreflight is a preflight that was published as an event.
type PublishedPreflight struct {
	readiness.Preflight
	EventID string `json:"eventId"`
	Routed  bool   `json:"routed" doc:"Whether a mapping sends the event to the planner."`
}

func (svc *Service) declarePreflight(r op.Router) {
	svc.Preflight = op.Add(r, "get-preflight", "GET /api/preflight", svc.getPreflight, op.Needs(access.WeddingsRead),
		"List what needs attention before the upcoming weddings",
		op.Details("A cancelled wedding is listed until everybody knows about the cancellation."+op.PlannersOnlyDoc))
	op.Add(r, "publish-preflight", "POST /api/preflight", svc.publishPreflight, op.Needs(access.WeddingsWrite),
		"Publish the preflight as an event",
		op.Details("Publishes wedding.preflight on wedsync:planner:preflight, which reaches the planner's email address and any mapping of that channel."+op.PlannersOnlyDoc))
}

func (svc *Service) getPreflight(ctx context.Context, in *PreflightInput) (*readiness.Preflight, error) {
	if err := op.RequirePlanner(ctx, op.PlannersOnly); err != nil {
		return nil, err
	}
	if in.Days < 0 || in.Days > readiness.MaxPreflightDays {
		return nil, problem.New(problem.FieldInvalid, "days %d must be between 0 and %d", in.Days, readiness.MaxPreflightDays)
	}
	p, err := visible.Weddings(ctx, svc.cfg.Weddings).Checker().Check(ctx, in.Days, svc.cfg.Engine.Healths)
	return p, err
}

func (svc *Service) publishPreflight(ctx context.Context, in *PreflightInput) (_ *PublishedPreflight, err error) {
	id := op.NewID("preflight_")
	defer func() { svc.cfg.Audit.Record(ctx, nil, "preflight.publish", id, fmt.Sprint(in.Days, " days"), err) }()
	p, err := svc.getPreflight(ctx, in)
	if err != nil {
		return nil, err
	}
	if err := svc.cfg.Publisher.Throttle(op.SenderOf(op.CallerOf(ctx).Caller), 1); err != nil {
		return nil, err
	}
	checker := visible.Weddings(ctx, svc.cfg.Weddings).Checker()
	return &PublishedPreflight{*p, id, checker.Routed()}, checker.Publish(ctx, id, p)
}

// Glance approximates [Local.Preflight] for one page of weddings, and [Local.Attention] for up to limit weddings. The preflight is
// nil if the whole one would not take much longer; see preflight.Checker.Glance. It has the same requirements as get-preflight.
func (svc *Service) Glance(ctx context.Context, days, page, size, limit int) (p *readiness.Preflight, needy Attention, err error) {
	err = op.Plan(ctx, svc.cfg.Audit, func(ctx context.Context) (err error) {
		checker := visible.Weddings(ctx, svc.cfg.Weddings).Checker()
		if p, err = checker.Glance(ctx, days, page, size); p != nil {
			needy.Items, needy.More, err = checker.FlaggedAttention(ctx, limit)
		}
		return err
	})
	return p, needy, err
}
