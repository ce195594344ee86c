package api

import (
	"context"

	"github.com/wedsync/wedsync/edge/access"
)

type mergeInput struct {
	ID   string `path:"id" maxLength:"128" doc:"The wedding's id, or one of its aliases."`
	Body struct {
		Duplicate string `json:"duplicate" minLength:"1" maxLength:"128" doc:"The id of the wedding that was entered twice."`
	}
}

const decidesWeddings = "only the product decides which weddings exist"

func (a *API) routeDuplicates(r router) {
	handle(r, "merge-wedding", "POST /api/weddings/{id}/merge", a.mergeWedding, needs(access.WeddingsWrite),
		"Merge a duplicate into a wedding",
		details("The wedding keeps its values. It gets the duplicate's id as an alias, its participants and their answers, and the facts that it lacks."+plannersOnlyDoc))
	handle(r, "delete-wedding", "DELETE /api/weddings/{id}", a.deleteWedding, needs(access.WeddingsWrite),
		"Delete a wedding that was entered by mistake",
		details("Its participants are removed first, and told as usual. Its events stay in the log, and a new event creates it again. Use erase for personal data."+plannersOnlyDoc))
}

func (a *API) mergeWedding(ctx context.Context, in *mergeInput) (_ *struct{}, err error) {
	defer func() { a.audit(ctx, nil, "wedding.merge", in.ID, in.Body.Duplicate, err) }()
	if _, err := a.managedWedding(ctx, in.ID, decidesWeddings); err != nil {
		return nil, err
	}
	if err := a.resolveWedding(ctx, &in.Body.Duplicate, ambiguous); err != nil {
		return nil, err
	}
	duplicate, _, err := a.visibleWedding(ctx, in.Body.Duplicate)
	if err != nil {
		return nil, err
	}
	if duplicate, err = a.cfg.Weddings.Duplicate(ctx, in.Body.Duplicate, duplicate); err != nil {
		return nil, err
	}
	if err := requireOwnWedding(ctx, duplicate, "open it and merge your own duplicate into it, or ask an admin"); err != nil {
		return nil, err
	}
	if version := preconditionOf(ctx).revision; version != nil {
		return &struct{}{}, a.cfg.Weddings.MergeVersion(ctx, in.ID, *version, duplicate)
	}
	return &struct{}{}, a.cfg.Weddings.Merge(ctx, in.ID, duplicate)
}

func (a *API) deleteWedding(ctx context.Context, in *weddingInput) (_ *struct{}, err error) {
	defer func() { a.audit(ctx, nil, "wedding.delete", in.ID, "", err) }()
	w, err := a.managedWedding(ctx, in.ID, decidesWeddings)
	if err != nil {
		return nil, err
	}
	if err := requireOwnWedding(ctx, w, "cancel it, or ask an admin to delete it"); err != nil {
		return nil, err
	}
	if version := preconditionOf(ctx).revision; version != nil {
		return &struct{}{}, a.cfg.Weddings.DeleteVersion(ctx, w, *version)
	}
	return &struct{}{}, a.cfg.Weddings.Delete(ctx, w)
}

// MergeWedding merges a duplicate into a wedding (merge-wedding).
func (l Local) MergeWedding(ctx context.Context, id, duplicate string) error {
	in := &mergeInput{ID: id}
	in.Body.Duplicate = duplicate
	return errOf(call(ctx, l, "merge-wedding", l.api.mergeWedding, in))
}

// DeleteWedding deletes a wedding (delete-wedding).
func (l Local) DeleteWedding(ctx context.Context, id string) error {
	return errOf(call(ctx, l, "delete-wedding", l.api.deleteWedding, &weddingInput{id}))
}
