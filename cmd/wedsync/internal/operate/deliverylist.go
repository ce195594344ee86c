package operate

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"strconv"

	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	api "github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/edge/export"
	"github.com/wedsync/wedsync/edge/service/deliveries"
)

type deliveriesListCmd struct {
	cli.NodeFlags
	findFlags
	partyFlags
	Channel     string `help:"Filter by channel." placeholder:"CHANNEL"`
	Integration string `help:"Filter by integration." placeholder:"ID"`
	Event       string `help:"Filter by event ID." placeholder:"ID"`
	Wedding     string `help:"Filter by wedding ID." placeholder:"ID"`
	Pending     bool   `help:"List only pending deliveries. This works without ClickHouse."`
	Outcome     string `help:"Filter by outcome: delivered, dead or skipped." enum:",delivered,dead,skipped" default:""`
	Counted     bool   `help:"List each delivery that the SLO report counts once, with its last outcome. The period then applies to its due time."`
}

func (deliveriesListCmd) Help() string {
	return `Each pending delivery shows why it waits. A replayed delivery appears once for each time it finished. Finished
deliveries come from ClickHouse, and both lists lag by a few seconds. A CSV file has only finished deliveries, and its
column counts_as adds up to the figures of "wedsync slo".

Examples:

    wedsync deliveries --supplier 42 --since 24h

    wedsync deliveries --pending --publisher billing

    wedsync deliveries --event evt-1

    wedsync deliveries --since 7d --csv > deliveries.csv

    wedsync deliveries --outcome dead --integration alices-crm`
}

func (c deliveriesListCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	window, err := c.window(c.After)
	if err != nil {
		return err
	}
	window.Limit = cmp.Or(c.Limit, cli.DefaultLimit)
	pending, finished := c.pending(ctx, node), c.finished(ctx, node)
	onlyFinished := c.Outcome != "" || c.Counted || c.CSV
	switch {
	case c.Pending && onlyFinished:
		return cli.Usage(errors.New("use --pending without --outcome, --counted and --csv, which apply to finished deliveries"))
	case c.Pending:
		return pending.Show(ctx, node, p, c.ListFlags, window)
	case onlyFinished, c.After != "":
		return finished.Show(ctx, node, p, c.ListFlags, window)
	}
	waiting, waitingJSON, err := cli.Decode[cli.Page[deliveries.WaitingDelivery]](node.Response(pending.Find(window)))
	if err != nil {
		return err
	}
	if p.JSON {
		page, _, err := cli.Decode[map[string]json.RawMessage](node.Response(finished.Find(window)))
		if err != nil {
			return err
		}
		page["pending"] = waitingJSON
		return p.Object(page)
	}
	if len(waiting.Items) > 0 {
		if err := cli.List(p, waiting.Items, pending.Head, pending.Row); err != nil {
			return err
		}
		if waiting.Next != "" {
			p.Say("more: --pending --after %s", cli.Plain(string(waiting.Next)))
		}
		p.Say("")
		finished.None = "no finished deliveries"
	}
	return finished.Show(ctx, node, p, c.ListFlags, window)
}

func (c deliveriesListCmd) pending(ctx context.Context, node *cli.Client) cli.Search[deliveries.WaitingDelivery] {
	find := func(w cli.Window) (any, error) {
		return node.Raw.FindWaiting(ctx, &api.FindWaitingParams{
			Channel: c.Channel, Integration: c.Integration, EventID: c.Event, Wedding: c.Wedding,
			Supplier: c.Supplier, Owner: c.Owner, Publisher: c.Publisher, Since: w.Since, Until: w.Until, After: w.After, Limit: w.Limit,
		})
	}
	head := []string{"id", "pending since", "integration", "type", "channel", "event", "owner", "publisher", "hold", "until", "detail"}
	return cli.Search[deliveries.WaitingDelivery]{Find: find, None: "no pending deliveries", Head: head, Row: func(d deliveries.WaitingDelivery) []string {
		hold, until, detail := "sending", "", ""
		if h := d.Hold; h != nil {
			hold, detail = string(h.Reason), cli.Short(h.Detail, 80)
			if !h.Until.IsZero() {
				until = cli.Timestamp(h.Until)
			}
		}
		return []string{d.ID, cli.Timestamp(d.AcceptedAt), d.Integration, d.EventType, d.Channel, d.EventID, d.Owner, d.Publisher, hold, until, detail}
	}}
}

func (c deliveriesListCmd) finished(ctx context.Context, node *cli.Client) cli.Search[analytics.DeliveryRow] {
	find := func(w cli.Window) (any, error) {
		return node.Raw.FindDeliveries(ctx, &api.FindDeliveriesParams{
			Channel: c.Channel, Integration: c.Integration, EventID: c.Event, WeddingID: c.Wedding, Outcome: c.Outcome, Counted: c.Counted,
			Supplier: c.Supplier, Owner: c.Owner, Publisher: c.Publisher, Since: w.Since, Until: w.Until, After: w.After, Limit: w.Limit,
		})
	}
	head := []string{"id", "finished", "outcome", "integration", "type", "channel", "event", "attempts", "took", "reason", "owner", "publisher"}
	return cli.Search[analytics.DeliveryRow]{Find: find, None: "nothing found", CSV: export.Deliveries(), Head: head, Row: func(d analytics.DeliveryRow) []string {
		return []string{
			d.ID, cli.Timestamp(d.FinishedAt), string(d.Outcome), d.Integration, d.EventType, d.Channel, d.EventID,
			strconv.Itoa(d.Attempts), took(d.Latency), d.Reason, d.Owner, d.Publisher,
		}
	}}
}
