-- Removes the vendor's text from the receipts of a wedding's deliveries, finished or pending. A receipt that
-- arrives after an erasure belongs to an anonymous delivery, and the next erasure cleans it.
ALTER TABLE receipts
UPDATE event_id = {word:String}, detail = ''
WHERE event_id != {word:String} AND delivery_id IN (
    SELECT delivery_id FROM deliveries
    WHERE wedding_id = {word:String} OR SHA256(concat({salt:String}, wedding_id)) = unhex({hash:String}) OR names(channel)
    UNION DISTINCT
    SELECT delivery_id FROM attempts
    WHERE wedding_id = {word:String} OR SHA256(concat({salt:String}, wedding_id)) = unhex({hash:String}) OR names(channel))
