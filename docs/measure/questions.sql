-- Questions for analysts. ../reference/views.md describes the views, and slo.md defines the figures.
--
-- Save one query as question.sql, and run it in the node's directory. For a spreadsheet, add --csv.
--
--     wedsync analytics query - <question.sql
--
-- Times are in UTC. A load test's deliveries have excluded = 'load_test', and its IDs begin with wedsync-load-. hourly_figures never
-- includes them. For totals over weeks or months, that view is much faster than delivery_states.
--
-- weddings and participants are copies, which usually follow a change within seconds, but can be an hour behind on a busy node.
-- A wedding can have several IDs, so join other views to its ids.

-- 1. Which weddings were affected last Saturday?
-- A wedding is affected if one of its events failed to reach a recipient, took more than 5 s, or could not be sent. Replace UTC with your
-- time zone.
SELECT wedding_id, countIf(state = 'dead') AS still_failed, countIf(state = 'fixed') AS fixed_by_replay,
    countIf(state = 'delivered') AS delivered_late, countIf(state IN ('pending', 'held', 'paused')) AS still_pending,
    countIf(state = 'unreachable') AS unreachable, countIf(state = 'dropped') AS dropped
FROM (
    SELECT wedding_id, state, due_at FROM event_deliveries WHERE late
    UNION ALL
    SELECT arrayJoin(wedding_ids), problem, due_at FROM delivery_outcomes WHERE problem IN ('unreachable', 'dropped'))
WHERE wedding_id != '' AND wedding_id NOT LIKE 'wedsync-load-%' AND due_at > now() - INTERVAL 8 DAY
    AND toDate(due_at, 'UTC') = toStartOfWeek(toDate(now(), 'UTC')) - 1
GROUP BY wedding_id
ORDER BY still_failed + unreachable + dropped DESC, still_pending DESC, count() DESC, wedding_id;

-- 2. How long until everyone had a date change, and until everyone confirmed?
-- This shows each wedding's latest date change. A time is NULL until the last delivery has arrived, or until every current participant
-- has confirmed. A participant to whom nothing could be sent counts only as unconfirmed.
SELECT wedding_id, changed_at, undelivered,
    if(undelivered = 0, dateDiff('second', changed_at, last_at), NULL) AS seconds_until_all_had_it,
    unconfirmed,
    if(undelivered + unconfirmed = 0 AND last_answer_at >= toDateTime(changed_at), dateDiff('minute', changed_at, last_answer_at), NULL)
        AS minutes_until_all_confirmed
FROM (
    SELECT stored AS wedding_id, any(unanswered) AS unconfirmed,
        min(accepted_at) AS changed_at, max(delivered_at) AS last_at, countIf(delivered_at IS NULL) AS undelivered
    FROM (
        SELECT wedding_id AS id, event_id, accepted_at, delivered_at FROM event_deliveries
        WHERE event_type = 'wedding.date_changed' AND excluded != 'load_test' AND due_at > now() - INTERVAL 30 DAY) AS sent
    JOIN (SELECT wedding_id AS stored, arrayJoin(ids) AS id, participants - confirmed AS unanswered FROM weddings) AS named USING id
    GROUP BY stored, event_id) AS changes
LEFT JOIN (SELECT wedding_id, max(answered_at) AS last_answer_at FROM participants GROUP BY wedding_id) AS answers USING wedding_id
ORDER BY changed_at DESC, wedding_id
LIMIT 1 BY wedding_id;

-- 3. How does this week compare with last week?
-- Weeks start on Monday. For one supplier, use dimension = 'owner' AND key = 'supplierId=42'.
SELECT if(hour >= toMonday(now()), 'this week', 'last week') AS week, sum(finished) AS deliveries, sum(dead) AS failed,
    round(100 * sum(delivered) / deliveries, 2) AS success_percent,
    round(100 * sum(in_time) / sum(finished + late_pending), 2) AS within_5s_percent
FROM hourly_figures
WHERE dimension = 'overall' AND hour >= toMonday(now()) - 7
GROUP BY week
ORDER BY week DESC;

-- 4. What is pending right now?
SELECT vendor, integration, state, count() AS deliveries, countIf(late) AS already_late, min(due_at) AS first_due
FROM pending_deliveries
WHERE excluded != 'load_test'
GROUP BY vendor, integration, state
ORDER BY already_late DESC, first_due;

-- 5. What still needs a replay, and why did it fail?
-- One message can have several rows in event_deliveries, so this counts distinct deliveries.
SELECT integration, any(ifNull(name, '')) AS integration_name, reason,
    uniqExact(delivery_id) AS deliveries, uniqExact(wedding_id) AS weddings
FROM event_deliveries LEFT JOIN integrations USING integration
WHERE state = 'dead' AND excluded = '' AND due_at > now() - INTERVAL 30 DAY
GROUP BY integration, reason
ORDER BY deliveries DESC, integration, reason;

-- 6. Which integrations are the slowest?
SELECT integration, any(ifNull(name, '')) AS integration_name, count() AS deliveries,
    quantileExact(0.5)(seconds) AS median_seconds, quantileExact(0.99)(seconds) AS p99_seconds
FROM delivery_states LEFT JOIN integrations USING integration
WHERE state = 'delivered' AND excluded != 'load_test' AND due_at > now() - INTERVAL 7 DAY
GROUP BY integration
ORDER BY p99_seconds DESC, integration
LIMIT 20;

-- 7. In which hours did a vendor miss the latency objective?
SELECT hour, key AS vendor, finished, dead, late_pending, round(100 * in_time / (finished + late_pending), 2) AS within_5s_percent
FROM hourly_figures
WHERE dimension = 'vendor' AND hour > now() - INTERVAL 7 DAY AND within_5s_percent < 99
ORDER BY hour DESC, vendor;

-- 8. Who has not confirmed for the weddings of the next seven days?
-- This includes those whom no message can reach. Replace UTC with the weddings' time zone. Unlike "wedsync preflight", it leaves out a
-- wedding that was moved away from these days.
SELECT starts_at, wedding_id, status, name, role, state
FROM participants AS p JOIN weddings USING wedding_id
WHERE NOT p.confirmed AND over_at > now() AND date <= toDate(now(), 'UTC') + 7 AND wedding_id NOT LIKE 'wedsync-load-%'
ORDER BY starts_at, wedding_id, name;

-- 9. How many weddings and guests does each venue have?
-- Places are compared as they are spelled.
SELECT venue, count() AS weddings, sum(guests) AS total_guests, countIf(guests IS NULL) AS without_guest_count
FROM weddings
WHERE status = 'planned' AND over_at > now() AND wedding_id NOT LIKE 'wedsync-load-%'
GROUP BY venue
ORDER BY weddings DESC, venue;

-- 10. Who answers slowest?
-- The median covers the answered questions of each supplier's current weddings.
SELECT max(name) AS supplier_name, supplier, count() AS asked, countIf(answered_at IS NULL) AS unanswered,
    round(median(dateDiff('second', asked_at, answered_at)) / 60) AS median_minutes
FROM questions
JOIN (SELECT arrayJoin(ids) AS wedding_id, person, supplier, name, joined_at FROM participants) AS people USING (wedding_id, person)
WHERE asked_at >= joined_at AND asked_at > now() - INTERVAL 90 DAY AND wedding_id NOT LIKE 'wedsync-load-%'
GROUP BY supplier
ORDER BY median_minutes DESC NULLS FIRST, supplier
LIMIT 20;

-- 11. What share of the participants had confirmed 24 hours before their wedding?
-- The table confirmations has a row for each question, reminder, request to call and answer. Those whom no message reached have rows only
-- if reminders are on.
SELECT count() AS people, round(countIf(last = 'confirmed') / people, 3) AS confirmed
FROM (
    SELECT argMax(kind, at) AS last
    FROM confirmations
    JOIN (SELECT wedding_id, argMax(starts_at, at) - INTERVAL 24 HOUR AS eve FROM confirmations GROUP BY wedding_id) AS weddings
        USING wedding_id
    WHERE participant != '' AND kind != 'reminder' AND at <= eve AND eve <= now()
    GROUP BY wedding_id, person);

-- 12. Which method gets the fastest answers?
-- This is the time from a question to its first answer, by the method that carried the question.
SELECT method, count() AS answers, round(median(seconds) / 60) AS median_minutes
FROM (
    SELECT question.method AS method, min(dateDiff('second', question.at, answer.at)) AS seconds
    FROM (SELECT wedding_id, person, at FROM confirmations WHERE kind IN ('confirmed', 'declined')) AS answer
    ASOF JOIN (SELECT wedding_id, person, at, method FROM confirmations WHERE kind = 'asked') AS question
        ON answer.wedding_id = question.wedding_id AND answer.person = question.person AND answer.at >= question.at
    GROUP BY question.wedding_id, question.person, question.at, method)
GROUP BY method ORDER BY method;

-- 13. Which roles need the most reminders and calls?
SELECT role, round(countIf(kind = 'reminder') / nullIf(countIf(kind IN ('confirmed', 'declined')), 0), 2) AS reminders_per_answer,
    countIf(kind = 'call_needed') AS calls
FROM confirmations
WHERE participant != '' AND at > now() - INTERVAL 90 DAY
GROUP BY role ORDER BY role;
