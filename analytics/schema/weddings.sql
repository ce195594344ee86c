-- A copy of the stored weddings. This file has no number, because an earlier release refuses a database with a higher
-- schema version, although these tables do not affect it. Migrate applies the file if the last view is missing.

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
