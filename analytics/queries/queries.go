// Package queries contains the SQL that package analytics runs. Each query is a file that an analyst can read and
// run, for example: clickhouse-client --param_since=0 --queries-file summary.sql.
package queries

import _ "embed"

// The queries. Each file's comment describes its named parameters.
var (
	//go:embed summary.sql
	Summary string
	//go:embed by_minutes.sql
	ByMinutes string
	//go:embed by_hours.sql
	ByHours string
	//go:embed by_parts.sql
	ByParts string // replace {counts} with ByMinutes or ByHours
	//go:embed worst.sql
	Worst string // replace {counts} with ByMinutes or ByHours
	//go:embed series_minutes.sql
	SeriesMinutes string
	//go:embed series_hours.sql
	SeriesHours string
	//go:embed burnt.sql
	Burnt string
	//go:embed lock_age.sql
	LockAge string
	//go:embed tables.sql
	Tables string
	//go:embed minutes_have.sql
	MinutesHave string
	//go:embed hours_have.sql
	HoursHave string
	//go:embed unrolled.sql
	Unrolled string
	//go:embed roll_up.sql
	RollUp string
	//go:embed list_failures.sql
	ListFailures string
	//go:embed rolled_up.sql
	RolledUp string
	//go:embed attempts.sql
	Attempts string
	//go:embed receipts.sql
	Receipts string
	//go:embed audit.sql
	Audit string
	//go:embed deliveries.sql
	Deliveries string
	//go:embed erase_attempts.sql
	EraseAttempts string
	//go:embed erase_deliveries.sql
	EraseDeliveries string
	//go:embed erase_failures.sql
	EraseFailures string
	//go:embed erase_receipts.sql
	EraseReceipts string
	//go:embed erase_minutes.sql
	EraseMinutes string
	//go:embed erase_hours.sql
	EraseHours string
	//go:embed erase_details.sql
	EraseDetails string
	//go:embed erase_said.sql
	EraseSaid string
	//go:embed erase_audit.sql
	EraseAudit string
	//go:embed names.sql
	Names string
	//go:embed data_of.sql
	DataOf string
	//go:embed identified.sql
	Identified string
	//go:embed counts.sql
	Counts string
	//go:embed last_batch.sql
	LastBatch string
	//go:embed batches_within.sql
	BatchesWithin string
	//go:embed settled.sql
	Settled string
	//go:embed present.sql
	Present string
	//go:embed index_lookup.sql
	IndexLookup string
	//go:embed stored_results.sql
	StoredResults string
	//go:embed index_results.sql
	IndexResults string
	//go:embed running.sql
	Running string
)
