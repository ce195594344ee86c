-- A delivery counts with its last known outcome, at the time when it was due, for every wedding that it carries. Like
-- additions.sql, this file has no number. Migrate applies it after causes.sql, or if the last view is missing or has no owner.
--
-- The views must return the same rows with join_use_nulls, so they wrap each column of an outer join in ifNull.

ALTER TABLE deliveries
    ADD COLUMN IF NOT EXISTS received_at DateTime64(6, 'UTC') DEFAULT least(accepted_at, routed_at)
        COMMENT 'When the event was accepted, whatever has delayed the delivery' CODEC(Delta, ZSTD(1)),
    ADD COLUMN IF NOT EXISTS other_weddings Array(String) COMMENT 'The other weddings that the message is about',
    ADD COLUMN IF NOT EXISTS owner LowCardinality(String) COMMENT 'As in the view delivery_states',
    ADD COLUMN IF NOT EXISTS publisher LowCardinality(String) COMMENT 'As in the view delivery_states';

ALTER TABLE pending_changes
    ADD COLUMN IF NOT EXISTS received_at DateTime64(6, 'UTC') DEFAULT due_at
        COMMENT 'When the event was accepted, whatever has delayed the delivery' CODEC(Delta, ZSTD(1)),
    ADD COLUMN IF NOT EXISTS other_weddings Array(String) COMMENT 'The other weddings that the message is about',
    ADD COLUMN IF NOT EXISTS owner LowCardinality(String) COMMENT 'As in the view delivery_states',
    ADD COLUMN IF NOT EXISTS publisher LowCardinality(String) COMMENT 'As in the view delivery_states';

ALTER TABLE attempts
    ADD COLUMN IF NOT EXISTS owner LowCardinality(String) COMMENT 'As in the view delivery_states',
    ADD COLUMN IF NOT EXISTS publisher LowCardinality(String) COMMENT 'As in the view delivery_states',
    ADD COLUMN IF NOT EXISTS destination String
        COMMENT 'The URL without its secrets, or the addresses, the phone number or the channel that the call went to' CODEC(ZSTD(1));

ALTER TABLE audit ADD COLUMN IF NOT EXISTS target_name String COMMENT 'For integration.delete: the name that the integration had';

ALTER TABLE recorder_batches
    ADD COLUMN IF NOT EXISTS by_outcome Bool DEFAULT false COMMENT 'The rollups count the batch as the view delivery_outcomes does';

ALTER TABLE slo_minutes
    COMMENT COLUMN minute 'The minute in which the deliveries were due. Always sum the counts, because a correction wraps around';

ALTER TABLE slo_hours
    COMMENT COLUMN hour 'The start of the hour or block in which the deliveries were due. Always sum the counts, because a correction wraps around';

DROP TABLE IF EXISTS delivery_outcomes;

-- This view defines a delivery's outcome for all reports, and the recorder applies it to each new result.
CREATE VIEW IF NOT EXISTS delivery_outcomes
(
    delivery_id    String COMMENT 'As in the view delivery_states',
    outcome        String COMMENT 'As in the view delivery_states',
    reason         String COMMENT 'As in the view delivery_states',
    excluded       String COMMENT 'As in the view delivery_states',
    late           Bool COMMENT 'As in the view delivery_states',
    problem        String COMMENT 'As in the view delivery_states',
    accepted_at    DateTime64(6, 'UTC') COMMENT 'As in the view delivery_states',
    due_at         DateTime64(6, 'UTC') COMMENT 'As in the view delivery_states',
    finished_at    DateTime64(6, 'UTC') COMMENT 'As in the view delivery_states',
    delivered_at   Nullable(DateTime64(6, 'UTC')) COMMENT 'As in the view delivery_states',
    attempts       UInt64 COMMENT 'As in the view delivery_states',
    replays        UInt16 COMMENT 'As in the view delivery_states',
    outcome_replay UInt16 COMMENT 'The number of the replay that has decided the outcome, or 0',
    event_id       String COMMENT 'As in the view delivery_states',
    channel        String COMMENT 'As in the view delivery_states',
    event_type     LowCardinality(String) COMMENT 'As in the view delivery_states',
    integration    LowCardinality(String) COMMENT 'As in the view delivery_states',
    vendor         LowCardinality(String) COMMENT 'As in the view delivery_states',
    category       LowCardinality(String) COMMENT 'As in the view delivery_states',
    agency         LowCardinality(String) COMMENT 'As in the view delivery_states',
    wedding_id     String COMMENT 'As in the view delivery_states',
    wedding_ids    Array(String) COMMENT 'As in the view delivery_states',
    last_record    Tuple(UInt16, UInt64, String) COMMENT 'The generation, sequence number and epoch of the latest result in the record log',
    owner          LowCardinality(String) COMMENT 'As in the view delivery_states',
    publisher      LowCardinality(String) COMMENT 'As in the view delivery_states'
)
AS WITH
    ifNull(r.last_outcome, '') AS latest,
    o.outcome = 'delivered' AND ifNull(r.first_failure, '') IN ('opted_out', 'unsubscribed', 'complained') AS opted_out_later,
    o.reason = 'integration_deleted' OR o.reason = 'integration_disabled' AND o.finished_at > o.routed_at AS lost_integration
SELECT
    delivery_id,
    multiIf(latest = '', CAST(o.outcome, 'String'), latest = 'delivered' AND o.outcome != 'skipped', 'fixed', latest) AS outcome,
    multiIf(latest = 'dead', ifNull(r.last_reason, ''), o.outcome = 'delivered', ifNull(r.first_failure, ''), CAST(o.reason, 'String')) AS reason,
    if(o.excluded = '' AND opted_out_later, 'opted_out', CAST(o.excluded, 'String')) AS excluded,
    toBool(excluded = '' AND (outcome != 'delivered' OR dateDiff('microsecond', o.accepted_at, o.finished_at) > 5000000)) AS late,
    multiIf(
        outcome IN ('delivered', 'fixed'), '',
        excluded = '', 'failed',
        excluded = 'opted_out' AND reason != 'complained', 'unreachable',
        excluded = 'paused', 'dropped',
        excluded != 'skipped' OR event_type = 'wedding.reminder', '',
        o.reason = 'unreachable', 'unreachable',
        lost_integration, 'dropped',
        '') AS problem,
    o.received_at AS accepted_at,
    o.accepted_at AS due_at,
    finished_at,
    multiIf(outcome NOT IN ('delivered', 'fixed'), NULL, latest = '', o.finished_at, r.last_at) AS delivered_at,
    toUInt64(o.attempts + ifNull(r.calls, 0)) AS attempts,
    ifNull(r.last_replay, 0) AS replays,
    ifNull(r.deciding_replay, 0) AS outcome_replay,
    event_id, channel, event_type, integration, vendor, category, agency, wedding_id,
    arrayPushFront(other_weddings, wedding_id) AS wedding_ids,
    greatest((log_generation, log_seq, CAST(log_epoch, 'String')), (ifNull(r.generation, 0), ifNull(r.seq, 0), ifNull(r.epoch, ''))) AS last_record,
    owner, publisher
FROM deliveries AS o
LEFT JOIN
(
    SELECT
        d.delivery_id AS replayed_id,
        argMaxIf(d.outcome, d.replay, d.outcome != 'skipped')     AS last_outcome,
        argMaxIf(d.reason, d.replay, d.outcome != 'skipped')      AS last_reason,
        argMaxIf(d.finished_at, d.replay, d.outcome != 'skipped') AS last_at,
        maxIf(d.replay, d.outcome != 'skipped')                   AS deciding_replay,
        argMinIf(d.reason, d.replay, d.outcome = 'dead')          AS first_failure,
        sum(d.attempts)                                           AS calls,
        max(d.replay)                                             AS last_replay,
        max(d.log_generation)                                     AS generation,
        argMax(d.log_seq, (d.log_generation, d.log_seq))          AS seq,
        argMax(d.log_epoch, (d.log_generation, d.log_seq))        AS epoch
    FROM deliveries AS d
    WHERE d.replay > 0
    GROUP BY d.delivery_id
) AS r ON delivery_id = replayed_id
WHERE o.replay = 0
COMMENT 'One row for each delivery that has finished, with its last known outcome';

CREATE TABLE IF NOT EXISTS problem_changes
(
    due_at         DateTime('UTC') COMMENT 'As in the view delivery_states',
    sign           Int8 COMMENT '1 adds an outcome, and -1 takes an earlier one back',
    further        Bool COMMENT 'The row is for a further wedding of its message, and counts only for that wedding',
    problem        LowCardinality(String) COMMENT 'As in the view delivery_states',
    reason         LowCardinality(String) COMMENT 'As in the view delivery_states',
    result         UInt64 COMMENT 'xxHash64(delivery_id) + replay, for the row of deliveries that has decided the outcome',
    event_type     LowCardinality(String) COMMENT 'As in the view delivery_states',
    integration    LowCardinality(String) COMMENT 'As in the view delivery_states',
    vendor         LowCardinality(String) COMMENT 'As in the view delivery_states',
    category       LowCardinality(String) COMMENT 'As in the view delivery_states',
    agency         LowCardinality(String) COMMENT 'As in the view delivery_states',
    wedding_id     String COMMENT 'As in the view delivery_states',
    log_epoch      LowCardinality(String) COMMENT 'As in the table deliveries',
    log_generation UInt16 COMMENT 'As in the table deliveries',
    log_seq        UInt64 COMMENT 'As in the table deliveries',
    log_pos        UInt16 COMMENT 'As in the table deliveries',
    INDEX log_seq_range log_seq TYPE minmax GRANULARITY 1
)
ENGINE = MergeTree
PARTITION BY toYYYYMM(due_at)
ORDER BY (problem, due_at)
TTL due_at + INTERVAL 400 DAY
SETTINGS non_replicated_deduplication_window = 1000, fsync_after_insert = 1, fsync_part_directory = 1, ttl_only_drop_parts = 1
COMMENT 'The deliveries that have a problem, for each of their weddings. Sum the column sign to count them';

ALTER TABLE problem_changes
    ADD COLUMN IF NOT EXISTS owner LowCardinality(String) COMMENT 'As in the view delivery_states',
    ADD COLUMN IF NOT EXISTS publisher LowCardinality(String) COMMENT 'As in the view delivery_states';

-- This table replaces slo_feed, which stays for a rollback to a release before 1.5.
CREATE TABLE IF NOT EXISTS outcome_feed
(
    due_at         DateTime64(6, 'UTC') COMMENT 'As in the view delivery_states',
    sign           Int8 COMMENT '1 adds an outcome, and -1 takes an earlier one back',
    further        Bool COMMENT 'The row is for a further wedding of its message, and counts only for that wedding',
    outcome        LowCardinality(String) COMMENT 'delivered, fixed, dead or excluded',
    late           Bool COMMENT 'As in the view delivery_states',
    latency_us     Int64 COMMENT 'The time from due_at until the delivery first finished',
    event_type     LowCardinality(String) COMMENT 'As in the view delivery_states',
    integration    LowCardinality(String) COMMENT 'As in the view delivery_states',
    vendor         LowCardinality(String) COMMENT 'As in the view delivery_states',
    category       LowCardinality(String) COMMENT 'As in the view delivery_states',
    agency         LowCardinality(String) COMMENT 'As in the view delivery_states',
    wedding_id     String COMMENT 'As in the view delivery_states',
    log_epoch      LowCardinality(String) COMMENT 'As in the table deliveries',
    log_generation UInt16 COMMENT 'As in the table deliveries',
    log_seq        UInt64 COMMENT 'As in the table deliveries',
    log_pos        UInt16 COMMENT 'As in the table deliveries',
    minutes        Bool COMMENT 'The row goes into slo_minutes',
    hours          Bool COMMENT 'The row goes into slo_hours'
)
ENGINE = Null
COMMENT 'Keeps nothing: what is inserted goes into slo_minutes and slo_hours';

ALTER TABLE outcome_feed
    ADD COLUMN IF NOT EXISTS owner LowCardinality(String) COMMENT 'As in the view delivery_states',
    ADD COLUMN IF NOT EXISTS publisher LowCardinality(String) COMMENT 'As in the view delivery_states';

-- The view gets its query below. Replacing an existing view would lose what a node of an earlier release inserts meanwhile.
CREATE MATERIALIZED VIEW IF NOT EXISTS outcome_feed_to_sums TO slo_sums AS SELECT log_epoch FROM outcome_feed WHERE false;

-- The counts are unsigned, so a negative sum wraps around, and adding it subtracts. An agency's deliveries also count in
-- dimensions of its own, such as vendor@rose. A supplier without an address has no vendor, category or integration.
ALTER TABLE outcome_feed_to_sums MODIFY QUERY
SELECT
    concat(of.1, scope)     AS dimension,
    toStartOfMinute(due_at) AS minute,
    of.2                    AS key,
    log_epoch,
    log_generation,
    toUInt64(sumIf(sign, outcome = 'delivered'))              AS delivered,
    toUInt64(sumIf(sign, outcome IN ('dead', 'fixed')))       AS dead,
    toUInt64(sumIf(sign, outcome = 'delivered' AND NOT late)) AS in_time,
    toUInt64(sumIf(sign, outcome = 'fixed'))                  AS recovered,
    toUInt64(sumIf(sign, outcome = 'excluded'))               AS excluded,
    quantilesTDigestStateIf(0.5, 0.9, 0.99)(toFloat32(latency_us / 1000), outcome = 'delivered' AND sign = 1) AS latency_ms,
    max(log_seq)            AS last_seq,
    minutes,
    hours
FROM outcome_feed
ARRAY JOIN if(agency = '', [''], ['', concat('@', agency)]) AS scope
ARRAY JOIN [('overall', ''), ('vendor', toString(vendor)), ('category', toString(category)), ('integration', toString(integration)),
            ('event_type', toString(event_type)), ('wedding', wedding_id), ('agency', toString(agency)),
            ('owner', toString(owner)), ('publisher', toString(publisher))] AS of
WHERE (of.1 = 'wedding' OR NOT further)
  AND (of.2 != 'erased' OR of.1 NOT IN ('wedding', 'owner', 'publisher'))
  AND (vendor != '' OR of.1 NOT IN ('vendor', 'category', 'integration'))
  AND (scope = '' OR of.1 NOT IN ('integration', 'publisher'))
GROUP BY minute, of, scope, log_epoch, log_generation, minutes, hours;

ALTER TABLE outcome_feed_to_sums
    COMMENT COLUMN dimension 'As in the table slo_sums',
    COMMENT COLUMN minute 'As in the table slo_sums',
    COMMENT COLUMN key 'As in the table slo_sums',
    COMMENT COLUMN log_epoch 'As in the table slo_sums',
    COMMENT COLUMN log_generation 'As in the table slo_sums',
    COMMENT COLUMN delivered 'As in the table slo_sums',
    COMMENT COLUMN dead 'As in the table slo_sums',
    COMMENT COLUMN in_time 'As in the table slo_sums',
    COMMENT COLUMN recovered 'As in the table slo_sums',
    COMMENT COLUMN excluded 'As in the table slo_sums',
    COMMENT COLUMN latency_ms 'As in the table slo_sums',
    COMMENT COLUMN last_seq 'As in the table slo_sums',
    COMMENT COLUMN minutes 'As in the table slo_sums',
    COMMENT COLUMN hours 'As in the table slo_sums';

-- Deliveries from before release 1.8 count without an owner and a publisher. These statements add only what the two dimensions lack.
INSERT INTO slo_minutes (dimension, minute, delivered, dead, in_time, recovered, excluded)
WITH if(startsWith(s.dimension, 'overall'), 1, -1) AS sign
SELECT
    concat(name, extract(s.dimension, '[@ ].*')) AS filled, minute,
    toUInt64(sum(sign * delivered)) AS a, toUInt64(sum(sign * dead)) AS b, toUInt64(sum(sign * in_time)) AS c,
    toUInt64(sum(sign * recovered)) AS d, toUInt64(sum(sign * excluded)) AS e
FROM slo_minutes AS s
ARRAY JOIN if(position(s.dimension, '@') > 0, ['owner'], ['owner', 'publisher']) AS name
WHERE startsWith(s.dimension, 'overall') OR startsWith(s.dimension, name)
GROUP BY filled, minute
HAVING greatest(a, b, c, d, e) > 0;

INSERT INTO slo_hours (dimension, hour, delivered, dead, in_time, recovered, excluded)
WITH if(startsWith(s.dimension, 'overall'), 1, -1) AS sign
SELECT
    concat(name, extract(s.dimension, '[@ ].*')) AS filled, hour,
    toUInt64(sum(sign * delivered)) AS a, toUInt64(sum(sign * dead)) AS b, toUInt64(sum(sign * in_time)) AS c,
    toUInt64(sum(sign * recovered)) AS d, toUInt64(sum(sign * excluded)) AS e
FROM slo_hours AS s
ARRAY JOIN if(position(s.dimension, '@') > 0, ['owner'], ['owner', 'publisher']) AS name
WHERE startsWith(s.dimension, 'overall') OR startsWith(s.dimension, name)
GROUP BY filled, hour
HAVING greatest(a, b, c, d, e) > 0;

DROP TABLE IF EXISTS pending_deliveries;

CREATE VIEW IF NOT EXISTS pending_deliveries
(
    delivery_id String COMMENT 'The id of the delivery, which retries and replays keep',
    replay      UInt16 COMMENT 'The number of the replay, or 0 for the original delivery',
    state       String COMMENT 'pending; held until quiet hours or a digest end; or paused by an admin',
    due_at      DateTime64(6, 'UTC') COMMENT 'When the event was accepted or, if later, when quiet hours, a digest or a pause end',
    late        Bool COMMENT 'The delivery has been due for more than 5 s, and counts against the latency objective',
    excluded    String COMMENT 'replay, reminder or load_test if the delivery does not count toward the objectives, or else empty',
    event_id    String COMMENT 'The id of the event, which is unique within its channel',
    event_type  LowCardinality(String) COMMENT 'The type of the event, such as timeline.updated',
    channel     String COMMENT 'The channel of the event',
    integration LowCardinality(String) COMMENT 'The id of the integration',
    vendor      LowCardinality(String) COMMENT 'The vendor of the integration, such as slack',
    category    LowCardinality(String) COMMENT 'The category of the integration',
    wedding_id  String COMMENT 'The wedding that the event names, or empty',
    agency      LowCardinality(String) COMMENT 'The agency that the wedding or the channel belonged to, or empty',
    accepted_at DateTime64(6, 'UTC') COMMENT 'When the event was accepted. For an update, that is the oldest of its changes',
    wedding_ids Array(String) COMMENT 'wedding_id, followed by the other weddings that the message is about',
    owner       LowCardinality(String) COMMENT 'As in the view delivery_states',
    publisher   LowCardinality(String) COMMENT 'As in the view delivery_states'
)
AS WITH
    ifNull(pauses.paused, false) AS is_paused,
    ifNull(stored_due_at < pauses.paused_at - INTERVAL 5 SECOND, false) AS late_before_pause
SELECT
    delivery_id, replay,
    multiIf(is_paused, 'paused', stored_due_at > now64(6), 'held', 'pending') AS state,
    if(late_before_pause, stored_due_at, greatest(stored_due_at, ifNull(resumed_at, stored_due_at))) AS due_at,
    toBool((late_before_pause OR NOT is_paused) AND excluded = '' AND due_at < now64(6) - INTERVAL 5 SECOND) AS late,
    CAST(stored.excluded, 'String') AS excluded, event_id, event_type, channel, integration, vendor, category, wedding_id, agency,
    received_at AS accepted_at,
    arrayPushFront(other_weddings, wedding_id) AS wedding_ids,
    owner, publisher
FROM (SELECT * EXCEPT due_at, due_at AS stored_due_at FROM pending_changes FINAL WHERE sign = 1) AS stored
LEFT JOIN
(
    WITH
        arraySort(groupArray((at, by_admin))) AS changes,
        arrayLastIndex(change -> change.2, changes) AS last_paused
    SELECT
        integration AS paused_integration,
        argMax(by_admin, at) AS paused,
        changes[1 + arrayLastIndex(change -> NOT change.2, arraySlice(changes, 1, last_paused))].1 AS paused_at,
        changes[1 + last_paused].1 AS resumed_at
    FROM health_changes
    WHERE integration IN (SELECT integration FROM health_changes WHERE by_admin)
    GROUP BY integration
) AS pauses ON integration = paused_integration
COMMENT 'One row for each delivery or replay that has not finished';

DROP TABLE IF EXISTS delivery_states;

-- Filter it by `due_at` or `finished_at`. For totals over weeks, `hourly_figures` is much faster. Load tests have `excluded = 'load_test'`.
-- The table `deliveries` and its CSV export have `accepted_at` as `received_at`, and `due_at` as `accepted_at`.
CREATE VIEW IF NOT EXISTS delivery_states
(
    delivery_id  String COMMENT 'The id of the delivery, which retries and replays keep',
    state        String COMMENT 'delivered, fixed (delivered by a replay or a resend after it failed), dead, skipped, pending, held or paused',
    reason       String COMMENT 'Why the delivery was dead-lettered or skipped. A fixed delivery keeps the reason of its failure',
    due_at       DateTime64(6, 'UTC') COMMENT 'When the event was accepted or, if later, when quiet hours, a digest or a pause end',
    finished_at  Nullable(DateTime64(6, 'UTC')) COMMENT 'When the delivery first finished; NULL until then',
    delivered_at Nullable(DateTime64(6, 'UTC')) COMMENT 'When the vendor accepted the delivery or its replay; NULL unless the state is delivered or fixed',
    seconds      Nullable(Float64) COMMENT 'The time from due_at to delivered_at',
    late         Bool COMMENT 'The delivery counts against the latency objective: it failed, took more than 5 s, or has been due for that long',
    excluded     String COMMENT 'Why the delivery does not count toward the objectives, or empty if it counts',
    attempts     UInt64 COMMENT 'Calls to the vendor, for the delivery and its replays. Calls are added when these finish',
    replays      UInt16 COMMENT 'The number of replays',
    event_id     String COMMENT 'The id of the event, which is unique within its channel',
    event_type   LowCardinality(String) COMMENT 'The type of the event, such as timeline.updated',
    channel      String COMMENT 'The channel of the event',
    integration  LowCardinality(String) COMMENT 'The id of the integration',
    vendor       LowCardinality(String) COMMENT 'The vendor of the integration, such as slack',
    category     LowCardinality(String) COMMENT 'The category of the integration',
    wedding_id   String COMMENT 'The wedding that the event names, or empty, or the word erased',
    agency       LowCardinality(String) COMMENT 'The agency that the wedding or the channel belonged to, or empty',
    accepted_at  DateTime64(6, 'UTC') COMMENT 'When the event was accepted. For an update, that is the oldest of its changes',
    wedding_ids  Array(String) COMMENT 'wedding_id, followed by the other weddings that the message is about',
    outcome      String COMMENT 'The last known outcome, which the objectives count: delivered, fixed, dead or skipped. It is empty until the delivery first finishes',
    problem      String COMMENT 'Why news has not arrived: failed, unreachable or dropped; or else empty',
    owner        LowCardinality(String) COMMENT 'The supplier, couple or agency that the integration belonged to, such as supplierId=42. Empty for the product, and before release 1.8',
    publisher    LowCardinality(String) COMMENT 'Who published the event, such as key:billing, client:anna, outbox or system. Empty before release 1.8'
)
AS WITH ifNull(running.replay_number, 0) > r.outcome_replay AS is_replayed
SELECT
    delivery_id,
    if(is_replayed, ifNull(running.replay_state, ''), outcome) AS state,
    reason, due_at,
    toNullable(r.finished_at) AS finished_at,
    if(is_replayed, NULL, r.delivered_at) AS delivered_at,
    dateDiff('microsecond', due_at, delivered_at) / 1e6 AS seconds,
    late, excluded, attempts,
    greatest(r.replays, ifNull(running.replay_number, 0)) AS replays,
    event_id, event_type, channel, integration, vendor, category, wedding_id, agency, accepted_at, wedding_ids, outcome, problem, owner, publisher
FROM delivery_outcomes AS r
LEFT JOIN
(
    SELECT delivery_id AS replayed_id, argMax(state, replay) AS replay_state, max(replay) AS replay_number
    FROM pending_deliveries WHERE replay > 0
    GROUP BY delivery_id
) AS running ON delivery_id = replayed_id
UNION ALL
SELECT
    delivery_id, state, '', due_at, NULL, NULL, NULL, late, excluded, 0, 0,
    event_id, event_type, channel, integration, vendor, category, wedding_id, agency, accepted_at, wedding_ids, '', '', owner, publisher
FROM pending_deliveries
WHERE replay = 0
COMMENT 'One row for each delivery, with its current state';

DROP TABLE IF EXISTS event_deliveries;

-- It leaves out repeats and skipped deliveries. One message can have several rows, so count the distinct values of `delivery_id`.
CREATE VIEW IF NOT EXISTS event_deliveries
(
    event_id     String COMMENT 'The id of the event. For an update, that is the event which made the change',
    event_type   String COMMENT 'The type of that event, such as wedding.date_changed',
    wedding_id   String COMMENT 'The wedding that the event names, or empty, or the word erased',
    delivery_id  String COMMENT 'The delivery that carries the event. An update or a digest can carry several',
    state        String COMMENT 'As in the view delivery_states',
    reason       String COMMENT 'As in the view delivery_states',
    due_at       DateTime64(6, 'UTC') COMMENT 'As in the view delivery_states',
    delivered_at Nullable(DateTime64(6, 'UTC')) COMMENT 'As in the view delivery_states',
    late         Bool COMMENT 'As in the view delivery_states',
    excluded     String COMMENT 'As in the view delivery_states',
    integration  LowCardinality(String) COMMENT 'The id of the integration',
    vendor       LowCardinality(String) COMMENT 'The vendor of the integration, such as slack',
    agency       LowCardinality(String) COMMENT 'The agency that the wedding or the channel belonged to, or empty',
    accepted_at  DateTime64(6, 'UTC') COMMENT 'When the event was accepted. For an update, that is the oldest of its changes',
    outcome      String COMMENT 'As in the view delivery_states',
    owner        LowCardinality(String) COMMENT 'As in the view delivery_states',
    publisher    LowCardinality(String) COMMENT 'As in the view delivery_states'
)
AS SELECT
    event_id, CAST(event_type, 'String') AS event_type, wedding_id, delivery_id, state, reason, due_at, delivered_at, late, excluded, integration, vendor, agency,
    accepted_at, outcome, owner, publisher
FROM delivery_states
WHERE state != 'skipped' AND excluded != 'reminder' AND delivery_id NOT IN
(
    SELECT delivery_id FROM deliveries WHERE notEmpty(causes)
    UNION ALL
    SELECT delivery_id FROM pending_changes WHERE notEmpty(causes)
)
UNION ALL
SELECT
    cause_id, cause_type, cause_wedding, delivery_id, state, reason, due_at, delivered_at, late, excluded, integration, vendor, agency,
    cause_accepted_at, outcome, owner, publisher
FROM delivery_states
JOIN
(
    SELECT carrier, cause_wedding, cause_accepted_at, cause_id, cause_type
    FROM
    (
        SELECT if(digest_id = '', delivery_id, digest_id) AS carrier, wedding_id AS cause_wedding, received_at AS cause_accepted_at,
            if(empty(causes), map(event_id, CAST(event_type, 'String')), causes) AS carried
        FROM deliveries
        WHERE replay = 0 AND (digest_id != '' OR notEmpty(causes))
        UNION ALL
        SELECT delivery_id, wedding_id, received_at, causes FROM pending_changes FINAL WHERE sign = 1 AND replay = 0 AND notEmpty(causes)
    )
    ARRAY JOIN mapKeys(carried) AS cause_id, mapValues(carried) AS cause_type
) AS links ON delivery_id = carrier
WHERE state != 'skipped' AND excluded != 'reminder'
COMMENT 'One row for each event and recipient, with the state of the delivery, update or digest that carries the event';

DROP TABLE IF EXISTS hourly_figures;

-- The success rate is `delivered / finished`, and the share within 5 s is `in_time / (finished + late_pending)`. Load tests are left out.
CREATE VIEW IF NOT EXISTS hourly_figures
(
    dimension    LowCardinality(String) COMMENT 'overall, vendor, category, integration, event_type, wedding, agency, owner or publisher. Always filter by one',
    key          String COMMENT 'The value of the dimension, such as slack; empty for overall',
    hour         DateTime('UTC') COMMENT 'The hour in which the deliveries were due',
    finished     UInt64 COMMENT 'Finished deliveries that count toward the objectives: delivered + dead',
    delivered    UInt64 COMMENT 'Deliveries that succeeded, including the fixed ones',
    dead         UInt64 COMMENT 'Failed deliveries that no replay or resend has fixed',
    fixed        UInt64 COMMENT 'Failed deliveries that a replay or a resend fixed',
    in_time      UInt64 COMMENT 'Deliveries that succeeded within 5 s',
    late_pending UInt64 COMMENT 'Pending deliveries that have been due for more than 5 s',
    excluded     UInt64 COMMENT 'Finished deliveries that do not count toward the objectives',
    p50_ms       Nullable(Float32) COMMENT 'The approximate median latency of deliveries that succeeded without a replay, in milliseconds',
    p99_ms       Nullable(Float32) COMMENT 'The approximate 99th percentile of that latency, in milliseconds'
)
AS SELECT
    dimension, key, hour,
    sum(succeeded + failed)          AS finished,
    sum(succeeded) + fixed           AS delivered,
    toUInt64(sum(failed) - fixed)    AS dead,
    least(sum(replayed), sum(failed)) AS fixed,
    sum(fast)                        AS in_time,
    sum(waiting)                     AS late_pending,
    sum(ignored)                     AS excluded,
    if(sum(succeeded) = 0, NULL, max(quantiles)[1]) AS p50_ms,
    if(sum(succeeded) = 0, NULL, max(quantiles)[3]) AS p99_ms
FROM
(
    SELECT
        dimension, key, hour, sum(delivered) AS succeeded, sum(dead) AS failed, sum(recovered) AS replayed, sum(in_time) AS fast,
        sum(excluded) AS ignored, toUInt64(0) AS waiting, quantilesTDigestMerge(0.5, 0.9, 0.99)(latency_ms) AS quantiles
    FROM slo_hours
    WHERE dimension IN ('overall', 'vendor', 'category', 'integration', 'event_type', 'wedding', 'agency', 'owner', 'publisher')
    GROUP BY dimension, key, hour
    UNION ALL
    SELECT toLowCardinality(of.1), of.2, toStartOfHour(due_at), 0, 0, 0, 0, 0, 1, []
    FROM pending_deliveries
    ARRAY JOIN arrayMap(id -> ('wedding', id), wedding_ids) ||
               [('overall', ''), ('vendor', toString(vendor)), ('category', toString(category)),
                ('integration', toString(integration)), ('event_type', toString(event_type)), ('agency', toString(agency)),
                ('owner', toString(owner)), ('publisher', toString(publisher))] AS of
    WHERE late
)
GROUP BY dimension, key, hour
COMMENT 'One row for each hour and each key of each dimension, counted as the objectives count';

DROP TABLE IF EXISTS questions;

CREATE VIEW IF NOT EXISTS questions
(
    wedding_id   String COMMENT 'The id of the wedding',
    person       String COMMENT 'The id of the participant, or a pseudonym for anybody else',
    role         String COMMENT 'The role of the participant, or empty',
    method       String COMMENT 'Where the question went: email, sms, whatsapp or slack',
    version      UInt64 COMMENT 'The version of the wedding when the question was delivered',
    asked_at     DateTime64(6, 'UTC') COMMENT 'When the question was delivered',
    state        String COMMENT 'confirmed or declined, by the latest answer; or unanswered',
    answered_at  Nullable(DateTime64(6, 'UTC')) COMMENT 'When the person first answered',
    confirmed_at Nullable(DateTime64(6, 'UTC')) COMMENT 'When the person first confirmed',
    reminders    UInt64 COMMENT 'Reminders between the question and its first answer',
    latest       Bool COMMENT 'The person has not been asked about the wedding since',
    starts_at    Nullable(DateTime('UTC')) COMMENT 'The start of the wedding, as it was last recorded for this person',
    agency       String COMMENT 'The agency that the wedding belongs to now, or empty'
)
AS WITH
    arrayFilter(answer -> answer.2 >= question.2, answers) AS later,
    arrayFilter(answer -> answer.3 = 'confirmed', later)   AS confirming
SELECT
    wedding_id, person,
    question.3 AS role,
    question.4 AS method,
    question.2 AS version,
    question.1 AS asked_at,
    if(empty(later), 'unanswered', later[-1].3)   AS state,
    if(empty(later), NULL, later[1].1)            AS answered_at,
    if(empty(confirming), NULL, confirming[1].1)  AS confirmed_at,
    toUInt64(arrayCount(at -> at >= question.1 AND (empty(later) OR at <= later[1].1), reminded)) AS reminders,
    toBool(question.1 = last_asked_at)            AS latest,
    if(toUInt32(start) = 0, NULL, start)          AS starts_at,
    agency
FROM
(
    SELECT
        wedding_id, person,
        groupArrayIf((at, version, toString(role), toString(method)), kind = 'asked')             AS asked,
        arraySort(groupArrayIf((at, version, toString(kind)), kind IN ('confirmed', 'declined'))) AS answers,
        groupArrayIf(at, kind = 'reminder') AS reminded,
        maxIf(at, kind = 'asked')           AS last_asked_at,
        argMax(starts_at, at)               AS start,
        any(ifNull(of_agency, ''))          AS agency
    FROM confirmations
    LEFT ANY JOIN (SELECT arrayJoin(ids) AS wedding_id, agency AS of_agency FROM weddings WHERE agency != '') AS owned USING wedding_id
    GROUP BY wedding_id, person
)
ARRAY JOIN asked AS question
COMMENT 'One row for each time that a person was asked to confirm the facts of a wedding, with the answer';

CREATE TABLE IF NOT EXISTS integration_copies
(
    copied_at   DateTime64(6, 'UTC') COMMENT 'When the copy began',
    integration String COMMENT 'As in the view integrations',
    name        String COMMENT 'As in the view integrations'
)
ENGINE = ReplacingMergeTree
ORDER BY integration
SETTINGS fsync_after_insert = 1, fsync_part_directory = 1
COMMENT 'A copy of the name of each integration. Query the view integrations instead';

ALTER TABLE integration_copies ADD COLUMN IF NOT EXISTS owner String COMMENT 'As in the view integrations';

DROP TABLE IF EXISTS integrations;

CREATE VIEW IF NOT EXISTS integrations
(
    integration String COMMENT 'The id of the integration',
    name        String COMMENT 'Its name, as the admin page shows it',
    owner       String COMMENT 'As in the view delivery_states. Empty if the integration is deleted',
    deleted     Bool COMMENT 'The integration has been deleted'
)
AS SELECT integration, argMax(title, at) AS name, argMax(party, at) AS owner, toBool(argMax(gone, at)) AS deleted
FROM
(
    SELECT integration, name AS title, owner AS party, false AS gone, copied_at AS at FROM integration_copies
    UNION ALL
    SELECT target, target_name, '', true, at FROM audit WHERE target_name != ''
)
GROUP BY integration
COMMENT 'One row for each integration, including the deleted ones';
