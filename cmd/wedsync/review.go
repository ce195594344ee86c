package main

import (
	"context"
	"errors"
	"net/http"
	"net/url"

	"github.com/wedsync/wedsync/edge/api"
)

type weddingsReviewCmd struct {
	nodeFlags
	ID  string `arg:"" optional:"" help:"Mark the wedding with this ID or alias as reviewed."`
	All bool   `help:"Mark all weddings as reviewed."`
}

func (weddingsReviewCmd) Help() string {
	return `A restored backup lacks the changes, answers and unsubscribes that came after it. Each upcoming wedding is
therefore flagged, and its reminders are paused. Check the wedding and enter what is missing, then mark it as
reviewed. Without an ID or --all, the command lists the weddings that need a review, and changes nothing.

Examples:

    wedsync weddings review

    wedsync weddings review w17`
}

func (c weddingsReviewCmd) Run(ctx context.Context, node *client, p printer) error {
	if c.All && c.ID != "" {
		return usageError{errors.New("give either a wedding's ID or --all, not both")}
	}
	path := "/api/review"
	switch {
	case c.All:
		node.http.Timeout = 0 // the node stores every upcoming wedding, and has its own limit
	case c.ID != "":
		path = weddingPath(c.ID) + "/review"
	default:
		return listUnreviewed(ctx, node, p)
	}
	r, _, err := fetchJSON[api.Reviewed](ctx, node, http.MethodPost, path, nil, nil)
	switch {
	case err != nil:
		return err
	case r.Weddings == 0:
		return p.result(r, "nothing needed a review")
	}
	return p.result(r, "%s marked as reviewed; reminders are no longer paused", countOf(r.Weddings, "wedding", "weddings"))
}

func listUnreviewed(ctx context.Context, node *client, p printer) error {
	query := url.Values{"limit": {"1000"}}
	all, _, err := fetchJSON[api.Unreviewed](ctx, node, http.MethodGet, "/api/review", query, nil)
	for err == nil && all.Next != "" {
		var page api.Unreviewed
		query.Set("after", all.Next)
		page, _, err = fetchJSON[api.Unreviewed](ctx, node, http.MethodGet, "/api/review", query, nil)
		all.Items, all.Next = append(all.Items, page.Items...), page.Next
	}
	if err != nil {
		return err
	}
	if p.json || len(all.Items) == 0 {
		return p.result(all, "no upcoming wedding needs a review")
	}
	p.say("Changes and answers from %s to %s are missing. Reminders are paused for these weddings:\n", clock(all.Missing.From), clock(all.Missing.To))
	return list(p, all.Items, []string{"id", "couple", "start"}, func(w api.UnreviewedWedding) []string {
		return []string{w.ID, short(w.Couple, 40), w.Start}
	})
}
