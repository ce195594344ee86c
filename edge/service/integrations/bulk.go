package integrations

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"
	"uuid"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/pipeline/profiles"
	"github.com/wedsync/wedsync/actors/pipeline/resend"
	"github.com/wedsync/wedsync/actors/queue/submit"
	"github.com/wedsync/wedsync/cluster/stream"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/op/period"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/visible"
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
	Start time.Time `json:"start" doc:"The real start of the period. It is later than since if the log has no events that old."`
	resend.BackfillPart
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
	out.Run = cmp.Or(out.Run, "run_"+strings.ReplaceAll(uuid.New().String(), "-", ""))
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
	if out.Start, err = svc.startOf(ctx, out.Since, out.Until); err != nil {
		return nil, err
	}
	out.BackfillPart, err = svc.cfg.Engine.Backfill(ctx, in.ID, resend.Backfill{
		Run: out.Run, Since: out.Since, Until: out.Until, After: in.Body.After, DryRun: in.Body.DryRun,
	})
	return &out, visible.ResendProblem(err)
}

// startOf returns the time from which the log has the events of a period.
func (svc *Service) startOf(ctx context.Context, since, until time.Time) (time.Time, error) {
	entries, err := svc.cfg.Log.HistoryFrom(ctx, "**", 0, 1)
	var oldest event.Event
	switch {
	case err != nil:
		return since, err
	case len(entries) == 0, event.Decode(entries[0].Data, &oldest) == nil && oldest.AcceptedAt.After(until):
		return until, nil
	case oldest.AcceptedAt.After(since):
		return oldest.AcceptedAt, nil
	}
	return since, nil
}

type syncProfilesInput struct {
	ID   string `path:"id" doc:"The integration."`
	Body struct {
		SyncID   string          `json:"syncId,omitempty" maxLength:"64" doc:"1 to 64 characters from A-Za-z0-9_-. Reuse an id to continue that sync or add clients to it; no profile is sent twice. Default: a new id."`
		Profiles []event.Profile `json:"profiles" minItems:"1" maxItems:"500" doc:"One profile per client. Markup and control characters are removed, as they are from events."`
	}
}

type profileSyncInput struct {
	ID     string `path:"id" doc:"The integration."`
	SyncID string `path:"syncId" doc:"The sync id."`
}

func (svc *Service) syncProfiles(ctx context.Context, in *syncProfilesInput) (_ *event.ProfileSync, err error) {
	out := event.ProfileSync{SyncID: in.Body.SyncID}
	done := svc.onIntegration(ctx, "integration.sync_profiles", in.ID)
	defer func() { done(fmt.Sprintf("%.64s: %d profiles", out.SyncID, len(in.Body.Profiles)), &err) }()
	if _, err := visible.Changeable(ctx, svc.cfg.Registry, in.ID); err != nil {
		return nil, err
	}
	profiles := make([]event.Profile, len(in.Body.Profiles))
	for i := range in.Body.Profiles {
		if profiles[i], err = svc.cleanProfile(&in.Body.Profiles[i]); err != nil {
			return nil, err
		}
	}
	sync, err := svc.cfg.Engine.SyncClientProfiles(ctx, in.ID, in.Body.SyncID, profiles)
	if err != nil {
		return nil, profilesProblem(err, in.Body.SyncID)
	}
	out = sync
	return &out, nil
}

// cleanProfile sanitizes a profile in the same way as an event payload. It does not sanitize an invalid
// profile, because the engine reports the error and does not store the profile.
func (svc *Service) cleanProfile(p *event.Profile) (clean event.Profile, err error) {
	p.Phone = address.Tidy(p.Phone)
	if p.Check() != nil { // the client id must be valid, because it becomes part of a channel name
		return *p, nil
	}
	raw, err := json.Marshal(p)
	if err != nil {
		return clean, err
	}
	ev, err := svc.cfg.Publisher.Prepare(ingest.Draft{
		Channel: event.ProfileChannel(p.ClientID), Type: event.TypeClientProfile, Payload: raw, Source: "api", WeddingID: p.ClientID,
	})
	if err != nil {
		return clean, err
	}
	err = json.Unmarshal(ev.Payload, &clean)
	return clean, err
}

func (svc *Service) profileSync(ctx context.Context, in *profileSyncInput) (*event.ProfileSync, error) {
	if _, err := visible.Changeable(ctx, svc.cfg.Registry, in.ID); err != nil {
		return nil, err
	}
	if event.CheckID(in.SyncID) != nil {
		return nil, noSync(in.SyncID)
	}
	sync, err := svc.cfg.Engine.ClientProfileSync(ctx, in.ID, in.SyncID)
	return &sync, profilesProblem(err, in.SyncID)
}

func noSync(id string) error {
	return problem.New(problem.SyncUnknown, "this integration has no sync %.80q; syncs are kept for a week", id)
}

// profilesProblem converts sync errors to problems. It leaves other errors for [op.ProblemOf].
func profilesProblem(err error, syncID string) error {
	switch {
	case errors.Is(err, profiles.ErrNoProfiles):
		return problem.New(problem.NoProfiles, "%v", err)
	case errors.Is(err, submit.ErrPassedOver):
		return problem.New(problem.IntegrationDisabled, "enable the integration first").Because(err)
	case errors.Is(err, profiles.ErrSyncReused):
		return problem.New(problem.SyncReused, "%v", err)
	case errors.Is(err, stream.ErrNotFound):
		return noSync(syncID)
	}
	return err
}
