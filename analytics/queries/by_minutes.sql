-- Like by_hours.sql, but for blocks of one minute, {b1}, and one hour, {b60}.
SELECT
    key,
    transform(toUInt32(minute), {b1:Array(UInt32)}, {p1:Array(UInt8)}, 0) AS part,
    delivered, dead, in_time, recovered, excluded
FROM slo_minutes
WHERE dimension = {by:String} AND minute IN {b1:Array(DateTime('UTC'))} AND ({all:Bool} OR key IN {among:Array(String)})
UNION ALL
SELECT
    key,
    transform(toUInt32(hour), {b60:Array(UInt32)}, {p60:Array(UInt8)}, 0) AS part,
    delivered, dead, in_time, recovered, excluded
FROM slo_hours
WHERE dimension = {by:String} AND hour IN {b60:Array(DateTime('UTC'))} AND ({all:Bool} OR key IN {among:Array(String)})
