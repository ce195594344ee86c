-- Stores the larger blocks as rows of slo_hours instead of projections. One lookup finds all blocks of a window
-- and reads the sums as plain numbers, which halves the query time. The blocks have their own dimensions, such
-- as "vendor by 8 hours". A block that spans two months is split, so that a batch still makes one part in each
-- partition.

DROP TABLE IF EXISTS slo_minutes_feed;

DROP TABLE IF EXISTS slo_hours_feed;

ALTER TABLE slo_hours DROP PROJECTION IF EXISTS by_8_hours SETTINGS mutations_sync = 0;

ALTER TABLE slo_hours DROP PROJECTION IF EXISTS by_4_days SETTINGS mutations_sync = 0;

-- The columns that queries read are too small to benefit from ZSTD.
ALTER TABLE slo_hours
    MODIFY COLUMN key CODEC(LZ4), MODIFY COLUMN delivered CODEC(T64, LZ4), MODIFY COLUMN dead CODEC(T64, LZ4),
    MODIFY COLUMN in_time CODEC(T64, LZ4), MODIFY COLUMN recovered CODEC(T64, LZ4), MODIFY COLUMN excluded CODEC(T64, LZ4);

ALTER TABLE slo_minutes
    MODIFY COLUMN key CODEC(LZ4), MODIFY COLUMN delivered CODEC(T64, LZ4), MODIFY COLUMN dead CODEC(T64, LZ4),
    MODIFY COLUMN in_time CODEC(T64, LZ4), MODIFY COLUMN recovered CODEC(T64, LZ4), MODIFY COLUMN excluded CODEC(T64, LZ4);

-- Aggregates slo_feed once for both rollups.
CREATE TABLE IF NOT EXISTS slo_sums
(
    dimension      LowCardinality(String),
    minute         DateTime('UTC'),
    key            String,
    log_epoch      LowCardinality(String),
    log_generation UInt16,
    delivered      UInt64,
    dead           UInt64,
    in_time        UInt64,
    recovered      UInt64,
    excluded       UInt64,
    latency_ms     AggregateFunction(quantilesTDigest(0.5, 0.9, 0.99), Float32),
    last_seq       UInt64,
    minutes        Bool,
    hours          Bool
)
ENGINE = Null
COMMENT 'Keeps nothing: what is inserted goes into slo_minutes and slo_hours';

CREATE MATERIALIZED VIEW IF NOT EXISTS slo_sums_to_minutes TO slo_minutes AS
SELECT * EXCEPT (minutes, hours)
FROM slo_sums
WHERE minutes;

CREATE MATERIALIZED VIEW IF NOT EXISTS slo_sums_to_hours TO slo_hours AS
SELECT
    concat(s.dimension, block.1) AS dimension,
    greatest(toDateTime(intDiv(toUInt32(s.minute), block.2) * block.2, 'UTC'), toDateTime(toStartOfMonth(s.minute), 'UTC')) AS hour,
    s.key            AS key,
    s.log_epoch      AS log_epoch,
    s.log_generation AS log_generation,
    sum(s.delivered) AS delivered,
    sum(s.dead)      AS dead,
    sum(s.in_time)   AS in_time,
    sum(s.recovered) AS recovered,
    sum(s.excluded)  AS excluded,
    quantilesTDigestMergeStateIf(0.5, 0.9, 0.99)(s.latency_ms, block.1 = '') AS latency_ms,
    max(s.last_seq)  AS last_seq
FROM slo_sums AS s
ARRAY JOIN [('', 3600), (' by 8 hours', 8 * 3600), (' by 4 days', 96 * 3600)] AS block
WHERE s.hours
GROUP BY dimension, hour, key, log_epoch, log_generation;

CREATE MATERIALIZED VIEW IF NOT EXISTS slo_feed_to_sums TO slo_sums AS
SELECT
    of.1              AS dimension,
    toStartOfMinute(finished_at) AS minute,
    of.2              AS key,
    log_epoch,
    log_generation,
    sum(is_delivered) AS delivered,
    sum(is_dead)      AS dead,
    sum(is_in_time)   AS in_time,
    sum(is_recovered) AS recovered,
    sum(is_excluded)  AS excluded,
    quantilesTDigestStateIf(0.5, 0.9, 0.99)(toFloat32(latency_us / 1000), is_delivered) AS latency_ms,
    max(log_seq)      AS last_seq,
    minutes,
    hours
FROM slo_feed
ARRAY JOIN [('overall', ''), ('vendor', toString(vendor)), ('category', toString(category)),
            ('integration', toString(integration)), ('event_type', toString(event_type)), ('wedding', wedding_id)] AS of
WHERE of != ('wedding', 'erased')
GROUP BY minute, of, log_epoch, log_generation, minutes, hours;

-- Makes the next recorder rebuild the rollups from deliveries.
ALTER TABLE recorder_batches UPDATE rolled_up = false WHERE rolled_up SETTINGS mutations_sync = 2
