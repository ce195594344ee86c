-- An index of the table deliveries by delivery id and replay number. The recorder looks up every result here, so that
-- it stores a result once however late a duplicate arrives. The small granules and blocks keep point lookups cheap.
--
-- The index may have repeated rows, and rows without a delivery. The recorder confirms each hit in deliveries.

CREATE TABLE IF NOT EXISTS result_index
(
    key  UInt64 COMMENT 'xxHash64(delivery_id) + replay' CODEC(NONE),
    hour DateTime('UTC') COMMENT 'The hour of finished_at, by which deliveries is sorted' CODEC(T64, LZ4)
)
ENGINE = MergeTree
ORDER BY key
TTL hour + INTERVAL 440 DAY
SETTINGS non_replicated_deduplication_window = 1000, fsync_after_insert = 1, fsync_part_directory = 1,
    index_granularity = 512, min_compress_block_size = 4096, merge_with_ttl_timeout = 604800
COMMENT 'One row for each row of deliveries, to find duplicate results';

ALTER TABLE recorder_batches
    ADD COLUMN IF NOT EXISTS indexed Bool DEFAULT false COMMENT 'The results of the batch are in result_index' AFTER failures
