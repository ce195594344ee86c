// Package keys has the API keys, and the people who sign in without one.
package keys

import (
	"time"

	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/channels"
	"github.com/wedsync/wedsync/edge/service/integrations"
	"github.com/wedsync/wedsync/edge/service/settings"
)

// Config holds the service's dependencies.
type Config struct {
	Keyring      *access.Keyring
	People       *access.People
	Registry     *registry.Registry
	Contacts     *contacts.Service
	Weddings     *weddings.Client
	Settings     *settings.Service
	Integrations *integrations.Service
	Clients      func() channels.Clients // returns nil if the node serves none
	Audit        *op.Audit
	Now          func() time.Time
}

// Service has the operations. Its fields are those that in-process callers use. It is safe for concurrent use.
type Service struct {
	List         op.Func[op.PageInput, op.Page[access.Key]]
	Create       op.Func[op.Body[access.Key], NewKey]
	Revoke       op.Action[Ref]
	People       op.Func[op.PageInput, op.Page[access.Key]]
	Invite       op.Func[op.Body[Invitee], InvitedPerson]
	RemovePerson op.Action[Ref]

	cfg Config
}

// New declares the operations in set.
func New(set *op.Set, cfg Config) *Service {
	svc := &Service{cfg: cfg}
	svc.declareKeys(set.Under("keys"))
	svc.declarePeople(set.Under("keys"))
	return svc
}
