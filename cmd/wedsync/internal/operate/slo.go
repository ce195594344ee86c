package operate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	api "github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/edge/export"
)

// SLOCmd is "wedsync slo".
type SLOCmd struct {
	CSV bool `name:"csv" help:"Print every group as CSV."`

	cli.NodeFlags
	partyFlags
	periodFlags
	By      string        `help:"Break down by vendor, category, integration, event_type, wedding, agency, owner or publisher." enum:"overall,vendor,category,integration,event_type,wedding,agency,owner,publisher" default:"overall"`
	Compare bool          `help:"Also show the previous month, or the previous period of the same length."`
	Limit   int           `help:"Show only this many rows, those with the least error budget left; -1 shows all. Default: 100 for weddings and publishers, otherwise all." placeholder:"N"`
	Watch   time.Duration `help:"Refresh at this interval (1s or more) until interrupted. With --json, print one report per line." placeholder:"5s"`
}

// Help returns the details that --help prints.
func (SLOCmd) Help() string {
	return `The numbers come from ClickHouse and lag by a few seconds. Without ClickHouse the report is marked "live
only": it covers the last hour from the nodes' memory, and supports only overall, vendor and integration.
Without --since or --month, the period is 30 days.

A delivery counts with its last known outcome, when it was due; docs/measure/slo.md lists what is excluded. "Budget
left" is the share of the error budget that remains, and is negative when the budget is overspent. A budget is
burning when its burn rate is too high over both a long and a short window. "Late pending" deliveries have
been due for more than 5 s and already count against the latency objective. The worst row comes first.

Examples:

    wedsync slo --by vendor --since 24h

    wedsync slo --supplier 42 --month 2027-06

    wedsync slo --by publisher --since 1h

    wedsync slo --by wedding --since 2027-06-12 --until 2027-06-12

    wedsync slo --month 2027-06 --time-zone Europe/Berlin --by agency --compare

    wedsync slo --since 7d --compare --json

    wedsync slo --watch 5s`
}

// Run runs the command.
func (c SLOCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	if c.CSV {
		if p.JSON || c.Watch != 0 {
			return cli.Usage(errors.New("use --csv without --json and --watch"))
		}
		c.Limit = cmp.Or(c.Limit, -1)
	}
	if c.Watch != 0 && c.Watch < time.Second {
		return cli.Usagef("--watch %s: use 1s or more", c.Watch)
	}
	params := &api.SLOParams{
		By: c.By, Since: c.Since, Until: c.Until, Month: c.Month, TimeZone: c.TimeZone, Compare: c.Compare, Limit: c.Limit,
		Supplier: c.Supplier, Owner: c.Owner, Publisher: c.Publisher,
	}
	for {
		report, text, err := cli.Decode[model.SLOReport](node.Response(node.Raw.SLO(ctx, params)))
		if ctx.Err() != nil && c.Watch > 0 {
			return nil
		}
		switch {
		case err != nil:
		case c.CSV:
			err = export.WriteSLO(ctx, p.Out, &report)
		case p.JSON && c.Watch > 0:
			err = p.Line(text)
		case p.JSON:
			err = p.Object(text)
		default:
			err = c.sayReport(p, &report)
		}
		if err != nil || c.Watch == 0 || !backoff.Sleep(ctx, c.Watch) {
			return err
		}
	}
}

// sayReport prints a report as text.
func (c SLOCmd) sayReport(p cli.Printer, report *model.SLOReport) error {
	timestamp := cli.Timestamp
	if zone := fact.Location(report.TimeZone); zone != nil {
		timestamp = func(t time.Time) string { return t.In(zone).Format(time.RFC3339) }
	}
	p.Say("%s to %s (objectives: %g %% delivered, %g %% within %s)", timestamp(report.Since), timestamp(report.Now),
		100*model.SuccessObjective, 100*model.LatencyObjective, model.LatencyLimit)
	if report.Source == model.Live {
		p.Say("LIVE ONLY: at most the last hour, from the nodes' memory, because %s. Older data and the causes of failures are not available.", report.Why)
		if len(report.Silent) > 0 {
			p.Say("Not included, because they did not respond: %s.", strings.Join(report.Silent, ", "))
		}
	}
	if !report.IncompleteBefore.IsZero() {
		p.Say("INCOMPLETE: the figures are being rebuilt after an upgrade. Deliveries that were due before %s may be missing.", timestamp(report.IncompleteBefore))
	}
	if !report.PreviousSince.IsZero() {
		p.Say("previous period: %s to %s", timestamp(report.PreviousSince), timestamp(report.Since))
	}
	counted := slices.ContainsFunc(report.Rows, func(r model.SLORow) bool { return r.Of(model.ForLatency) > 0 })
	if !counted && report.Others == 0 && !report.IncompleteBefore.After(report.Since) {
		p.Say("This period has no deliveries that count toward the objectives.")
		if c.Supplier != "" {
			p.Say("Check that %q is the supplier's ID; \"wedsync slo --by owner\" lists them.", cli.Plain(c.Supplier))
		}
	}
	head, rows := sloTable(report)
	if err := p.Table(head, rows); err != nil {
		return err
	}
	if report.Others > 0 {
		p.Say("and %d others with more error budget left", report.Others)
	}
	if !report.Past && !report.By.HasManyKeys() {
		sayBurns(p, report)
	}
	sayBurnt(p, "vendor", report.Burnt.Vendors)
	sayBurnt(p, "reason", report.Burnt.Reasons)
	sayBurnt(p, "wedding", report.Burnt.Weddings)
	sayUnsent(p, report)
	return nil
}

// sloTable returns a line for each group, followed by its previous period and, in the overall report, its windows.
func sloTable(report *model.SLOReport) (head []string, rows [][]string) {
	named := slices.ContainsFunc(report.Rows, func(r model.SLORow) bool { return r.Name != "" && r.Name != r.Key })
	add := func(key, name, period string, s *model.Standing) {
		row := slices.Concat([]string{key, period, cli.Count(s.Total), cli.Count(s.Dead), cli.Count(s.Waiting), cli.Count(s.Excluded)},
			indicatorCells(s.Success, s.Of(model.ForSuccess)), indicatorCells(s.Latency, s.Of(model.ForLatency)))
		if named {
			row = append(row, name)
		}
		rows = append(rows, row)
	}
	for _, r := range report.Rows {
		add(keyOf(report.By, r.Key), r.Name, "", &r.Standing)
		if r.Previous != nil {
			add("", "", "previous", r.Previous)
		}
		if report.By == model.ByOverall {
			for _, w := range r.Windows {
				add("", "", window(w.Window), &w.Standing)
			}
		}
	}
	head = []string{string(report.By), "window", "total", "dead", "late pending", "excluded", "success", "", "budget left", "in time", "", "budget left"}
	if named {
		head = append(head, "name")
	}
	if report.By != model.ByOverall && report.PreviousSince.IsZero() { // the window column would be empty
		head = slices.Delete(head, 1, 2)
		for i := range rows {
			rows[i] = slices.Delete(rows[i], 1, 2)
		}
	}
	return head, rows
}

// indicatorCells returns the rate, verdict and budget of an objective. They are empty if it applies to no deliveries.
func indicatorCells(s model.SLI, deliveries uint64) []string {
	if deliveries == 0 {
		return []string{"", "", ""}
	}
	return []string{cli.Percent(s.Rate), cli.Met(s.Met), cli.Percent(s.BudgetLeft)}
}

// sayBurns prints the error budgets that are burning.
func sayBurns(p cli.Printer, report *model.SLOReport) {
	for _, r := range report.Rows {
		for _, b := range r.Burn {
			if b.Burning {
				p.Say("BURNING: %s, %s budget: burn rate %.1f over %s, %.1f over %s", cli.Plain(keyOf(report.By, r.Key)), b.Objective,
					b.Long.Rate, window(b.Long.Window), b.Short.Rate, window(b.Short.Window))
			}
		}
	}
}

// sayBurnt prints the groups with the most failures.
func sayBurnt(p cli.Printer, what string, all []model.BurntBy) {
	const few = 5
	named := make([]string, 0, few)
	for _, b := range all[:min(len(all), few)] {
		named = append(named, fmt.Sprintf("%s %d (%s)", withName(cmp.Or(b.Key, "none"), b.Name), b.Dead, cli.Percent(b.Share)))
	}
	if len(named) > 0 {
		p.Say("failures by %s: %s", what, cli.Plain(strings.Join(named, ", ")))
	}
}

// sayUnsent prints the weddings with news that could not be sent. Only the report by wedding lists more than a few.
func sayUnsent(p cli.Printer, report *model.SLOReport) {
	const few = 5
	shown := report.Unsent
	if len(shown) == 0 {
		return
	}
	if report.By != model.ByWedding {
		shown = shown[:min(len(shown), few)]
	}
	p.Say("NOT SENT, and not counted in the objectives:")
	for _, w := range shown {
		p.Say("  %s: %d unreachable, %d dropped", cli.Plain(withName(w.Key, w.Name)), w.Unreachable, w.Dropped)
	}
	if others := report.UnsentOthers + uint64(len(report.Unsent[len(shown):])); others > 0 {
		p.Say("  and %d more; --by wedding --csv lists all", others)
	}
}

// withName returns an ID, followed by its name if it has one.
func withName(id, name string) string {
	if name == "" {
		return id
	}
	return id + " (" + name + ")"
}

// keyOf returns the label of a row. The key is empty for the overall row, and for deliveries without a value,
// such as those with no wedding.
func keyOf(by model.Dimension, key string) string {
	if by == model.ByOverall {
		return "all"
	}
	return cmp.Or(key, "none")
}

// window formats a window length, using days for whole numbers of days above one.
func window(d event.Duration) string {
	const day = event.Duration(24 * time.Hour)
	if d > day && d%day == 0 {
		return strconv.FormatInt(int64(d/day), 10) + "d"
	}
	text := time.Duration(d).String()
	for _, none := range []string{"m0s", "h0m"} {
		if strings.HasSuffix(text, none) {
			text = text[:len(text)-2]
		}
	}
	return text
}
