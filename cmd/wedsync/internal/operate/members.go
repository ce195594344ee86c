package operate

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/edge/service/nodes"
)

// MembersCmd is "wedsync members".
type MembersCmd struct {
	List   membersListCmd   `cmd:"" default:"withargs" help:"List the nodes."`
	Remove membersRemoveCmd `cmd:"" help:"Remove a core node that will not return from the log's quorum."`
}

type membersListCmd struct{ cli.NodeFlags }

func (membersListCmd) Help() string {
	return `A node's state is joining, up, draining, missing or failed. A missing node belongs to the log's quorum, but no
other node can see it. A failed node cannot use its replica of the log, for example because its disk is full.
It owns no shards, and its /readyz reports the reason.

The shards column counts the shards assigned to the node. The log column shows whether the node is the leader,
a replica or offline; partial means that it stores only some streams. Lag is the number of entries that it is
behind. The troubles column lists the unhealthy components from the node's /readyz; use --json for the
full text.

Examples:

    wedsync members

    wedsync members --json --addr http://10.0.0.2:8080`
}

func (membersListCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	head := []string{"name", "roles", "state", "shards", "log", "lag", "version", "gossip", "http", "started", "troubles"}
	pages := func(string) (any, error) { return node.Raw.Members(ctx, nil) }
	return cli.ListAll(node, p, pages, head, func(m nodes.Member) []string {
		at := cli.OrZero(m.Addresses)
		return []string{
			m.Name, strings.Join(m.Roles, ","), m.State, strconv.Itoa(len(m.Shards)), m.Log, cli.Count(m.Lag), m.Version, at.Gossip, at.HTTP, cli.Timestamp(m.StartedAt), brief(m.Troubles),
		}
	})
}

// brief joins a node's troubles into one line, and omits ClickHouse's own long error text.
func brief(troubles []string) string {
	const waits = "records wait in the log"
	all := slices.Clone(troubles)
	for i, t := range all {
		if before, _, long := strings.Cut(t, waits); long && strings.HasPrefix(t, "clickhouse: ") {
			all[i] = before + waits
		}
	}
	return strings.Join(all, "; ")
}

type membersRemoveCmd struct {
	cli.NodeFlags
	Name string `arg:"" help:"Node name, as shown by \"wedsync members\". The node must be stopped."`
}

func (membersRemoveCmd) Help() string {
	return `A lost core node counts toward the quorum until you remove it, so in a cluster of three, both remaining nodes
must stay up. After the removal, the log is replicated to a core node that has no replica yet, such as a
replacement node. A cluster of five that is reduced to three keeps three replicas.

If a removed node returns, it is listed as joining, and gets no replica until about five minutes after its
removal.

Example:

    wedsync members remove n3`
}

func (c membersRemoveCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	return node.Done(node.Raw.RemoveMember(ctx, c.Name, nil)).Report(p, "node "+c.Name+" removed", "name", c.Name)
}

// DrainCmd is "wedsync drain".
type DrainCmd struct{ cli.NodeFlags }

// Help returns the details that --help prints.
func (DrainCmd) Help() string {
	return `The node at --addr hands over its shards to the other nodes, and finishes or requeues its in-flight
vendor calls. It keeps serving clients until you stop it. After a restart it takes its share of the shards
again. A node also drains automatically on SIGTERM.

Example:

    wedsync drain --addr http://10.0.0.2:8080`
}

// Run runs the command.
func (c DrainCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	return node.Done(node.Raw.Drain(ctx, nil)).Report(p, "the node at "+c.Addr+" is drained and owns no shards", "addr", c.Addr)
}
