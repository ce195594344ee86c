package weddings

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// Unreviewed lists the upcoming weddings that await review after a restore.
type Unreviewed struct {
	Missing wedding.Gap         `json:"missing,omitzero" required:"false" doc:"The period whose changes and answers were lost. Omitted if there are no items."`
	Items   []UnreviewedWedding `json:"items" nullable:"false" doc:"Ordered by start."`
	Count   int                 `json:"count" doc:"The number of weddings on this page and the following ones."`
	Next    string              `json:"next,omitempty" doc:"The cursor of the next page, if there is one."`
}

// UnreviewedWedding is an item of [Unreviewed].
type UnreviewedWedding struct {
	ID     string `json:"id"`
	Couple string `json:"couple"`
	Start  string `json:"start,omitempty" doc:"A local time with its UTC offset, or a date."`
}

// Reviewed is the result of marking weddings as reviewed.
type Reviewed struct {
	Weddings int `json:"weddings" doc:"The number of weddings that were awaiting review."`
}

const (
	reviewsForPlanners = "reviews are for the planner"
	// reviewTimeout is long because every upcoming wedding is stored again.
	reviewTimeout = 10 * time.Minute
)

func (svc *Service) listUnreviewed(ctx context.Context, in *op.PageInput) (*Unreviewed, error) {
	out := Unreviewed{Items: []UnreviewedWedding{}}
	if err := op.RequirePlanner(ctx, reviewsForPlanners); err != nil {
		return &out, err
	}
	q, err := (&Filter{After: in.After}).query()
	if err != nil {
		return nil, err
	}
	entries, gap, err := visible.Weddings(ctx, svc.cfg.Weddings).Unreviewed(ctx, q.After)
	out.Missing, out.Count = gap, len(entries)
	entries, out.Next = firstEntries(entries, in.Limit)
	for _, e := range entries {
		out.Items = append(out.Items, UnreviewedWedding{ID: facts.PublicID(e.ID), Couple: e.Couple, Start: e.Start})
	}
	return &out, err
}

func (svc *Service) reviewWeddings(ctx context.Context, _ *op.None) (_ *Reviewed, err error) {
	var out Reviewed
	defer func() {
		svc.cfg.Audit.Record(ctx, nil, "weddings.review", "all weddings", fmt.Sprint(out.Weddings, " reviewed"), err)
	}()
	if err = op.RequirePlanner(ctx, reviewsForPlanners); err == nil {
		out.Weddings, err = visible.Weddings(ctx, svc.cfg.Weddings).ReviewAll(ctx)
	}
	return &out, err
}

func (svc *Service) reviewWedding(ctx context.Context, in *op.Wedding) (_ *Reviewed, err error) {
	var out Reviewed
	defer func() {
		svc.cfg.Audit.Record(ctx, nil, "wedding.review", in.ID, fmt.Sprint(out.Weddings, " reviewed"), err)
	}()
	w, err := visible.ManagedWedding(ctx, svc.cfg.Weddings, in.ID, reviewsForPlanners)
	if err != nil {
		return nil, err
	}
	reviewed, err := svc.cfg.Weddings.Review(ctx, w.ID)
	if errors.Is(err, facts.ErrNotFound) {
		return nil, visible.UnknownWedding(in.ID)
	}
	if reviewed {
		out.Weddings = 1
	}
	return &out, err
}
