package planning

import (
	"context"
	"errors"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	api "github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/edge/service/weddings"
)

type weddingsReviewCmd struct {
	cli.NodeFlags
	ID  string `arg:"" optional:"" help:"Mark the wedding with this ID or alias as reviewed."`
	All bool   `help:"Mark all weddings as reviewed."`
}

func (weddingsReviewCmd) Help() string {
	return `A restored backup lacks the changes, answers and unsubscribes that came after it. Each upcoming wedding is
therefore flagged, and its reminders and pending deliveries wait. The same applies after a salvage. Check the
wedding and enter what is missing, then mark it as reviewed. That sends whatever is still true. Without an ID or
--all, the command lists the upcoming weddings that need a review, and changes nothing.

Examples:

    wedsync weddings review

    wedsync weddings review w17`
}

func (c weddingsReviewCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	if c.All && c.ID != "" {
		return cli.Usage(errors.New("give either a wedding's ID or --all, not both"))
	}
	var response cli.Response
	switch {
	case c.All:
		node.SetTimeout(cli.NoTimeout) // the node stores every upcoming wedding, and has its own limit
		response = node.Response(node.Raw.ReviewWeddings(ctx, nil))
	case c.ID != "":
		response = node.Response(node.Raw.ReviewWedding(ctx, c.ID, nil))
	default:
		return listUnreviewed(ctx, node, p)
	}
	r, _, err := cli.Decode[weddings.Reviewed](response)
	switch {
	case err != nil:
		return err
	case r.Weddings == 0:
		return p.Result(r, "nothing needed a review")
	}
	return p.Result(r, "%s marked as reviewed; reminders and pending deliveries are no longer paused", countOf(r.Weddings, "wedding", "weddings"))
}

func listUnreviewed(ctx context.Context, node *cli.Client, p cli.Printer) error {
	params := &api.ListUnreviewedParams{Limit: 1000}
	all, _, err := cli.Decode[weddings.Unreviewed](node.Response(node.Raw.ListUnreviewed(ctx, params)))
	for err == nil && all.Next != "" {
		var page weddings.Unreviewed
		params.After = all.Next
		page, _, err = cli.Decode[weddings.Unreviewed](node.Response(node.Raw.ListUnreviewed(ctx, params)))
		all.Items, all.Next = append(all.Items, page.Items...), page.Next
	}
	if err != nil {
		return err
	}
	if p.JSON || len(all.Items) == 0 {
		return p.Result(all, "no upcoming wedding needs a review")
	}
	p.Say("Changes and answers %s may be missing. Reminders and earlier deliveries are paused for these weddings:\n", all.Missing)
	return cli.List(p, all.Items, []string{"id", "couple", "start"}, func(w weddings.UnreviewedWedding) []string {
		return []string{w.ID, cli.Short(w.Couple, 40), w.Start}
	})
}
