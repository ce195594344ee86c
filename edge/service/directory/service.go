// Package directory has the contacts: the people and businesses that are notified, and their addresses.
package directory

import (
	"net/http"

	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/edge/access"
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
	r := set.Under("contacts")
	const bound = " An API key that is bound to an owner can add an address only at an account of that owner."
	op.Add(r, "list-contacts", "GET /api/contacts", svc.listContacts, op.Needs(access.ContactsRead),
		"List or search contacts",
		op.Details("An API key that is bound to an owner sees only that owner's contacts."))
	svc.Get = op.Add(r, "get-contact", "GET /api/contacts/{id}", svc.getContact, op.Needs(access.ContactsRead),
		"Get a contact", tagged())
	svc.Create = op.Add(r, "create-contact", "POST /api/contacts", svc.createContact, op.Needs(access.ContactsWrite),
		"Create a contact", tagged(), op.Responds(http.StatusCreated),
		op.Details("Each address gets the events on the owner's channels, through an account in portal.accounts. An owner has one contact."+bound))
	svc.Change = op.Add(r, "change-contact", "PATCH /api/contacts/{id}", svc.changeContact, op.Needs(access.ContactsWrite),
		"Change a contact", tagged(),
		op.Details("Fields that are left out keep their values."+bound))
	svc.Put = op.AddAction(r, "change-contact", op.NoRoute, svc.putContact, op.Needs(access.ContactsWrite), "")
	svc.Delete = op.AddAction(r, "delete-contact", "DELETE /api/contacts/{id}", svc.deleteContact, op.Needs(access.ContactsWrite),
		"Remove a contact and its addresses",
		op.Details("Their pending deliveries are skipped. The owner's weddings and systems remain, and so does what an admin has set up."))
	return svc
}

// tagged gives a response the ETag of its contact.
func tagged() op.Option { return op.Tagged(func(c *contacts.Contact) uint64 { return c.Revision }) }
