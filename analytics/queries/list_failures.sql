-- Fills the table failures, which must be empty, from all deliveries.
INSERT INTO failures
SELECT toDateTime(finished_at), outcome = 'delivered' AS recovered, xxHash64(delivery_id), integration, vendor, reason, wedding_id,
    log_epoch, log_generation, log_seq, log_pos
FROM deliveries
WHERE outcome = 'dead' AND excluded = '' OR outcome = 'delivered' AND replay > 0 AND died_at > toDateTime64(0, 6)
