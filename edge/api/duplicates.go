package api

import (
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

type mergeInput struct {
	ID   string `path:"id" maxLength:"128" doc:"The wedding's id, or one of its aliases."`
	Body struct {
		Duplicate string `json:"duplicate" minLength:"1" maxLength:"128" doc:"The id of the wedding that was entered twice."`
	}
}

type deleteWeddingInput struct {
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

func (a *API) routeDuplicates(r router) {
	handle(r, "get-twins", "GET /api/weddings/{id}/twins", a.listTwins, needs(access.WeddingsRead),
		"List the weddings that may be the same one",
		details("A twin has the same agency, the same or similar names, and nearly the same date. The most likely one comes first."+plannersOnlyDoc))
	handle(r, "merge-wedding", "POST /api/weddings/{id}/merge", a.mergeWedding, needs(access.WeddingsWrite),
		"Merge a duplicate into a wedding",
		details("The wedding keeps its values. It gets the duplicate's id as an alias, its participants with their items and answers, and the facts that it lacks. "+
			"Anyone whom the duplicate has told something else is brought up to date."+plannersOnlyDoc))
	handle(r, "delete-wedding", "DELETE /api/weddings/{id}", a.deleteWedding, needs(access.WeddingsWrite),
		"Delete a wedding that was entered by mistake",
		details("Its participants are removed first, and told as usual. Those who also work on a twin with the same names are sent its details instead. "+
			"Its events stay in the log, and a new event creates it again. Use erase for personal data."+plannersOnlyDoc))
}

func (a *API) listTwins(ctx context.Context, in *weddingInput) (*body[page[Twin]], error) {
	w, err := a.managedWedding(ctx, in.ID, decidesWeddings)
	if err != nil {
		return nil, err
	}
	twins, err := a.weddings(ctx).Twins(ctx, w)
	items := make([]Twin, len(twins))
	for i, e := range twins {
		items[i] = Twin{ID: e.ID, Couple: e.Couple, Start: e.Start, Cancelled: e.Cancelled, Suppliers: len(e.Owners)}
	}
	return listed(items, ""), err
}

// requireNoTwin returns a problem if a wedding has a twin.
func (a *API) requireNoTwin(ctx context.Context, w *wedding.Wedding) error {
	twins, err := a.weddings(ctx).Twins(ctx, w)
	if len(twins) == 0 {
		return err
	}
	return problem.New(problem.WeddingHasTwin, "wedding %q may be the same as %q; merge them to keep the suppliers and answers of both", w.ID, twins[0].ID)
}

func (a *API) mergeWedding(ctx context.Context, in *mergeInput) (_ *struct{}, err error) {
	defer func() { a.audit(ctx, nil, "wedding.merge", in.ID, "weddingId="+in.Body.Duplicate, err) }()
	w, err := a.managedWedding(ctx, in.ID, decidesWeddings)
	if err != nil {
		return nil, err
	}
	duplicate, err := a.duplicateOf(ctx, w, &in.Body.Duplicate)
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

// duplicateOf resolves the ID of a wedding that is to be merged into w. After an interrupted merge it leads to w, and seems ambiguous.
func (a *API) duplicateOf(ctx context.Context, w *wedding.Wedding, id *string) (*wedding.Wedding, error) {
	unclear := a.resolveWedding(ctx, id, event.BareID)
	if found, _, err := a.findWedding(ctx, *id); err == nil && found.Key() == w.Key() {
		return found, nil
	}
	if unclear != nil {
		return nil, unclear
	}
	found, _, err := a.visibleWedding(ctx, *id)
	return found, err
}

func (a *API) deleteWedding(ctx context.Context, in *deleteWeddingInput) (_ *struct{}, err error) {
	defer func() { a.audit(ctx, nil, "wedding.delete", in.ID, "", err) }()
	w, err := a.managedWedding(ctx, in.ID, decidesWeddings)
	if err != nil {
		return nil, err
	}
	if err := requireOwnWedding(ctx, w, "cancel it, or ask an admin to delete it"); err != nil {
		return nil, err
	}
	if in.UnlessTwin {
		if err := a.requireNoTwin(ctx, w); err != nil {
			return nil, err
		}
	}
	if version := preconditionOf(ctx).revision; version != nil {
		return &struct{}{}, a.cfg.Weddings.DeleteVersion(ctx, w, *version)
	}
	return &struct{}{}, a.cfg.Weddings.Delete(ctx, w)
}

// Twins returns the weddings that may be the same one (get-twins).
func (l Local) Twins(ctx context.Context, id string) ([]Twin, error) {
	return items(call(ctx, l, "get-twins", l.api.listTwins, &weddingInput{id}))
}

// MergeWedding merges a duplicate into a wedding (merge-wedding).
func (l Local) MergeWedding(ctx context.Context, id, duplicate string) error {
	in := &mergeInput{ID: id}
	in.Body.Duplicate = duplicate
	return errOf(call(ctx, l, "merge-wedding", l.api.mergeWedding, in))
}

// DeleteWedding deletes a wedding (delete-wedding).
func (l Local) DeleteWedding(ctx context.Context, id string) error {
	return errOf(call(ctx, l, "delete-wedding", l.api.deleteWedding, &deleteWeddingInput{ID: id}))
}
