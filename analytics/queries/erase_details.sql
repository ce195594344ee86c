-- Removes vendor responses that name the data subject from the calls of other deliveries. See
-- erase_attempts.sql.
ALTER TABLE attempts UPDATE detail = '' WHERE names(detail)
