package planning

import (
	"cmp"
	"context"
	"encoding/csv"
	"fmt"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	api "github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/edge/export/sheet"
)

// PreflightCmd is "wedsync preflight".
type PreflightCmd struct {
	cli.NodeFlags
	Days    int  `default:"7" help:"The number of days after today to include. 0 checks only today." placeholder:"N"`
	CSV     bool `name:"csv" help:"Print the problems as CSV."`
	Publish bool `help:"Also publish the result as the event wedding.preflight."`
}

// Help returns the details that --help prints.
func (PreflightCmd) Help() string {
	return `Lists the people who have not confirmed, have declined or cannot be reached, failing systems,
conflicts, proposals, problems with the data, and suppliers with two weddings on one day. A wedding
that has moved stays under its old date until everybody knows. Each problem comes with a remedy.

The exit code is 0 if everybody is ready, 1 if anything needs attention, and 3 if the check failed.`
}

// Run runs the command.
func (c PreflightCmd) Run(ctx context.Context, p cli.Printer, w cli.World) error {
	switch {
	case c.Days < 0 || c.Days > readiness.MaxPreflightDays:
		return cli.Usagef("--days %d must be between 0 and %d", c.Days, readiness.MaxPreflightDays)
	case c.CSV && p.JSON:
		return cli.ErrCSVAndJSON
	}
	result, err := c.fetch(ctx)
	switch {
	case err != nil:
	case p.JSON && c.Publish:
		err = p.Object(result)
	case p.JSON:
		err = p.Object(result.Preflight)
	case c.CSV:
		err = csv.NewWriter(p.Out).WriteAll(preflightRecords(result.Weddings))
	default:
		printPreflight(p, result.Preflight)
	}
	if err != nil {
		return cli.Unchecked(err)
	}
	if c.Publish && !result.Routed {
		fmt.Fprintf(w.Stderr, "wedsync: the event was published, but no mapping sends %s to the planner; set planner.email on the nodes\n", event.PreflightChannel)
	}
	if result.Problems > 0 {
		return fmt.Errorf("found %s", countOf(result.Problems, "problem", "problems"))
	}
	if u := result.Unheard; u != nil && (u.Kind == readiness.UnheardRefused || u.Kind == readiness.UnheardUnread) {
		return fmt.Errorf("the mailbox of %s is not being read", u.Account)
	}
	return nil
}

func (c PreflightCmd) fetch(ctx context.Context) (result api.PublishedPreflight, err error) {
	node, err := c.Client()
	if err != nil {
		return result, err
	}
	var response cli.Response
	if c.Publish {
		response = node.Response(node.Raw.PublishPreflight(ctx, &api.PublishPreflightParams{Days: &c.Days}))
	} else {
		response = node.Response(node.Raw.GetPreflight(ctx, &api.GetPreflightParams{Days: &c.Days}))
	}
	result, _, err = cli.Decode[api.PublishedPreflight](response)
	return result, err
}

func countOf(n int, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprint(n, " ", many)
}

func printPreflight(p cli.Printer, result api.Preflight) {
	if result.Unreviewed > 0 {
		p.Say("after a restore, reminders are paused for %s; see \"wedsync weddings review\"\n", countOf(result.Unreviewed, "upcoming wedding", "upcoming weddings"))
	}
	if u := result.Unheard; u != nil {
		p.Say("%s", cli.Plain(u.Detail+" "+u.Remedy))
	}
	if len(result.Weddings) == 0 {
		p.Say("no upcoming weddings")
	}
	for i, day := range result.Dates {
		if i > 0 {
			p.Say("")
		}
		date, _ := time.Parse(time.DateOnly, day.Date)
		p.Say("%s: %s, %d of %s confirmed", date.Format("Monday 2 January"), countOf(day.Weddings, "wedding", "weddings"), day.Confirmed, countOf(day.People, "person", "people"))
		for _, w := range result.Weddings {
			if strings.HasPrefix(cmp.Or(w.MovedFrom, w.Start), day.Date) {
				printReadiness(p, w)
			}
		}
	}
}

func printReadiness(p cli.Printer, w api.Readiness) {
	title := strings.TrimSpace(w.Couple + " (" + w.ID + ")")
	if start, err := time.Parse(time.RFC3339, cmp.Or(w.MovedFrom, w.Start)); err == nil {
		title = start.Format("15:04 ") + title
	}
	if start, err := event.ReadMoment(w.Start); err == nil && w.MovedFrom != "" {
		title += start.Format(", moved to Monday 2 January 2006")
	}
	if w.Status == facts.Cancelled {
		title += ", cancelled"
	} else if w.Postponed {
		title += ", postponed"
	}
	p.Say("  %s: %d of %d confirmed", cli.Plain(title), w.Confirmed, w.People)
	for _, f := range w.Problems {
		if f.Row != "" && f.Row != f.Subject {
			f.Subject += " (" + f.Row + ")"
		}
		p.Say("    %-13s  %s", cli.Plain(f.Kind), cli.Plain(f.Subject+": "+f.Detail+" "+f.Remedy))
	}
}

func preflightRecords(weddings []api.Readiness) [][]string {
	records := [][]string{{"wedding", "couple", "start", "status", "kind", "subject", "row", "role", "phone", "detail", "remedy"}}
	for _, w := range weddings {
		for _, f := range w.Problems {
			record := []string{w.ID, w.Couple, w.Start, w.Status, f.Kind, f.Subject, f.Row, f.Role, f.Phone, f.Detail, f.Remedy}
			records = append(records, cli.Convert(record, func(cell string) string { return sheet.Text(cli.Plain(cell)) }))
		}
	}
	return records
}
