-- The start of a step of {size} results that ends at {until}, or no row if fewer results have finished since about {from}.
SELECT toUnixTimestamp64Micro(finished_at)
FROM deliveries
WHERE toStartOfHour(finished_at) >= toStartOfHour(fromUnixTimestamp64Micro({from:Int64}, 'UTC')) -- uses the table's sort key
  AND toStartOfHour(finished_at) <= toStartOfHour(fromUnixTimestamp64Micro({until:Int64}, 'UTC'))
  AND finished_at < fromUnixTimestamp64Micro({until:Int64}, 'UTC')
ORDER BY finished_at DESC
LIMIT 1 OFFSET {size:UInt32} - 1
