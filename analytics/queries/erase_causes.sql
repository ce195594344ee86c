-- Removes the ids of events from the updates that an erasure has anonymized.
ALTER TABLE deliveries
UPDATE causes = map()
WHERE wedding_id = {word:String} AND notEmpty(causes)
