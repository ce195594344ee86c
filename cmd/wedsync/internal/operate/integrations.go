package operate

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	api "github.com/wedsync/wedsync/edge/client"
)

// IntegrationsCmd is "wedsync integrations".
type IntegrationsCmd struct {
	List      integrationsListCmd      `cmd:"" default:"withargs" help:"List integrations."`
	Show      integrationsShowCmd      `cmd:"" help:"Show an integration."`
	Delete    integrationsDeleteCmd    `cmd:"" help:"Delete an integration and its secrets."`
	Pause     integrationsPauseCmd     `cmd:"" help:"Pause an integration. Its deliveries stay pending."`
	Resume    integrationsResumeCmd    `cmd:"" help:"Resume a paused integration, starting with its pending deliveries."`
	Reset     integrationsResetCmd     `cmd:"" help:"Close the circuit breaker and retry pending deliveries immediately."`
	Reinstate integrationsReinstateCmd `cmd:"" help:"Reactivate an integration that was suspended after repeated failures."`
	Secrets   integrationsSecretsCmd   `cmd:"" help:"Set and rotate secrets."`
	Health    integrationsHealthCmd    `cmd:"" help:"Show the health of integrations."`
	Test      integrationsTestCmd      `cmd:"" help:"Send a sample event to the vendor and show the result."`
	Preview   integrationsPreviewCmd   `cmd:"" help:"Show the request for an event without sending it."`
	Resend    integrationsResendCmd    `cmd:"" help:"Send a system its upcoming weddings again, and optionally past events."`
	Backfill  integrationsBackfillCmd  `cmd:"" help:"Send past events to an integration."`
	Sync      integrationsSyncCmd      `cmd:"" name:"sync-profiles" help:"Send client profiles to the vendor."`
	Vendors   vendorsCmd               `cmd:"" help:"List the supported vendors, or the settings and secrets of one vendor."`
}

// listedIntegration is an integration as the API shows it.
type listedIntegration struct {
	event.Integration
	Contact  string      `json:"contact,omitempty"` // the contact that it belongs to
	Revision uint64      `json:"revision,omitempty"`
	Problems []api.Field `json:"problems,omitempty"`
	Warnings []api.Field `json:"warnings,omitempty"`

	InSettings bool `json:"inSettings,omitempty"` // the settings name it as an account
}

// state summarizes whether the integration can send.
func (in listedIntegration) state() string {
	switch {
	case len(in.Problems) > 0:
		return "incomplete: " + in.Problems[0].Field + ": " + in.Problems[0].Reason
	case in.Disabled:
		return "disabled"
	case in.Paused != nil:
		return "paused: " + in.Paused.Reason
	}
	return "on"
}

type integrationsListCmd struct{ cli.NodeFlags }

func (integrationsListCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	head := []string{"id", "vendor", "category", "owner", "state", "name"}
	return cli.ListAll(node, p, integrationPages(ctx, node), head, func(in listedIntegration) []string {
		return []string{in.ID, in.Vendor, string(in.Category), cli.Variables(in.Owner), cli.Short(in.state(), 60), in.Name}
	})
}

// integrationArg selects one integration.
type integrationArg struct {
	cli.NodeFlags
	ID string `arg:"" help:"Integration ID."`
}

// report prints a confirmation of an action on the integration.
func (c integrationArg) report(p cli.Printer, r cli.Response, message string) error {
	if r.Err != nil {
		return r.Err
	}
	if len(r.JSON) == 0 {
		return p.Result(map[string]string{"id": c.ID}, "%s %s", c.ID, message)
	}
	return p.Result(r.JSON, "%s %s", c.ID, message)
}

type integrationsShowCmd struct{ integrationArg }

func (c integrationsShowCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	return node.Response(node.Raw.GetIntegration(ctx, c.ID, nil)).Show(p)
}

type integrationsResumeCmd struct{ integrationArg }

func (c integrationsResumeCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	return c.report(p, node.Response(node.Raw.ResumeIntegration(ctx, c.ID, nil)), "resumed")
}

type integrationsResetCmd struct{ integrationArg }

func (c integrationsResetCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	return c.report(p, node.Response(node.Raw.ResetBreaker(ctx, c.ID, nil)), "circuit breaker reset")
}

type integrationsReinstateCmd struct{ integrationArg }

func (c integrationsReinstateCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	return c.report(p, node.Response(node.Raw.ReinstateIntegration(ctx, c.ID, nil)), "reinstated")
}

type integrationsPauseCmd struct {
	integrationArg
	Reason string `help:"Reason to show to other users." default:"paused by an administrator"`
}

func (c integrationsPauseCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	return c.report(p, node.Response(node.Raw.PauseIntegration(ctx, c.ID, api.PauseInputBody{Reason: c.Reason}, nil)), "paused")
}

type integrationsSecretsCmd struct {
	Set    integrationsSecretsSetCmd    `cmd:"" help:"Set the secrets of an integration. They cannot be read back."`
	Rotate integrationsSecretsRotateCmd `cmd:"" help:"Generate a new signing or webhook secret and show it once."`
	Retire integrationsRetireCmd        `cmd:"" help:"Finish a rotation: stop signing and verifying with the old secrets."`
}

type integrationsRetireCmd struct{ integrationArg }

func (c integrationsRetireCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	return c.report(p, node.Response(node.Raw.RetireSecrets(ctx, c.ID, nil)), "old secrets retired")
}

type integrationsSecretsRotateCmd struct {
	integrationArg
	Name string `arg:"" help:"Name of the secret, such as signing."`
	overlapFlag
}

// overlapFlag sets how long an old secret stays valid alongside the new one.
type overlapFlag struct {
	Overlap string `help:"How long the old secret stays valid, such as 7d. Use now to revoke it immediately after a leak. Default: until you retire it." placeholder:"SPAN"`
}

func (integrationsSecretsRotateCmd) Help() string {
	return `The old secret stays valid until the --overlap expires or you run "wedsync integrations secrets retire". Until
then, outgoing requests carry both signatures, and incoming webhooks can use either secret. So rotate first,
then enter the new secret in the vendor's system. After a leak, revoke the old secret immediately:

    wedsync integrations secrets rotate alices-crm signing --overlap now`
}

func (c integrationsSecretsRotateCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	made, text, err := cli.Decode[struct{ Secret string }](node.Response(node.Raw.RotateSecret(ctx, c.ID, c.Name, &api.RotateSecretParams{Overlap: c.Overlap})))
	if err != nil {
		return err
	}
	return p.Result(text, "%s", made.Secret)
}

type integrationsSecretsSetCmd struct {
	integrationArg
	Secret []string `arg:"" help:"NAME=VALUE, NAME=@FILE or NAME=- for standard input." placeholder:"NAME=VALUE"`
	overlapFlag
}

func (integrationsSecretsSetCmd) Help() string {
	return `"wedsync integrations vendors VENDOR" lists the secret names. Prefer NAME=@FILE: a value on the command line
is visible to other users of the machine and stays in the shell history.`
}

func (c integrationsSecretsSetCmd) Run(ctx context.Context, node *cli.Client, w cli.World, p cli.Printer) error {
	secrets := map[string]string{}
	for _, s := range c.Secret {
		name, value, ok := strings.Cut(s, "=")
		if !ok || name == "" {
			return cli.Usagef("%q is not NAME=VALUE", name)
		}
		text, err := readArgument(value, w.Stdin)
		if err != nil {
			return err
		}
		secrets[name] = string(text)
	}
	return c.report(p, node.Response(node.Raw.SetSecrets(ctx, c.ID, secrets, &api.SetSecretsParams{Overlap: c.Overlap})), "secrets saved")
}

type integrationsHealthCmd struct {
	cli.NodeFlags
	ID string `arg:"" optional:"" help:"Integration ID. Default: all integrations."`
}

func (c integrationsHealthCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	head := []string{"id", "vendor", "state", "calls ok", "in flight", "pending", "pending since", "held", "held until", "since", "reason"}
	row := func(h event.Health) []string {
		h = h.WithShared()
		return []string{
			h.Integration, h.Vendor, h.Words(), cli.Percent(h.SuccessRate), strconv.Itoa(h.InFlight),
			cli.Count(h.InLine()), cli.Timestamp(h.WaitingSince), cli.Count(h.Scheduled), cli.Timestamp(h.NextDue), cli.Timestamp(h.Since),
			cli.Short(delivery.Why(&h), 120),
		}
	}
	if c.ID == "" {
		pages := func(after string) (any, error) {
			return node.Raw.IntegrationsHealth(ctx, &api.IntegrationsHealthParams{After: after})
		}
		return cli.ListAll(node, p, pages, head, row)
	}
	one, _, err := cli.Decode[event.Health](node.Response(node.Raw.IntegrationHealth(ctx, c.ID, nil)))
	if err != nil {
		return err
	}
	if err := cli.List(p, []event.Health{one}, head, row); err != nil || one.Inbox == nil {
		return err
	}
	for _, u := range one.Inbox.Unknown {
		p.Note(fmt.Sprintf("not read: %s (first seen %s, %d kept)", u.Name, cli.Timestamp(u.FirstAt), u.Kept))
	}
	return nil
}

type vendorsCmd struct {
	Vendor string `arg:"" optional:"" help:"Vendor to describe in detail. Default: list all vendors."`
}

func (c vendorsCmd) Run(p cli.Printer) error {
	if c.Vendor != "" {
		a, err := adapter.Lookup(c.Vendor)
		if err != nil {
			return cli.Usage(err)
		}
		d := a.Describe()
		if p.JSON {
			return p.Object(d)
		}
		return describe(p, d)
	}
	return cli.List(p, cli.Convert(contract.Vendors(), vendorOf), []string{"vendor", "name", "category", "accepts", "sends"}, func(d contract.Description) []string {
		return []string{d.Vendor, d.Name, cmp.Or(string(d.Category), "any"), cmp.Or(strings.Join(d.Sends, " "), "all"), strings.ReplaceAll(strings.Join(d.Receives, " "), contract.AnyType, "all")}
	})
}

func describe(p cli.Printer, d contract.Description) error {
	p.Say("%s (%s), %s\n%s\n", d.Name, d.Vendor, cmp.Or(string(d.Category), "any category"), d.Documented)
	var rows [][]string
	add := func(prefix string, fields []contract.Field) {
		for _, f := range fields {
			need := ""
			if f.Required {
				need = "required"
			}
			example := f.Example
			if f.Default != "" {
				example = f.Default + " (default)"
			}
			rows = append(rows, []string{prefix + f.Name, need, example, f.Help})
		}
	}
	add("settings.", d.Settings)
	add("secrets.", d.Secrets)
	return p.Table([]string{"field", "", "example", "description"}, rows)
}

// pageSize is the most items that the API returns in one page.
const pageSize = 1000

func integrationPages(ctx context.Context, node *cli.Client) cli.Pages {
	return func(after string) (any, error) {
		return node.Raw.ListIntegrations(ctx, &api.ListIntegrationsParams{After: after, Limit: pageSize})
	}
}
