// Package settings has the settings of the installation and of its agencies.
package settings

import (
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
)

// Config holds the service's dependencies.
type Config struct {
	Registry *registry.Registry
	Contacts *contacts.Service
	Weddings *weddings.Client
	Keyring  *access.Keyring
	Audit    *op.Audit

	// The node's configuration fixes these settings, if it has them.
	URL      string   // for browsers
	Accounts []string // the integrations that may notify owners
	Country  string   // for phone numbers without a country code
}

// Service has the operations. Its fields are those that in-process callers use. It is safe for concurrent use.
type Service struct {
	Get          op.Func[op.None, Setup]
	Patch        op.Func[op.Body[Change], Setup]
	ListAgencies op.Func[op.PageInput, op.Page[Agency]]
	PatchAgency  op.Func[PatchAgencyInput, Agency]

	cfg Config
}

// New declares the operations in set.
func New(set *op.Set, cfg Config) *Service {
	svc := &Service{cfg: cfg}
	r := set.Under("about")
	const whose = "An agency's API key has the agency's settings, whose defaults are the installation's."
	svc.Get = op.Add(r, "get-settings", "GET /api/settings", svc.getSettings, op.ReadsWeddings(),
		"Get the settings that can change while the nodes run", op.Details(whose+op.PlannersOnlyDoc))
	svc.Patch = op.Add(r, "patch-settings", "PATCH /api/settings", svc.patchSettings, op.Needs(access.SettingsWrite),
		"Change settings on all nodes", op.Details("Settings that are left out keep their values. A locked setting is refused. "+whose))

	r = set.Under("agencies")
	svc.ListAgencies = op.Add(r, "list-agencies", "GET /api/agencies", svc.listAgencies, op.Needs(access.Admin),
		"List the agencies, with the settings that they have changed")
	op.Add(r, "get-agency", "GET /api/agencies/{id}", svc.getAgency, op.Needs(access.Admin),
		"Get an agency, with the settings that it has changed")
	svc.PatchAgency = op.Add(r, "patch-agency", "PATCH /api/agencies/{id}", svc.patchAgency, op.Needs(access.Admin),
		"Create an agency, or change its settings",
		op.Details("A new agency needs a name. Its id must not be the agencyId of an existing API key, which would gain rights."))
	return svc
}
