package planning

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	api "github.com/wedsync/wedsync/edge/client"
)

type weddingsReadCmd struct {
	weddingArg
	Recipient string `arg:"" optional:"" help:"Mark only this person's remarks; see \"weddings show\" for the ID."`
	UpTo      uint64 `help:"Leave the remarks with a higher number unread." placeholder:"N"`
}

// Run prints the remarks that it marks, so that none is marked unseen.
func (c weddingsReadCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	all, err := node.API.Remarks(ctx, c.ID)
	if err != nil {
		return node.Explain(err)
	}
	marked, which := []api.Remark{}, api.RemarkSelection{Row: c.Recipient}
	for _, r := range all {
		inRow := c.Recipient == "" || r.Row == c.Recipient
		inRange := c.UpTo == 0 || r.Number <= c.UpTo
		if r.Read.IsZero() && inRow && inRange {
			marked, which.UpTo = append(marked, r), max(which.UpTo, r.Number)
		}
	}
	if c.Recipient != "" && len(marked) == 0 {
		table, err := visibleTable(ctx, node, c.ID)
		if err != nil {
			return err
		}
		if !slices.ContainsFunc(table.Items, func(r api.Recipient) bool { return r.ID == c.Recipient }) {
			return fmt.Errorf("the wedding has no recipient %q; see \"wedsync weddings show\"", c.Recipient)
		}
	}
	if len(marked) == 0 {
		return p.Result(marked, "no unread remarks")
	}
	if err := node.API.ReadRemarks(ctx, c.ID, which); err != nil {
		return node.Explain(err)
	}
	if !p.JSON {
		if err := cli.List(p, marked, remarkHead(), remarkRow); err != nil {
			return err
		}
	}
	return p.Result(marked, "marked %s as read", countOf(len(marked), "remark", "remarks"))
}

func remarkHead() []string { return []string{"remark", "from", "at", "via", "kind", "text"} }

func remarkRow(r api.Remark) []string {
	kind := r.Kind
	if r.Read.IsZero() {
		kind += ", unread"
	}
	if r.Unverified {
		kind += ", sender not verified"
	}
	if r.Unclear {
		kind += ", wedding unclear"
	}
	if r.Withheld {
		kind += ", text withheld"
	}
	return []string{cli.Count(r.Number), cli.Short(r.Name, 40), cli.Timestamp(r.At), r.Via, kind, strings.Join(strings.Fields(r.Text), " ")}
}

type weddingsWithdrawCmd struct {
	weddingArg
	Recipient string `arg:"" help:"The participant's ID, or another person's ID from \"weddings show\"."`
}

func (c weddingsWithdrawCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	r, err := node.API.WithdrawDecline(ctx, c.ID, c.Recipient)
	if err != nil {
		return node.Explain(err)
	}
	return p.Result(r, "withdrew the decline of %s, whose state is now %s", cli.Plain(r.Name), cli.Plain(r.State))
}
