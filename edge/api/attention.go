package api

import (
	"context"

	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/edge/access"
)

// Attention lists the weddings that need the planner.
type Attention struct {
	Items []*readiness.Readiness `json:"items" nullable:"false" doc:"In order of date. Their problems are only those that need the planner."`
	More  bool                   `json:"more,omitempty" doc:"Later weddings may need her too."`
}

type attentionInput struct {
	Limit int `query:"limit" default:"100" minimum:"1" maximum:"1000" doc:"The maximum number of items to return."`
}

func (a *API) routeAttention(r router) {
	handle(r, "get-attention", "GET /api/attention", a.getAttention, needs(access.WeddingsRead),
		"List what needs the planner, whatever its date",
		details("These are declines, unread questions and replies, people who cannot be reached or have missed a change, vacancies, too many guests, and disputes about a date."+plannersOnlyDoc))
}

func (a *API) getAttention(ctx context.Context, in *attentionInput) (*body[Attention], error) {
	out := Attention{Items: []*readiness.Readiness{}}
	if err := requirePlanner(ctx, plannersOnly); err != nil || a.cfg.Weddings == nil {
		return &body[Attention]{out}, err
	}
	found, more, err := a.weddings(ctx).Attention(ctx, in.Limit)
	out.Items, out.More = append(out.Items, found...), more
	return &body[Attention]{out}, err
}

// Attention returns up to limit weddings that need the planner (get-attention).
func (l Local) Attention(ctx context.Context, limit int) (Attention, error) {
	return bodyOf(call(ctx, l, "get-attention", l.api.getAttention, &attentionInput{limit}))
}
