package integrations

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/pipeline/profiles"
	"github.com/wedsync/wedsync/actors/queue/submit"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/internal/visible"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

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

func (svc *Service) declareProfiles(r op.Router) {
	op.Add(r, "sync-client-profiles", "POST /api/integrations/{id}/client-profiles/sync", svc.syncProfiles, op.Needs(access.ProfilesSync),
		"Sync client profiles to the vendor", op.Responds(http.StatusAccepted),
		op.Details("Returns each client's status once the sync is durably stored. Get the sync to follow its progress. Each profile is a separate delivery: "+
			"it is ordered per client, signed, retried, and dead-lettered if the vendor rejects it. A profile that the vendor already has is reported as unchanged "+
			"and is not sent. An invalid profile fails individually and names the field; the request fails only if all profiles are invalid. See /api/vendors for the vendors that support profiles."))
	op.Add(r, "get-client-profile-sync", "GET /api/integrations/{id}/client-profiles/sync/{syncId}", svc.profileSync, op.Needs(access.ProfilesSync),
		"Get the status of a client profile sync",
		op.Details("A sync is kept for a week after its last change."))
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

// profilesProblem converts sync errors to problems. It leaves other errors for problemOf.
func profilesProblem(err error, syncID string) error {
	switch {
	case errors.Is(err, profiles.ErrNoProfiles):
		return problem.New(problem.NoProfiles, "%v", err)
	case errors.Is(err, submit.ErrPassedOver):
		return problem.New(problem.IntegrationDisabled, "enable the integration first").Because(err)
	case errors.Is(err, profiles.ErrSyncReused):
		return problem.New(problem.SyncReused, "%v", err)
	case errors.Is(err, journal.ErrNotFound):
		return noSync(syncID)
	}
	return err
}
