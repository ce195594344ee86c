package integrations

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/pipeline/resend"
	"github.com/wedsync/wedsync/actors/queue/submit"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/period"
	"github.com/wedsync/wedsync/edge/internal/visible"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

type backfillInput struct {
	ID   string `path:"id" doc:"The integration."`
	Body struct {
		Since  string `json:"since" doc:"Includes events accepted at or after this time: an RFC 3339 time, a date in UTC, or a duration before now, such as 24h or 7d."`
		Until  string `json:"until,omitempty" doc:"Includes events accepted before this time, in the same format as since. A date includes that day. Default: now."`
		Run    string `json:"run,omitempty" maxLength:"64" doc:"Identifies the backfill: 1 to 64 characters from A-Za-z0-9_-. Reusing a value produces the same deliveries. Default: a new id."`
		After  uint64 `json:"after,omitempty" doc:"Continues a backfill: the value of next from the previous response."`
		DryRun bool   `json:"dryRun,omitempty" doc:"Counts the deliveries without sending them."`
	}
}

type backfilled struct {
	Run   string    `json:"run"`
	Since time.Time `json:"since"`
	Until time.Time `json:"until"`
	resend.BackfillPart
}

func (svc *Service) declareBackfill(r op.Router) {
	op.Add(r, "backfill-integration", "POST /api/integrations/{id}/backfill", svc.backfill, op.Needs(access.IntegrationsWrite),
		"Resend recent events to an integration",
		op.Details("Use this for a new or repaired integration. It sends, in order, the events that the current mappings route to the integration, including those already sent. "+
			"The response is returned once one batch is stored. To continue, repeat the request with run, since and until from the response, and after set to next. An event is skipped if "+
			"the recipient was sent newer values of everything in it after until. Repeating a batch within ten minutes, or within a day with an Idempotency-Key, sends no duplicates."))
}

func (svc *Service) backfill(ctx context.Context, in *backfillInput) (_ *backfilled, err error) {
	out := backfilled{Run: in.Body.Run}
	if !in.Body.DryRun {
		done := svc.onIntegration(ctx, "integration.backfill", in.ID)
		defer func() { done(fmt.Sprintf("%.64s: %d deliveries", out.Run, out.Sent), &err) }()
	}
	if _, err := visible.Changeable(ctx, svc.cfg.Registry, in.ID); err != nil {
		return nil, err
	}
	out.Run = cmp.Or(out.Run, "run_"+strings.ReplaceAll(uuid.NewString(), "-", ""))
	if event.CheckID(out.Run) != nil {
		return nil, problem.New(problem.FieldInvalid, "run: %v", event.CheckID(out.Run))
	}
	if out.Since, out.Until, err = period.Parse(in.Body.Since, in.Body.Until, svc.cfg.Now()); err != nil {
		return nil, err
	}
	if now := svc.cfg.Now().UTC(); out.Until.IsZero() {
		out.Until = now
	}
	if out.Since.IsZero() || !out.Since.Before(out.Until) {
		return nil, problem.New(problem.FieldInvalid, "since %.40q must be earlier than until; use a duration such as 24h, or an earlier time", in.Body.Since)
	}
	out.BackfillPart, err = svc.cfg.Engine.Backfill(ctx, in.ID, resend.Backfill{
		Run: out.Run, Since: out.Since, Until: out.Until, After: in.Body.After, DryRun: in.Body.DryRun,
	})
	if errors.Is(err, submit.ErrPassedOver) {
		return nil, problem.New(problem.IntegrationDisabled, "enable the integration first").Because(err)
	}
	return &out, err
}
