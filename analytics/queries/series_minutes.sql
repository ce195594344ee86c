-- The time series for one {key} of the dimension {by}, in steps of {step} seconds, from {start} through the
-- minute that contains {now}.
SELECT
    toUInt32(intDiv(toUInt32(minute), {step:UInt32}) * {step:UInt32}) AS at,
    sum(delivered) AS delivered,
    sum(dead)      AS dead,
    sum(in_time)   AS in_time,
    sum(recovered) AS recovered,
    sum(excluded)  AS excluded
FROM slo_minutes
WHERE dimension = {by:String} AND key = {key:String}
  AND minute >= toDateTime({start:UInt32}, 'UTC') AND minute <= toDateTime({now:UInt32}, 'UTC')
GROUP BY at
ORDER BY at
