-- Tests whether a string names the data subject with the given salted hash, using the patterns of
-- event.DataSubject. This expression replaces names(text) in the other queries.
arrayExists(found -> SHA256(concat({salt:String}, replaceRegexpAll(found, {ignored:String}, ''))) = unhex({hash:String}),
    extractAll(if({fold:Bool}, lower(text), text), {pattern:String}))
