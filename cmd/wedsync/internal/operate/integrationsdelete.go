package operate

import (
	"context"
	"fmt"
	"io"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	api "github.com/wedsync/wedsync/edge/client"
)

// pendingShown is how many pending deliveries a deletion lists.
const pendingShown = 20

type integrationsDeleteCmd struct {
	integrationArg
	Yes bool `short:"y" help:"Do not ask, even if deliveries are pending."`
}

func (integrationsDeleteCmd) Help() string {
	return `Pending deliveries are skipped, and cannot be replayed. If there are any, the command lists the oldest and asks first.
A scheduled delivery stays listed until it is due, and is skipped then.`
}

func (c integrationsDeleteCmd) Run(ctx context.Context, node *cli.Client, w cli.World, p cli.Printer) error {
	if !c.Yes {
		if err := c.confirm(ctx, node, w.Stdin, p); err != nil {
			return err
		}
	}
	return c.report(p, node.Done(node.Raw.DeleteIntegration(ctx, c.ID, nil)), "deleted")
}

// confirm returns an error if deliveries are pending, unless the user agrees to lose them.
func (c integrationsDeleteCmd) confirm(ctx context.Context, node *cli.Client, stdin io.Reader, p cli.Printer) error {
	health, _, err := cli.Decode[event.Health](node.Response(node.Raw.IntegrationHealth(ctx, c.ID, nil)))
	if err != nil {
		return fmt.Errorf("cannot check for pending deliveries: %w", err)
	}
	health = health.WithShared()
	pending := health.InLine() + health.Scheduled
	if pending == 0 {
		return nil
	}
	refusal := fmt.Errorf("nothing was changed: %s has pending deliveries (%d); wait until they are sent, or pass --yes to skip them", c.ID, pending)
	if p.JSON {
		return refusal
	}
	oldest, _ := node.API.Operations().FindWaiting(ctx, &api.FindWaitingParams{Integration: c.ID, Limit: pendingShown}) // the key may lack the scope
	for _, d := range oldest.Items {
		p.Say("%s  %s on %s, event %s", cli.Timestamp(d.AcceptedAt), cli.Plain(d.EventType), cli.Plain(d.Channel), cli.Plain(d.EventID))
	}
	if p.Confirm(stdin, fmt.Sprintf("Delete %s, and skip its pending deliveries (%d)?", c.ID, pending)) != nil {
		return refusal
	}
	return nil
}
