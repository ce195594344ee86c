package planning

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	api "github.com/wedsync/wedsync/edge/client"
)

// PeopleCmd is "wedsync people".
type PeopleCmd struct {
	List   peopleListCmd   `cmd:"" default:"withargs" help:"List the people who can sign in."`
	Show   peopleShowCmd   `cmd:"" help:"Show a person."`
	Invite peopleInviteCmd `cmd:"" help:"Invite a person, or change a person's name or role."`
	Link   peopleLinkCmd   `cmd:"" help:"Create a link that signs a person in once, within ten minutes."`
	Remove peopleRemoveCmd `cmd:"" help:"Remove a person, and end that person's sessions."`
}

func peopleHead() []string {
	return []string{"id", "name", "email", "role", "owner", "last used"}
}

func personRow(k api.Key) []string {
	return []string{k.ID, k.Name, k.Email, k.Role, cli.Variables(k.Owner), cmp.Or(cli.Timestamp(k.LastUsedAt), "never")}
}

type peopleListCmd struct {
	cli.NodeFlags
	Agency string `help:"List only this agency's people." placeholder:"ID"`
}

func (c peopleListCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	if c.Agency != "" {
		if _, err := node.API.Operations().GetAgency(ctx, c.Agency, nil); err != nil {
			return node.Explain(err)
		}
	}
	all, err := fetchPeople(ctx, node)
	if err != nil {
		return err
	}
	all = slices.DeleteFunc(all, func(k api.Key) bool { return c.Agency != "" && k.Owner[event.AgencyVar] != c.Agency })
	return cli.List(p, all, peopleHead(), personRow)
}

// personArg selects one person.
type personArg struct {
	cli.NodeFlags
	Person string `arg:"" help:"The person's ID or email address."`
}

func (c personArg) find(ctx context.Context, node *cli.Client) (api.Key, error) {
	all, err := fetchPeople(ctx, node)
	found := slices.DeleteFunc(all, func(k api.Key) bool { return k.ID != c.Person && !strings.EqualFold(k.Email, c.Person) })
	switch {
	case err != nil:
		return api.Key{}, err
	case len(found) == 0:
		return api.Key{}, fmt.Errorf("there is no person %q; find one with \"wedsync people list\"", c.Person)
	case len(found) > 1:
		choices := cli.Convert(found, func(k api.Key) string { return k.ID + " (" + cmp.Or(cli.Variables(k.Owner), "no owner") + ")" })
		return api.Key{}, cli.Usagef("several people have the address %q; pass one of these IDs: %s", c.Person, cli.Plain(strings.Join(choices, ", ")))
	}
	return found[0], nil
}

type peopleShowCmd struct{ personArg }

func (c peopleShowCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	person, err := c.find(ctx, node)
	if err != nil {
		return err
	}
	if p.JSON {
		return p.Object(person)
	}
	if err := p.Table(peopleHead(), [][]string{personRow(person)}); err != nil {
		return err
	}
	p.Say("\nscopes: %s", cli.Plain(strings.Join(person.Scopes, " ")))
	return nil
}

type peopleInviteCmd struct {
	cli.NodeFlags
	Email  string            `arg:"" help:"The address that gets the person's sign-in codes."`
	Name   string            `required:"" help:"The name in the audit log and in a wedding's history." placeholder:"TEXT"`
	Role   string            `required:"" enum:"admin,planner,viewer" help:"The role: admin, planner or viewer." placeholder:"ROLE"`
	Agency string            `xor:"owner" help:"Restrict the person to this agency." placeholder:"ID"`
	Owner  map[string]string `xor:"owner" help:"Restrict the person to the data of another owner." placeholder:"NAME=VALUE"`
	Quiet  bool              `help:"Send no invitation."`

	ChangeRole bool `help:"Change the role of a person who is already invited."`
}

func (peopleInviteCmd) Help() string {
	return `If the agency or the installation has a person with the address already, that person is changed. Another role
requires --change-role.

Example:

    wedsync people invite nora@example.com --name "Nora Berg" --role planner --agency linden`
}

func (c peopleInviteCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	invitee := api.Invitee{Email: c.Email, Name: c.Name, Role: c.Role, Owner: c.Owner, Quiet: c.Quiet, ChangeRole: c.ChangeRole}
	if c.Agency != "" {
		invitee.Owner = event.AgencyOwner(c.Agency)
	}
	person, err := node.API.Operations().InvitePerson(ctx, invitee, nil)
	if err != nil {
		return node.Explain(err)
	}
	err = p.Result(person, "%s can sign in as %s, and has the ID %s", cli.Plain(person.Email), cli.Plain(person.Role), cli.Plain(person.ID))
	if person.NotMailed != "" {
		p.Note(cli.Plain(fmt.Sprintf("no invitation was sent: %s; to sign in without one, run: wedsync people link %s", person.NotMailed, person.ID)))
	}
	return err
}

type peopleLinkCmd struct{ personArg }

func (c peopleLinkCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	person, err := c.find(ctx, node)
	if err != nil {
		return err
	}
	link, err := node.API.Operations().CreateSignInLink(ctx, person.ID, nil)
	if err != nil {
		return node.Explain(err)
	}
	return p.Result(link, "%s", cli.Plain(link.URL))
}

type peopleRemoveCmd struct{ personArg }

func (c peopleRemoveCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	person, err := c.find(ctx, node)
	if err != nil {
		return err
	}
	if err := node.API.Operations().RemovePerson(ctx, person.ID, nil); err != nil {
		return node.Explain(err)
	}
	return cli.PrintDone(p, cli.Plain(person.Email)+" removed", map[string]string{"id": person.ID})
}

func fetchPeople(ctx context.Context, node *cli.Client) ([]api.Key, error) {
	return cli.FetchAll[api.Key](node, func(after string) (any, error) {
		return node.Raw.ListPeople(ctx, &api.ListPeopleParams{After: after})
	})
}
