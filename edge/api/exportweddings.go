package api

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
	"github.com/wedsync/wedsync/edge/internal/resource"
)

type csvOutput struct {
	ContentType string `header:"Content-Type"`
	Body        []byte
}

// exportWeddings writes a row for each supplier of each wedding, with the titles that an import recognizes.
func (a *API) exportWeddings(ctx context.Context, _ *struct{}) (*csvOutput, error) {
	if err := requirePlanner(ctx, plannersOnly); err != nil {
		return nil, err
	}
	entries, err := a.findEntries(ctx, wedding.Query{}, false)
	if err != nil {
		return nil, err
	}
	rows := make([][][]any, len(entries))
	if len(entries) > 0 { // a node that keeps no weddings has none
		if err := a.cfg.Weddings.ReadEach(ctx, entries, func(i int, w *wedding.Wedding) { rows[i] = a.exportedRows(ctx, w) }); err != nil {
			return nil, err
		}
	}
	var b bytes.Buffer
	out := sheet.NewWriter(&b)
	err = out.Write(lists.Map(weddings.ExportTitles(), func(title string) any { return title })...)
	for _, row := range slices.Concat(rows...) {
		err = cmp.Or(err, out.Write(row...))
	}
	err = cmp.Or(err, out.Flush())
	return &csvOutput{"text/csv; charset=utf-8", b.Bytes()}, err
}

func (a *API) exportedRows(ctx context.Context, w *wedding.Wedding) [][]any {
	v, suppliers := w.View(nil), lists.Map(w.Participants.Active(), func(p *team.Participant) resource.Participant { return a.participantView(ctx, w, p) })
	if v.Postponed && v.Status != facts.Cancelled {
		v.Status = facts.Postponed
	}
	if len(suppliers) == 0 {
		suppliers = []resource.Participant{{}}
	}
	facts := []any{
		a.exportedID(ctx, w), v.Couple, v.Start, v.End, v.TimeZone, v.Place, v.Room,
		string(v.Facts[facts.GuestCount].Value), string(v.Facts[facts.Capacity].Value), v.Status,
	}
	return lists.Map(suppliers, func(p resource.Participant) []any {
		return slices.Concat(facts, []any{p.Role, p.Name, p.Email, cmp.Or(p.Phone, p.Mobile)})
	})
}

// ExportWeddings returns all weddings as CSV (export-weddings).
func (l Local) ExportWeddings(ctx context.Context) ([]byte, error) {
	out, err := call(ctx, l, "export-weddings", l.api.exportWeddings, &struct{}{})
	return out.Body, err
}
