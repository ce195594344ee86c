-- The questions that people were asked about a wedding's facts, and their answers.

CREATE TABLE IF NOT EXISTS confirmations
(
    at             DateTime64(6, 'UTC') CODEC(Delta, ZSTD(1)),
    id             String CODEC(ZSTD(1)),
    kind           LowCardinality(String) COMMENT 'asked, reminder, call_needed, confirmed or declined',
    wedding_id     String CODEC(ZSTD(1)),
    version        UInt64 CODEC(T64, ZSTD(1)),
    starts_at      DateTime('UTC') COMMENT 'The start of the wedding as it was known at the time, or 0' CODEC(ZSTD(1)),
    participant    String COMMENT 'Empty if the person is not a participant' CODEC(ZSTD(1)),
    pseudonym      String COMMENT 'Set if the person is not a participant' CODEC(ZSTD(1)),
    role           LowCardinality(String),
    method         LowCardinality(String) COMMENT 'Where a question went, or how an answer came',
    state          LowCardinality(String) COMMENT 'The state of the person when the planner was asked to call',
    node           LowCardinality(String),
    log_epoch      LowCardinality(String),
    log_generation UInt16,
    log_seq        UInt64 CODEC(Delta, ZSTD(1)),
    log_pos        UInt16,
    recorded_at    DateTime64(3, 'UTC') DEFAULT now64(3, 'UTC') CODEC(Delta, ZSTD(1)),
    person         String ALIAS concat(participant, pseudonym),
    INDEX log_seq_range log_seq TYPE minmax GRANULARITY 1
)
ENGINE = MergeTree
PARTITION BY toYYYYMM(at)
ORDER BY at
TTL toDateTime(recorded_at) + INTERVAL 400 DAY
SETTINGS non_replicated_deduplication_window = 1000, fsync_after_insert = 1, fsync_part_directory = 1, ttl_only_drop_parts = 1
COMMENT 'One row for each question, reminder, request to call and answer';
