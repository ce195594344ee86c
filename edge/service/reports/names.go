package reports

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/present"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// deletedWait limits the search for names, because the lists of dead letters and pending deliveries must work without ClickHouse.
const deletedWait = 2 * time.Second

// DeletedTitles returns the display names of the caller's deleted integrations by ID. It returns none while ClickHouse is unavailable.
func (svc *Service) DeletedTitles(ctx context.Context) map[string]string {
	c, s := op.CallerOf(ctx), svc.cfg.Analytics()
	if s == nil || !c.Has(access.IntegrationsRead) || c.SomeChannels() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, deletedWait)
	defer cancel()
	titles, _ := s.DeletedIntegrations(ctx, c.Owner()) // after an error, lists show the IDs
	for id := range titles {
		titles[id] += " (deleted)"
	}
	return titles
}

// addNames adds the names that the caller may see to a report. It copies the lists, which the store may share.
func (svc *Service) addNames(ctx context.Context, report *model.SLOReport) {
	c := op.CallerOf(ctx)
	var deleted map[string]string
	if report.By == model.ByIntegration && report.Source == model.Recorded {
		deleted = svc.DeletedTitles(ctx)
	}
	report.Rows, report.Burnt.Weddings, report.Unsent = slices.Clone(report.Rows), slices.Clone(report.Burnt.Weddings), slices.Clone(report.Unsent)
	for i, r := range report.Rows {
		report.Rows[i].Name = cmp.Or(svc.groupName(c, report.By, r.Key), deleted[r.Key])
	}
	for i, w := range report.Burnt.Weddings {
		report.Burnt.Weddings[i].Name = svc.groupName(c, model.ByWedding, w.Key)
	}
	for i, w := range report.Unsent {
		report.Unsent[i].Name = svc.groupName(c, model.ByWedding, w.Key)
	}
}

// groupName returns the name of a wedding, an integration, an agency, an owner or a person who has published, or "".
func (svc *Service) groupName(c op.Caller, by model.Dimension, key string) string {
	switch {
	case by == model.ByWedding && visible.MayReadWeddings(c.Caller):
		if e := visible.LookupWedding(svc.cfg.Weddings, c.Caller, key); e != nil {
			return e.Couple
		}
	case by == model.ByIntegration && c.Has(access.IntegrationsRead):
		if e, ok := svc.cfg.Registry.Lookup(key); ok {
			return present.IntegrationTitle(&e.Integration, svc.cfg.Contacts.NameOf(e.Integration.Owner))
		}
	case by == model.ByAgency && key != "":
		agency, _ := svc.cfg.Settings.Agency(key) // a deleted agency has no name
		return agency.Name
	case by == model.ByOwner:
		owner := event.OwnerOfTenant(key)
		if len(owner) == 1 && owner[event.AgencyVar] != "" && c.Owns(owner) {
			return svc.groupName(c, model.ByAgency, owner[event.AgencyVar])
		}
		if c.Has(access.ContactsRead) && c.Owns(owner) {
			return svc.cfg.Contacts.NameOf(owner)
		}
	case by == model.ByPublisher && c.Has(access.AuditRead): // the audit log has those names too
		if id, ok := strings.CutPrefix(key, access.PersonPrefix); ok {
			return svc.cfg.PersonName(id)
		}
	}
	return ""
}
