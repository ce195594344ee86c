package cores

import (
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
)

// follower is a member of a group that "c" leads.
type follower struct {
	server.RaftNode
	heard time.Time
}

func (follower) ID() string                                { return "a" }
func (follower) GroupLeader() string                       { return "c" }
func (follower) Term() uint64                              { return 1 }
func (follower) State() server.RaftState                   { return server.Follower }
func (follower) Progress() (index, commit, applied uint64) { return 7, 7, 7 }
func (f follower) Peers() []*server.Peer                   { return []*server.Peer{{ID: "b"}, {ID: "c", Last: f.heard}} }

func TestRestartedLeaderIsReplaced(t *testing.T) {
	t.Parallel()
	heard := time.Now().Add(-time.Minute)
	for name, c := range map[string]struct {
		routes routeStarts
		want   string
	}{
		"the leader is gone":              {routeStarts{}, "a"},
		"it is back, but no longer leads": {routeStarts{"c": heard.Add(time.Millisecond)}, "a"},
		"it is only busy":                 {routeStarts{"c": heard.Add(-time.Millisecond)}, ""},
	} {
		s := memberStateOf(follower{heard: heard}, c.routes)
		if got := nominee(map[string]memberState{"a": s, "b": s}, 2); got != c.want {
			t.Errorf("%s: the nominee is %q, want %q", name, got, c.want)
		}
	}
}

func TestNominee(t *testing.T) {
	t.Parallel()
	type members = map[string]memberState
	for name, c := range map[string]struct {
		members members
		quorum  int
		want    string
	}{
		"both have lost the leader":       {members{"a": {Index: 7}, "b": {Index: 7}}, 2, "a"},
		"the longer log":                  {members{"a": {Index: 7, Candidate: true}, "b": {Index: 8}}, 2, "b"},
		"an election in progress":         {members{"a": {Index: 7}, "b": {Index: 7, Candidate: true}}, 2, "b"},
		"only one has lost its route":     {members{"a": {Index: 7}, "b": {Index: 7, Leader: "c"}}, 2, ""},
		"cut off from all":                {members{"a": {Index: 7}}, 2, ""},
		"two of five":                     {members{"a": {Index: 7}, "b": {Index: 7}, "c": {Index: 7, Leader: "e"}}, 3, ""},
		"a returning node finds a leader": {members{"a": {Index: 2}, "b": {Index: 7, Leader: "b"}, "c": {Index: 7, Leader: "b"}}, 2, ""},
		"it has deposed the leader":       {members{"a": {Index: 2}, "b": {Index: 7, Leader: "c"}, "c": {Index: 7}}, 3, "c"},
		"the leader has reconnected":      {members{"a": {Index: 7}, "b": {Index: 7}, "c": {Index: 7, Leader: "c"}}, 2, ""},
		"a leader of an earlier term":     {members{"a": {Index: 7, Term: 1}, "b": {Index: 7, Term: 1}, "c": {Index: 7, Leader: "c"}}, 2, "a"},
		"a new group":                     {members{"a": {}, "b": {}, "c": {}}, 2, ""},
	} {
		if got := nominee(c.members, c.quorum); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
