package api

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/edge/access"
)

const agencyTimeout = time.Hour

// agencyData is everything that belongs to an agency.
type agencyData struct {
	Agency       Agency           `json:"settings"`
	WeddingIDs   []string         `json:"weddingIds,omitempty"`
	Weddings     []dataOf         `json:"weddings,omitempty" doc:"Only in an export."`
	Contacts     []actors.Contact `json:"contacts,omitempty"`
	Integrations []integration    `json:"integrations,omitempty" doc:"Its own and those of its contacts, without secrets."`
	Mappings     []mapping        `json:"mappings,omitempty"`
	Keys         []access.Key     `json:"keys,omitempty" doc:"Its API keys and people."`
}

type eraseAgencyInput struct {
	ID   string `path:"id" doc:"The agency."`
	Body struct {
		DryRun bool `json:"dryRun,omitempty" doc:"Lists the data without erasing it."`
	}
}

// findAgencyData lists what belongs to an agency.
func (a *API) findAgencyData(ctx context.Context, id string) (out agencyData, err error) {
	if out.Agency, err = a.agency(id); err != nil {
		return out, err
	}
	other := func(owner map[string]string) bool { return event.AgencyOf(owner) != id }
	out.Contacts = slices.DeleteFunc(a.cfg.Contacts.List(actors.ContactEditor{}, actors.ContactQuery{}), func(c actors.Contact) bool { return other(c.Owner) })
	out.Keys = slices.DeleteFunc(a.cfg.Keys.Keys(callerOf(ctx).Caller), func(k access.Key) bool { return other(k.Owner) })
	for _, in := range a.registry.OwnedBy(event.AgencyOwner(id)) {
		if e, ok := a.registry.Lookup(in.ID); ok && !other(in.Owner) {
			out.Integrations = append(out.Integrations, a.view(e))
		}
	}
	for _, m := range a.cfg.Mappings.Mappings() {
		if event.AgencyOfChannel(m.Pattern) == id {
			out.Mappings = append(out.Mappings, a.viewMapping(m))
		}
	}
	entries, err := a.findEntries(ctx, wedding.Query{Agency: id}, false)
	for _, e := range entries {
		out.WeddingIDs = append(out.WeddingIDs, e.ID)
	}
	return out, err
}

func (a *API) exportAgency(ctx context.Context, in *agencyInput) (*body[agencyData], error) {
	out, err := a.findAgencyData(ctx, in.ID)
	for i := 0; i < len(out.WeddingIDs) && err == nil; i++ {
		var data dataOf
		data, err = bodyOf(a.export(ctx, out.WeddingIDs[i], ""))
		out.Weddings = append(out.Weddings, data)
	}
	a.audit(ctx, nil, "agency.export", truncate(in.ID, 80), "", err)
	return &body[agencyData]{out}, err
}

func (a *API) eraseAgency(ctx context.Context, in *eraseAgencyInput) (_ *body[agencyData], err error) {
	out, err := a.findAgencyData(ctx, in.ID)
	if err != nil || in.Body.DryRun {
		return &body[agencyData]{out}, err
	}
	defer func() { a.audit(ctx, nil, "agency.erase", in.ID, fmt.Sprint(len(out.WeddingIDs), " weddings"), err) }()
	for _, k := range out.Keys { // first, so that the agency adds nothing meanwhile
		err = errors.Join(err, errOf(a.revokeKey(ctx, &keyInput{k.ID})))
	}
	if err == nil {
		var left agencyData
		left, err = a.findAgencyData(ctx, in.ID)
		err = errors.Join(err, a.removeAgencyData(ctx, left))
	}
	if err == nil {
		err = a.registry.DeleteAgency(ctx, in.ID)
	}
	return &body[agencyData]{out}, err
}

// removeAgencyData removes as much as it can, and returns the errors.
func (a *API) removeAgencyData(ctx context.Context, data agencyData) (err error) {
	note := func(failed error) {
		if !errors.Is(failed, registry.ErrNotFound) { // it was a contact's
			err = errors.Join(err, failed)
		}
	}
	for _, id := range data.WeddingIDs {
		note(errOf(a.erase(ctx, actors.Erase{Wedding: id})))
	}
	for _, c := range data.Contacts {
		note(a.cfg.Contacts.Remove(ctx, actors.ContactEditor{}, c.ID))
		if portal := (&endPortalInput{}); a.cfg.Portal.Guests != nil {
			portal.Body.Owner = maps.Clone(c.Owner)
			note(errOf(a.endPortalVisits(ctx, portal)))
		}
	}
	for _, m := range data.Mappings {
		note(a.cfg.Mappings.DeleteMapping(ctx, m.ID))
	}
	for _, in := range data.Integrations {
		note(a.cfg.Integrations.Delete(ctx, in.ID))
	}
	if s, ok := a.cfg.Analytics().(interface {
		EraseAgency(ctx context.Context, agency string) error
	}); ok {
		if failed := s.EraseAgency(ctx, data.Agency.ID); failed != nil {
			note(analyticsFailed(failed))
		}
	}
	return err
}
