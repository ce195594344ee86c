-- Removes vendor text that names the data subject from the receipts of other deliveries. See erase_attempts.sql.
ALTER TABLE receipts UPDATE detail = '' WHERE names(detail)
