-- Anonymizes the calls for a couple's deliveries. A salted hash identifies the couple, because ClickHouse keeps
-- the text of recent mutations, which would otherwise reveal the id. See names.sql.
ALTER TABLE attempts
UPDATE wedding_id = {word:String}, channel = {word:String}, event_id = {word:String}, trace_id = '', detail = ''
WHERE SHA256(concat({salt:String}, wedding_id)) = unhex({hash:String}) OR names(channel)
