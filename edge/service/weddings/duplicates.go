package weddings

import (
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/visible"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

type MergeInput struct {
	ID   string `path:"id" maxLength:"128" doc:"The wedding's id, or one of its aliases."`
	Body MergeInputBody
}

// MergeInputBody is the body of a [MergeInput].
type MergeInputBody struct {
	Duplicate string `json:"duplicate" minLength:"1" maxLength:"128" doc:"The id of the wedding that was entered twice."`
}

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

func (svc *Service) declareDuplicates(r op.Router) {
	svc.Twins = op.Add(r, "get-twins", "GET /api/weddings/{id}/twins", svc.listTwins, op.Needs(access.WeddingsRead),
		"List the weddings that may be the same one",
		op.Details("A twin has the same agency, the same or similar names, and nearly the same date. The most likely one comes first."+op.PlannersOnlyDoc))
	svc.Merge = op.AddAction(r, "merge-wedding", "POST /api/weddings/{id}/merge", svc.mergeWedding, op.Needs(access.WeddingsWrite),
		"Merge a duplicate into a wedding",
		op.Details("The wedding keeps its values. It gets the duplicate's id as an alias, its participants with their items and answers, and the facts that it lacks. "+
			"Anyone whom the duplicate has told something else is brought up to date."+op.PlannersOnlyDoc))
	svc.Delete = op.AddAction(r, "delete-wedding", "DELETE /api/weddings/{id}", svc.deleteWedding, op.Needs(access.WeddingsWrite),
		"Delete a wedding that was entered by mistake",
		op.Details("Its participants are removed first, and told as usual. Those who also work on a twin with the same names are sent its details instead. "+
			"Its events stay in the log, and a new event creates it again. Use erase for personal data."+op.PlannersOnlyDoc))
}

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

func (svc *Service) mergeWedding(ctx context.Context, in *MergeInput) (err error) {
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
	defer func() { svc.cfg.Audit.Record(ctx, nil, "wedding.delete", in.ID, "", err) }()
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
