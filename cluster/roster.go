package cluster

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/memberlist"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/internal/signal"
)

var (
	_ memberlist.Delegate         = (*roster)(nil)
	_ memberlist.EventDelegate    = (*roster)(nil)
	_ memberlist.ConflictDelegate = (*roster)(nil)
	_ memberlist.MergeDelegate    = (*roster)(nil)
)

// roster implements memberlist's delegate interfaces. memberlist calls them with its own lock held, so the
// methods only record the information, signal the Gossip goroutine and return.
type roster struct {
	name    string
	log     zerolog.Logger
	changed chan struct{}                // signals a change; buffered
	handler atomic.Pointer[func([]byte)] // see Gossip.HandleMessages

	mu    sync.Mutex
	addr  string // this node's address
	self  []byte // this node's metadata, encoded
	nodes map[string]Member
	known bool  // another node has confirmed this node's name and address
	rival rival // another node that was reported under this node's name
}

// rival is another node with this node's name.
type rival struct {
	addr string
	meta meta
}

func newRoster(name string, log zerolog.Logger) *roster {
	return &roster{name: name, log: log, changed: make(chan struct{}, 1), nodes: map[string]Member{}}
}

func (r *roster) members() []Member {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Collect(maps.Values(r.nodes))
}

// setAddr records this node's address.
func (r *roster) setAddr(addr string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.addr = addr
}

// setMeta sets the encoded metadata that other nodes receive.
func (r *roster) setMeta(data []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.self = data
}

// takeNameReports returns and clears what other nodes have reported about this node's name.
func (r *roster) takeNameReports() (known bool, by rival) {
	r.mu.Lock()
	defer r.mu.Unlock()
	known, by = r.known, r.rival
	r.known, r.rival = false, rival{}
	return known, by
}

// NotifyJoin records a node that has joined or rejoined.
func (r *roster) NotifyJoin(n *memberlist.Node) { r.NotifyUpdate(n) }

// NotifyUpdate records a node's new metadata.
func (r *roster) NotifyUpdate(n *memberlist.Node) {
	m, err := decodeMeta(n.Meta)
	if err != nil {
		r.log.Warn().Err(err).Str("member", n.Name).Str("addr", n.Address()).Msg("ignoring a node whose gossip metadata this release cannot decode")
		r.NotifyLeave(n)
		return
	}
	r.mu.Lock()
	r.nodes[n.Name] = m.member(n.Name, n.Address())
	r.mu.Unlock()
	signal.Wake(r.changed)
}

// NotifyLeave removes a node that has left or died.
func (r *roster) NotifyLeave(n *memberlist.Node) {
	r.mu.Lock()
	delete(r.nodes, n.Name)
	r.mu.Unlock()
	signal.Wake(r.changed)
}

// NotifyConflict records another node with this node's name.
func (r *roster) NotifyConflict(_, other *memberlist.Node) { r.claim(other, false) }

// NotifyMerge records what the other side of a join knows about this node's name. A list that contains no other
// name confirms nothing: it comes from this node itself or from a duplicate that has not joined yet.
func (r *roster) NotifyMerge(known []*memberlist.Node) error {
	alive := slices.DeleteFunc(slices.Clone(known), func(n *memberlist.Node) bool {
		return n.State != memberlist.StateAlive && n.State != memberlist.StateSuspect
	})
	others := slices.ContainsFunc(alive, func(n *memberlist.Node) bool { return n.Name != r.name })
	for _, n := range alive {
		r.claim(n, others)
	}
	return nil
}

// claim records which address uses this node's name. others is true if the report comes from other nodes.
func (r *roster) claim(n *memberlist.Node, others bool) {
	if n.Name != r.name {
		return
	}
	m, err := decodeMeta(n.Meta)
	r.mu.Lock()
	defer r.mu.Unlock()
	if n.Address() == r.addr {
		r.known = r.known || others
	} else if err == nil {
		r.rival = rival{n.Address(), m}
	}
}

// NodeMeta returns this node's metadata.
func (r *roster) NodeMeta(int) []byte {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.self
}

// NotifyMsg passes on a message of Gossip.Send.
func (r *roster) NotifyMsg(message []byte) {
	if handle := r.handler.Load(); handle != nil {
		(*handle)(message)
	}
}

// GetBroadcasts returns nil.
func (r *roster) GetBroadcasts(int, int) [][]byte { return nil }

// LocalState returns nil.
func (r *roster) LocalState(bool) []byte { return nil }

// MergeRemoteState does nothing.
func (r *roster) MergeRemoteState([]byte, bool) {}
