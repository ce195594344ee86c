package operate

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/actors/metrics/observer"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	api "github.com/wedsync/wedsync/edge/client"
)

// ActorsCmd is "wedsync actors".
type ActorsCmd struct {
	cli.NodeFlags
	Node   string `placeholder:"NAME" help:"Show only the actors of this node."`
	Shard  string `placeholder:"N" help:"Show only the actors of this shard."`
	Kind   string `enum:",host,shard,integration,channel,wedding,job" default:"" placeholder:"KIND" help:"Show only one kind: host, shard, integration, channel, wedding or job."`
	ID     string `name:"id" placeholder:"TEXT" help:"Show only the actors and jobs whose ID contains this text."`
	Limit  int    `default:"50" help:"Maximum number of actors to list, up to 500."`
	Totals bool   `help:"Show the totals by node and kind instead of single actors."`
}

// Help returns the details that --help prints.
func (ActorsCmd) Help() string {
	return `Each node has a host actor, which supervises the node's shards. Each shard supervises an actor for every
active channel, wedding and integration. Idle channels, weddings and integrations have no actor.

Background jobs, such as the reminders, are supervised too. --kind job lists them. Without --kind, the
list starts with the jobs that have panicked.

Actors are sorted by state, then by restarts and mailbox depth. The states, from worst to best, are:

    stuck       one message has been in progress for a second or more
    restarting  the actor or job panicked and will be restarted
    suspended   the integration panicked repeatedly and must be reinstated
    backoff     a call failed, and the integration waits before the next attempt
    paused      the integration is paused, disabled or misconfigured
    running     the actor is working normally

The first four count as unhealthy. The mailbox column counts the messages that are waiting. The backoff column
shows when the actor will be restarted or will next call its vendor. Use --json for more of a panic's text.

Examples:

    wedsync actors

    wedsync actors --kind integration --node n2

    wedsync actors --kind job

    wedsync actors --totals`
}

// Run runs the command.
func (c ActorsCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	params := &api.ActorsParams{Node: c.Node, Shard: c.Shard, Kind: c.Kind, ID: c.ID, Limit: explicit(c.Limit)}
	return cli.Render(p, node.Response(node.Raw.Actors(ctx, params)), func(found observer.ActorList) (err error) {
		switch {
		case found.Total == 0 && c.Kind == "job":
			p.Say("No jobs found.")
		case found.Total == 0 && len(found.PanickedJobs) == 0:
			p.Say("No actors found. Idle channels, weddings and integrations have no actor, and neither do edge nodes.")
		case c.Totals:
			err = cli.List(p, found.Totals, []string{"node", "kind", "actors", "unhealthy", "mailbox", "restarts"}, func(t observer.ActorTotal) []string {
				return []string{t.Node, t.Kind, strconv.Itoa(t.Actors), strconv.Itoa(t.Unhealthy), strconv.Itoa(t.Mailbox), cli.Count(t.Restarts)}
			})
		default:
			err = printActors(p, &found)
		}
		if c.Kind == "" {
			p.Say("Use --kind job to list the background jobs.")
		}
		for _, m := range found.Missing {
			p.Say("The actors of node %s are not shown: %s.", cli.Plain(m.Node), cli.Plain(m.Reason))
		}
		return err
	})
}

func printActors(p cli.Printer, found *observer.ActorList) error {
	head := []string{"node", "shard", "kind", "id", "state", "mailbox", "breaker", "backoff", "restarts", "last panic"}
	err := cli.List(p, slices.Concat(found.PanickedJobs, found.Items), head, func(a observer.ActorStatus) []string {
		state, backoff, lastPanic := a.State, "", ""
		if state == "stuck" {
			state += " for " + time.Duration(a.BusyFor).Round(time.Second).String()
		}
		if until := cmp.Or(cli.Timestamp(a.RestartAt), cli.Timestamp(a.NextAttempt)); until != "" {
			backoff = "until " + until
		}
		if a.LastPanic != nil {
			lastPanic = cli.Timestamp(a.LastPanic.At) + " " + cli.Short(a.LastPanic.Text, 80)
		}
		return []string{a.Node, cli.OptionalCount(a.Shard), a.Kind, a.ID, state, strconv.Itoa(a.Mailbox), a.Breaker, backoff, cli.Count(a.Restarts), lastPanic}
	})
	if len(found.Items) < found.Total {
		p.Say("Showing the worst %d of %d actors. Use --limit or a filter to see others.", len(found.Items), found.Total)
	}
	return err
}

// explicit returns the value to send for a count that must be positive. The generated client omits 0, so the node would apply
// its default instead of refusing the value.
func explicit(count int) int { return cmp.Or(count, -1) }
