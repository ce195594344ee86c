package cluster

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/hashicorp/memberlist"
)

// meta is the metadata that a node gossips with its alive messages. It must stay readable across releases, so
// fields are only ever added and unknown fields are ignored.
type meta struct {
	Roles      Roles  `json:"r"`
	State      State  `json:"s"`
	Started    uint64 `json:"t"`            // incarnation
	In         bool   `json:"in,omitempty"` // the name is confirmed: other nodes know this node by it
	Empty      bool   `json:"e,omitempty"`
	Failed     bool   `json:"f,omitempty"`
	Reason     string `json:"w,omitempty"`
	CutOff     bool   `json:"x,omitempty"`
	Shards     uint16 `json:"n,omitempty"`
	Log        string `json:"l,omitempty"`
	LogClients string `json:"c,omitempty"`
	Peers      string `json:"p,omitempty"`
	HTTP       string `json:"h,omitempty"`
	Version    string `json:"v,omitempty"`
	Level      uint8  `json:"u,omitempty"`
}

// encode shortens the reason as far as necessary.
func (m meta) encode() ([]byte, error) {
	data, err := json.Marshal(m)
	if excess := len(data) - memberlist.MetaMaxSize; excess > 0 && m.Reason != "" {
		m.Reason = strings.ToValidUTF8(m.Reason[:max(len(m.Reason)-excess, 0)], "")
		return m.encode()
	}
	if err == nil && len(data) > memberlist.MetaMaxSize {
		err = fmt.Errorf("endpoints and version are too long for gossip: the metadata has %d bytes, the limit is %d", len(data), memberlist.MetaMaxSize)
	}
	return data, err
}

func decodeMeta(data []byte) (m meta, err error) {
	if err := json.Unmarshal(data, &m); err != nil {
		return meta{}, fmt.Errorf("metadata %.40q: %w", data, err)
	}
	return m, nil
}

func (m meta) endpoints() Endpoints { return Endpoints{m.Log, m.LogClients, m.Peers, m.HTTP} }

func (m *meta) setEndpoints(e Endpoints) {
	m.Log, m.LogClients, m.Peers, m.HTTP = e.Log, e.LogClients, e.Peers, e.HTTP
}

func (m meta) member(name, addr string) Member {
	return Member{
		Name: name, Addr: addr, Roles: m.Roles, State: m.State, Incarnation: m.Started,
		Endpoints: m.endpoints(), Version: m.Version, Level: m.Level, Empty: m.Empty, Shards: int(m.Shards),
		Failed: m.Failed, Reason: m.Reason, CutOff: m.CutOff,
	}
}

// yieldsTo reports whether this node must give up its name to another node with the same name.
//
//   - If only one name is confirmed, that node stays, so a duplicate cannot disrupt the cluster.
//   - If both are confirmed, which happens after a partition, the newer node stays, because it was started as a
//     replacement.
//   - If neither is confirmed, the older node stays.
func (m meta) yieldsTo(other meta) bool {
	if m.In != other.In {
		return other.In
	}
	return m.In == (m.Started < other.Started)
}
