package settings

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/op"
)

// Agency is a planning business that sees only its own weddings.
type Agency struct {
	ID string `json:"id"`
	registry.Settings
}

// AgencyInput names an agency.
type AgencyInput struct {
	ID string `path:"id" doc:"The agency."`
}

// PatchAgencyInput names an agency and the changes of its settings.
type PatchAgencyInput struct {
	ID   string `path:"id" doc:"The agency: 1 to 36 characters from A-Z a-z 0-9 _ and -."`
	Body Change
}

// agencyID leaves room in a channel's segment for the IDs that the agency chooses. A dot would make those ambiguous.
var agencyID = regexp.MustCompile(`^[A-Za-z0-9_-]{1,36}$`)

func (svc *Service) getAgency(_ context.Context, in *AgencyInput) (*Agency, error) {
	out, err := svc.Agency(in.ID)
	return &out, err
}

func (svc *Service) listAgencies(_ context.Context, in *op.PageInput) (*op.Page[Agency], error) {
	all := lists.Map(svc.cfg.Registry.Agencies.IDs(), func(id string) Agency { return Agency{id, svc.Stored(id).Settings} })
	return op.Listed(op.Paginate(all, in.After, in.Limit, func(x Agency) string { return x.ID })), nil
}

func (svc *Service) patchAgency(ctx context.Context, in *PatchAgencyInput) (_ *Agency, err error) {
	owner := event.AgencyOwner(in.ID)
	defer func() {
		svc.cfg.Audit.Record(ctx, owner, "agency.change", op.Truncate(in.ID, 80), in.Body.names(), err)
	}()
	if !agencyID.MatchString(in.ID) {
		return nil, &event.FieldError{Field: "id", Reason: fmt.Sprintf("%.80q must have 1 to 36 characters from A-Z a-z 0-9 _ and -", in.ID)}
	}
	keys := svc.cfg.Keyring.Keys(op.CallerOf(ctx).Caller)
	if at := slices.IndexFunc(keys, func(k access.Key) bool { return maps.Equal(k.Owner, owner) }); at >= 0 && !svc.HasAgency(in.ID) {
		return nil, &event.FieldError{Field: "id", Reason: fmt.Sprintf(
			"the key %s (%s) is bound to agencyId=%s, and would gain a planner's rights; revoke it, or choose another id", keys[at].ID, keys[at].Name, in.ID)}
	}
	if err := svc.changeSettings(ctx, in.ID, in.Body); err != nil {
		return nil, err
	}
	return svc.getAgency(ctx, &AgencyInput{in.ID})
}
