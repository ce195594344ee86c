package planning

import (
	"context"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	api "github.com/wedsync/wedsync/edge/client"
)

type weddingsLinkCmd struct {
	weddingArg
	System string `arg:"" help:"The system's ID in the recipients of \"weddings show\"."`
	Record string `arg:"" help:"The vendor's ID, such as a Tripleseat Event ID or a VSCO Workspace Job ID."`
}

func (c weddingsLinkCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	if err := node.API.Operations().LinkRecord(ctx, c.ID, c.System, api.LinkedRecord{ID: c.Record}, nil); err != nil {
		return node.Explain(err)
	}
	result := map[string]string{"wedding": c.ID, "system": c.System, "record": c.Record}
	return p.Result(result, "wedding %s: linked to record %s in %s", cli.Plain(c.ID), cli.Plain(c.Record), cli.Plain(c.System))
}

type weddingsUnlinkCmd struct {
	weddingArg
	System string `arg:"" help:"The system's ID in the recipients of \"weddings show\"."`
}

func (c weddingsUnlinkCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	if err := node.API.Operations().UnlinkRecord(ctx, c.ID, c.System, nil); err != nil {
		return node.Explain(err)
	}
	result := map[string]string{"wedding": c.ID, "system": c.System}
	return p.Result(result, "wedding %s: no longer linked to a record in %s", cli.Plain(c.ID), cli.Plain(c.System))
}
