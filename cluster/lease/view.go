package lease

import (
	"encoding/json"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/stream"
)

// SessionPrefix begins the key of a node's session in the lease bucket, and the node's name follows it. All other
// keys are lease names.
const SessionPrefix = "node."

// claim is the stored state of a lease.
type claim struct {
	V       int    `json:"v"`
	Holder  string `json:"holder"`  // "" after a release
	Session uint64 `json:"session"` // the owner's session number at the time of the claim
	Epoch   uint64 `json:"epoch"`

	revision uint64
	seen     time.Duration // when that revision was first seen
}

// session is a period during which a node owns leases. A higher number invalidates all earlier sessions, so
// another node ends a session by incrementing its number.
type session struct {
	V      int            `json:"v"`
	Number uint64         `json:"session"`
	TTL    event.Duration `json:"ttl"` // how long the leases stay valid after a renewal

	revision uint64
	seen     time.Duration
}

// view is a node's copy of the lease bucket. The highest revision of each key wins, regardless of arrival order.
type view struct {
	ready    bool // the initial values have been loaded
	claims   map[string]claim
	sessions map[string]session
}

// see records a key's value and reports whether it is more than a renewal. A value that cannot be decoded counts
// as absent, because its writer cannot renew it.
func (v *view) see(c stream.Change, now time.Duration) (news bool, err error) {
	if node, ok := strings.CutPrefix(c.Key, SessionPrefix); ok {
		old := v.sessions[node]
		if c.Revision <= old.revision {
			return false, nil
		}
		s := session{}
		if !c.Deleted {
			if err = json.Unmarshal(c.Data, &s); err != nil {
				s = session{Number: old.Number}
			}
		}
		s.revision, s.seen = c.Revision, now
		v.sessions[node] = s
		return s.Number != old.Number, err
	}
	if c.Revision <= v.claims[c.Key].revision {
		return false, nil
	}
	n := claim{}
	if !c.Deleted {
		if err = json.Unmarshal(c.Data, &n); err != nil {
			n = claim{}
		}
	}
	n.revision, n.seen = c.Revision, now
	v.claims[c.Key] = n
	return true, err
}

// free reports whether the node named self may take over the claim immediately.
func (v *view) free(c claim, self string) bool {
	return c.Holder == "" || c.Holder == self || v.sessions[c.Holder].Number > c.Session
}

// ends returns the earliest time at which the claim owner's session may be ended if it is not renewed. That is
// the owner's TTL (or ttl, if unknown) after the last renewal, plus 10% for clock drift.
func (v *view) ends(c claim, ttl time.Duration) time.Duration {
	seen := c.seen
	if s, ok := v.sessions[c.Holder]; ok {
		seen = s.seen
		if s.TTL > 0 {
			ttl = time.Duration(s.TTL)
		}
	}
	return seen + ttl + ttl/10
}

// last returns the highest known session number of a node.
func (v *view) last(node string) uint64 {
	n := v.sessions[node].Number
	for _, c := range v.claims {
		if c.Holder == node {
			n = max(n, c.Session)
		}
	}
	return n
}
