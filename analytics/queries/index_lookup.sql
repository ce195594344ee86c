-- The entries of result_index for the keys in the external table wanted_keys.
SELECT DISTINCT key, hour FROM result_index WHERE key IN wanted_keys
