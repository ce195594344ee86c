package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
)

type weddingsMergeCmd struct {
	weddingArg
	Duplicate string `arg:"" help:"The ID of the wedding that was entered twice. It becomes an alias."`
}

func (c weddingsMergeCmd) Run(ctx context.Context, node *client, p printer) error {
	if err := node.api.MergeWedding(ctx, c.ID, c.Duplicate); err != nil {
		return node.explain(err)
	}
	return p.result(map[string]string{"wedding": c.ID, "merged": c.Duplicate}, "merged %s into wedding %s", plain(c.Duplicate), plain(c.ID))
}

type weddingsDeleteCmd struct {
	weddingArg
	Force bool `help:"Delete it even if another wedding may be the same one."`
	Yes   bool `short:"y" help:"Skip the confirmation prompt."`
}

func (c weddingsDeleteCmd) Run(ctx context.Context, node *client, p printer, w world) error {
	if p.json && !c.Yes {
		return usageError{errors.New("cannot ask for confirmation with --json; pass --yes")}
	}
	if !c.Force {
		if err := c.requireNoTwin(ctx, node); err != nil {
			return err
		}
	}
	if !c.Yes {
		if err := p.confirm(w.stdin, fmt.Sprintf("Permanently delete wedding %s, and notify its suppliers?", plain(c.ID))); err != nil {
			return err
		}
	}
	if err := node.api.DeleteWedding(ctx, c.ID); err != nil {
		return node.explain(err)
	}
	return p.result(map[string]string{"deleted": c.ID}, "deleted wedding %s", plain(c.ID))
}

func (c weddingsDeleteCmd) requireNoTwin(ctx context.Context, node *client) error {
	twins, err := node.api.Twins(ctx, c.ID)
	if len(twins) == 0 {
		return node.explain(err)
	}
	twin := twins[0]
	about := twin.Couple + ", " + cmp.Or(twin.Start, "no date")
	kept, duplicate := twin.ID, c.ID
	if twin.Cancelled { // merging into it would cancel this one too
		about += ", cancelled"
		kept, duplicate = duplicate, kept
	}
	return fmt.Errorf(`wedding %s may be the same as %s (%s); run "wedsync weddings merge %s %s" to keep the suppliers and answers of both, or pass --force`,
		plain(c.ID), plain(twin.ID), plain(about), plain(kept), plain(duplicate))
}
