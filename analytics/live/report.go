package live

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/analytics/model"
)

// Query selects the counts to report.
type Query struct {
	By      model.Dimension `json:"by"`            // overall, vendor or integration
	Key     string          `json:"key,omitempty"` // only this vendor or integration
	Last    int             `json:"last"`          // number of minutes, including the current one; 1 to 60
	Series  bool            `json:"series"`        // report each minute separately instead of their sum
	After   string          `json:"after,omitempty"`
	MaxRows int             `json:"maxRows,omitempty"` // 0 means no limit
}

// Validate returns an error that names the first invalid field.
func (q Query) Validate() error {
	switch {
	case q.By != model.ByOverall && q.By != model.ByVendor && q.By != model.ByIntegration:
		return fmt.Errorf("cannot group live counts by %.40q; use %s, %s or %s", q.By, model.ByOverall, model.ByVendor, model.ByIntegration)
	case q.Last < 1 || q.Last > int(minutes):
		return fmt.Errorf("cannot report live counts for the last %d minutes; use 1 to %d", q.Last, minutes)
	case q.MaxRows < 0:
		return errors.New("live counts: MaxRows must not be negative")
	}
	return nil
}

// Report contains the counts of one or more Books.
type Report struct {
	Since time.Time `json:"since"` // the start of the period that the counts cover
	Rows  []Row     `json:"rows"`  // sorted by Key; an overall report has at most one row, with Key ""
	More  bool      `json:"more,omitempty"`
	// Late counts overdue pending deliveries by key. The caller fills it in before calling Burn.
	Late map[string]uint64 `json:"-"`
}

// Row contains the counts of one vendor or integration.
type Row struct {
	Key     string   `json:"key"`
	Minutes []Minute `json:"minutes"` // non-empty minutes, ascending; a single sum unless Query.Series is set
}

// Minute contains the counts for one minute, or the sum for the whole query.
type Minute struct {
	At int64 `json:"at"` // minutes since 1970; 0 for a sum
	Figures
}

// Sum adds up the row's minutes.
func (r *Row) Sum() Figures {
	var sum Figures
	var latencies histogram
	for i := range r.Minutes {
		m := &r.Minutes[i]
		sum.add(&m.Counts)
		_ = latencies.add(m.Latencies) // an invalid histogram is skipped
	}
	sum.Latencies = latencies.pack()
	return sum
}

// Report runs a query, which must be valid.
func (b *Book) Report(q Query) Report {
	all, since := b.read(q)
	r := Report{Rows: []Row{}, Since: since}
	if q.By == model.ByOverall {
		if len(all) > 0 && q.Key == "" && q.After == "" {
			r.Rows = []Row{newRow("", overall(all), q.Series)}
		}
		return r
	}
	from := q.Key
	if q.After != "" {
		from = max(from, q.After+"\x00")
	}
	for i := range all {
		all[i].next, _ = slices.BinarySearchFunc(all[i].sheet.rows, from, func(r row, key string) int { return cmp.Compare(r.key, key) })
	}
	for key, ok := least(all); ok && (q.Key == "" || q.Key == key); key, ok = least(all) {
		if r.More = q.MaxRows > 0 && len(r.Rows) == q.MaxRows; r.More {
			break
		}
		r.Rows = append(r.Rows, newRow(key, take(all, key), q.Series))
	}
	return r
}

// newRow returns a row with each minute, or with their sum.
func newRow(key string, each []Minute, series bool) Row {
	r := Row{key, each}
	if !series {
		r.Minutes = []Minute{{Figures: r.Sum()}}
	}
	return r
}

// overall returns each minute's sum of all keys.
func overall(all []cursor) (each []Minute) {
	for _, c := range all {
		keys := Row{Minutes: make([]Minute, len(c.sheet.rows))}
		for i := range keys.Minutes {
			keys.Minutes[i].Figures = c.sheet.figures(i)
		}
		each = append(each, Minute{c.minute, keys.Sum()})
	}
	return each
}

// cursor iterates over a closed sheet in key order.
type cursor struct {
	minute int64
	sheet  sheet
	next   int
}

// least returns the smallest current key among the cursors.
func least(all []cursor) (key string, ok bool) {
	for _, c := range all {
		if c.next == len(c.sheet.rows) {
			continue
		}
		if k := c.sheet.rows[c.next].key; !ok || k < key {
			key, ok = k, true
		}
	}
	return key, ok
}

// take reads a key's counts from all cursors, and advances them.
func take(all []cursor, key string) (each []Minute) {
	for i := range all {
		if c := &all[i]; c.next < len(c.sheet.rows) && c.sheet.rows[c.next].key == key {
			each = append(each, Minute{c.minute, c.sheet.figures(c.next)})
			c.next++
		}
	}
	return each
}

// Add merges another node's report into r. On error, r is unchanged.
func (r *Report) Add(o Report) error {
	rows, err := merge(r.Rows, o.Rows, func(row Row) string { return row.Key }, func(a, b Row) (_ Row, err error) {
		if a.Minutes, err = merge(a.Minutes, b.Minutes, func(m Minute) int64 { return m.At }, sumOf); err != nil {
			err = fmt.Errorf("%.100s: %w", a.Key, err)
		}
		return a, err
	})
	if err != nil {
		return err
	}
	if *r = (Report{Since: r.Since, Rows: rows}); o.Since.After(r.Since) {
		r.Since = o.Since
	}
	return nil
}

// merge merges two lists that are sorted by key. It uses sum for the elements that have the same key.
func merge[T any, K cmp.Ordered](a, b []T, key func(T) K, sum func(a, b T) (T, error)) ([]T, error) {
	out := []T{}
	for len(a) > 0 && len(b) > 0 {
		switch cmp.Compare(key(a[0]), key(b[0])) {
		case -1:
			out, a = append(out, a[0]), a[1:]
		case 1:
			out, b = append(out, b[0]), b[1:]
		default:
			both, err := sum(a[0], b[0])
			if err != nil {
				return nil, err
			}
			out, a, b = append(out, both), a[1:], b[1:]
		}
	}
	return append(append(out, a...), b...), nil
}

func sumOf(a, b Minute) (Minute, error) {
	var h histogram
	err := cmp.Or(h.add(a.Latencies), h.add(b.Latencies))
	a.add(&b.Counts)
	a.Latencies = h.pack()
	return a, err
}
