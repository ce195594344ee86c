-- A small, separate table of failures. Reports on the error budget read it several times faster than a
-- projection of deliveries. The next recorder fills it from the existing deliveries.

CREATE TABLE IF NOT EXISTS failures
(
    finished_at    DateTime('UTC') CODEC(Delta, LZ4),
    recovered      Bool COMMENT 'Of the replay that delivered what had failed; else of the failure',
    delivery       UInt64 COMMENT 'xxHash64(delivery_id)' CODEC(LZ4),
    integration    LowCardinality(String),
    vendor         LowCardinality(String),
    reason         LowCardinality(String),
    wedding_id     String CODEC(LZ4),
    log_epoch      LowCardinality(String),
    log_generation UInt16,
    log_seq        UInt64 CODEC(Delta, ZSTD(1)),
    log_pos        UInt16,
    INDEX log_seq_range log_seq TYPE minmax GRANULARITY 1
)
ENGINE = MergeTree
PARTITION BY toYYYYMM(finished_at)
ORDER BY (recovered, finished_at)
TTL finished_at + INTERVAL 400 DAY
SETTINGS non_replicated_deduplication_window = 1000, fsync_after_insert = 1, fsync_part_directory = 1, ttl_only_drop_parts = 1
COMMENT 'One row a delivery that died, if that counts against the objectives, and one for the replay that took it back';

ALTER TABLE recorder_batches
    ADD COLUMN IF NOT EXISTS failures Bool DEFAULT false COMMENT 'The table failures has it, too' AFTER rolled_up;

-- The projection's columns stay, because nodes of the previous release query them during a rolling upgrade.
ALTER TABLE deliveries DROP PROJECTION IF EXISTS failures SETTINGS mutations_sync = 0
