-- The pending deliveries for each key of the dimension {by} that were due at {now}, in microseconds. Late deliveries
-- were due before {late}. They are grouped by the {step} in which they became late, but not before {start}, in
-- seconds. Unless {all} is true, only the keys in {among} count.
SELECT
    multiIf({by:String} = 'vendor', vendor, {by:String} = 'category', category, {by:String} = 'integration', integration,
            {by:String} = 'event_type', event_type, {by:String} = 'wedding', wedding_id, '')::String AS key,
    toUInt32(intDiv(greatest(toUInt32(due_at) + {limit:UInt32}, {start:UInt32}), {step:UInt32}) * {step:UInt32}) AS at,
    count() AS pending,
    countIf(late AND toUnixTimestamp64Micro(due_at) < {late:Int64}) AS late_then
FROM pending_deliveries
WHERE toUnixTimestamp64Micro(due_at) <= {now:Int64} AND ({all:Bool} OR has({among:Array(String)}, key))
GROUP BY key, at
