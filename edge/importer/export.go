package importer

import (
	"bytes"
	"cmp"
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/edge/export/sheet"
	"github.com/wedsync/wedsync/edge/input/weddings"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/participants"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// CSV is an exported file.
type CSV struct {
	ContentType string `header:"Content-Type"`
	Body        []byte
}

// exportWeddings writes a row for each supplier of each wedding, with the titles that an import recognizes.
func (svc *Service) exportWeddings(ctx context.Context, _ *op.None) (*CSV, error) {
	if err := op.RequirePlanner(ctx, op.PlannersOnly); err != nil {
		return nil, err
	}
	entries, err := visible.Entries(ctx, svc.cfg.Weddings, wedding.Query{}, false)
	if err != nil {
		return nil, err
	}
	rows := make([][][]any, len(entries))
	if err := svc.cfg.Weddings.ReadEach(ctx, entries, func(i int, w *wedding.Wedding) { rows[i] = svc.exportedRows(ctx, w) }); err != nil {
		return nil, err
	}
	var b bytes.Buffer
	out := sheet.NewWriter(&b)
	err = out.Write(lists.Map(weddings.ExportTitles(), func(title string) any { return title })...)
	for _, row := range slices.Concat(rows...) {
		err = cmp.Or(err, out.Write(row...))
	}
	err = cmp.Or(err, out.Flush())
	return &CSV{"text/csv; charset=utf-8", b.Bytes()}, err
}

func (svc *Service) exportedRows(ctx context.Context, w *wedding.Wedding) [][]any {
	v, suppliers := w.View(nil), lists.Map(w.Participants.Active(), func(p *team.Participant) participants.Participant { return svc.cfg.Participants.View(ctx, w, p) })
	if v.Postponed && v.Status != facts.Cancelled {
		v.Status = facts.Postponed
	}
	if len(suppliers) == 0 {
		suppliers = []participants.Participant{{}}
	}
	facts := []any{
		visible.ExportedID(ctx, svc.cfg.Weddings, w), v.Couple, v.Start, v.End, v.TimeZone, v.Place, v.Room,
		string(v.Facts[facts.GuestCount].Value), string(v.Facts[facts.Capacity].Value), v.Status,
	}
	return lists.Map(suppliers, func(p participants.Participant) []any {
		return slices.Concat(facts, []any{p.Role, p.Name, p.Email, cmp.Or(p.Phone, p.Mobile)})
	})
}
