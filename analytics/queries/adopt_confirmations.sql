-- Copies the confirmations that the recorder of an earlier release has stored as audit entries.
INSERT INTO confirmations (at, id, kind, wedding_id, version, starts_at, participant, pseudonym, role, method, state,
    node, log_epoch, log_generation, log_seq, log_pos, recorded_at)
SELECT at, JSONExtractString(detail, 'id') AS notice, JSONExtractString(detail, 'kind'), target, JSONExtractUInt(detail, 'version'),
    parseDateTimeBestEffortOrZero(JSONExtractString(detail, 'startsAt'), 'UTC'), JSONExtractString(detail, 'participant'),
    JSONExtractString(detail, 'pseudonym'), JSONExtractString(detail, 'role'), JSONExtractString(detail, 'method'),
    JSONExtractString(detail, 'state'), node, log_epoch, log_generation, log_seq, log_pos, recorded_at
FROM audit
WHERE action = {action:String} AND target != {word:String} AND notice != ''
  AND notice NOT IN (SELECT id FROM confirmations WHERE at IN (SELECT at FROM audit WHERE action = {action:String}))
ORDER BY log_generation, log_seq
LIMIT 1 BY notice
