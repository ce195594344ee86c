-- The start of the latest batch that was proposed before a given time. A batch is proposed only after all
-- earlier batches are committed, so every record before that position was committed by then.
SELECT max(from_seq)
FROM recorder_batches
WHERE log_epoch = {epoch:String} AND generation = {generation:UInt16}
  AND proposed_at < fromUnixTimestamp64Milli({before:Int64}, 'UTC')
