-- The latest batch of a log. If two recorders proposed a batch for the same position, the first one wins.
SELECT generation, from_seq, to_seq, records, digest, recorder
FROM recorder_batches
WHERE log_epoch = {epoch:String}
ORDER BY generation DESC, from_seq DESC, proposed_at, recorder, to_seq
LIMIT 1
