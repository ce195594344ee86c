-- The partitions of slo_hours that contain a log's last batch, which starts at {from}.
SELECT DISTINCT toYYYYMM(hour)
FROM slo_hours
WHERE dimension = 'overall' AND log_epoch = {epoch:String} AND log_generation = {generation:UInt16} AND last_seq >= {from:UInt64}
