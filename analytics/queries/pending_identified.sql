-- The rows of pending_changes that name a couple or a person, including those of finished deliveries that no merge has
-- removed yet. See names.sql.
SELECT delivery_id FROM pending_changes WHERE SHA256(concat({salt:String}, wedding_id)) = unhex({hash:String}) OR names(channel)
