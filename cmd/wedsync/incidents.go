package main

import (
	"context"

	"github.com/wedsync/wedsync/analytics/alerts"
)

type incidentsCmd struct{ nodeFlags }

func (incidentsCmd) Help() string {
	return `Incidents include a vendor that is not responding, deliveries that fail or are delayed, a node that is down,
and a log that is nearly full or cannot store events. The admin page and alerts use the same descriptions.

Example:

    wedsync incidents`
}

func (incidentsCmd) Run(ctx context.Context, node *client, p printer) error {
	found, err := fetchAll[alerts.Incident](ctx, node, "/api/incidents")
	switch {
	case err != nil:
		return err
	case p.json:
		return p.object(found)
	case len(found) == 0:
		p.say("No active incidents.")
	}
	for _, i := range found {
		p.say("%s", plain(i.Text))
	}
	return nil
}
