package planning

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	api "github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/edge/service/directory"
)

// ContactsCmd is "wedsync contacts".
type ContactsCmd struct {
	List   contactsListCmd   `cmd:"" help:"List or search contacts."`
	Show   contactsShowCmd   `cmd:"" help:"Show a contact and whether its addresses work."`
	Add    contactsAddCmd    `cmd:"" help:"Add a contact."`
	Change contactsChangeCmd `cmd:"" help:"Change a contact."`
	Import contactsImportCmd `cmd:"" help:"Add suppliers from a CSV, Excel or vCard file."`
	Remove contactsRemoveCmd `cmd:"" help:"Remove a contact and its addresses."`
}

type contactsListCmd struct {
	cli.NodeFlags
	Search []string `arg:"" optional:"" help:"Words from the name, role, owner or addresses, or one address in any spelling."`
}

func (c contactsListCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	all := []api.Contact{}
	for contact, err := range node.API.AllContacts(ctx, api.ContactQuery{Search: strings.Join(c.Search, " "), Limit: 1000}) {
		if err != nil {
			return node.Explain(err)
		}
		all = append(all, contact)
	}
	return cli.List(p, all, []string{"id", "owner", "name", "role", "addresses"}, func(c api.Contact) []string {
		var addresses []string
		for _, a := range c.Addresses {
			if a.Unreachable != "" {
				a.Address += " (" + a.Unreachable + ")"
			}
			addresses = append(addresses, a.Address)
		}
		return []string{c.ID, event.TenantOf(c.Owner), c.Name, c.Role, strings.Join(addresses, ", ")}
	})
}

// contactArg selects one contact.
type contactArg struct {
	cli.NodeFlags
	Contact string `arg:"" help:"The contact's ID, a supplier's ID, or an owner such as coupleId=c1."`
}

// find returns the contact's ID.
func (c contactArg) find(ctx context.Context, node *cli.Client) (string, error) {
	if strings.HasPrefix(c.Contact, "con_") {
		return c.Contact, nil
	}
	owner := directory.ParseOwner(c.Contact)
	contact, err := contactOf(ctx, node.API, owner)
	if err == nil && contact.ID == "" {
		return "", fmt.Errorf("%s has no contact; find one with \"wedsync contacts list\"", cli.Plain(event.TenantOf(owner)))
	}
	return contact.ID, node.Explain(err)
}

// contactOf returns an owner's contact, or a new one without an ID if there is none.
func contactOf(ctx context.Context, node *api.Client, owner map[string]string) (api.Contact, error) {
	for contact, err := range node.AllContacts(ctx, api.ContactQuery{Owner: owner}) {
		if err != nil || maps.Equal(contact.Owner, owner) {
			return contact, err
		}
	}
	return api.Contact{Owner: owner}, nil
}

type contactsShowCmd struct{ contactArg }

func (c contactsShowCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	id, err := c.find(ctx, node)
	if err != nil {
		return err
	}
	contact, err := node.API.Contact(ctx, id)
	if err != nil {
		return node.Explain(err)
	}
	return showContact(p, contact)
}

func showContact(p cli.Printer, c api.Contact) error {
	if p.JSON {
		return p.Object(c)
	}
	quiet := strings.Trim(c.QuietHours.From+"-"+c.QuietHours.To, "-")
	err := p.Table([]string{"id", "owner", "name", "role", "language", "time zone", "quiet hours"},
		[][]string{{c.ID, event.TenantOf(c.Owner), c.Name, c.Role, c.Language, c.TimeZone, quiet}})
	if err != nil {
		return err
	}
	return cli.Section(p, c.Addresses, []string{"address", "kind", "account", "unreachable", "note"}, func(a api.ContactAddress) []string {
		note := ""
		switch {
		case !a.Managed:
			note = "set in the integration " + a.Integration
		case a.Verified:
			note = "verified"
		}
		if a.Kind == c.Prefers {
			note = strings.TrimSuffix("preferred, "+note, ", ")
		}
		return []string{a.Address, a.Kind, a.Account, a.Unreachable, note}
	})
}

// contactFlags are the fields of a contact.
type contactFlags struct {
	Name       *string  `help:"The name of the person or business." placeholder:"TEXT"`
	Role       *string  `help:"The role, such as photographer." placeholder:"TEXT"`
	Language   *string  `help:"The language of messages, such as de." placeholder:"TAG"`
	TimeZone   *string  `help:"The time zone, such as Europe/Berlin." placeholder:"ZONE"`
	QuietHours *string  `help:"A daily period in which only cancellations and date changes are sent, such as 22:00-07:00." placeholder:"FROM-TO"`
	Prefers    *string  `help:"The kind of address that gets the messages, such as email. The others are for fallback and urgent changes." placeholder:"KIND"`
	Address    []string `sep:"none" help:"An email address or a phone number, optionally after its kind, as in whatsapp:+491715550123. Repeat it for each address, in the order of reminders." placeholder:"ADDRESS"`
}

func (f contactFlags) change() api.ContactChange {
	change := api.ContactChange{Name: f.Name, Role: f.Role, Language: f.Language, TimeZone: f.TimeZone, Prefers: f.Prefers}
	if f.QuietHours != nil {
		from, to, _ := strings.Cut(strings.NewReplacer(" ", "", "–", "-").Replace(*f.QuietHours), "-")
		change.QuietHours = &api.QuietHours{From: from, To: to}
	}
	if f.Address != nil {
		change.Addresses = []api.ContactAddress{}
	}
	for _, text := range f.Address {
		if kind, rest, _ := strings.Cut(text, ":"); contract.ReachByKind(kind).Personal() {
			change.Addresses = append(change.Addresses, api.ContactAddress{Kind: kind, Address: rest})
		} else if text != "" {
			change.Addresses = append(change.Addresses, api.ContactAddress{Address: text})
		}
	}
	return change
}

type contactsAddCmd struct {
	cli.NodeFlags
	Owner string `arg:"" optional:"" help:"A supplier's ID, or an owner such as coupleId=c1. Default: a new supplier's ID."`
	contactFlags
}

func (c contactsAddCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	f := c.change()
	contact := api.Contact{
		Name: cli.OrZero(f.Name), Role: cli.OrZero(f.Role), Language: cli.OrZero(f.Language), TimeZone: cli.OrZero(f.TimeZone),
		QuietHours: cli.OrZero(f.QuietHours), Prefers: cli.OrZero(f.Prefers), Addresses: f.Addresses,
	}
	if c.Owner != "" {
		contact.Owner = directory.ParseOwner(c.Owner)
	} else if contact.Name == "" {
		return cli.Usage(errors.New("pass an owner or --name"))
	}
	contact, err := node.API.CreateContact(ctx, contact)
	if err != nil {
		return node.Explain(err)
	}
	return showContact(p, contact)
}

type contactsChangeCmd struct {
	contactArg
	contactFlags
}

func (contactsChangeCmd) Help() string {
	return `Only the given fields change, and an empty value clears a field. --address replaces the whole list, so
repeat the addresses that you want to keep.`
}

func (c contactsChangeCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	id, err := c.find(ctx, node)
	if err != nil {
		return err
	}
	contact, err := node.API.ChangeContact(ctx, id, c.change())
	if err != nil {
		return node.Explain(err)
	}
	return showContact(p, contact)
}

type contactsRemoveCmd struct{ contactArg }

func (c contactsRemoveCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	id, err := c.find(ctx, node)
	if err != nil {
		return err
	}
	if err := node.API.RemoveContact(ctx, id); err != nil {
		return node.Explain(err)
	}
	return cli.PrintDone(p, "contact "+id+" removed", map[string]string{"id": id})
}
