package live

import (
	"cmp"
	"slices"
	"time"

	"github.com/wedsync/wedsync/analytics/model"
)

// SuddenPair returns a pair of burn windows that detects sudden failures. The pairs from the SRE workbook use
// windows of an hour or more. After a healthy hour, they take 45 minutes to detect that a tenth of all
// deliveries fail. This pair detects that within 90 seconds.
func SuddenPair() model.BurnPair {
	return model.BurnPair{Short: time.Minute, Long: 2 * time.Minute, Threshold: 14.4, Severity: model.SeverityPage}
}

// Burn returns each row's burn rates for the window pairs. The report must have per-minute data
// (Query.Series). A window longer than [Span] is never burning. Each window ends with the current, partial
// minute, so it covers at most its nominal length.
func (r *Report) Burn(now time.Time, pairs ...model.BurnPair) []model.BurnRow {
	var rows []model.BurnRow
	all := slices.Clone(r.Rows)
	for key := range r.Late {
		if !slices.ContainsFunc(all, func(row Row) bool { return row.Key == key }) {
			all = append(all, Row{Key: key}) // it has only pending deliveries
		}
	}
	slices.SortFunc(all, func(a, b Row) int { return cmp.Compare(a.Key, b.Key) })
	for _, row := range all {
		in := func(window time.Duration) model.Tally {
			sum := Counts{Waiting: r.Late[row.Key]}
			for _, m := range row.Minutes {
				if window <= Span && m.At > now.Unix()/60-int64(window/time.Minute) {
					sum.add(&m.Counts)
				}
			}
			return sum.Outcomes()
		}
		out := model.BurnRow{Key: row.Key}
		for _, p := range pairs {
			for _, o := range []model.Objective{model.ForSuccess, model.ForLatency} {
				out.Burn = append(out.Burn, model.NewBurn(o, p, in))
			}
		}
		rows = append(rows, out)
	}
	return rows
}

// Young returns the start of the report's data if it covers less than [Span], as it does after a node
// restarts. Otherwise it returns the zero time.
func (r *Report) Young(now time.Time) time.Time {
	if r.Since.After(now.Add(time.Minute - Span)) {
		return r.Since
	}
	return time.Time{}
}
