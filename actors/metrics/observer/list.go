package observer

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// The default and the maximum number of actors in a list. The maximum fits in one response between nodes.
const (
	defaultListed = 50
	maxListed     = 500 // actors in one list; if exceeded: field_invalid
)

// ActorQuery selects actors. Zero fields match every actor.
type ActorQuery struct {
	Shard *int   `json:"shard,omitempty"`
	Kind  string `json:"kind,omitempty"`  // host, shard, integration, channel, wedding or job; only "job" matches jobs
	ID    string `json:"id,omitempty"`    // matches the IDs that contain this text
	Limit int    `json:"limit,omitempty"` // default 50, at most 500
}

func (q ActorQuery) matches(n Name) bool {
	ofKind := q.Kind == "" || q.Kind == n.Kind
	onShard := q.Shard == nil || n.Kind != Host && *q.Shard == n.Shard
	return ofKind && onShard && strings.Contains(n.ID, q.ID)
}

func (q ActorQuery) limit() int {
	if q.Limit <= 0 {
		return defaultListed
	}
	return min(q.Limit, maxListed)
}

// ActorList is the result of a query.
type ActorList struct {
	Items   []ActorStatus `json:"items" nullable:"false" doc:"The matching actors, worst first, up to the limit."`
	Total   int           `json:"total" doc:"The number of matching actors, including those beyond the limit."`
	Totals  []ActorTotal  `json:"totals" nullable:"false" doc:"Sums over all matching actors, by node and kind."`
	Missing []MissingNode `json:"missing" nullable:"false" doc:"The nodes whose actors could not be listed."`

	PanickedJobs []ActorStatus `json:"panickedJobs,omitempty" nullable:"false" doc:"If no kind is selected: the matching jobs that have panicked, worst first, up to the limit. The totals do not include them."`
}

// ActorTotal sums the actors of one kind on one node.
type ActorTotal struct {
	Node      string `json:"node"`
	Kind      string `json:"kind"`
	Actors    int    `json:"actors"`
	Unhealthy int    `json:"unhealthy" doc:"The number of actors that are stuck, restarting, suspended or in backoff."`
	Mailbox   int    `json:"mailbox"`
	Restarts  uint64 `json:"restarts"`
}

func (t *ActorTotal) add(s *ActorStatus) {
	t.Actors++
	t.Mailbox += s.Mailbox
	t.Restarts += s.Restarts
	if rank(s.State) <= rank(backoff) {
		t.Unhealthy++
	}
}

// MissingNode is a node that did not list its actors.
type MissingNode struct {
	Node   string `json:"node"`
	Reason string `json:"reason"`
}

// List returns the actors in the table that match q. It never waits for an actor, and its memory use depends only
// on the limit.
func (t *Table) List(node string, q ActorQuery, now time.Time) ActorList {
	var list ActorList
	var cutoff *ActorStatus // an actor that sorts after this one is beyond the limit
	t.handles.Range(func(_, value any) bool {
		h, _ := value.(*handle)
		if !q.matches(h.name) {
			return true
		}
		s := h.status(node, now)
		i := slices.IndexFunc(list.Totals, func(t ActorTotal) bool { return t.Kind == s.Kind })
		if i < 0 {
			i, list.Totals = len(list.Totals), append(list.Totals, ActorTotal{Node: node, Kind: s.Kind})
		}
		list.Totals[i].add(&s)
		list.Total++
		if cutoff == nil || worstFirst(s, *cutoff) < 0 {
			list.Items = append(list.Items, s)
		}
		if len(list.Items) == 2*q.limit() {
			list.Items = worst(list.Items, q.limit())
			cutoff = new(list.Items[len(list.Items)-1])
		}
		return true
	})
	return Merge(q, list)
}

// Merge combines the lists that several nodes returned for q.
func Merge(q ActorQuery, lists ...ActorList) ActorList {
	all := ActorList{Items: []ActorStatus{}, Totals: []ActorTotal{}, Missing: []MissingNode{}}
	for _, list := range lists {
		all.Items = append(all.Items, list.Items...)
		all.Total += list.Total
		all.Totals = append(all.Totals, list.Totals...)
		all.Missing = append(all.Missing, list.Missing...)
	}
	all.Items = worst(all.Items, q.limit())
	slices.SortFunc(all.Totals, func(a, b ActorTotal) int {
		return cmp.Or(strings.Compare(a.Node, b.Node), compareKinds(a.Kind, b.Kind))
	})
	slices.SortFunc(all.Missing, func(a, b MissingNode) int { return strings.Compare(a.Node, b.Node) })
	return all
}

// worst sorts actors in place and returns the first n.
func worst(actors []ActorStatus, n int) []ActorStatus {
	slices.SortFunc(actors, worstFirst)
	return actors[:min(n, len(actors))]
}
