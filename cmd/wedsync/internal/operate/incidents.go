package operate

import (
	"cmp"
	"context"

	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
)

// IncidentsCmd is "wedsync incidents".
type IncidentsCmd struct{ cli.NodeFlags }

// Help returns the details that --help prints.
func (IncidentsCmd) Help() string {
	return `Incidents include a vendor that is not responding, deliveries that fail or are delayed, a node that is down or behind,
and a log that is nearly full or cannot store events. The admin page and alerts use the same descriptions.

Example:

    wedsync incidents`
}

// Run runs the command.
func (IncidentsCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	found, err := cli.FetchAll[alerts.Incident](node, func(string) (any, error) { return node.Raw.Incidents(ctx, nil) })
	switch {
	case err != nil:
		return err
	case p.JSON:
		return p.Object(found)
	case len(found) == 0:
		p.Say("No active incidents.")
	}
	for _, i := range found {
		p.Say("%s [%s]", cli.Plain(i.Text), cmp.Or(i.Severity, model.SeverityPage))
	}
	return nil
}
