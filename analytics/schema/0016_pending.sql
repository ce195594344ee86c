-- The deliveries that did not finish immediately. The recorder adds a row with sign 1 when a delivery is stored, and
-- one with sign -1 when it finishes. Merges remove both, so the table stays about as small as the work queue.
--
-- The TTL removes a delivery whose result never arrives, for example because a full log dropped the record.

CREATE TABLE IF NOT EXISTS pending_changes
(
    key         UInt64 COMMENT 'xxHash64(delivery_id) + replay' CODEC(NONE),
    sign        Int8 COMMENT '1 when the delivery was stored; -1 when it finished, and then only key is set',
    delivery_id String COMMENT 'The id of the delivery, which retries and replays keep' CODEC(ZSTD(1)),
    replay      UInt16 COMMENT 'The number of the replay, or 0 for the original delivery',
    due_at      DateTime64(6, 'UTC') COMMENT 'When the event was accepted or, if later, when quiet hours or a digest end' CODEC(ZSTD(1)),
    excluded    LowCardinality(String) COMMENT 'replay or reminder if the delivery does not count toward the objectives, or else empty',
    event_id    String COMMENT 'The id of the event, which is unique within its channel' CODEC(ZSTD(1)),
    event_type  LowCardinality(String) COMMENT 'The type of the event, such as timeline.updated',
    channel     String COMMENT 'The channel of the event' CODEC(ZSTD(1)),
    integration LowCardinality(String) COMMENT 'The id of the integration',
    vendor      LowCardinality(String) COMMENT 'The vendor of the integration, such as slack',
    category    LowCardinality(String) COMMENT 'The category of the integration',
    wedding_id  String COMMENT 'The wedding that the event names, or empty' CODEC(ZSTD(1)),
    recorded_at DateTime64(3, 'UTC') DEFAULT now64(3, 'UTC') COMMENT 'When the row was inserted' CODEC(ZSTD(1))
)
ENGINE = CollapsingMergeTree(sign)
ORDER BY key
TTL toDateTime(recorded_at) + INTERVAL 30 DAY
SETTINGS non_replicated_deduplication_window = 1000, fsync_after_insert = 1, fsync_part_directory = 1
COMMENT 'The starts and ends of pending deliveries. Query the view pending_deliveries instead';

ALTER TABLE health_changes
    ADD COLUMN IF NOT EXISTS by_admin Bool DEFAULT false COMMENT 'An admin has paused the integration, so its deliveries are not late' AFTER state;

-- In a view, each declared type must be exactly the type of its expression. Otherwise ClickHouse 26.7 rejects queries
-- that compare the column with an empty string.
CREATE VIEW IF NOT EXISTS pending_deliveries
(
    delivery_id String COMMENT 'The id of the delivery, which retries and replays keep',
    replay      UInt16 COMMENT 'The number of the replay, or 0 for the original delivery',
    state       String COMMENT 'pending; held until quiet hours or a digest end; or paused by an admin',
    due_at      DateTime64(6, 'UTC') COMMENT 'When the event was accepted or, if later, when quiet hours, a digest or a pause end',
    late        Bool COMMENT 'The delivery has been due for more than 5 s, and counts against the latency objective',
    excluded    String COMMENT 'replay or reminder if the delivery does not count toward the objectives, or else empty',
    event_id    String COMMENT 'The id of the event, which is unique within its channel',
    event_type  LowCardinality(String) COMMENT 'The type of the event, such as timeline.updated',
    channel     String COMMENT 'The channel of the event',
    integration LowCardinality(String) COMMENT 'The id of the integration',
    vendor      LowCardinality(String) COMMENT 'The vendor of the integration, such as slack',
    category    LowCardinality(String) COMMENT 'The category of the integration',
    wedding_id  String COMMENT 'The wedding that the event names, or empty'
)
AS SELECT
    delivery_id, replay,
    multiIf(paused, 'paused', stored_due_at > now64(6), 'held', 'pending') AS state,
    greatest(stored_due_at, resumed_at) AS due_at,
    toBool(NOT paused AND excluded = '' AND due_at < now64(6) - INTERVAL 5 SECOND) AS late,
    CAST(stored.excluded, 'String') AS excluded, event_id, event_type, channel, integration, vendor, category, wedding_id
FROM (SELECT * EXCEPT due_at, due_at AS stored_due_at FROM pending_changes FINAL WHERE sign = 1) AS stored
LEFT JOIN
(
    SELECT
        integration,
        argMax(by_admin, at) AS paused,
        arraySort(groupArray(at))[1 + arrayLastIndex(change -> change.2, arraySort(groupArray((at, by_admin))))] AS resumed_at
    FROM health_changes
    WHERE integration IN (SELECT integration FROM health_changes WHERE by_admin)
    GROUP BY integration
) AS pauses USING integration
COMMENT 'One row for each delivery or replay that has not finished';
