-- The partitions of slo_minutes that contain a log's last batch, which starts at {from}.
SELECT DISTINCT toYYYYMMDD(minute)
FROM slo_minutes
WHERE dimension = 'overall' AND log_epoch = {epoch:String} AND log_generation = {generation:UInt16} AND last_seq >= {from:UInt64}
