package reports

import (
	"cmp"
	"context"

	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/edge/op"
)

// AuditFilter selects audit records.
type AuditFilter struct {
	Actor   string `query:"actor" doc:"Who acted: admin:NAME, key:NAME, key:NAME/ID, person:NAME, webhook:INTEGRATION or system."`
	Action  string `query:"action" doc:"An action such as integration.put, or a prefix such as integration for all actions on integrations."`
	Target  string `query:"target" doc:"The id of the affected object."`
	Outcome string `query:"outcome" doc:"ok, or an error code."`
	op.Paging
}

func (svc *Service) findAudit(ctx context.Context, in *AuditFilter) (*op.Page[analytics.AuditRow], error) {
	if op.CallerOf(ctx).SomeChannels() { // audit records have an owner but no channel
		return nil, op.RequireAllOwners(ctx, "the audit log covers all channels")
	}
	s, err := op.RequireAnalytics(svc.cfg.Analytics(), svc.cfg.AnalyticsStarts())
	span, invalid := in.Page(svc.cfg.Now())
	if err := cmp.Or(err, invalid); err != nil {
		return nil, err
	}
	rows, next, err := s.Audit(ctx, analytics.AuditQuery{
		Actor: in.Actor, Action: in.Action, Target: in.Target, Outcome: in.Outcome, Owner: op.CallerOf(ctx).Owner(), Page: span,
	})
	return op.Listed(rows, next.String()), op.AnalyticsFailed(err)
}
