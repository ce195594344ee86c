package planning

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/file"
	api "github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/edge/input"
)

// agencyWait is the request timeout for an agency's export or erasure. It is longer than the node's own limit.
const agencyWait = 61 * time.Minute

// AgenciesCmd is "wedsync agencies".
type AgenciesCmd struct {
	List   agenciesListCmd   `cmd:"" default:"withargs" help:"List the agencies."`
	Show   agenciesShowCmd   `cmd:"" help:"Show the settings that an agency has changed."`
	Set    agenciesSetCmd    `cmd:"" help:"Create an agency, or change its settings."`
	Assign agenciesAssignCmd `cmd:"" help:"Give a wedding to an agency, or take it back."`
	Export agenciesExportCmd `cmd:"" help:"Export everything stored about an agency, as JSON."`
	Erase  agenciesEraseCmd  `cmd:"" help:"Erase an agency with its weddings, contacts, integrations, keys and people."`
}

type agenciesListCmd struct{ cli.NodeFlags }

func (agenciesListCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	pages := func(after string) (any, error) {
		return node.Raw.ListAgencies(ctx, &api.ListAgenciesParams{After: after})
	}
	return cli.ListAll(node, p, pages, []string{"id", "name", "planner", "time zone", "language"}, func(a api.Agency) []string {
		return []string{a.ID, a.Name, a.PlannerEmail, a.TimeZone, a.Language}
	})
}

// agencyArg selects one agency.
type agencyArg struct {
	cli.NodeFlags
	Agency string `arg:"" help:"The agency's ID."`
}

type agenciesShowCmd struct{ agencyArg }

func (c agenciesShowCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	agency, err := node.API.Operations().GetAgency(ctx, c.Agency, nil)
	if err != nil {
		return node.Explain(err)
	}
	return showAgency(p, agency)
}

func showAgency(p cli.Printer, agency api.Agency) error {
	if p.JSON {
		return p.Object(agency)
	}
	var settings map[string]json.RawMessage
	encoded, err := json.Marshal(agency)
	if err := errors.Join(err, json.Unmarshal(encoded, &settings)); err != nil {
		return err
	}
	return cli.List(p, slices.Sorted(maps.Keys(settings)), []string{"setting", "value"}, func(name string) []string {
		return []string{name, input.PlainValue(settings[name])}
	})
}

type agenciesSetCmd struct {
	agencyArg
	Name           *string           `help:"The agency's name. A new agency needs one." placeholder:"TEXT"`
	Logo           *string           `help:"The URL of a public image." placeholder:"URL"`
	Color          *string           `help:"The color in messages and pages, such as #2f4f46." placeholder:"COLOR"`
	Language       *string           `help:"The language of messages to people who have not chosen one, such as de." placeholder:"TAG"`
	TimeZone       *string           `help:"The time zone of new weddings, such as Europe/Berlin." placeholder:"ZONE"`
	Country        *string           `help:"The country of phone numbers that have no country code, such as DE." placeholder:"CODE"`
	PlannerEmail   *string           `help:"The address that gets the planner's notices." placeholder:"ADDRESS"`
	PlannerMobile  *string           `help:"The number that gets the planner's notices." placeholder:"NUMBER"`
	ReplyTo        *string           `help:"The address that gets the replies to the agency's mails, instead of wedsync." placeholder:"ADDRESS"`
	PreflightAt    *string           `help:"When the agency gets its daily preflight, such as 07:00." placeholder:"TIME"`
	MovedBy        *string           `help:"Who may move or cancel a wedding: api for the planner alone, or anyone for suppliers too. Default: the planner and the couple." placeholder:"SOURCE"`
	MessagesPerDay *uint64           `help:"The agency's budget at the installation's accounts. 0 restores the default." placeholder:"N"`
	Reminders      *string           `help:"Whether people are reminded to answer: on, off, or default for the installation's choice." enum:"on,off,default" placeholder:"CHOICE"`
	Accounts       []string          `emptyok:"" help:"The integrations that send the agency's messages." placeholder:"ID"`
	MinorFacts     []string          `emptyok:"" help:"The facts whose changes ask nobody, such as guestCount. The word default restores the installation's list." placeholder:"FACT"`
	FactOwners     map[string]string `emptyok:"" help:"The source that owns a fact, as in weddings.factOwners." placeholder:"FACT=SOURCE"`
}

func (agenciesSetCmd) Help() string {
	return `Only the given settings change, and an empty value clears a setting. A list replaces the whole list.

Example:

    wedsync agencies set linden --name "Linden Weddings" --time-zone Europe/Berlin`
}

func (c agenciesSetCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	agency, err := node.API.Operations().PatchAgency(ctx, c.Agency, c.patch(), nil)
	if err != nil {
		return node.Explain(err)
	}
	return showAgency(p, agency)
}

func (c agenciesSetCmd) patch() api.SettingsPatch {
	patch := api.SettingsPatch{
		Name: c.Name, Logo: c.Logo, Color: c.Color, Language: c.Language, TimeZone: c.TimeZone, Country: c.Country,
		PlannerEmail: c.PlannerEmail, PlannerMobile: c.PlannerMobile, ReplyTo: c.ReplyTo, PreflightAt: c.PreflightAt,
		MovedBy: c.MovedBy, MessagesPerDay: c.MessagesPerDay, Accounts: givenList(c.Accounts), MinorFacts: givenList(c.MinorFacts),
	}
	if slices.Equal(c.MinorFacts, []string{"default"}) {
		patch.MinorFacts = api.Null[[]string]()
	}
	if c.FactOwners != nil {
		patch.FactOwners = api.Set(c.FactOwners)
	}
	switch choice := cli.OrZero(c.Reminders); choice {
	case "on", "off":
		patch.Reminders = api.Set(choice == "on")
	case "default":
		patch.Reminders = api.Null[bool]()
	}
	return patch
}

// givenList returns a flag's values for a patch, or nothing if the flag was not given.
func givenList(values []string) (field api.Nullable[[]string]) {
	if values == nil {
		return field
	}
	return api.Set(values)
}

type agenciesAssignCmd struct {
	cli.NodeFlags
	Wedding string `arg:"" help:"The wedding's ID."`
	Agency  string `arg:"" help:"The agency's ID, or \"\" for none."`
}

func (c agenciesAssignCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	operations := node.API.Operations()
	if _, err := operations.GetWedding(ctx, c.Wedding, nil); err != nil { // the API would create a wedding for a mistyped ID
		return node.Explain(err)
	}
	w, err := operations.AssignWedding(ctx, c.Wedding, api.AssignInputBody{Agency: c.Agency}, nil)
	switch {
	case err != nil:
		return node.Explain(err)
	case c.Agency == "":
		return p.Result(w, "wedding %s belongs to no agency", cli.Plain(w.ID))
	}
	return p.Result(w, "wedding %s belongs to %s", cli.Plain(w.ID), cli.Plain(w.Agency))
}

type agenciesExportCmd struct {
	agencyArg
	Output string `short:"o" help:"New file to write. Default: standard output." placeholder:"FILE"`
}

func (c agenciesExportCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer, w cli.World) error {
	if _, err := os.Lstat(c.Output); c.Output != "" && err == nil {
		return cli.Usagef("--output %s already exists; choose a new file name", c.Output)
	}
	node.SetTimeout(agencyWait)
	stop := cli.PrintElapsed(w.Stderr)
	// The response is not decoded, so that it keeps whatever a newer node adds.
	_, text, err := cli.Decode[struct{}](node.Response(node.Raw.ExportAgency(ctx, c.Agency, nil)))
	stop()
	switch {
	case err != nil:
		return err
	case c.Output == "":
		return p.Object(text)
	}
	if err := file.Create(c.Output, text); err != nil {
		return err
	}
	return p.Result(map[string]string{"file": c.Output}, "wrote %s with all data stored about agency %s", c.Output, c.Agency)
}

type agenciesEraseCmd struct {
	agencyArg
	DryRun bool `help:"Count the agency's data without removing it."`
	Yes    bool `short:"y" help:"Skip the confirmation prompt."`
}

func (agenciesEraseCmd) Help() string {
	return `This cannot be undone. If the command is interrupted, run it again.`
}

func (c agenciesEraseCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer, w cli.World) error {
	asks := !c.DryRun && !c.Yes
	if asks && p.JSON {
		return cli.Usage(errors.New("cannot ask for confirmation with --json; pass --yes or --dry-run"))
	}
	node.SetTimeout(agencyWait)
	if asks || c.DryRun {
		if err := c.erase(ctx, node, p, true); err != nil || c.DryRun {
			return err
		}
		if err := p.Confirm(w.Stdin, fmt.Sprintf("Permanently erase agency %s and all its data?", c.Agency)); err != nil {
			return err
		}
	}
	if !p.JSON {
		defer cli.PrintElapsed(w.Stderr)()
	}
	return c.erase(ctx, node, p, false)
}

// erase erases or counts the agency's data, and prints the counts.
func (c agenciesEraseCmd) erase(ctx context.Context, node *cli.Client, p cli.Printer, dryRun bool) error {
	data, err := node.API.Operations().EraseAgency(ctx, c.Agency, api.EraseAgencyInputBody{DryRun: dryRun}, nil)
	if err != nil {
		return node.Explain(err)
	}
	if p.JSON {
		return p.Object(data)
	}
	label := "erased"
	if dryRun {
		label = "stored"
	}
	row := cli.Numbers(label, len(data.WeddingIDs), len(data.Contacts), len(data.Integrations), len(data.Mappings), len(data.Keys))
	return p.Table([]string{"", "weddings", "contacts", "integrations", "mappings", "keys and people"}, [][]string{row})
}
