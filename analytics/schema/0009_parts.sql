-- Each insert writes and syncs one data file instead of two for each column. Merges split it into column files.

ALTER TABLE attempts MODIFY SETTING min_bytes_for_wide_part = 67108864;

ALTER TABLE deliveries MODIFY SETTING min_bytes_for_wide_part = 67108864
