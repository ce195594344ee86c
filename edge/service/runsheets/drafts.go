package runsheets

import (
	"context"
	"errors"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/editing"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/input/schedule"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/visible"
	"github.com/wedsync/wedsync/edge/service/weddings"
)

// MaxDraftBytes limits the body of a request that changes a draft.
const MaxDraftBytes = schedule.MaxBytes*4/3 + 64<<10

func (svc *Service) getDraft(ctx context.Context, in *op.Wedding) (*editing.DraftView, error) {
	w, err := visible.ManagedWedding(ctx, svc.cfg.Weddings, in.ID, weddings.DraftsArePlanners)
	if err != nil {
		return nil, err
	}
	return w.Editor().ViewDraft(), nil
}

// putDraft is not audited, because a page calls it for every few keystrokes. Sending and discarding are.
func (svc *Service) putDraft(ctx context.Context, in *op.WeddingWith[editing.DraftEdit]) (*editing.DraftView, error) {
	changes := weddings.Changes(in.Body.Facts)
	if err := changes.CheckFacts(); err != nil {
		return nil, err
	}
	return svc.changeDraft(ctx, in.ID, func(w *wedding.Wedding) (editing.Draft, error) {
		if in.Body.Revision != w.Editor().DraftRevision() {
			return editing.Draft{}, weddings.ErrDraftChanged(w, in.Body.Revision)
		}
		return w.Editor().EditDraft(in.Body)
	})
}

func (svc *Service) deleteDraft(ctx context.Context, in *op.Wedding) (err error) {
	defer svc.cfg.Audit.Finish(ctx, "wedding.draft.delete", in.ID, "", &err)
	_, err = svc.changeDraft(ctx, in.ID, func(*wedding.Wedding) (editing.Draft, error) { return editing.Draft{}, nil })
	return err
}

// changeDraft stores the draft that edit returns for the current version of a wedding.
func (svc *Service) changeDraft(ctx context.Context, id string, edit func(*wedding.Wedding) (editing.Draft, error)) (*editing.DraftView, error) {
	for { // it repeats only if another change has succeeded
		w, err := visible.ManagedWedding(ctx, svc.cfg.Weddings, id, weddings.DraftsArePlanners)
		if err != nil {
			return nil, err
		}
		draft, err := edit(w)
		if err != nil {
			return nil, err
		}
		if err = svc.cfg.Weddings.SaveDraft(ctx, w, draft); !errors.Is(err, facts.ErrChanged) {
			return w.Editor().ViewDraft(), err
		}
	}
}
