package operate

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	api "github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/edge/outbox"
)

// OutboxCmd is "wedsync outbox".
type OutboxCmd struct {
	Init    outboxInitCmd    `cmd:"" help:"Print the SQL for the outbox table and its functions, with example triggers."`
	Diff    outboxDiffCmd    `cmd:"" help:"List the differences between your mirrored tables and wedsync."`
	Approve outboxApproveCmd `cmd:"" help:"Show the removals that wait because they may be an accident, and approve them."`
}

type outboxInitCmd struct{}

func (outboxInitCmd) Help() string {
	return `Run the SQL in your product's PostgreSQL database, and set outbox.dsn on the nodes:

  wedsync outbox init | psql -v ON_ERROR_STOP=1 "$DATABASE_URL"`
}

func (outboxInitCmd) Run(p cli.Printer) error {
	return p.Result(map[string]string{"sql": outbox.Schema}, "%s", strings.TrimSpace(outbox.Schema))
}

type outboxDiffCmd struct {
	cli.NodeFlags
	IgnoreEdits bool     `help:"Leave out what has been changed, deleted or erased in wedsync."`
	Unmirrored  []string `enum:"wedding,participant,item,contact" help:"Kinds of rows whose triggers you have dropped on purpose: ${enum}." placeholder:"KIND"`
}

func (outboxDiffCmd) Help() string {
	return `The node must have the setting outbox.dsn. Each difference has one of these causes:

    unread   wedsync has not got the value; if the outbox is empty, run SELECT wedsync.first_load()
    invalid  the value cannot be applied; the error column of wedsync.outbox has the reason
    edited   it has been changed in wedsync, and stays until your product changes that value

A removal that waits for "wedsync outbox approve" is unread. A lost or disabled trigger is invalid.

The exit code is 0 if both sides agree, 1 if they differ, and 3 if the comparison failed.`
}

func (c outboxDiffCmd) Run(ctx context.Context, p cli.Printer) error {
	node, err := c.Client()
	if err != nil {
		return cli.Unchecked(err)
	}
	all, err := cli.FetchAll[api.OutboxDifference](node, func(after string) (any, error) {
		return node.Raw.ListOutboxDifferences(ctx, &api.ListOutboxDifferencesParams{After: after})
	})
	if err != nil {
		return cli.Unchecked(err)
	}
	all = c.relevant(all)
	if len(all) == 0 && !p.JSON {
		p.Say("Your tables and wedsync agree.")
		return nil
	}
	err = cli.List(p, all, []string{"wedding", "kind", "id", "field", "product", "wedsync", "cause"}, func(d api.OutboxDifference) []string {
		return []string{d.Wedding, d.Kind, d.ID, d.Field, cli.Short(d.Product, 120), cli.Short(d.Wedsync, 120), d.Cause}
	})
	switch {
	case err != nil:
		return cli.Unchecked(err)
	case len(all) > 0:
		return errors.New(`your tables and wedsync differ; "wedsync outbox diff --help" explains the causes`)
	}
	return nil
}

// relevant returns the differences that the flags leave. Each page reports a lost trigger, so it also drops repeats.
func (c outboxDiffCmd) relevant(all []api.OutboxDifference) []api.OutboxDifference {
	seen := map[api.OutboxDifference]bool{}
	return slices.DeleteFunc(all, func(d api.OutboxDifference) bool {
		if d.Kind != "table" {
			return c.IgnoreEdits && d.Cause == "edited"
		}
		repeated := seen[d]
		seen[d] = true
		return repeated || slices.Contains(c.Unmirrored, d.ID)
	})
}
