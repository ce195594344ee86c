package shard

// recheckEvery is how many periodic checks of an idle shard are replaced by one.
const recheckEvery = 10

// recheck thins out a shard's periodic checks of the work queue while they find nothing and nothing is written. Reset it
// to the zero value when a check finds something.
type recheck struct {
	version uint64
	same    int // the number of calls since version changed
}

// due reports whether to check now, given the result of Shard.WorkVersion. The first check after a write is always
// repeated, because a former leader of the log may have given an outdated answer.
func (r *recheck) due(version uint64) bool {
	if version == 0 || version != r.version {
		*r = recheck{version: version}
		return true
	}
	r.same++
	return r.same%recheckEvery == 1
}
