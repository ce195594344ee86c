package api

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/edge/access"
)

// StrictReport lists the events that rely on weddings.strict being off.
type StrictReport struct {
	Strict bool            `json:"strict" doc:"Whether the node that has responded has weddings.strict on."`
	Items  []strictFinding `json:"items" nullable:"false" doc:"What the setting would have kept from changing a wedding, on any node since the list was last cleared."`
	Full   bool            `json:"full,omitempty" doc:"True if the list has no room for further types. Clear it to see them."`
}

type strictFinding struct {
	Type     string    `json:"type"`
	Reason   string    `json:"reason" enum:"type,token" doc:"type: the type is not declared with statesFacts. token: a client spoke for the couple although its token neither names them nor may publish on their update channel."`
	Fields   []string  `json:"fields,omitempty" doc:"The payload fields that the events have set. It is empty if they have only added a participant."`
	Sources  []string  `json:"sources" nullable:"false" doc:"Any of api, client and webhook. The outbox counts as api."`
	LastSeen time.Time `json:"lastSeen" doc:"To the minute."`
}

func (a *API) routeStrict(r router) {
	handle(r, "get-strict-report", "GET /api/strict-report", a.getStrictReport, needs(access.Admin),
		"List the event types that weddings.strict would keep from changing weddings")
	handle(r, "clear-strict-report", "DELETE /api/strict-report", a.clearStrictReport, needs(access.Admin),
		"Clear the list of event types that weddings.strict would affect")
}

func (a *API) getStrictReport(ctx context.Context, _ *struct{}) (*body[StrictReport], error) {
	report := StrictReport{Items: []strictFinding{}}
	if a.cfg.Strict == nil {
		return &body[StrictReport]{report}, nil
	}
	found, full, err := a.cfg.Strict.List(ctx)
	report.Strict, report.Full = a.cfg.Strict.On(), full
	for _, f := range found {
		report.Items = append(report.Items, strictFinding(f))
	}
	return &body[StrictReport]{report}, err
}

func (a *API) clearStrictReport(ctx context.Context, _ *struct{}) (_ *struct{}, err error) {
	if a.cfg.Strict != nil {
		err = a.cfg.Strict.Clear(ctx)
	}
	a.audit(ctx, nil, "strict-report.clear", "", "", err)
	return nil, err
}

// StrictReport lists the events that rely on weddings.strict being off (get-strict-report).
func (l Local) StrictReport(ctx context.Context) (StrictReport, error) {
	out, err := call(ctx, l, "get-strict-report", l.api.getStrictReport, &struct{}{})
	return out.Body, err
}

// ClearStrictReport empties that list (clear-strict-report).
func (l Local) ClearStrictReport(ctx context.Context) error {
	return errOf(call(ctx, l, "clear-strict-report", l.api.clearStrictReport, &struct{}{}))
}
