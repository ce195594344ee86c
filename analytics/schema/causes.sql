-- Links from events to the updates and digests that carry them. Like additions.sql, this file has no number. Migrate applies
-- it last, if its view is missing.

ALTER TABLE deliveries
    ADD COLUMN IF NOT EXISTS causes Map(String, String) COMMENT 'For an update: the type of each event whose change it brings, by the id of the event',
    ADD COLUMN IF NOT EXISTS digest_id String COMMENT 'If the reason is digested: the id of the delivery that replaced this one';

ALTER TABLE pending_changes
    ADD COLUMN IF NOT EXISTS causes Map(String, String) COMMENT 'For an update: the type of each event whose change it brings, by the id of the event';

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
    agency       LowCardinality(String) COMMENT 'The agency that the wedding or the channel belonged to, or empty'
)
AS SELECT
    event_id, CAST(event_type, 'String') AS event_type, wedding_id, delivery_id, state, reason, due_at, delivered_at, late, excluded, integration, vendor, agency
FROM delivery_states
WHERE state != 'skipped' AND excluded != 'reminder' AND delivery_id NOT IN
(
    SELECT delivery_id FROM deliveries WHERE notEmpty(causes)
    UNION ALL
    SELECT delivery_id FROM pending_changes WHERE notEmpty(causes)
)
UNION ALL
SELECT
    cause_id, cause_type, cause_wedding, delivery_id, state, reason, due_at, delivered_at, late, excluded, integration, vendor, agency
FROM delivery_states
JOIN
(
    SELECT carrier, cause_wedding, cause_id, cause_type
    FROM
    (
        SELECT if(digest_id = '', delivery_id, digest_id) AS carrier, wedding_id AS cause_wedding,
            if(empty(causes), map(event_id, CAST(event_type, 'String')), causes) AS carried
        FROM deliveries
        WHERE replay = 0 AND (digest_id != '' OR notEmpty(causes))
        UNION ALL
        SELECT delivery_id, wedding_id, causes FROM pending_changes FINAL WHERE sign = 1 AND replay = 0 AND notEmpty(causes)
    )
    ARRAY JOIN mapKeys(carried) AS cause_id, mapValues(carried) AS cause_type
) AS links ON delivery_id = carrier
WHERE state != 'skipped' AND excluded != 'reminder'
COMMENT 'One row for each event and recipient, with the state of the delivery, update or digest that carries the event';
