-- The agency of each delivery, and a copy of the stored weddings. This file has no number, because an earlier release
-- refuses a database with a higher schema version, although these changes do not affect it. Migrate applies the file
-- after the numbered ones, if the last view is missing.

ALTER TABLE attempts
    ADD COLUMN IF NOT EXISTS agency LowCardinality(String) COMMENT 'The agency that the wedding or the channel belonged to, or empty' AFTER wedding_id;

ALTER TABLE deliveries
    ADD COLUMN IF NOT EXISTS agency LowCardinality(String) COMMENT 'The agency that the wedding or the channel belonged to, or empty' AFTER wedding_id;

ALTER TABLE pending_changes
    ADD COLUMN IF NOT EXISTS agency LowCardinality(String) COMMENT 'The agency that the wedding or the channel belonged to, or empty' AFTER wedding_id;

CREATE TABLE IF NOT EXISTS wedding_copies
(
    copied_at DateTime64(6, 'UTC') COMMENT 'When the copy began',
    key       String COMMENT 'Identifies the stored wedding',
    ids       Array(String) COMMENT 'The id of the wedding, followed by its other ids',
    agency    String COMMENT 'As in the view weddings',
    couple    String COMMENT 'As in the view weddings',
    venue     String COMMENT 'As in the view weddings',
    guests    Nullable(Int64) COMMENT 'As in the view weddings',
    status    String COMMENT 'As in the view weddings',
    postponed Bool COMMENT 'As in the view weddings',
    start     String COMMENT 'A local time with its UTC offset, a date, or empty',
    starts_at DateTime('UTC') COMMENT 'As in the view weddings, or 0',
    over_at   DateTime('UTC') COMMENT 'As in the view weddings, or 0',
    people    Array(Tuple(String, String, String, String, String, String, Bool, Nullable(DateTime('UTC'))))
        COMMENT 'The columns of the view participants, from person to answered_at'
)
ENGINE = ReplacingMergeTree
ORDER BY key
SETTINGS fsync_after_insert = 1, fsync_part_directory = 1
COMMENT 'A copy of each wedding, and briefly the previous one. Query the views weddings and participants instead';

-- Like `participants`, it is a copy that usually follows a change within seconds, but can be an hour behind while the node is busy.
CREATE VIEW IF NOT EXISTS weddings
(
    wedding_id   String COMMENT 'The id of the wedding',
    ids          Array(String) COMMENT 'All ids of the wedding. Deliveries and questions can have any of them as their wedding_id',
    agency       String COMMENT 'The agency that the wedding belongs to, or empty',
    couple       String COMMENT 'The names of the couple, or empty',
    venue        String COMMENT 'The place, without the room, or empty',
    guests       Nullable(Int64) COMMENT 'The guest count, if it is known',
    status       String COMMENT 'planned or cancelled',
    postponed    Bool COMMENT 'The wedding has had a date, and has no new one yet',
    date         Nullable(Date) COMMENT 'The local date, if it is known',
    starts_at    Nullable(DateTime('UTC')) COMMENT 'The start, or midnight if only the date is known',
    over_at      Nullable(DateTime('UTC')) COMMENT 'When the preflight stops listing the wedding',
    participants UInt64 COMMENT 'The number of participants. A person with two roles counts once',
    confirmed    UInt64 COMMENT 'The number of participants whom the preflight counts as confirmed'
)
AS SELECT
    ids[1] AS wedding_id, ids, agency, couple, venue, guests, status, postponed,
    toDateOrNull(substring(start, 1, 10)) AS date,
    if(start = '', NULL, copy.starts_at) AS starts_at,
    if(start = '', NULL, copy.over_at) AS over_at,
    length(people) AS participants,
    toUInt64(arrayCount(one -> one.7, people)) AS confirmed
FROM wedding_copies AS copy FINAL
COMMENT 'One row for each stored wedding, with its current facts';

-- These three views are those of 0016_pending.sql and 0017_views.sql, with the column agency.
DROP TABLE IF EXISTS pending_deliveries;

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
    wedding_id  String COMMENT 'The wedding that the event names, or empty',
    agency      LowCardinality(String) COMMENT 'The agency that the wedding or the channel belonged to, or empty'
)
AS SELECT
    delivery_id, replay,
    multiIf(paused, 'paused', stored_due_at > now64(6), 'held', 'pending') AS state,
    greatest(stored_due_at, resumed_at) AS due_at,
    toBool(NOT paused AND excluded = '' AND due_at < now64(6) - INTERVAL 5 SECOND) AS late,
    CAST(stored.excluded, 'String') AS excluded, event_id, event_type, channel, integration, vendor, category, wedding_id, agency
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

DROP TABLE IF EXISTS delivery_states;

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
    wedding_id   String COMMENT 'The wedding that the event names, or empty, or the word erased',
    agency       LowCardinality(String) COMMENT 'The agency that the wedding or the channel belonged to, or empty'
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
    event_id, event_type, channel, integration, vendor, category, wedding_id, agency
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
    event_id, event_type, channel, integration, vendor, category, wedding_id, agency
FROM pending_deliveries
WHERE replay = 0
COMMENT 'One row for each delivery, with its current state';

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
        any(of_agency)                      AS agency
    FROM confirmations
    LEFT ANY JOIN (SELECT arrayJoin(ids) AS wedding_id, agency AS of_agency FROM weddings WHERE agency != '') AS owned USING wedding_id
    GROUP BY wedding_id, person
)
ARRAY JOIN asked AS question
COMMENT 'One row for each time that a person was asked to confirm the facts of a wedding, with the answer';

CREATE VIEW IF NOT EXISTS participants
(
    wedding_id  String COMMENT 'The id of the wedding',
    ids         Array(String) COMMENT 'All ids of the wedding. Deliveries and questions can have any of them as their wedding_id',
    agency      String COMMENT 'The agency that the wedding belongs to, or empty',
    person      String COMMENT 'The id of the participant, as in the view questions',
    supplier    String COMMENT 'Identifies the supplier across weddings, such as supplierId=42',
    name        String COMMENT 'The name of the participant, or else their id',
    role        String COMMENT 'The role of the participant, or empty',
    state       String COMMENT 'unreachable, declined, failed, not_notified, pending, delivered or confirmed',
    reason      String COMMENT 'Why the participant is unreachable, or why a delivery failed or was skipped',
    confirmed   Bool COMMENT 'The preflight counts the participant as confirmed: that is their state, and no unread reply puts it in doubt',
    answered_at Nullable(DateTime('UTC')) COMMENT 'When the participant answered about the current facts, if they have'
)
AS SELECT
    ids[1] AS wedding_id, ids, agency,
    one.1 AS person, one.2 AS supplier, one.3 AS name, one.4 AS role, one.5 AS state, one.6 AS reason, one.7 AS confirmed, one.8 AS answered_at
FROM wedding_copies FINAL
ARRAY JOIN people AS one
COMMENT 'One row for each current participant of each stored wedding';
