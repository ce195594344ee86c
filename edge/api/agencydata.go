package api

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/erasure"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/edge/access"
)

const agencyTimeout = time.Hour

// agencyData is everything that belongs to an agency.
type agencyData struct {
	Agency       Agency             `json:"settings"`
	WeddingIDs   []string           `json:"weddingIds,omitempty"`
	Weddings     []dataOf           `json:"weddings,omitempty" doc:"Only in an export."`
	Contacts     []contacts.Contact `json:"contacts,omitempty"`
	Integrations []integration      `json:"integrations,omitempty" doc:"Its own and those of its contacts, without secrets."`
	Mappings     []mapping          `json:"mappings,omitempty"`
	Keys         []access.Key       `json:"keys,omitempty" doc:"Its API keys and people."`

	Data map[string][]json.RawMessage `json:"data,omitempty" doc:"Only in an export: everything that it holds in the log and the portal, by the kinds of a wedding's export. That includes answers, comments, and the events of deleted weddings."`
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
	if err := a.cfg.Contacts.Reconcile(ctx); err != nil {
		return out, err
	}
	other := func(owner map[string]string) bool { return !agencyHolds(id, owner, "") }
	out.Contacts = slices.DeleteFunc(a.cfg.Contacts.List(contacts.Editor{}, contacts.Query{}), func(c contacts.Contact) bool { return other(c.Owner) })
	out.Keys = slices.DeleteFunc(a.cfg.Keys.Keys(callerOf(ctx).Caller), func(k access.Key) bool { return other(k.Owner) })
	for _, in := range a.cfg.Integrations.Integrations() {
		if e, ok := a.registry.Lookup(in.ID); ok && agencyHolds(id, in.Owner, in.ChargedTo) {
			out.Integrations = append(out.Integrations, a.view(e))
		}
	}
	for _, m := range a.cfg.Mappings.Mappings() {
		if event.AgencyIn(m.Pattern) == id || agencyHolds(id, nil, m.ChargedTo) || a.onlyTargets(id, &m) {
			out.Mappings = append(out.Mappings, a.viewMapping(m))
		}
	}
	entries, err := a.findEntries(ctx, wedding.Query{Agency: id}, false)
	for _, e := range entries {
		out.WeddingIDs = append(out.WeddingIDs, e.ID)
	}
	return out, err
}

// agencyHolds reports whether a resource belongs to an agency or to one of its own contacts, whose keys can add variables to an
// owner. chargedTo is the tenant that has stored it, if that is known.
func agencyHolds(agency string, owner map[string]string, chargedTo string) bool {
	tenant := cmp.Or(chargedTo, event.TenantOf(owner))
	return tenant == event.TenantOf(event.AgencyOwner(agency)) || event.AgencyIn(tenant) == agency
}

// onlyTargets reports whether a mapping leads to nothing but an agency's integrations.
func (a *API) onlyTargets(agency string, m *event.Mapping) bool {
	return len(m.Targets) > 0 && !slices.ContainsFunc(m.Targets, func(t event.Target) bool {
		e, ok := a.cfg.Integrations.Lookup(t.Integration)
		return !ok || !agencyHolds(agency, e.Integration.Owner, e.Integration.ChargedTo)
	})
}

// searchAgency passes what an agency holds in the portal and the log to found. If found is nil, it erases that data.
func (a *API) searchAgency(ctx context.Context, agency string, found func(kind string, data []byte)) error {
	remove := found == nil
	if err := a.searchPortal(ctx, subjects{event.AgencySubject(agency)}, &ofWedding{}, remove, found); err != nil {
		return err
	}
	_, _, err := a.cfg.Engine.Erase(ctx, erasure.Erase{Agency: agency, Only: !remove, Records: a.cfg.Analytics() == nil, Found: found})
	return err
}

func (a *API) exportAgency(ctx context.Context, in *agencyInput) (*body[agencyData], error) {
	out, err := a.findAgencyData(ctx, in.ID)
	for i := 0; i < len(out.WeddingIDs) && err == nil; i++ {
		var data dataOf
		data, err = bodyOf(a.export(ctx, erasure.Erase{Wedding: out.WeddingIDs[i]}))
		out.Weddings = append(out.Weddings, data)
	}
	if err == nil {
		out.Data = map[string][]json.RawMessage{}
		err = a.searchAgency(ctx, in.ID, func(kind string, data []byte) { out.Data[kind] = append(out.Data[kind], data) })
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
	// The keys go first, so that the agency adds nothing meanwhile. Its integrations identify its data, so they go after that.
	// The log is searched again for what they have received in between.
	for _, step := range []func(context.Context, agencyData) error{
		a.revokeAgencyKeys, a.eraseAgencyWeddings, a.eraseAgencyLog, a.removeAgencyConfig, a.eraseAgencyLog, a.eraseAgencyRows,
	} {
		left, err := a.findAgencyData(ctx, in.ID)
		if err != nil {
			return nil, err
		}
		if err := step(ctx, left); err != nil {
			return nil, err
		}
	}
	if err := a.eraseResponses(ctx, subjects{event.AgencySubject(in.ID)}); err != nil {
		return nil, err
	}
	return &body[agencyData]{out}, a.registry.Agencies.Delete(ctx, in.ID)
}

// revokeAgencyKeys writes no audit record for each key, because those would name the agency's people again.
func (a *API) revokeAgencyKeys(ctx context.Context, data agencyData) (err error) {
	for _, k := range data.Keys {
		_, failed := a.cfg.Keys.Revoke(ctx, callerOf(ctx).Caller, k.ID)
		if !errors.Is(failed, access.ErrUnknown) { // a person's records are revoked together
			err = errors.Join(err, failed)
		}
	}
	return errors.Join(err, a.disconnectAdmins(ctx, data.Keys))
}

func (a *API) eraseAgencyWeddings(ctx context.Context, data agencyData) (err error) {
	for _, id := range data.WeddingIDs {
		err = errors.Join(err, errOf(a.erase(ctx, erasure.Erase{Wedding: id})))
	}
	return err
}

func (a *API) eraseAgencyLog(ctx context.Context, data agencyData) error {
	return a.searchAgency(ctx, data.Agency.ID, nil)
}

// removeAgencyConfig removes as much as it can, and returns the errors.
func (a *API) removeAgencyConfig(ctx context.Context, data agencyData) (err error) {
	note := func(failed error) {
		if !errors.Is(failed, registry.ErrNotFound) { // it was a contact's
			err = errors.Join(err, failed)
		}
	}
	for _, c := range data.Contacts {
		note(a.cfg.Contacts.Remove(ctx, contacts.Editor{}, c.ID))
	}
	for _, m := range data.Mappings {
		note(a.cfg.Mappings.DeleteMapping(ctx, m.ID))
	}
	if err != nil {
		return err // the next attempt finds a mapping by its integrations
	}
	for _, in := range data.Integrations {
		note(a.cfg.Integrations.Delete(ctx, in.ID))
	}
	return err
}

func (a *API) eraseAgencyRows(ctx context.Context, data agencyData) error {
	s, ok := a.cfg.Analytics().(interface {
		EraseAgency(ctx context.Context, agency string) error
		RefreshWeddings(context.Context) error
	})
	if !ok {
		return nil
	}
	return analyticsFailed(errors.Join(s.EraseAgency(ctx, data.Agency.ID), s.RefreshWeddings(ctx)))
}
