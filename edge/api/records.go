package api

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

// LinkedRecord names a wedding's record in a vendor's system.
type LinkedRecord struct {
	ID string `json:"id" minLength:"1" maxLength:"512" doc:"The vendor's id, such as a Tripleseat Event ID or a VSCO Workspace Job ID."`
}

type systemInput struct {
	ID  string `path:"id" maxLength:"128" doc:"The wedding's id, or one of its aliases."`
	Row string `path:"row" doc:"The id of the system's row, which is that of its integration."`
}

type linkRecordInput struct {
	ID   string `path:"id" maxLength:"128" doc:"The wedding's id, or one of its aliases."`
	Row  string `path:"row" doc:"The id of the system's row, which is that of its integration."`
	Body LinkedRecord
}

func (a *API) routeRecords(r router) {
	const (
		path = "/api/weddings/{id}/recipients/{row}/record"
		who  = " A planner can do this for any of the wedding's systems, and a supplier for her own."
	)
	scopes := append(needs(access.WeddingsWrite), needs(access.IntegrationsWrite, access.ChannelsRead)...)
	handle(r, "link-record", "PUT "+path, a.linkRecord, scopes, "Link a wedding to its record in a vendor's system",
		details("The record then gets the current facts. The response is 422 if it is linked to another wedding."+who))
	handle(r, "unlink-record", "DELETE "+path, a.unlinkRecord, scopes, "Remove the link between a wedding and a vendor's record",
		details("The record stays as it is."+who))
}

func (a *API) linkRecord(ctx context.Context, in *linkRecordInput) (*struct{}, error) {
	return &struct{}{}, a.setRecord(ctx, "wedding.link", in.ID, in.Row, in.Body.ID)
}

func (a *API) unlinkRecord(ctx context.Context, in *systemInput) (*struct{}, error) {
	return &struct{}{}, a.setRecord(ctx, "wedding.unlink", in.ID, in.Row, "")
}

func (a *API) setRecord(ctx context.Context, action, id, integration, record string) (err error) {
	defer func() {
		a.audit(ctx, nil, action, id, strings.TrimSpace(fmt.Sprintf("%.128s %s", integration, record)), err)
	}()
	w, _, err := a.visibleWedding(ctx, id)
	if err != nil {
		return err
	}
	if !a.mayLink(ctx, w, integration, record) {
		return problem.New(problem.ParticipantUnknown, "wedding %q has no system %.140q; use the id of a system among its recipients", id, integration)
	}
	err = a.cfg.Weddings.LinkRecord(ctx, w, integration, record)
	if errors.Is(err, facts.ErrNotFound) {
		return unknownWedding(id)
	}
	return err
}

// mayLink reports whether the caller may change a wedding's link at an integration. A link outlasts its supplier's removal, so a planner can
// also remove one that has no row.
func (a *API) mayLink(ctx context.Context, w *wedding.Wedding, integration, record string) bool {
	e, ok := a.cfg.Integrations.Lookup(integration)
	if !ok {
		return false
	}
	planner := requirePlanner(ctx, plannersOnly) == nil
	switch {
	case planner && record == "" && w.Records[integration] != "":
		return true
	case a.reachable(callerOf(ctx), integration):
		return w.Admits(e.Integration.Principal())
	}
	return planner && slices.ContainsFunc(a.cfg.Weddings.Rows(w), func(r messaging.Row) bool { return r.Integration == integration })
}

// LinkRecord links a wedding to its record in an integration's system (link-record). An empty record removes the link (unlink-record).
func (l Local) LinkRecord(ctx context.Context, id, integration, record string) error {
	if record == "" {
		return errOf(call(ctx, l, "unlink-record", l.api.unlinkRecord, &systemInput{id, integration}))
	}
	return errOf(call(ctx, l, "link-record", l.api.linkRecord, &linkRecordInput{id, integration, LinkedRecord{record}}))
}
