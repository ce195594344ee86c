-- The recorder inserts one part a second, or more while it catches up. Merging ten parts at a time rewrites rows
-- less often, and that rewriting is a large share of the cost of recording.

ALTER TABLE attempts MODIFY SETTING min_parts_to_merge_at_once = 10;

ALTER TABLE deliveries MODIFY SETTING min_parts_to_merge_at_once = 10
