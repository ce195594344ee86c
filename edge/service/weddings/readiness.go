package weddings

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// PreflightInput selects the days to check.
type PreflightInput struct {
	Days int `query:"days" default:"7" minimum:"0" maximum:"90" doc:"The number of days after today to include, in each wedding's local time. 0 checks only today."`
}

// PublishedPreflight is a preflight that was published as an event.
type PublishedPreflight struct {
	readiness.Preflight
	EventID string `json:"eventId"`
	Routed  bool   `json:"routed" doc:"Whether a mapping sends the event to the planner."`
}

func (svc *Service) getPreflight(ctx context.Context, in *PreflightInput) (*readiness.Preflight, error) {
	if err := op.RequirePlanner(ctx, op.PlannersOnly); err != nil {
		return nil, err
	}
	if in.Days < 0 || in.Days > readiness.MaxPreflightDays {
		return nil, problem.New(problem.FieldInvalid, "days %d must be between 0 and %d", in.Days, readiness.MaxPreflightDays)
	}
	return visible.Weddings(ctx, svc.cfg.Weddings).Checker().Check(ctx, in.Days, svc.cfg.Engine.HealthsOf)
}

func (svc *Service) publishPreflight(ctx context.Context, in *PreflightInput) (_ *PublishedPreflight, err error) {
	id := op.NewID("preflight_")
	defer svc.cfg.Audit.Finish(ctx, "preflight.publish", id, fmt.Sprint(in.Days, " days"), &err)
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

// Glance approximates [Service.Preflight] for one page of weddings, and [Service.Attention] for up to limit weddings. The preflight is
// nil if the whole one would not take much longer; see preflight.Checker.Glance. The caller must be a planner who may read weddings.
func (svc *Service) Glance(ctx context.Context, days, page, size, limit int) (p *readiness.Preflight, needy Attention, err error) {
	err = op.Plan(ctx, svc.cfg.Audit, "get-preflight", func(ctx context.Context) (err error) {
		checker := visible.Weddings(ctx, svc.cfg.Weddings).Checker()
		if p, err = checker.Glance(ctx, days, page, size); p != nil {
			needy.Items, needy.More, err = checker.FlaggedAttention(ctx, limit)
		}
		return err
	})
	return p, needy, err
}

// Attention lists the weddings that need the planner.
type Attention struct {
	Items []*readiness.Readiness `json:"items" nullable:"false" doc:"In order of date. Their problems are only those that need the planner."`
	More  bool                   `json:"more,omitempty" doc:"Later weddings may need her too."`
}

// AttentionInput limits the list of weddings that need the planner.
type AttentionInput struct {
	Limit int `query:"limit" default:"100" minimum:"1" maximum:"1000" doc:"The maximum number of items to return."`
}

func (svc *Service) getAttention(ctx context.Context, in *AttentionInput) (*Attention, error) {
	if err := op.RequirePlanner(ctx, op.PlannersOnly); err != nil {
		return nil, err
	}
	found, more, err := visible.Weddings(ctx, svc.cfg.Weddings).Checker().Attention(ctx, in.Limit)
	return &Attention{append([]*readiness.Readiness{}, found...), more}, err
}

// Readiness checks some weddings, whatever their dates. Like the preflight, it requires a planner, but it does not ask
// the nodes for the health of integrations. Problems is nil for a wedding that needs no more attention because
// it is over or because everybody knows that it is cancelled.
func (svc *Service) Readiness(ctx context.Context, weddings []FoundWedding) (all []*readiness.Readiness, err error) {
	all = make([]*readiness.Readiness, len(weddings))
	err = op.Plan(ctx, svc.cfg.Audit, "get-readiness", func(ctx context.Context) error {
		dir := svc.cfg.Weddings.Directory()
		g, ctx := job.WithContext(ctx)
		g.SetLimit(visible.RowReaders)
		for i := range weddings {
			g.Go(func() (err error) {
				all[i], err = svc.readinessOf(ctx, dir, weddings[i].ID)
				return err
			})
		}
		return g.Wait()
	})
	return slices.DeleteFunc(all, func(r *readiness.Readiness) bool { return r == nil }), err
}

// readinessOf returns nil if the wedding is missing or hidden.
func (svc *Service) readinessOf(ctx context.Context, dir wedding.Directory, id string) (*readiness.Readiness, error) {
	w, _, err := visible.ReadWedding(ctx, svc.cfg.Weddings, id)
	if errors.Is(err, facts.ErrNotFound) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	return w.Checker().Listing(w.Bind(dir), svc.cfg.Now()), nil
}
