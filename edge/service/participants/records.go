package participants

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// LinkedRecord names a wedding's record in a vendor's system.
type LinkedRecord struct {
	ID string `json:"id" minLength:"1" maxLength:"512" doc:"The vendor's id, such as a Tripleseat Event ID or a VSCO Workspace Job ID."`
}

type systemRef struct {
	op.Wedding
	Row string `path:"row" doc:"The id of the system's row, which is that of its integration."`
}

type linkRecordInput struct {
	op.Wedding
	Row  string `path:"row" doc:"The id of the system's row, which is that of its integration."`
	Body LinkedRecord
}

func (svc *Service) linkRecord(ctx context.Context, in *linkRecordInput) error {
	return svc.setRecord(ctx, "wedding.link", in.ID, in.Row, in.Body.ID)
}

func (svc *Service) unlinkRecord(ctx context.Context, in *systemRef) error {
	return svc.setRecord(ctx, "wedding.unlink", in.ID, in.Row, "")
}

func (svc *Service) setRecord(ctx context.Context, action, id, integration, record string) (err error) {
	defer svc.cfg.Audit.Finish(ctx, action, id, strings.TrimSpace(fmt.Sprintf("%.128s %s", integration, record)), &err)
	w, _, err := visible.Wedding(ctx, svc.cfg.Weddings, id)
	if err != nil {
		return err
	}
	if !svc.mayLink(ctx, w, integration, record) {
		return problem.New(problem.ParticipantUnknown, "wedding %q has no system %.140q; use the id of a system among its recipients", id, integration)
	}
	err = svc.cfg.Weddings.LinkRecord(ctx, w, integration, record)
	if errors.Is(err, facts.ErrNotFound) {
		return visible.UnknownWedding(id)
	}
	return err
}

// mayLink reports whether the caller may change a wedding's link at an integration. A link outlasts its supplier's removal, so a planner can
// also remove one that has no row.
func (svc *Service) mayLink(ctx context.Context, w *wedding.Wedding, integration, record string) bool {
	e, ok := svc.cfg.Registry.Lookup(integration)
	if !ok {
		return false
	}
	planner := op.RequirePlanner(ctx, op.PlannersOnly) == nil
	switch {
	case planner && record == "" && w.Records[integration] != "":
		return true
	case visible.Reachable(svc.cfg.Registry, op.CallerOf(ctx), integration):
		return w.Admits(e.Integration.Principal())
	}
	return planner && slices.ContainsFunc(svc.cfg.Weddings.Rows(w), func(r messaging.Row) bool { return r.Integration == integration })
}

// SetRecord links a wedding to its record in an integration's system. An empty record removes the link.
func (svc *Service) SetRecord(ctx context.Context, id, integration, record string) error {
	if record == "" {
		return svc.unlink(ctx, systemRef{op.Wedding{ID: id}, integration})
	}
	return svc.link(ctx, linkRecordInput{op.Wedding{ID: id}, integration, LinkedRecord{record}})
}
