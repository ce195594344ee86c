-- The number of a recorder's inserts that are still running on the server.
SELECT count() FROM system.processes WHERE startsWith(query_id, {prefix:String})
