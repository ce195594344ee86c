package operate

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
)

type logStatusCmd struct{ cli.NodeFlags }

func (logStatusCmd) Help() string {
	return `The log keeps routed events for log.eventAge, but removes the oldest earlier if it needs the room.
Clients cannot recover events that were removed, and backfills cannot send them.

Example:

    wedsync log status`
}

func (logStatusCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	status, _, err := cli.Decode[struct{ Log journal.Status }](node.Response(node.Raw.Status(ctx, nil)))
	if err != nil {
		return err
	}
	if p.JSON {
		return p.Object(status.Log)
	}
	r := status.Log.Retention
	p.Say("Events go back %v; log.eventAge is %v.", time.Duration(r.Seconds)*time.Second, time.Duration(r.ConfiguredSeconds)*time.Second)
	if r.Shortened {
		p.Say("Routed events are removed early to make room. To keep them longer, raise log.maxStore or log.eventBytes.")
	}
	p.Say("")
	return cli.List(p, status.Log.Streams, []string{"stream", "entries", "used", "limit"}, func(s layout.StreamStatus) []string {
		return []string{s.Name, cli.Count(s.Messages), megabytes(s.Bytes), megabytes(s.MaxBytes)}
	})
}
