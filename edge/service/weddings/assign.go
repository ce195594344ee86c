package weddings

import (
	"context"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/visible"
	"github.com/wedsync/wedsync/edge/op"
)

// AssignInput names a wedding and its new agency.
type AssignInput struct {
	ID   string `path:"id" maxLength:"128" doc:"The wedding's id, or one of its aliases."`
	Body AssignInputBody
}

// AssignInputBody is the body of an [AssignInput].
type AssignInputBody struct {
	Agency string `json:"agency" doc:"The agency's id, or an empty string for none."`
}

func (svc *Service) assignWedding(ctx context.Context, in *AssignInput) (_ *wedding.View, err error) {
	defer func() { svc.cfg.Audit.Record(ctx, nil, "wedding.assign", in.ID, op.Truncate(in.Body.Agency, 80), err) }()
	if err = op.RequireAllOwners(ctx, "only the product gives a wedding to an agency"); err == nil && in.Body.Agency != "" {
		_, err = svc.cfg.Settings.Agency(in.Body.Agency)
	}
	if err == nil {
		_, err = visible.WeddingOrNew(ctx, svc.cfg.Weddings, in.ID)
	}
	if err == nil {
		err = svc.cfg.Weddings.Assign(ctx, in.ID, in.Body.Agency)
	}
	if err != nil {
		return nil, err
	}
	return svc.getWedding(ctx, &op.Wedding{ID: in.ID})
}

func (svc *Service) declareAssign(r op.Router) {
	svc.Assign = op.Add(r, "assign-wedding", "PUT /api/weddings/{id}/agency", svc.assignWedding, op.Needs(access.WeddingsWrite),
		"Give a wedding to an agency", tagged(),
		op.Details("It creates the wedding if there is none. It requires an API key with access to all owners."))
}
