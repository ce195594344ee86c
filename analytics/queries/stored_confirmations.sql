-- The ids in the external table wanted_ids that were stored before a batch. first and last are the earliest and the
-- latest time of the batch's confirmations, in Unix microseconds.
SELECT id
FROM confirmations
WHERE at BETWEEN fromUnixTimestamp64Micro({first:Int64}, 'UTC') AND fromUnixTimestamp64Micro({last:Int64}, 'UTC')
  AND id IN (SELECT id FROM wanted_ids)
  AND NOT (log_epoch = {epoch:String} AND log_generation = {generation:UInt16} AND log_seq BETWEEN {from:UInt64} AND {to:UInt64})
