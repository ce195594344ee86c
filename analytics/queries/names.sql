-- Tests whether a string names the data subject by one of the given salted hashes, using the patterns of
-- event.DataSubject. This expression replaces names(text) in the other queries.
arrayExists(found -> has({names:Array(String)}, hex(SHA256(concat({salt:String}, replaceRegexpAll(found, {ignored:String}, ''))))),
    arrayFlatten(extractAllGroupsVertical(if({fold:Bool}, lower(text), text), {pattern:String})))
