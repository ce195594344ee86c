package operate

import (
	"context"
	"crypto/rand"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	api "github.com/wedsync/wedsync/edge/client"
)

type integrationsResendCmd struct {
	integrationArg
	Since    string `help:"Also send the events since then: an RFC 3339 time, a date, or an age such as 24h or 7d." placeholder:"TIME"`
	TimeZone string `help:"The time zone of a date, such as Europe/Berlin. Default: UTC." placeholder:"ZONE"`
	DryRun   bool   `help:"Count without sending."`
}

func (integrationsResendCmd) Help() string {
	return `Use this command after a system has missed deliveries, for example at a wrong URL. The system gets the current
state of each upcoming wedding that it may receive. If the command is interrupted, repeat it.

    wedsync integrations resend alices-crm
    wedsync integrations resend alices-crm --since 2d`
}

func (c integrationsResendCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	window, err := periodFlags{Since: c.Since, TimeZone: c.TimeZone}.window("")
	if err != nil {
		return err
	}
	in := api.ResendInputBody{Since: window.Since, DryRun: c.DryRun}
	for {
		params := api.ResendIntegrationParams{IdempotencyKey: rand.Text()} // a retry must not send the part twice
		sum, text, err := cli.Decode[api.ResendProgress](node.Retry(ctx, func() (any, error) {
			return node.Raw.ResendIntegration(ctx, c.ID, in, &params)
		}))
		switch {
		case err != nil && in.After != "":
			return fmt.Errorf("only a part is done; repeat the command: %w", err)
		case err != nil:
			return err
		case sum.Next == "" && p.JSON:
			return p.Object(text)
		case sum.Next == "":
			c.show(p, &sum)
			return nil
		}
		in.After = sum.Next
		p.Note(fmt.Sprintf("%d events and %d weddings so far; %d weddings left", sum.Events, sum.Weddings, sum.WeddingsLeft))
	}
}

func (c integrationsResendCmd) show(p cli.Printer, sum *api.ResendProgress) {
	verb := "queued"
	if c.DryRun {
		verb = "to send"
	}
	if c.Since != "" {
		p.Say("events %s: %d (%d superseded, %d cannot be encoded)", verb, sum.Events, sum.Superseded, sum.Dead)
		sayStart(p, sum.Since, sum.Start)
	}
	p.Say("weddings %s: %d", verb, sum.Weddings)
	if !c.DryRun && sum.Events+sum.Weddings > 0 {
		p.Say(`"wedsync integrations health %s" shows how many deliveries are still pending`, c.ID)
	}
}

// sayStart prints the real start of a period if that is later than requested.
func sayStart(p cli.Printer, since, start time.Time) {
	if start.After(since) {
		p.Say("the period starts at %s, because the log has no earlier events", start.Format(time.RFC3339))
	}
}

type deliveriesResendCmd struct {
	cli.NodeFlags
	ID    string `arg:"" help:"Delivery ID, which a webhook has as webhook-id."`
	Event string `help:"ID of the delivery's event. Required without ClickHouse." placeholder:"ID"`
}

func (c deliveriesResendCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	sent, text, err := cli.Decode[api.Resent](node.Response(node.Raw.ResendDelivery(ctx, c.ID, &api.ResendDeliveryParams{EventID: c.Event})))
	switch {
	case err != nil:
		return err
	case sent.Delivery == "":
		return p.Result(text, "%s: the wedding's current state is queued", c.ID)
	}
	return p.Result(text, "%s: queued again as %s", c.ID, sent.Delivery)
}
