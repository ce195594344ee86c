-- The statuses that the vendor reported for one delivery's messages, without duplicates. Receipts from another
-- integration are ignored, even if they carry this delivery's id.
SELECT delivery_id, integration, vendor, status, at, reason, detail
FROM receipts
WHERE delivery_id = {delivery:String}
  AND integration IN (SELECT integration FROM attempts WHERE delivery_id = {delivery:String})
ORDER BY at, log_generation, log_seq
LIMIT 1 BY event_id
