-- Two sizes of larger blocks in each part of slo_hours. With them, a query over a month reads a third of the
-- rows that it read with daily sums.

ALTER TABLE slo_hours DROP PROJECTION IF EXISTS days SETTINGS mutations_sync = 0;

ALTER TABLE slo_hours
    ADD PROJECTION IF NOT EXISTS by_8_hours (SELECT dimension, toStartOfInterval(hour, INTERVAL 8 HOUR), key, sum(delivered), sum(dead), sum(in_time), sum(recovered), sum(excluded)
        GROUP BY dimension, toStartOfInterval(hour, INTERVAL 8 HOUR), key),
    ADD PROJECTION IF NOT EXISTS by_4_days (SELECT dimension, toStartOfInterval(hour, INTERVAL 4 DAY), key, sum(delivered), sum(dead), sum(in_time), sum(recovered), sum(excluded)
        GROUP BY dimension, toStartOfInterval(hour, INTERVAL 4 DAY), key);

ALTER TABLE slo_hours MATERIALIZE PROJECTION by_8_hours SETTINGS mutations_sync = 0;

ALTER TABLE slo_hours MATERIALIZE PROJECTION by_4_days SETTINGS mutations_sync = 0
