package api

import (
	"context"
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

func (a *API) noteTold(ctx context.Context, in *rowInput) (_ *struct{}, err error) {
	defer func() { a.audit(ctx, nil, "wedding.told", in.ID, fmt.Sprintf("%.128s", in.Row), err) }()
	w, err := a.managedWedding(ctx, in.ID, plannersOnly)
	if err != nil {
		return nil, err
	}
	p := supplierOfRow(w, in.Row)
	if p == nil {
		return nil, unknownRow(in.ID, in.Row)
	}
	return &struct{}{}, a.cfg.Weddings.NoteTold(ctx, w.ID, p.PersonKey())
}

// supplierOfRow returns the present or removed participant with a row, or nil. A removed one is also found after her row has
// gone, and by her own ID unless a replacement has it.
func supplierOfRow(w *wedding.Wedding, row string) *team.Participant {
	if p := w.Participants.ParticipantByID(row); p != nil {
		return p
	}
	for _, p := range slices.Backward(w.Participants) {
		if p.ID == row || p.RemovedRowID() == row {
			return p
		}
	}
	return nil
}

// NoteTold records that the planner has told a supplier whether she is needed (note-told).
func (l Local) NoteTold(ctx context.Context, id, row string) error {
	return errOf(call(ctx, l, "note-told", l.api.noteTold, &rowInput{id, row}))
}
