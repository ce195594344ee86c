package api

import (
	"context"
	"errors"
	"net/http"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/resource"
	"github.com/wedsync/wedsync/edge/problem"
)

type listContactsInput struct {
	Query string `query:"q" maxLength:"254" doc:"Words from the name, role, owner or addresses, or one address in any spelling. Case and accents are ignored."`
	Owner string `query:"owner" maxLength:"1024" doc:"Filters by owner, such as supplierId=42. Separate several variables with commas."`
	After string `query:"after" doc:"Pagination cursor: the value of next from the previous page."`
	Limit int    `query:"limit" default:"100" minimum:"1" maximum:"1000" doc:"The maximum number of items to return."`
}

type contactInput struct {
	ID string `path:"id" doc:"The contact."`
}

type deleteContactInput struct {
	ID      string `path:"id" doc:"The contact."`
	IfMatch string `header:"If-Match" doc:"The ETag of the version to delete."`
}

type changeContactInput struct {
	ID      string `path:"id" doc:"The contact."`
	IfMatch string `header:"If-Match" doc:"The ETag of the version to change."`
	Body    resource.ContactChange
}

func (a *API) routeContacts(r router) {
	const bound = " An API key that is bound to an owner can add an address only at an account of that owner."
	handle(r, "list-contacts", "GET /api/contacts", a.listContacts, needs(access.ContactsRead),
		"List or search contacts",
		details("An API key that is bound to an owner sees only that owner's contacts."))
	handle(r, "get-contact", "GET /api/contacts/{id}", a.getContact, needs(access.ContactsRead),
		"Get a contact")
	handle(r, "create-contact", "POST /api/contacts", a.createContact, needs(access.ContactsWrite),
		"Create a contact", responds(http.StatusCreated),
		details("Each address gets the events on the owner's channels, through an account in portal.accounts. An owner has one contact."+bound))
	handle(r, "change-contact", "PATCH /api/contacts/{id}", a.changeContact, needs(access.ContactsWrite),
		"Change a contact",
		details("Fields that are left out keep their values."+bound))
	handle(r, "delete-contact", "DELETE /api/contacts/{id}", a.deleteContact, needs(access.ContactsWrite),
		"Remove a contact and its addresses",
		details("Their pending deliveries are skipped. The owner's weddings and systems remain, and so does what an admin has set up."))
}

// defaultContacts returns the default of Config.Contacts, or nil if there is none.
func (c *Config) defaultContacts() *contacts.Service {
	if system, ok := c.Engine.(interface{ Contacts() *contacts.Service }); ok {
		return system.Contacts()
	}
	for _, store := range []any{c.Integrations, c.Controls, c.Mappings} {
		if r, ok := store.(*registry.Registry); ok {
			return contacts.New(r, c.Weddings)
		}
	}
	return nil
}

// editor describes the caller to the contacts. detail explains their writes in the audit log.
func (a *API) editor(ctx context.Context, detail string) contacts.Editor {
	c := callerOf(ctx).Caller
	s := a.SettingsOf(c.Agency())
	return contacts.Editor{
		Rights: c, Agency: c.Agency(), Accounts: s.Accounts, Channels: a.cfg.Portal.Channels, Country: s.Country,
		Audit: func(action, id string, of *event.Integration, err error) {
			a.audit(ctx, auditedOwner(of.Owner, of.ChargedTo), action, id, detail, err)
		},
	}
}

func (a *API) listContacts(ctx context.Context, in *listContactsInput) (*body[page[contacts.Contact]], error) {
	q := contacts.Query{Text: in.Query, Owner: map[string]string{}, After: in.After, Limit: in.Limit + 1}
	for pair := range strings.FieldsFuncSeq(in.Owner, func(r rune) bool { return r == ',' }) {
		name, value, _ := strings.Cut(pair, "=")
		q.Owner[name] = value
	}
	if err := a.cfg.Contacts.CheckOwner(q.Owner); err != nil {
		return nil, err
	}
	return listed(paginate(a.cfg.Contacts.List(a.editor(ctx, ""), q), "", in.Limit, func(c contacts.Contact) string { return c.ID })), nil
}

func (a *API) getContact(ctx context.Context, in *contactInput) (*tagged[contacts.Contact], error) {
	c, ok := a.cfg.Contacts.Get(a.editor(ctx, ""), in.ID)
	if !ok {
		return contactResponse(in.ID, c, contacts.ErrNotFound)
	}
	return contactResponse(in.ID, c, nil)
}

// contactResponse converts the result of an operation on a contact.
func contactResponse(id string, c contacts.Contact, err error) (*tagged[contacts.Contact], error) {
	switch {
	case errors.Is(err, contacts.ErrNotFound):
		return nil, problem.New(problem.ContactUnknown, "there is no contact %.80q", id)
	case errors.Is(err, contacts.ErrExists):
		return nil, problem.New(problem.ContactExists, "the owner already has the contact %s; change that one instead", id)
	case err != nil:
		return nil, err
	}
	return &tagged[contacts.Contact]{etag(c.Revision), c}, nil
}

// onContact is like onIntegration, for a contact.
func (a *API) onContact(ctx context.Context, action, id string) func(detail string, err *error) {
	return a.startAudit(ctx, action, id, func(ctx context.Context, id string) map[string]string {
		c, _ := a.cfg.Contacts.Get(a.editor(ctx, ""), id)
		return auditedOwner(c.Owner, callerOf(ctx).Tenant())
	})
}

func (a *API) createContact(ctx context.Context, in *body[contacts.Contact]) (_ *tagged[contacts.Contact], err error) {
	var c contacts.Contact
	defer func() { a.onContact(ctx, "contact.create", c.ID)("", &err) }()
	wanted := in.Body
	wanted.Owner = Local{a, callerOf(ctx)}.newOwner(wanted.Owner)
	if err := a.sanitizeNames(&wanted.Name, &wanted.Role); err != nil {
		return nil, err
	}
	c, err = a.cfg.Contacts.Create(ctx, a.editor(ctx, "for a contact"), wanted)
	return contactResponse(registry.ContactID(wanted.Owner), c, err)
}

// sanitizeNames cleans a name and a role as they would be in an event's payload.
func (a *API) sanitizeNames(name, role *string) error {
	text := resource.Participant{Name: *name, Role: *role}
	err := sanitize(a.cfg.Publisher, &text)
	*name, *role = strings.TrimSpace(text.Name), strings.TrimSpace(text.Role)
	return err
}

func (a *API) changeContact(ctx context.Context, in *changeContactInput) (_ *tagged[contacts.Contact], err error) {
	defer a.onContact(ctx, "contact.change", in.ID)("", &err)
	c, err := a.cfg.Contacts.Change(ctx, a.editor(ctx, "for a contact"), in.ID, func(c *contacts.Contact) error {
		if err := checkContactVersion(c, in.IfMatch); err != nil {
			return err
		}
		return a.editContact(c, in.Body)
	})
	return contactResponse(in.ID, c, err)
}

func (a *API) editContact(c *contacts.Contact, change resource.ContactChange) error {
	setIfGiven(&c.Name, change.Name)
	setIfGiven(&c.Role, change.Role)
	setIfGiven(&c.Language, change.Language)
	setIfGiven(&c.TimeZone, change.TimeZone)
	setIfGiven(&c.QuietHours, change.QuietHours)
	setIfGiven(&c.Prefers, change.Prefers)
	setIfGiven(&c.Addresses, change.Addresses)
	return a.sanitizeNames(&c.Name, &c.Role)
}

// checkContactVersion evaluates an If-Match header, which may be empty.
func checkContactVersion(c *contacts.Contact, ifMatch string) error {
	revision := c.Revision
	if err := checkPut(c.ID, "", ifMatch, &revision); err != nil {
		return err
	}
	if revision != c.Revision {
		return problem.New(problem.PreconditionFailed, "the contact %q is not at revision %d", c.ID, revision)
	}
	return nil
}

func setIfGiven[T any](field, value *T) {
	if value != nil {
		*field = *value
	}
}

func (a *API) deleteContact(ctx context.Context, in *deleteContactInput) (_ *struct{}, err error) {
	defer a.onContact(ctx, "contact.delete", in.ID)("", &err)
	err = a.cfg.Contacts.RemoveIf(ctx, a.editor(ctx, "for a contact"), in.ID, func(c *contacts.Contact) error {
		return checkContactVersion(c, in.IfMatch)
	})
	_, err = contactResponse(in.ID, contacts.Contact{}, err)
	return nil, err
}

// Contact returns one contact (get-contact).
func (l Local) Contact(ctx context.Context, id string) (contacts.Contact, error) {
	return taggedBody(call(ctx, l, "get-contact", l.api.getContact, &contactInput{id}))
}

// ChangeContact changes some fields of a contact (change-contact).
func (l Local) ChangeContact(ctx context.Context, id string, change resource.ContactChange) error {
	return errOf(call(ctx, l, "change-contact", l.api.changeContact, &changeContactInput{ID: id, Body: change}))
}

// Contacts returns up to limit contacts whose ids follow after (list-contacts).
func (l Local) Contacts(ctx context.Context, after string, limit int) ([]contacts.Contact, error) {
	return items(call(ctx, l, "list-contacts", l.api.listContacts, &listContactsInput{After: after, Limit: limit}))
}
