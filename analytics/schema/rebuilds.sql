-- The progress of rebuilding the rollups. Like additions.sql, this file has no number. Migrate applies it if the view is missing.

CREATE TABLE IF NOT EXISTS rebuild_steps
(
    number   UInt64 COMMENT 'The number of the step. All steps before the highest number are complete',
    rebuild  String COMMENT 'The log_epoch of the rows that the rebuild adds to the rollups',
    log_ends String COMMENT 'The first sequence number of each epoch and generation that the rebuild does not cover, as the text of a map',
    from_us  Int64 COMMENT 'The step counts the results that finished at or after this time, in Unix microseconds',
    until_us Int64 COMMENT 'The step counts the results that finished before this time. 0 marks the end of the rebuild',
    early_us Int64 COMMENT 'The longest time by which a delivery finished before it was due',
    began_at DateTime64(6, 'UTC') DEFAULT now64(6, 'UTC') COMMENT 'When the attempt began'
)
ENGINE = MergeTree
ORDER BY number
SETTINGS fsync_after_insert = 1, fsync_part_directory = 1
COMMENT 'One row for each attempt at a step of rebuilding the rollups';

CREATE VIEW IF NOT EXISTS rebuild_progress
(
    incomplete_before DateTime('UTC') COMMENT 'The rollups may lack deliveries that were due before this time'
)
AS SELECT toDateTime(least(max(minutes) * 60, 4291660800), 'UTC') AS incomplete_before -- the latest time that is recorded
FROM
(
    SELECT intDiv(until_us + early_us, 60000000) + 1 AS minutes
    FROM (SELECT until_us, early_us FROM rebuild_steps ORDER BY number DESC, began_at LIMIT 1)
    WHERE until_us > 0
    UNION ALL
    SELECT intDiv(toInt64(now()), 60) + 1 FROM recorder_batches WHERE NOT rolled_up OR NOT by_outcome LIMIT 1
)
HAVING count() > 0
COMMENT 'One row while hourly_figures and the reports are incomplete after an upgrade, and otherwise none';
