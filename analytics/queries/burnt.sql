-- Groups the deliveries that were dead-lettered in [{from}, {until}), in seconds, and that are neither excluded
-- nor recovered by a replay. Returns the {top} vendors, reasons and weddings with the most failures, and the
-- total. Unless {all} is true, only the integrations in {among} count.
SELECT
    multiIf(grouping(vendor) = 0, 'vendor', grouping(reason) = 0, 'reason', 'wedding') AS what,
    multiIf(what = 'vendor', vendor, what = 'reason', reason, wedding_id) AS key,
    count()                            AS dead,
    sum(dead) OVER (PARTITION BY what) AS everything
FROM failures
WHERE NOT recovered AND finished_at >= toDateTime({from:UInt32}, 'UTC') AND finished_at < toDateTime({until:UInt32}, 'UTC')
  AND ({all:Bool} OR has({among:Array(String)}, integration))
  AND delivery NOT IN (SELECT delivery FROM failures WHERE recovered AND finished_at >= toDateTime({from:UInt32}, 'UTC'))
GROUP BY GROUPING SETS ((vendor), (reason), (wedding_id))
ORDER BY what, dead DESC, key
LIMIT {top:UInt32} BY what
