package preflight

import (
	"context"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
)

// quickPages is the number of pages of weddings up to which a whole check is quick enough.
const quickPages = 2

// Glance approximates [Checker.Check] from the index, and reads only the weddings on one page. Pages start at 1, and one
// beyond the end is the last. The result is nil if Check would not read much more.
//
// The other weddings have only what the index knows, and the dates count only weddings. Cancelled and moved weddings are
// missing, as are those that began before today, stalled integrations, and double bookings with other pages.
func (c Checker) Glance(ctx context.Context, days, page, size int) (*readiness.Preflight, error) {
	now, size := c.s.Now(), max(size, 1)
	first, last := period(now, days)
	entries, err := c.s.Index.FindCurrent(ctx, wedding.Query{Agency: c.agency, From: first, To: last, Match: func(e *wedding.Entry) bool {
		return event.LoadRun(e.ID) == ""
	}})
	if err != nil || len(entries) <= quickPages*size {
		return nil, err
	}
	entries = slices.DeleteFunc(entries, func(e *wedding.Entry) bool {
		ahead := facts.DaysAhead(e.Start, e.Zone, now)
		return e.Cancelled || ahead < 0 || ahead > days
	})
	if len(entries) == 0 {
		return nil, nil
	}
	slices.SortStableFunc(entries, func(a, b *wedding.Entry) int { return strings.Compare(a.Day(), b.Day()) })
	from := min(max(page, 1)-1, (len(entries)-1)/size) * size
	shown := entries[from:min(from+size, len(entries))]
	all, dir := collect.Map(entries, indexedReadiness), c.s.Directory()
	damaged, err := c.s.ReadEach(ctx, shown, func(i int, w *wedding.Wedding) {
		r := w.Checker().Readiness(w.Bind(dir), func(string) string { return "" })
		if r != nil && r.Day() == shown[i].Day() { // another date could move it off the page
			all[from+i] = r
		}
	})
	if err != nil {
		return nil, err
	}
	for i, e := range shown {
		if damaged[i] != nil {
			all[from+i] = damagedReadiness(e)
		}
	}
	p := readiness.NewPreflight(days, all)
	for i, day := range p.Dates {
		p.Dates[i] = readiness.PreflightDay{Date: day.Date, Weddings: day.Weddings}
	}
	return p, nil
}
