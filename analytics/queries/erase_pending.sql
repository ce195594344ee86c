-- Deletes the pending deliveries of a couple or a person. See erase_attempts.sql.
ALTER TABLE pending_changes
DELETE WHERE SHA256(concat({salt:String}, wedding_id)) = unhex({hash:String}) OR names(channel)
