-- Views for analysts. docs/reference/views.md describes them.

-- These let delivery_states find the replays, and a range of due_at, without reading all rows. Merges add them to
-- older parts.
ALTER TABLE deliveries
    ADD INDEX IF NOT EXISTS replay_range replay TYPE minmax GRANULARITY 1,
    ADD INDEX IF NOT EXISTS accepted_range accepted_at TYPE minmax GRANULARITY 1;

-- A skipped replay leaves the state unchanged, as it does in the objectives.
CREATE VIEW IF NOT EXISTS delivery_states
(
    delivery_id  String COMMENT 'The id of the delivery, which retries and replays keep',
    state        String COMMENT 'delivered, fixed (delivered by a replay after it failed), dead, skipped, pending, held or paused',
    reason       String COMMENT 'Why the delivery was dead-lettered or skipped. A fixed delivery keeps the reason of its failure',
    due_at       DateTime64(6, 'UTC') COMMENT 'When the event was accepted or, if later, when quiet hours, a digest or a pause end',
    finished_at  Nullable(DateTime64(6, 'UTC')) COMMENT 'When the delivery first finished, which is when the objectives count it; NULL until then',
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
    wedding_id   String COMMENT 'The wedding that the event names, or empty, or the word erased'
)
AS SELECT
    o.delivery_id AS delivery_id,
    multiIf(r.last_outcome = '', toString(o.outcome), r.last_outcome = 'delivered' AND o.outcome = 'dead', 'fixed', r.last_outcome) AS state,
    if(r.last_outcome = 'dead', r.last_reason, toString(o.reason)) AS reason,
    o.accepted_at AS due_at,
    toNullable(o.finished_at) AS finished_at,
    multiIf(state NOT IN ('delivered', 'fixed'), NULL, r.last_outcome = '', o.finished_at, r.last_at) AS delivered_at,
    dateDiff('microsecond', o.accepted_at, delivered_at) / 1e6 AS seconds,
    toBool(o.excluded = '' AND (o.outcome = 'dead' OR dateDiff('microsecond', o.accepted_at, o.finished_at) > 5000000)) AS late,
    toString(o.excluded) AS excluded,
    toUInt64(o.attempts + r.calls) AS attempts,
    r.last_replay AS replays,
    event_id, event_type, channel, integration, vendor, category, wedding_id
FROM deliveries AS o
LEFT JOIN
(
    SELECT
        delivery_id,
        argMaxIf(result, replay, result != 'skipped') AS last_outcome,
        argMaxIf(cause, replay, result != 'skipped')  AS last_reason,
        argMaxIf(at, replay, result != 'skipped')     AS last_at,
        sum(attempts)                                 AS calls,
        max(replay)                                   AS last_replay
    FROM
    (
        SELECT delivery_id, replay, toString(outcome) AS result, toString(reason) AS cause, finished_at AS at, attempts
        FROM deliveries WHERE replay > 0
        UNION ALL
        SELECT delivery_id, replay, state, '', due_at, 0 FROM pending_deliveries WHERE replay > 0
    )
    GROUP BY delivery_id
) AS r ON o.delivery_id = r.delivery_id
WHERE o.replay = 0
UNION ALL
SELECT
    delivery_id, state, '', due_at, NULL, NULL, NULL, late, excluded, 0, 0,
    event_id, event_type, channel, integration, vendor, category, wedding_id
FROM pending_deliveries
WHERE replay = 0
COMMENT 'One row for each delivery, with its current state';

CREATE VIEW IF NOT EXISTS hourly_figures
(
    dimension    LowCardinality(String) COMMENT 'overall, vendor, category, integration, event_type or wedding. Always filter by one',
    key          String COMMENT 'The value of the dimension, such as slack; empty for overall',
    hour         DateTime('UTC') COMMENT 'The hour in which the deliveries first finished, or became late if they are pending',
    finished     UInt64 COMMENT 'Finished deliveries that count toward the objectives: delivered + dead',
    delivered    UInt64 COMMENT 'Deliveries that succeeded, including the fixed ones',
    dead         UInt64 COMMENT 'Dead-lettered deliveries that no replay has fixed',
    fixed        UInt64 COMMENT 'Dead-lettered deliveries that a replay fixed',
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
    WHERE dimension IN ('overall', 'vendor', 'category', 'integration', 'event_type', 'wedding')
    GROUP BY dimension, key, hour
    UNION ALL
    SELECT toLowCardinality(of.1), of.2, toStartOfHour(due_at + INTERVAL 5 SECOND), 0, 0, 0, 0, 0, 1, []
    FROM pending_deliveries
    ARRAY JOIN [('overall', ''), ('vendor', toString(vendor)), ('category', toString(category)),
                ('integration', toString(integration)), ('event_type', toString(event_type)), ('wedding', wedding_id)] AS of
    WHERE late
)
GROUP BY dimension, key, hour
COMMENT 'One row for each hour and each key of each dimension, counted as the objectives count';

-- An answer covers the values of its own version of the wedding, and so answers all questions up to that version.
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
    starts_at    Nullable(DateTime('UTC')) COMMENT 'The start of the wedding, as it was last recorded for this person'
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
    if(toUInt32(start) = 0, NULL, start)          AS starts_at
FROM
(
    SELECT
        wedding_id, person,
        groupArrayIf((at, version, toString(role), toString(method)), kind = 'asked')             AS asked,
        arraySort(groupArrayIf((at, version, toString(kind)), kind IN ('confirmed', 'declined'))) AS answers,
        groupArrayIf(at, kind = 'reminder') AS reminded,
        maxIf(at, kind = 'asked')           AS last_asked_at,
        argMax(starts_at, at)               AS start
    FROM confirmations
    GROUP BY wedding_id, person
)
ARRAY JOIN asked AS question
COMMENT 'One row for each time that a person was asked to confirm the facts of a wedding, with the answer';
