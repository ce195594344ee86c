package reports

import (
	"slices"

	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/present"
	"github.com/wedsync/wedsync/edge/internal/visible"
	"github.com/wedsync/wedsync/edge/op"
)

// addNames adds the names that the caller may see to a report. It copies the lists, which the store may share.
func (svc *Service) addNames(c op.Caller, report *analytics.SLOReport) {
	report.Rows, report.Burnt.Weddings, report.Unsent = slices.Clone(report.Rows), slices.Clone(report.Burnt.Weddings), slices.Clone(report.Unsent)
	for i := range report.Rows {
		report.Rows[i].Name = svc.groupName(c, report.By, report.Rows[i].Key)
	}
	for i, w := range report.Burnt.Weddings {
		report.Burnt.Weddings[i].Name = svc.groupName(c, analytics.ByWedding, w.Key)
	}
	for i, w := range report.Unsent {
		report.Unsent[i].Name = svc.groupName(c, analytics.ByWedding, w.Key)
	}
}

// groupName returns the name of a wedding, an integration or an agency, or "".
func (svc *Service) groupName(c op.Caller, by analytics.Dimension, key string) string {
	switch {
	case by == analytics.ByWedding && visible.MayReadWeddings(c.Caller):
		if e := visible.LookupWedding(svc.cfg.Weddings, c.Caller, key); e != nil {
			return e.Couple
		}
	case by == analytics.ByIntegration && c.Has(access.IntegrationsRead):
		if e, ok := svc.cfg.Registry.Lookup(key); ok {
			return present.IntegrationTitle(&e.Integration, svc.cfg.Contacts.NameOf(e.Integration.Owner))
		}
	case by == analytics.ByAgency && key != "":
		agency, _ := svc.cfg.Settings.Agency(key) // a deleted agency has no name
		return agency.Name
	}
	return ""
}
