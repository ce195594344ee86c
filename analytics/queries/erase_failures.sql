-- Anonymizes a wedding's failed deliveries. See erase_attempts.sql.
ALTER TABLE failures
UPDATE wedding_id = {word:String}
WHERE SHA256(concat({salt:String}, wedding_id)) = unhex({hash:String})
