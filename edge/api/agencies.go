package api

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

// Agency is a planning business that sees only its own weddings.
type Agency struct {
	ID string `json:"id"`
	registry.Settings
}

type agencyInput struct {
	ID string `path:"id" doc:"The agency."`
}

type patchAgencyInput struct {
	ID   string `path:"id" doc:"The agency: 1 to 36 characters from A-Z a-z 0-9 _ and -."`
	Body SettingsChange
}

type assignInput struct {
	ID   string `path:"id" maxLength:"128" doc:"The wedding's id, or one of its aliases."`
	Body struct {
		Agency string `json:"agency" doc:"The agency's id, or an empty string for none."`
	}
}

// agencyID leaves room in a channel's segment for the IDs that the agency chooses. A dot would make those ambiguous.
var agencyID = regexp.MustCompile(`^[A-Za-z0-9_-]{1,36}$`)

func (a *API) routeAgencies(r router) {
	handle(r, "list-agencies", "GET /api/agencies", a.listAgencies, needs(access.Admin),
		"List the agencies, with the settings that they have changed")
	handle(r, "get-agency", "GET /api/agencies/{id}", a.getAgency, needs(access.Admin),
		"Get an agency, with the settings that it has changed")
	handle(r, "patch-agency", "PATCH /api/agencies/{id}", a.patchAgency, needs(access.Admin),
		"Create an agency, or change its settings",
		details("A new agency needs a name. Its id must not be the agencyId of an existing API key, which would gain rights."))
	handle(r, "assign-wedding", "PUT /api/weddings/{id}/agency", a.assignWedding, needs(access.WeddingsWrite),
		"Give a wedding to an agency",
		details("It creates the wedding if there is none. It requires an API key with access to all owners."))
	handle(r, "export-agency", "GET /api/agencies/{id}/data", a.exportAgency, needs(access.Admin),
		"Export everything stored about an agency", timeout(agencyTimeout), details("It scans the whole log once for each wedding."))
	handle(r, "erase-agency", "POST /api/agencies/{id}/erase", a.eraseAgency, needs(access.Admin),
		"Erase an agency with its weddings, contacts, integrations, keys and people", timeout(agencyTimeout), returnsSecret, // the response lists what it has erased
		details("It scans the whole log once for each wedding. The agency itself is removed last, so repeating the call finishes an interrupted one."))
}

func (a *API) agency(id string) (Agency, error) {
	if !a.hasAgency(id) {
		return Agency{}, problem.New(problem.AgencyUnknown, "there is no agency %.80q; an admin creates it with PATCH /api/agencies/{id}", id)
	}
	return Agency{id, a.stored(id).Settings}, nil
}

func (a *API) getAgency(_ context.Context, in *agencyInput) (*body[Agency], error) {
	out, err := a.agency(in.ID)
	return &body[Agency]{out}, err
}

func (a *API) listAgencies(_ context.Context, in *pageInput) (*body[page[Agency]], error) {
	out := page[Agency]{Items: []Agency{}}
	if a.registry != nil {
		for _, id := range a.registry.Agencies.IDs() {
			out.Items = append(out.Items, Agency{id, a.stored(id).Settings})
		}
	}
	out.Items, out.Next = paginate(out.Items, in.After, in.Limit, func(x Agency) string { return x.ID })
	return &body[page[Agency]]{out}, nil
}

func (a *API) patchAgency(ctx context.Context, in *patchAgencyInput) (_ *body[Agency], err error) {
	owner := event.AgencyOwner(in.ID)
	defer func() { a.audit(ctx, owner, "agency.change", truncate(in.ID, 80), in.Body.names(), err) }()
	if !agencyID.MatchString(in.ID) {
		return nil, &event.FieldError{Field: "id", Reason: fmt.Sprintf("%.80q must have 1 to 36 characters from A-Z a-z 0-9 _ and -", in.ID)}
	}
	keys := a.cfg.Keys.Keys(callerOf(ctx).Caller)
	if at := slices.IndexFunc(keys, func(k access.Key) bool { return maps.Equal(k.Owner, owner) }); at >= 0 && !a.hasAgency(in.ID) {
		return nil, &event.FieldError{Field: "id", Reason: fmt.Sprintf(
			"the key %s (%s) is bound to agencyId=%s, and would gain a planner's rights; revoke it, or choose another id", keys[at].ID, keys[at].Name, in.ID)}
	}
	if err := a.changeSettings(ctx, in.ID, in.Body); err != nil {
		return nil, err
	}
	return a.getAgency(ctx, &agencyInput{in.ID})
}

func (a *API) assignWedding(ctx context.Context, in *assignInput) (_ *tagged[*wedding.View], err error) {
	defer func() { a.audit(ctx, nil, "wedding.assign", in.ID, truncate(in.Body.Agency, 80), err) }()
	if err = requireAllOwners(ctx, "only the product gives a wedding to an agency"); err == nil && in.Body.Agency != "" {
		_, err = a.agency(in.Body.Agency)
	}
	if err == nil {
		_, err = a.weddingOrNew(ctx, in.ID)
	}
	if err == nil {
		err = a.cfg.Weddings.Assign(ctx, in.ID, in.Body.Agency)
	}
	if err != nil {
		return nil, err
	}
	return a.getWedding(ctx, &weddingInput{in.ID})
}

// Agencies returns all agencies (list-agencies).
func (l Local) Agencies(ctx context.Context) ([]Agency, error) {
	return items(call(ctx, l, "list-agencies", l.api.listAgencies, &pageInput{Limit: 1 << 30}))
}

// ChangeAgency creates an agency or changes its settings (patch-agency).
func (l Local) ChangeAgency(ctx context.Context, id string, c SettingsChange) error {
	return errOf(call(ctx, l, "patch-agency", l.api.patchAgency, &patchAgencyInput{id, c}))
}
