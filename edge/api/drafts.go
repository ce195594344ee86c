package api

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/editing"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/input/schedule"
	"github.com/wedsync/wedsync/edge/problem"
)

// MaxDraftBytes limits the body of a request that changes a draft.
const MaxDraftBytes = schedule.MaxBytes*4/3 + 64<<10

const draftsArePlanners = "only planners see a draft"

func (a *API) routeDrafts(r router) {
	handle(r, "get-draft", "GET /api/weddings/{id}/draft", a.getDraft, needs(access.WeddingsRead),
		"Get a wedding's draft",
		details("Every wedding has one, which its planners share. To send it, PATCH the wedding with its revision as draft."+plannersOnlyDoc))
	handle(r, "put-draft", "PUT /api/weddings/{id}/draft", a.putDraft, needs(access.WeddingsWrite),
		"Save a draft, without notifying anybody", maxBody(MaxDraftBytes),
		details("The response is 412 if the draft or the wedding has changed since the given revision."+plannersOnlyDoc))
	handle(r, "add-draft-items", "POST /api/weddings/{id}/draft/items", a.addDraftItems, needs(access.WeddingsWrite),
		"Add items to a draft from text, a file or another wedding", maxBody(MaxDraftBytes), responds(http.StatusOK),
		details("A revised sheet updates the items with its titles, so the call can be repeated."+plannersOnlyDoc))
	handle(r, "delete-draft", "DELETE /api/weddings/{id}/draft", a.deleteDraft, needs(access.WeddingsWrite),
		"Discard a draft's changes", details("The wedding stays as it is."+plannersOnlyDoc))
}

func (a *API) getDraft(ctx context.Context, in *weddingInput) (*body[*editing.DraftView], error) {
	w, err := a.managedWedding(ctx, in.ID, draftsArePlanners)
	if err != nil {
		return nil, err
	}
	return &body[*editing.DraftView]{w.Editor().ViewDraft()}, nil
}

// putDraft is not audited, because a page calls it for every few keystrokes. Sending and discarding are.
func (a *API) putDraft(ctx context.Context, in *weddingBodyInput[editing.DraftEdit]) (*body[*editing.DraftView], error) {
	changes := WeddingChanges(in.Body.Facts)
	if err := changes.checkFacts(); err != nil {
		return nil, err
	}
	view, err := a.changeDraft(ctx, in.ID, func(w *wedding.Wedding) (editing.Draft, error) {
		if in.Body.Revision != w.Editor().DraftRevision() {
			return editing.Draft{}, errDraftChanged(w, in.Body.Revision)
		}
		return w.Editor().EditDraft(in.Body)
	})
	return &body[*editing.DraftView]{view}, err
}

func (a *API) deleteDraft(ctx context.Context, in *weddingInput) (_ *struct{}, err error) {
	defer func() { a.audit(ctx, nil, "wedding.draft.delete", in.ID, "", err) }()
	_, err = a.changeDraft(ctx, in.ID, func(*wedding.Wedding) (editing.Draft, error) { return editing.Draft{}, nil })
	return &struct{}{}, err
}

// changeDraft stores the draft that edit returns for the current version of a wedding.
func (a *API) changeDraft(ctx context.Context, id string, edit func(*wedding.Wedding) (editing.Draft, error)) (*editing.DraftView, error) {
	for { // it repeats only if another change has succeeded
		w, err := a.managedWedding(ctx, id, draftsArePlanners)
		if err != nil {
			return nil, err
		}
		draft, err := edit(w)
		if err != nil {
			return nil, err
		}
		if err = a.cfg.Weddings.SaveDraft(ctx, w, draft); !errors.Is(err, facts.ErrChanged) {
			return w.Editor().ViewDraft(), err
		}
	}
}

func errDraftChanged(w *wedding.Wedding, revision uint64) error {
	return problem.New(problem.PreconditionFailed, "the draft has revision %d, not %d; fetch it again and retry", w.Editor().DraftRevision(), revision)
}

// draftChanges returns the changes that send the revision of a draft in raw.
func draftChanges(w *wedding.Wedding, raw json.RawMessage) (facts.Changes, error) {
	var revision uint64
	if json.Unmarshal(raw, &revision) != nil {
		return nil, &event.FieldError{Field: draftField, Reason: "must be the revision of the wedding's draft"}
	}
	changes, err := w.Editor().DraftChanges(revision)
	if errors.Is(err, facts.ErrChanged) {
		err = errDraftChanged(w, revision)
	}
	return changes, err
}

// Draft returns a wedding's draft (get-draft).
func (l Local) Draft(ctx context.Context, id string) (*editing.DraftView, error) {
	return bodyOf(call(ctx, l, "get-draft", l.api.getDraft, &weddingInput{id}))
}

// SaveDraft replaces a wedding's draft (put-draft).
func (l Local) SaveDraft(ctx context.Context, id string, e editing.DraftEdit) (*editing.DraftView, error) {
	return bodyOf(call(ctx, l, "put-draft", l.api.putDraft, &weddingBodyInput[editing.DraftEdit]{id, e}))
}

// DiscardDraft discards the changes in a wedding's draft (delete-draft).
func (l Local) DiscardDraft(ctx context.Context, id string) error {
	return errOf(call(ctx, l, "delete-draft", l.api.deleteDraft, &weddingInput{id}))
}
