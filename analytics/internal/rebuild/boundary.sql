-- Describes the newest {size} results that finished before {until}, and since about {from}: their number, the earliest time,
-- and a high estimate of the sums that outcome_feed_to_sums makes of them. Results before {minutes} count by the hour.
SELECT
    count(),
    toUnixTimestamp64Micro(min(finished_at)),
    uniq(period, integration) + 2 * (uniq(period, wedding_id) + sum(length(other_weddings)))
        + 6 * uniq(period, agency, vendor, event_type) + 4 * uniq(period, vendor, event_type)
FROM
(
    SELECT finished_at, integration, wedding_id, other_weddings, agency, vendor, event_type,
        if(accepted_at < toDateTime({minutes:UInt32}, 'UTC'), toStartOfHour(accepted_at), toStartOfMinute(accepted_at)) AS period
    FROM deliveries
    WHERE toStartOfHour(finished_at) >= toStartOfHour(fromUnixTimestamp64Micro({from:Int64}, 'UTC')) -- uses the table's sort key
      AND toStartOfHour(finished_at) <= toStartOfHour(fromUnixTimestamp64Micro({until:Int64}, 'UTC'))
      AND finished_at < fromUnixTimestamp64Micro({until:Int64}, 'UTC')
    ORDER BY finished_at DESC
    LIMIT {size:UInt32}
)
