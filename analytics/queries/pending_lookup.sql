-- The keys in the external table wanted_keys whose deliveries are pending.
SELECT key FROM pending_changes FINAL WHERE sign = 1 AND key IN wanted_keys
