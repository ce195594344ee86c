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
	svc.declareSettings(set.Under("about"))
	svc.declareAgencies(set.Under("agencies"))
	return svc
}
