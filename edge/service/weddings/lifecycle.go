package weddings

import (
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// MergeInputBody names the wedding to merge into another.
type MergeInputBody struct {
	Duplicate string `json:"duplicate" minLength:"1" maxLength:"128" doc:"The id of the wedding that was entered twice."`
}

// DeleteInput names the wedding to delete.
type DeleteInput struct {
	ID         string `path:"id" maxLength:"128" doc:"The wedding's id, or one of its aliases."`
	UnlessTwin bool   `query:"unlessTwin" doc:"Changes nothing and responds with 409 if the wedding has a twin."`
}

// Twin is another wedding that may be the same one, entered twice.
type Twin struct {
	ID        string `json:"id"`
	Couple    string `json:"couple"`
	Start     string `json:"start,omitempty" doc:"A local time with its UTC offset, or a date."`
	Cancelled bool   `json:"cancelled,omitempty"`
	Suppliers int    `json:"suppliers" doc:"The number of its participants."`
}

const decidesWeddings = "only the product decides which weddings exist"

func (svc *Service) listTwins(ctx context.Context, in *op.Wedding) (*op.Page[Twin], error) {
	w, err := visible.ManagedWedding(ctx, svc.cfg.Weddings, in.ID, decidesWeddings)
	if err != nil {
		return nil, err
	}
	twins, err := visible.Weddings(ctx, svc.cfg.Weddings).Twins(ctx, w)
	items := make([]Twin, len(twins))
	for i, e := range twins {
		items[i] = Twin{ID: e.ID, Couple: e.Couple, Start: e.Start, Cancelled: e.Cancelled, Suppliers: len(e.Owners)}
	}
	return op.Listed(items, ""), err
}

// requireNoTwin returns a problem if a wedding has a twin.
func (svc *Service) requireNoTwin(ctx context.Context, w *wedding.Wedding) error {
	twins, err := visible.Weddings(ctx, svc.cfg.Weddings).Twins(ctx, w)
	if len(twins) == 0 {
		return err
	}
	return problem.New(problem.WeddingHasTwin, "wedding %q may be the same as %q; merge them to keep the suppliers and answers of both", w.ID, twins[0].ID)
}

func (svc *Service) mergeWedding(ctx context.Context, in *op.WeddingWith[MergeInputBody]) (err error) {
	defer func() { svc.cfg.Audit.Record(ctx, nil, "wedding.merge", in.ID, "weddingId="+in.Body.Duplicate, err) }()
	w, err := visible.ManagedWedding(ctx, svc.cfg.Weddings, in.ID, decidesWeddings)
	if err != nil {
		return err
	}
	duplicate, err := svc.duplicateOf(ctx, w, &in.Body.Duplicate)
	if err != nil {
		return err
	}
	if duplicate, err = svc.cfg.Weddings.Duplicate(ctx, in.Body.Duplicate, duplicate); err != nil {
		return err
	}
	if err := visible.RequireOwnWedding(ctx, duplicate, "open it and merge your own duplicate into it, or ask an admin"); err != nil {
		return err
	}
	return svc.cfg.Weddings.Merge(ctx, in.ID, op.PreconditionOf(ctx).Revision, duplicate)
}

// duplicateOf resolves the ID of a wedding that is to be merged into w. After an interrupted merge it leads to w, and seems ambiguous.
func (svc *Service) duplicateOf(ctx context.Context, w *wedding.Wedding, id *string) (*wedding.Wedding, error) {
	unclear := visible.ResolveWedding(ctx, svc.cfg.Weddings, id, event.BareID)
	if found, _, err := visible.FindWedding(ctx, svc.cfg.Weddings, *id); err == nil && found.Key() == w.Key() {
		return found, nil
	}
	if unclear != nil {
		return nil, unclear
	}
	found, _, err := visible.Wedding(ctx, svc.cfg.Weddings, *id)
	return found, err
}

func (svc *Service) deleteWedding(ctx context.Context, in *DeleteInput) (err error) {
	defer svc.cfg.Audit.Finish(ctx, "wedding.delete", in.ID, "", &err)
	w, err := visible.ManagedWedding(ctx, svc.cfg.Weddings, in.ID, decidesWeddings)
	if err != nil {
		return err
	}
	if err := visible.RequireOwnWedding(ctx, w, "cancel it, or ask an admin to delete it"); err != nil {
		return err
	}
	if in.UnlessTwin {
		if err := svc.requireNoTwin(ctx, w); err != nil {
			return err
		}
	}
	return svc.cfg.Weddings.Delete(ctx, w, op.PreconditionOf(ctx).Revision)
}

// AssignInputBody names a wedding's new agency.
type AssignInputBody struct {
	Agency string `json:"agency" doc:"The agency's id, or an empty string for none."`
}

func (svc *Service) assignWedding(ctx context.Context, in *op.WeddingWith[AssignInputBody]) (_ *wedding.View, err error) {
	defer svc.cfg.Audit.Finish(ctx, "wedding.assign", in.ID, op.Truncate(in.Body.Agency, 80), &err)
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
