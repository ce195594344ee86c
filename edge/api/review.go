package api

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/access"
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

func (a *API) routeReview(r router) {
	handle(r, "list-unreviewed", "GET /api/review", a.listUnreviewed, needs(access.WeddingsRead),
		"List the upcoming weddings that await review after a restore",
		details("They may lack changes and answers, so their reminders are paused."+plannersOnlyDoc))
	handle(r, "review-weddings", "POST /api/review", a.reviewWeddings, needs(access.WeddingsWrite),
		"Mark all weddings as reviewed after a restore", timeout(reviewTimeout),
		details("Their reminders resume. The call may be repeated."+plannersOnlyDoc))
	handle(r, "review-wedding", "POST /api/weddings/{id}/review", a.reviewWedding, needs(access.WeddingsWrite),
		"Mark a wedding as reviewed after a restore",
		details("Its reminders resume. The call may be repeated."+plannersOnlyDoc))
}

func (a *API) listUnreviewed(ctx context.Context, in *pageInput) (*body[Unreviewed], error) {
	out := Unreviewed{Items: []UnreviewedWedding{}}
	if err := requirePlanner(ctx, reviewsForPlanners); err != nil || a.cfg.Weddings == nil {
		return &body[Unreviewed]{out}, err
	}
	q, err := (&WeddingsSought{After: in.After}).query()
	if err != nil {
		return nil, err
	}
	entries, gap, err := a.weddings(ctx).Unreviewed(ctx, q.After)
	out.Missing, out.Count = gap, len(entries)
	entries, out.Next = firstEntries(entries, in.Limit)
	for _, e := range entries {
		out.Items = append(out.Items, UnreviewedWedding{ID: facts.PublicID(e.ID), Couple: e.Couple, Start: e.Start})
	}
	return &body[Unreviewed]{out}, err
}

func (a *API) reviewWeddings(ctx context.Context, _ *struct{}) (_ *body[Reviewed], err error) {
	var out Reviewed
	defer func() {
		a.audit(ctx, nil, "weddings.review", "all weddings", fmt.Sprint(out.Weddings, " reviewed"), err)
	}()
	if err = requirePlanner(ctx, reviewsForPlanners); err == nil && a.cfg.Weddings != nil {
		out.Weddings, err = a.weddings(ctx).ReviewAll(ctx)
	}
	return &body[Reviewed]{out}, err
}

func (a *API) reviewWedding(ctx context.Context, in *weddingInput) (_ *body[Reviewed], err error) {
	var out Reviewed
	defer func() { a.audit(ctx, nil, "wedding.review", in.ID, fmt.Sprint(out.Weddings, " reviewed"), err) }()
	w, err := a.managedWedding(ctx, in.ID, reviewsForPlanners)
	if err != nil {
		return nil, err
	}
	reviewed, err := a.cfg.Weddings.Review(ctx, w.ID)
	if errors.Is(err, facts.ErrNotFound) {
		return nil, unknownWedding(in.ID)
	}
	if reviewed {
		out.Weddings = 1
	}
	return &body[Reviewed]{out}, err
}

// Unreviewed counts the upcoming weddings that await review after a restore, and returns the first one (list-unreviewed).
func (l Local) Unreviewed(ctx context.Context) (Unreviewed, error) {
	return bodyOf(call(ctx, l, "list-unreviewed", l.api.listUnreviewed, &pageInput{Limit: 1}))
}

// ReviewWeddings marks all weddings as reviewed (review-weddings).
func (l Local) ReviewWeddings(ctx context.Context) (Reviewed, error) {
	return bodyOf(call(ctx, l, "review-weddings", l.api.reviewWeddings, &struct{}{}))
}

// ReviewWedding marks a wedding as reviewed (review-wedding).
func (l Local) ReviewWedding(ctx context.Context, id string) (Reviewed, error) {
	return bodyOf(call(ctx, l, "review-wedding", l.api.reviewWedding, &weddingInput{id}))
}
