-- The pending deliveries of a couple or a person, as JSON objects. See names.sql.
SELECT toJSONString(map('at', toString(due_at), 'integration', toString(integration), 'vendor', toString(vendor),
    'channel', channel, 'event', event_id, 'type', toString(event_type), 'delivery', delivery_id))
FROM pending_deliveries
WHERE SHA256(concat({salt:String}, wedding_id)) = unhex({hash:String}) OR names(channel)
ORDER BY due_at
