package cores

import (
	"maps"
	"slices"
)

// memberState is the state of one node's member of a Raft group.
type memberState struct {
	Leader    string `json:"leader,omitempty"` // a peer ID; empty if there is none, or it was not heard on a current route
	Term      uint64 `json:"term"`
	Index     uint64 `json:"index"` // of the last entry in its log
	Candidate bool   `json:"candidate,omitempty"`
}

// nominee returns the member that should start an election, or "" if the group may still have a leader. members has
// the states of those that responded, by peer ID.
//
// All nodes compute the same result, so they do not split the vote. The longest log is preferred, because no other
// would get the votes, and then a member whose election is in progress.
func nominee(members map[string]memberState, quorum int) (best string) {
	leaderless := 0
	for _, id := range slices.Sorted(maps.Keys(members)) {
		s := members[id]
		if s.Leader == "" && (best == "" || s.outranks(members[best])) {
			best = id
		}
		leader, responded := members[s.Leader]
		steppedDown := responded && leader.Leader == ""
		if s.Leader == "" || steppedDown {
			leaderless++
		}
	}
	if leaderless < quorum || members[best].Index == 0 { // JetStream chooses the first leader of a new group
		return ""
	}
	for id, s := range members {
		if s.Leader == id && s.Term >= members[best].Term { // it has only reconnected, and its next heartbeat will show that
			return ""
		}
	}
	return best
}

func (s memberState) outranks(other memberState) bool {
	if s.Index != other.Index {
		return s.Index > other.Index
	}
	return s.Candidate && !other.Candidate
}
