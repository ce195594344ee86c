-- The {worst} keys with the least error budget left, their counts in the window, and the total number of keys.
-- The caller inserts a subquery, as in by_parts.sql. {weights} gives the weight of each part in the window,
-- where 1 adds it and -1 subtracts it. {success} and {latency} are the error budgets of the two objectives.
-- The external table late_pending has the number of late pending deliveries for each key.
SELECT
    key,
    toUInt64(sum(weight * delivered)) AS delivered,
    toUInt64(sum(weight * dead))      AS dead,
    toUInt64(sum(weight * in_time))   AS in_time,
    toUInt64(sum(weight * recovered)) AS recovered,
    toUInt64(sum(weight * excluded))  AS excluded,
    count() OVER ()                   AS keys
FROM (SELECT * EXCEPT part, {weights:Array(Int8)}[part + 1] AS weight, toUInt64(0) AS waiting FROM (
{counts}
) UNION ALL SELECT key, 0, 0, 0, 0, 0, 0, waiting FROM late_pending)
GROUP BY key
HAVING delivered + dead + excluded + sum(waiting) > 0
ORDER BY
    least(
        1 - (dead - least(recovered, dead)) / ({success:Float64} * greatest(delivered + dead, 1)),
        1 - (delivered + dead + sum(waiting) - in_time) / ({latency:Float64} * greatest(delivered + dead + sum(waiting), 1))),
    delivered + dead + sum(waiting) DESC, key
LIMIT {worst:UInt32}
