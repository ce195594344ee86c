-- Removes the data subject from audit records. See erase_attempts.sql.
ALTER TABLE audit
UPDATE actor = if(names(actor), {word:String}, actor),
    target = if(names(target) OR SHA256(concat({salt:String}, target)) = unhex({hash:String}), {word:String}, target),
    detail = if(names(detail), {word:String}, detail),
    owner = mapFilter((name, value) -> NOT names(name || '=' || value), owner)
WHERE names(actor) OR names(target) OR names(detail) OR SHA256(concat({salt:String}, target)) = unhex({hash:String})
    OR arrayExists((name, value) -> names(name || '=' || value), mapKeys(owner), mapValues(owner))
