-- Whether any pending delivery was due before {late}, in microseconds. If not, no row of pending_deliveries is late.
SELECT toBool(count()) FROM pending_changes FINAL WHERE sign = 1 AND toUnixTimestamp64Micro(due_at) < {late:Int64}
