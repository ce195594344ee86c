-- Fills result_index, which must be empty, from all deliveries.
INSERT INTO result_index SELECT xxHash64(delivery_id) + replay, toStartOfHour(finished_at) FROM deliveries
