-- Anonymizes the deliveries of an agency. Receipts go first, while their deliveries still have the agency.
ALTER TABLE receipts
UPDATE event_id = {word:String}, detail = ''
WHERE delivery_id IN (SELECT delivery_id FROM attempts WHERE agency = {agency:String}
    UNION DISTINCT SELECT delivery_id FROM deliveries WHERE agency = {agency:String});

ALTER TABLE attempts
UPDATE agency = '', wedding_id = {word:String}, channel = {word:String}, event_id = {word:String}, trace_id = '', detail = ''
WHERE agency = {agency:String};

ALTER TABLE deliveries
UPDATE agency = '', wedding_id = {word:String}, channel = {word:String}, event_id = {word:String}
WHERE agency = {agency:String};

ALTER TABLE pending_changes DELETE WHERE agency = {agency:String}
