// Package live counts a node's delivery outcomes for the last hour in memory, so that statistics are
// available without ClickHouse.
//
// A [Book] has one page for each of the last sixty minutes, with outcomes and attempts by vendor and by
// integration. The current minute's page is a map. When the minute ends, the page becomes an immutable array
// that takes 48 bytes per integration, plus 2 to 4 bytes per latency bin. So 10,000 integrations that each
// deliver 30 times a minute take at most 62 MB, and idle integrations take nothing. If the total exceeds
// [Config.MaxBytes], the oldest minutes are evicted and [Report.Since] advances.
//
// Latencies use the bins of an HdrHistogram with one significant digit, so a quantile is at most one
// sixteenth too high.
//
// [Report.Add] merges the reports of several nodes. The package starts no goroutines.
package live
