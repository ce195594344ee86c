// Package directory has the contacts: the people and businesses that are notified, and their addresses.
package directory

import (
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/settings"
)

// Config holds the service's dependencies.
type Config struct {
	Contacts      *contacts.Service
	Settings      *settings.Service
	Publisher     ingest.Preparer
	Audit         *op.Audit
	OwnerChannels []string // the default patterns of an owner's channels
}

// Service has the operations. Its fields are those that in-process callers use. It is safe for concurrent use.
type Service struct {
	Get    op.Func[Ref, contacts.Contact]
	Create op.Func[op.Body[contacts.Contact], contacts.Contact]
	Change op.Func[ChangeInput, contacts.Contact]
	Delete op.Action[DeleteInput]

	// Put creates the contact if necessary. It has no route, and its caller writes the audit record.
	Put op.Action[PutInput]

	cfg Config
}

// New declares the operations in set.
func New(set *op.Set, cfg Config) *Service {
	svc := &Service{cfg: cfg}
	svc.declareContacts(set.Under("contacts"))
	return svc
}

// tagged gives a response the ETag of its contact.
func tagged() op.Option { return op.Tagged(func(c *contacts.Contact) uint64 { return c.Revision }) }
