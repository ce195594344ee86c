package planner

import (
	"slices"
	"strings"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/problem"
)

func (*Handler) recordForm(v *site.Visit) (templ.Component, error) {
	x, err := readWedding(v, v.PathValue("id"))
	if err != nil {
		return nil, err
	}
	r := x.systemRow(v.PathValue("row"))
	if r == nil || r.Record == nil {
		return nothingToLink(), nil
	}
	return recordDialog(x.person(r), r.Record), nil
}

func (*Handler) linkRecord(v *site.Visit) (templ.Component, error) {
	id, done := strings.TrimSpace(v.PostFormValue("record")), "Linked. The current details are on their way."
	if id == "" {
		done = "The link has been removed."
	}
	err := v.Participants.SetRecord(v.Context(), v.PathValue("id"), v.PathValue("row"), id)
	if p := problem.Of(err); len(p.Errors) > 0 {
		return nil, problem.New(p.Code, "%s.", p.Errors[0].Reason)
	}
	return site.Done(done), plainProblem(err)
}

// systemRow returns the row of a system, or nil.
func (x *weddingView) systemRow(id string) *messaging.Row {
	if at := slices.IndexFunc(x.rows, func(r messaging.Row) bool { return r.ID == id && r.Kind == tracking.KindSystem }); at >= 0 {
		return &x.rows[at]
	}
	return nil
}
