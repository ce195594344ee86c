-- The age of the schema lock in seconds, or 0 if there is no lock. Also reports whether the lock predates the
-- server's start, which means that its owner was disconnected.
SELECT
    if(count() = 0, 0, toUInt64(greatest(dateDiff('second', max(metadata_modification_time), now()), 0))) AS age,
    count() > 0 AND age > uptime()
FROM system.tables
WHERE database = currentDatabase() AND name = 'schema_lock'
