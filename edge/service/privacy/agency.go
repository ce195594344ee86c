package privacy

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
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/integrations"
	"github.com/wedsync/wedsync/edge/service/mappings"
	"github.com/wedsync/wedsync/edge/service/settings"
	"github.com/wedsync/wedsync/edge/service/visible"
)

const agencyTimeout = time.Hour

// agencyData is everything that belongs to an agency.
type agencyData struct {
	Agency       settings.Agency            `json:"settings"`
	WeddingIDs   []string                   `json:"weddingIds,omitempty"`
	Weddings     []dataOf                   `json:"weddings,omitempty" doc:"Only in an export."`
	Contacts     []contacts.Contact         `json:"contacts,omitempty"`
	Integrations []integrations.Integration `json:"integrations,omitempty" doc:"Its own and those of its contacts, without secrets."`
	Mappings     []mappings.Mapping         `json:"mappings,omitempty"`
	Keys         []access.Key               `json:"keys,omitempty" doc:"Its API keys and people."`

	Data map[string][]json.RawMessage `json:"data,omitempty" doc:"Only in an export: everything that it holds in the log and the portal, by the kinds of a wedding's export. That includes answers, comments, and the events of deleted weddings."`
}

type eraseAgencyInput struct {
	ID   string `path:"id" doc:"The agency."`
	Body struct {
		DryRun bool `json:"dryRun,omitempty" doc:"Lists the data without erasing it."`
	}
}

// findAgencyData lists what belongs to an agency.
func (svc *Service) findAgencyData(ctx context.Context, id string) (out agencyData, err error) {
	if out.Agency, err = svc.cfg.Settings.Agency(id); err != nil {
		return out, err
	}
	if err := svc.cfg.Contacts.Reconcile(ctx); err != nil {
		return out, err
	}
	other := func(owner map[string]string) bool { return !agencyHolds(id, owner, "") }
	out.Contacts = slices.DeleteFunc(svc.cfg.Contacts.List(contacts.Editor{}, contacts.Query{}), func(c contacts.Contact) bool { return other(c.Owner) })
	out.Keys = slices.DeleteFunc(svc.cfg.Keyring.Keys(op.CallerOf(ctx).Caller), func(k access.Key) bool { return other(k.Owner) })
	for _, in := range svc.cfg.Registry.Integrations() {
		if e, ok := svc.cfg.Registry.Lookup(in.ID); ok && agencyHolds(id, in.Owner, in.ChargedTo) {
			out.Integrations = append(out.Integrations, svc.cfg.Integrations.View(e))
		}
	}
	for _, m := range svc.cfg.Registry.Mappings() {
		if event.AgencyIn(m.Pattern) == id || agencyHolds(id, nil, m.ChargedTo) || svc.onlyTargets(id, &m) {
			out.Mappings = append(out.Mappings, svc.cfg.Mappings.View(m))
		}
	}
	entries, err := visible.Entries(ctx, svc.cfg.Weddings, wedding.Query{Agency: id}, false)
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
func (svc *Service) onlyTargets(agency string, m *event.Mapping) bool {
	return len(m.Targets) > 0 && !slices.ContainsFunc(m.Targets, func(t event.Target) bool {
		e, ok := svc.cfg.Registry.Lookup(t.Integration)
		return !ok || !agencyHolds(agency, e.Integration.Owner, e.Integration.ChargedTo)
	})
}

// searchAgency passes what an agency holds in the portal and the log to found. If found is nil, it erases that data.
func (svc *Service) searchAgency(ctx context.Context, agency string, found func(kind string, data []byte)) error {
	remove := found == nil
	if err := svc.searchPortal(ctx, subjects{event.AgencySubject(agency)}, &ofWedding{}, remove, found); err != nil {
		return err
	}
	_, _, err := svc.cfg.Engine.Erase(ctx, erasure.Erase{Agency: agency, Only: !remove, Records: svc.cfg.Analytics() == nil, Found: found})
	return err
}

func (svc *Service) exportAgency(ctx context.Context, in *settings.AgencyInput) (*agencyData, error) {
	out, err := svc.findAgencyData(ctx, in.ID)
	for i := 0; i < len(out.WeddingIDs) && err == nil; i++ {
		var data *dataOf
		if data, err = svc.export(ctx, erasure.Erase{Wedding: out.WeddingIDs[i]}); err == nil {
			out.Weddings = append(out.Weddings, *data)
		}
	}
	if err == nil {
		out.Data = map[string][]json.RawMessage{}
		err = svc.searchAgency(ctx, in.ID, func(kind string, data []byte) { out.Data[kind] = append(out.Data[kind], data) })
	}
	svc.cfg.Audit.Record(ctx, nil, "agency.export", op.Truncate(in.ID, 80), "", err)
	return &out, err
}

func (svc *Service) eraseAgency(ctx context.Context, in *eraseAgencyInput) (_ *agencyData, err error) {
	out, err := svc.findAgencyData(ctx, in.ID)
	if err != nil || in.Body.DryRun {
		return &out, err
	}
	defer func() {
		svc.cfg.Audit.Record(ctx, nil, "agency.erase", in.ID, fmt.Sprint(len(out.WeddingIDs), " weddings"), err)
	}()
	// The keys go first, so that the agency adds nothing meanwhile. Its integrations identify its data, so they go after that.
	// The log is searched again for what they have received in between.
	for _, step := range []func(context.Context, agencyData) error{
		svc.revokeAgencyKeys, svc.eraseAgencyWeddings, svc.eraseAgencyLog, svc.removeAgencyConfig, svc.eraseAgencyLog, svc.eraseAgencyRows,
	} {
		left, err := svc.findAgencyData(ctx, in.ID)
		if err != nil {
			return nil, err
		}
		if err := step(ctx, left); err != nil {
			return nil, err
		}
	}
	if err := svc.cfg.Responses.Erase(ctx, event.AgencySubject(in.ID)); err != nil {
		return nil, err
	}
	return &out, svc.cfg.Registry.Agencies.Delete(ctx, in.ID)
}

// revokeAgencyKeys writes no audit record for each key, because those would name the agency's people again.
func (svc *Service) revokeAgencyKeys(ctx context.Context, data agencyData) (err error) {
	for _, k := range data.Keys {
		_, failed := svc.cfg.Keyring.Revoke(ctx, op.CallerOf(ctx).Caller, k.ID)
		if !errors.Is(failed, access.ErrUnknown) { // a person's records are revoked together
			err = errors.Join(err, failed)
		}
	}
	return errors.Join(err, svc.cfg.Keys.DisconnectAdmins(ctx, data.Keys))
}

func (svc *Service) eraseAgencyWeddings(ctx context.Context, data agencyData) (err error) {
	for _, id := range data.WeddingIDs {
		err = errors.Join(err, op.Err(svc.erase(ctx, erasure.Erase{Wedding: id})))
	}
	return err
}

func (svc *Service) eraseAgencyLog(ctx context.Context, data agencyData) error {
	return svc.searchAgency(ctx, data.Agency.ID, nil)
}

// removeAgencyConfig removes as much as it can, and returns the errors.
func (svc *Service) removeAgencyConfig(ctx context.Context, data agencyData) (err error) {
	note := func(failed error) {
		if !errors.Is(failed, registry.ErrNotFound) { // it was a contact's
			err = errors.Join(err, failed)
		}
	}
	for _, c := range data.Contacts {
		note(svc.cfg.Contacts.Remove(ctx, contacts.Editor{}, c.ID))
	}
	for _, m := range data.Mappings {
		note(svc.cfg.Registry.DeleteMapping(ctx, m.ID))
	}
	if err != nil {
		return err // the next attempt finds a mapping by its integrations
	}
	for _, in := range data.Integrations {
		note(svc.cfg.Registry.Delete(ctx, in.ID))
	}
	return err
}

func (svc *Service) eraseAgencyRows(ctx context.Context, data agencyData) error {
	s := svc.cfg.Analytics()
	if s == nil {
		return nil
	}
	return op.AnalyticsFailed(errors.Join(s.EraseAgency(ctx, data.Agency.ID), s.RefreshWeddings(ctx)))
}
