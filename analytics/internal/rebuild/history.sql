-- The columns log_ends, until_us and early_us for a rebuild of everything that is stored now.
SELECT
    toString(mapFromArrays(groupArray(concat(toString(log_epoch), '/', toString(log_generation))), groupArray(last_seq + 1))),
    max(newest) + 1,
    greatest(max(early), 0)
FROM
(
    SELECT log_epoch, log_generation, max(log_seq) AS last_seq, toUnixTimestamp64Micro(max(finished_at)) AS newest, -min(latency_us) AS early
    FROM deliveries
    GROUP BY log_epoch, log_generation
)
