-- Sums the counts for each key and part. The caller inserts by_minutes.sql or by_hours.sql as the subquery.
SELECT
    key,
    part,
    sum(delivered) AS delivered,
    sum(dead)      AS dead,
    sum(in_time)   AS in_time,
    sum(recovered) AS recovered,
    sum(excluded)  AS excluded
FROM (
{counts}
)
GROUP BY key, part
