package operate

import (
	"context"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	api "github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/edge/export"
	"github.com/wedsync/wedsync/edge/op/period"
	"github.com/wedsync/wedsync/edge/service/deliveries"
)

// periodFlags select a period of time.
type periodFlags struct {
	Since    string `help:"Start of the period: an RFC 3339 time, a date, or an age such as 24h or 7d." placeholder:"TIME"`
	Until    string `help:"End of the period, in the same format. A date includes that day. Default: now." placeholder:"TIME"`
	Month    string `help:"A calendar month, instead of --since and --until." placeholder:"2027-06"`
	TimeZone string `help:"The time zone of the month and of dates, such as Europe/Berlin. Default: UTC." placeholder:"ZONE"`
}

// window returns the period for an operation that knows neither months nor time zones. An age stays one, so that a repeated command
// sends the same request.
func (f periodFlags) window(after string) (cli.Window, error) {
	since, until, err := period.Local{Month: f.Month, Since: f.Since, Until: f.Until, TimeZone: f.TimeZone}.Parse(time.Now())
	if err != nil {
		return cli.Window{}, cli.Usage(err)
	}
	exact := func(text string, at time.Time) string {
		if _, err := time.Parse(time.DateOnly, text); err == nil || f.Month != "" {
			return at.UTC().Format(time.RFC3339)
		}
		return text
	}
	return cli.Window{Since: exact(f.Since, since), Until: exact(f.Until, until), After: after}, nil
}

// findFlags select a period and a page of a ClickHouse search.
type findFlags struct {
	periodFlags
	After string `help:"Continue from the cursor that the previous page printed." placeholder:"CURSOR"`
	cli.ListFlags
}

// partyFlags select deliveries by whom they are for, and by who has caused them.
type partyFlags struct {
	Supplier  string `help:"Filter by the supplier who owns the integration." placeholder:"ID"`
	Owner     string `help:"Filter by the integration's owner, such as supplierId=42 or coupleId=7." placeholder:"NAME=ID"`
	Publisher string `help:"Filter by publisher, such as an API key's name, client:USER, outbox or system." placeholder:"WHO"`
}

// AuditCmd is "wedsync audit".
type AuditCmd struct {
	cli.NodeFlags
	findFlags
	Actor   string `help:"Filter by actor: admin:NAME, key:NAME, key:NAME/ID, webhook:INTEGRATION or system." placeholder:"WHO"`
	Action  string `help:"Filter by action, such as integration.put. A prefix such as integration matches all its actions." placeholder:"WHAT"`
	Target  string `help:"Filter by the ID of the affected resource." placeholder:"ID"`
	Outcome string `help:"Filter by outcome: ok or an error code." placeholder:"CODE"`
}

// Help returns the details that --help prints.
func (AuditCmd) Help() string {
	return `Lists the newest records first. The records come from ClickHouse and lag by a few seconds.

Examples:

    wedsync audit --action key --since 168h

    wedsync audit --actor key:alice --outcome scope_missing

    wedsync audit --action webhook.receive --outcome signature_invalid --json`
}

// Run runs the command.
func (c AuditCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	window, err := c.window(c.After)
	if err != nil {
		return err
	}
	find := func(w cli.Window) (any, error) {
		return node.Raw.FindAudit(ctx, &api.FindAuditParams{
			Actor: c.Actor, Action: c.Action, Target: c.Target, Outcome: c.Outcome,
			Since: w.Since, Until: w.Until, After: w.After, Limit: w.Limit,
		})
	}
	head := []string{"time", "actor", "action", "target", "outcome", "from", "detail"}
	return cli.Search[analytics.AuditRow]{Find: find, None: "nothing found", CSV: export.Audit(), Head: head, Rows: func(r analytics.AuditRow) [][]string {
		return cli.Continued([]string{cli.Timestamp(r.At), r.Actor, r.Action, withName(r.Target, r.TargetName), r.Outcome, r.From}, strings.Split(r.Detail, "\n"))
	}}.Show(ctx, node, p, c.ListFlags, window)
}

// DeliveriesCmd is "wedsync deliveries".
type DeliveriesCmd struct {
	List deliveriesListCmd `cmd:"" default:"withargs" help:"List pending deliveries, oldest first, and then finished ones, newest first."`
	Show deliveriesShowCmd `cmd:"" help:"Show a delivery with its attempts and receipts."`

	Event deliveriesEventCmd `cmd:"" help:"Show the status of each delivery of an event."`

	GiveUp deliveriesGiveUpCmd `cmd:"" help:"Make a pending delivery a dead letter, so that later ones are sent."`
	Resend deliveriesResendCmd `cmd:"" help:"Send a system a finished delivery again."`
}

type deliveriesGiveUpCmd struct {
	cli.NodeFlags
	ID string `arg:"" help:"Delivery ID, as shown by \"wedsync deliveries --pending\"."`
}

func (c deliveriesGiveUpCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	if err := node.API.Operations().GiveUpDelivery(ctx, c.ID, nil); err != nil {
		return node.Explain(err)
	}
	return p.Result(map[string]string{"id": c.ID}, "%s: given up; \"wedsync dead\" lists it for a replay", c.ID)
}

type deliveriesEventCmd struct {
	cli.NodeFlags
	ID   string        `arg:"" help:"Event ID."`
	Wait time.Duration `help:"Wait up to this long for pending deliveries to finish." placeholder:"DURATION"`
}

func (deliveriesEventCmd) Help() string {
	return `This command works without ClickHouse. It fails if a delivery is still pending.

Example:

    wedsync deliveries event evt-1 --wait 1m`
}

func (c deliveriesEventCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	return showProgress(ctx, node, p, c.ID, c.Wait)
}

func took(d event.Duration) string { return time.Duration(d).Round(time.Millisecond / 10).String() }

type deliveriesShowCmd struct {
	cli.NodeFlags
	ID string `arg:"" help:"Delivery ID: dlv_ followed by 32 hex digits."`
}

func (deliveriesShowCmd) Help() string {
	return `Receipts are the vendor's reports on the status of a message: sent, delivered, read or failed.

Example:

    wedsync deliveries show dlv_0123456789abcdef0123456789abcdef`
}

func (c deliveriesShowCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	return cli.Render(p, node.Response(node.Raw.GetDelivery(ctx, c.ID, nil)), func(d deliveries.Traced) error { return printDelivery(p, d) })
}

func printDelivery(p cli.Printer, d deliveries.Traced) error {
	if len(d.Ends) == 0 {
		p.Say("pending")
	}
	if w := d.Waiting; w != nil && w.Hold != nil {
		h := w.Hold
		printHold(p, w.Integration, &api.Hold{Reason: string(h.Reason), Detail: h.Detail, Remedy: h.Remedy, Since: h.Since, Until: h.Until})
	}
	for i, e := range d.Ends {
		p.Say("%s", strings.TrimSpace(cli.Plain(string(e.Outcome)+" "+e.Reason)))
		if i == 0 && d.Detail != "" {
			p.Say("  %s", cli.Plain(d.Detail))
		}
		p.Say("  %s on %s to %s, event %s", cli.Plain(e.EventType), cli.Plain(e.Channel), cli.Plain(e.Integration), cli.Plain(e.EventID))
		p.Say("  accepted %s, finished %s, replay %d", cli.Timestamp(e.AcceptedAt), cli.Timestamp(e.FinishedAt), e.Replay)
	}
	for _, m := range d.Messages {
		p.Say("message of %s, accepted: %t", cli.Timestamp(m.At), m.Accepted)
		for line := range strings.SplitSeq(strings.TrimSpace(m.Subject+"\n\n"+m.Text), "\n") {
			p.Say("  | %s", cli.Plain(line))
		}
	}
	head := []string{"attempt", "started", "took", "status", "verdict", "reason", "node", "to", "detail"}
	err := cli.List(p, d.Attempts, head, func(a analytics.AttemptRow) []string {
		return []string{strconv.Itoa(a.Number), cli.Timestamp(a.StartedAt), took(a.Duration), strconv.Itoa(a.Status), a.Verdict, a.Reason, a.Node, a.Destination, cli.Short(a.Detail, 60)}
	})
	if err != nil {
		return err
	}
	return cli.Section(p, d.Receipts, []string{"receipt", "at", "reason", "detail"}, func(r analytics.ReceiptRow) []string {
		return []string{string(r.Status), cli.Timestamp(r.At), r.Reason, cli.Short(r.Detail, 60)}
	})
}
