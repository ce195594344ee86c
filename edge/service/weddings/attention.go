package weddings

import (
	"context"

	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/visible"
	"github.com/wedsync/wedsync/edge/op"
)

// Attention lists the weddings that need the planner.
type Attention struct {
	Items []*readiness.Readiness `json:"items" nullable:"false" doc:"In order of date. Their problems are only those that need the planner."`
	More  bool                   `json:"more,omitempty" doc:"Later weddings may need her too."`
}

type AttentionInput struct {
	Limit int `query:"limit" default:"100" minimum:"1" maximum:"1000" doc:"The maximum number of items to return."`
}

func (svc *Service) declareAttention(r op.Router) {
	svc.Attention = op.Add(r, "get-attention", "GET /api/attention", svc.getAttention, op.Needs(access.WeddingsRead),
		"List what needs the planner, whatever its date",
		op.Details("These are declines, unread questions and replies, people who cannot be reached or have missed a change, vacancies, too many guests, and disputes about a date."+op.PlannersOnlyDoc))
}

func (svc *Service) getAttention(ctx context.Context, in *AttentionInput) (*Attention, error) {
	if err := op.RequirePlanner(ctx, op.PlannersOnly); err != nil {
		return nil, err
	}
	found, more, err := visible.Weddings(ctx, svc.cfg.Weddings).Checker().Attention(ctx, in.Limit)
	return &Attention{append([]*readiness.Readiness{}, found...), more}, err
}
