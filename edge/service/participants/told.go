package participants

import (
	"context"
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/edge/internal/visible"
	"github.com/wedsync/wedsync/edge/op"
)

func (svc *Service) noteTold(ctx context.Context, in *RowRef) (err error) {
	defer func() { svc.cfg.Audit.Record(ctx, nil, "wedding.told", in.ID, fmt.Sprintf("%.128s", in.Row), err) }()
	w, err := visible.ManagedWedding(ctx, svc.cfg.Weddings, in.ID, op.PlannersOnly)
	if err != nil {
		return err
	}
	p := supplierOfRow(w, in.Row)
	if p == nil {
		return unknownRow(in.ID, in.Row)
	}
	return svc.cfg.Weddings.NoteTold(ctx, w.ID, p.PersonKey())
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
