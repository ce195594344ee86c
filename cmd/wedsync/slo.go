package main

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/edge/export"
)

type sloCmd struct {
	CSV bool `name:"csv" help:"Print every group as CSV."`

	nodeFlags
	By    string        `help:"Break down by ${enum}." enum:"overall,vendor,category,integration,event_type,wedding" default:"overall"`
	Since string        `help:"Start of the period: an RFC 3339 time, or an age such as 24h or 7d. Default: 30d." placeholder:"TIME"`
	Limit int           `help:"Show only this many rows, those with the least error budget left; -1 shows all. Default: 100 for weddings, otherwise all." placeholder:"N"`
	Watch time.Duration `help:"Refresh at this interval (1s or more) until interrupted. With --json, print one report per line." placeholder:"5s"`
}

func (sloCmd) Help() string {
	return `The numbers come from ClickHouse and lag by a second or two. Without ClickHouse the report is marked "live
only": it covers the last hour from the nodes' memory, and supports only overall, vendor and integration.

Each delivery counts once, at the time when it first finished; docs/slo.md lists what is excluded. "Budget
left" is the share of the error budget that remains, and is negative when the budget is overspent. A budget is
burning when its burn rate is too high over both a long and a short window.

Examples:

    wedsync slo --by vendor --since 24h

    wedsync slo --by wedding --json

    wedsync slo --watch 5s`
}

func (c sloCmd) Run(ctx context.Context, p printer) error {
	if c.CSV {
		if p.json || c.Watch != 0 {
			return errCSVAlone
		}
		c.Limit = cmp.Or(c.Limit, -1)
	}
	node, err := c.client()
	if err != nil {
		return err
	}
	if c.Watch != 0 && c.Watch < time.Second {
		return usageError{fmt.Errorf("--watch %s: use 1s or more", c.Watch)}
	}
	query := url.Values{"by": {c.By}}
	if c.Since != "" {
		query.Set("since", c.Since)
	}
	if c.Limit != 0 {
		query.Set("limit", strconv.Itoa(c.Limit))
	}
	for {
		report, text, err := fetchJSON[analytics.SLOReport](ctx, node, http.MethodGet, "/api/slo", query, nil)
		if ctx.Err() != nil && c.Watch > 0 {
			return nil
		}
		switch {
		case err != nil:
			return err
		case c.CSV:
			err = export.WriteSLO(ctx, p.out, &report)
		case p.json && c.Watch > 0:
			err = p.line(text)
		case p.json:
			err = p.object(text)
		default:
			err = sayReport(p, &report)
		}
		if err != nil || c.Watch == 0 {
			return err
		}
		select {
		case <-time.After(c.Watch):
		case <-ctx.Done():
			return nil
		}
	}
}

// sayReport prints a report as text.
func sayReport(p printer, report *analytics.SLOReport) error {
	p.say("%s to %s: %g %% delivered, %g %% within %s", clock(report.Since), clock(report.Now),
		100*analytics.SuccessObjective, 100*analytics.LatencyObjective, analytics.LatencyLimit)
	if report.Source == analytics.Live {
		p.say("LIVE ONLY: at most the last hour, from the nodes' memory, because %s. Older data and the causes of failures are not available.", report.Why)
		if len(report.Silent) > 0 {
			p.say("Not included, because they did not respond: %s.", strings.Join(report.Silent, ", "))
		}
	}
	rows := make([][]string, 0, len(report.Rows))
	for _, r := range report.Rows {
		rows = append(rows, append([]string{keyOf(report.By, r.Key), "", count(r.Total), count(r.Dead), count(r.Excluded)}, standingOf(r.Standing)...))
		if report.By == analytics.ByOverall {
			for _, w := range r.Windows {
				rows = append(rows, append([]string{"", window(w.Window), count(w.Total), count(w.Dead), count(w.Excluded)}, standingOf(w.Standing)...))
			}
		}
	}
	head := []string{string(report.By), "window", "total", "dead", "excluded", "success", "", "budget left", "in time", "", "budget left"}
	if report.By != analytics.ByOverall { // only the overall report has a window column
		head = append(head[:1], head[2:]...)
		for i := range rows {
			rows[i] = append(rows[i][:1], rows[i][2:]...)
		}
	}
	if err := p.table(head, rows); err != nil {
		return err
	}
	if report.Others > 0 {
		p.say("and %d others with more error budget left", report.Others)
	}
	sayBurns(p, report)
	sayBurnt(p, "vendor", report.Burnt.Vendors)
	sayBurnt(p, "reason", report.Burnt.Reasons)
	sayBurnt(p, "wedding", report.Burnt.Weddings)
	return nil
}

func standingOf(s analytics.Standing) []string {
	return []string{
		percent(s.Success.Rate), met(s.Success.Met), percent(s.Success.BudgetLeft), percent(s.Latency.Rate), met(s.Latency.Met), percent(s.Latency.BudgetLeft),
	}
}

// sayBurns prints the error budgets that are burning.
func sayBurns(p printer, report *analytics.SLOReport) {
	for _, r := range report.Rows {
		for _, b := range r.Burn {
			if b.Burning {
				p.say("BURNING (%s): %s, %s budget: burn rate %.1f over %s, %.1f over %s", b.Severity, plain(keyOf(report.By, r.Key)), b.Objective,
					b.Long.Rate, window(b.Long.Window), b.Short.Rate, window(b.Short.Window))
			}
		}
	}
}

// sayBurnt prints the groups with the most failures.
func sayBurnt(p printer, what string, all []analytics.BurntBy) {
	const few = 5
	named := make([]string, 0, few)
	for _, b := range all[:min(len(all), few)] {
		named = append(named, fmt.Sprintf("%s %d (%s)", cmp.Or(b.Key, "none"), b.Dead, percent(b.Share)))
	}
	if len(named) > 0 {
		p.say("failures by %s: %s", what, plain(strings.Join(named, ", ")))
	}
}

// keyOf returns the label of a row. The key is empty for the overall row, and for deliveries without a value,
// such as those with no wedding.
func keyOf(by analytics.Dimension, key string) string {
	if by == analytics.ByOverall {
		return "all"
	}
	return cmp.Or(key, "none")
}

func count(n uint64) string { return strconv.FormatUint(n, 10) }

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

func met(ok bool) string {
	if ok {
		return "met"
	}
	return "MISSED"
}
