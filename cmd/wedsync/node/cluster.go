package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/bus"
	"github.com/wedsync/wedsync/cluster/peers"
	"github.com/wedsync/wedsync/cluster/upgrade"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/file"
)

// clusterKeysFile, in the data folder, stores the keyring after a key rotation. If it exists, it overrides
// cluster.key.
const clusterKeysFile = "cluster.keys"

// roles returns the configured roles as a bit set.
func (c ClusterConfig) roles() (all cluster.Roles) {
	for _, role := range c.Roles {
		all |= map[string]cluster.Roles{"core": cluster.Core, "worker": cluster.Worker, "edge": cluster.Edge}[role]
	}
	return all
}

// openCluster joins the cluster's gossip, if clustering is enabled.
func (n *Node) openCluster(ctx context.Context) (err error) {
	c := n.cfg.Cluster
	if !c.Enabled() {
		n.members = cluster.NewSolo(n.cfg.Node.Name)
		return nil
	}
	if n.ring, err = openKeyring(n.cfg); err != nil {
		return err
	}
	n.gossip, err = cluster.StartGossip(ctx, cluster.GossipConfig{
		Name: n.cfg.Node.Name, Bind: c.Bind, Advertise: c.Advertise, Join: c.Join, Roles: c.roles(),
		ProbeInterval: c.ProbeInterval, Version: ReadVersion().Version, Level: uint8(upgrade.Current), Keyring: n.ring, Logger: n.part("gossip"),
		Empty: c.roles().Has(cluster.Core) && journal.EmptyDir(filepath.Join(n.cfg.Data, LogFolder)),
	})
	if err != nil {
		return err
	}
	n.members = n.gossip
	n.onClose(n.gossip.Leave)
	n.openPeers()
	return nil
}

// openPeers sets up requests between nodes.
func (n *Node) openPeers() {
	n.peers = peers.New(peers.Config{
		Node: n.cfg.Node.Name, Errors: actors.PeerErrors,
		MaxAsked: 4096, MaxHandled: 4096, // each delivery in progress can have a request at its wedding
		Resolve: func(name string) (string, bool) {
			m, ok := n.members.View().Member(name)
			return m.Endpoints.Peers, ok
		},
		Metrics: n.Metrics, Logger: n.part("peers"),
	})
	n.onClose(func(ctx context.Context) { n.warn("peers", n.peers.Close(ctx)) })
	n.rotation = &cluster.Rotation{Node: n.cfg.Node.Name, Ring: n.ring, Members: n.gossip, Ask: n.peers.Ask, Reseal: n.reseal}
	n.peers.Handle(cluster.KeysKind, n.rotation.Serve)
}

// reseal re-encrypts the shared keys with the primary cluster key, if necessary.
func (n *Node) reseal(ctx context.Context) error {
	bucket, err := n.Journal.KV(ctx, sharedBucket)
	if err == nil {
		_, err = keyStore{bucket, n.ring}.read(ctx)
	}
	return err
}

// otherNodes gives the WebSocket server and the configuration stores access to the other nodes.
type otherNodes struct {
	*peers.Peers
	journal *journal.Journal
	members cluster.Membership
	self    string
}

func (n *Node) others() otherNodes { return otherNodes{n.peers, n.Journal, n.members, n.cfg.Node.Name} }

// readers returns the other nodes, which read the same configuration, keys and sessions. It returns nil on a
// single node.
func (n *Node) readers() bus.Nodes {
	if n.peers == nil {
		return nil
	}
	return n.others()
}

// Others implements ws.Nodes and bus.Nodes. It lists every other node that accepts peer requests, because
// such a node may also have clients.
func (o otherNodes) Others() []string {
	var names []string
	for _, m := range o.members.View().Members() {
		if m.Name != o.self && m.Endpoints.Peers != "" {
			names = append(names, m.Name)
		}
	}
	return names
}

// Join implements ws.Nodes.
func (o otherNodes) Join(ctx context.Context, topic string, heard func([]byte), present func() [][]byte) (*bus.Topic, error) {
	return o.journal.Bus.Join(ctx, topic, heard, present)
}

// openKeyring loads the saved keyring, or creates one from cluster.key if none was saved.
func openKeyring(cfg Config) (*cluster.Keyring, error) {
	path := filepath.Join(cfg.Data, clusterKeysFile)
	text, err := os.ReadFile(path) // #nosec G304 -- the operator chooses the folder
	if errors.Is(err, os.ErrNotExist) {
		text, err = []byte(cfg.Cluster.Key.Reveal()), nil
	}
	if err != nil {
		return nil, err
	}
	keep := func(text string) error {
		if err := os.MkdirAll(cfg.Data, 0o750); err != nil {
			return err
		}
		return file.Replace(path, []byte(text))
	}
	keys, invalid := cluster.ParseKeys(string(text))
	ring, err := cluster.NewKeyring(keep, keys...)
	if err = cmp.Or(invalid, err); err != nil {
		return nil, fmt.Errorf("%s: %w; copy the file from another node, or delete it to use cluster.key", path, err)
	}
	return ring, nil
}

// logCluster returns the settings with which this node joins the replicated log.
func logCluster(cfg Config, ring *cluster.Keyring) *journal.Cluster {
	c := cfg.Cluster
	at := func(addr string, ports int) string {
		next, _ := portAfter(addr, ports) // was validated
		return next
	}
	log := &journal.Cluster{TLS: ring.TLS(cfg.Node.Name), Await: cfg.Log.AwaitRestore}
	for _, seed := range c.Join {
		log.Servers = append(log.Servers, at(seed, 2))
	}
	if !c.roles().Has(cluster.Core) {
		return log
	}
	for _, seed := range c.Join {
		log.Peers = append(log.Peers, at(seed, 1))
	}
	log.Routes, log.Clients = at(c.Bind, 1), at(c.Bind, 2)
	return log
}

// join announces the node's endpoints and marks it as up. The node must already be serving.
func (n *Node) join(context.Context) error {
	if n.gossip == nil {
		return nil
	}
	host, _, _ := net.SplitHostPort(n.gossip.Addr()) // both are the addresses of listeners
	_, port, _ := net.SplitHostPort(n.addr.String())
	e := cluster.Endpoints{HTTP: net.JoinHostPort(host, port), Peers: n.peers.Addr()}
	if n.cfg.Cluster.roles().Has(cluster.Core) {
		e.Log, _ = portAfter(n.gossip.Addr(), 1)
		e.LogClients, _ = portAfter(n.gossip.Addr(), 2)
	}
	if err := errors.Join(n.gossip.SetEndpoints(e), n.gossip.SetShards(n.Journal.Shards())); err != nil {
		return err
	}
	n.gossip.SetState(cluster.Up)
	return nil
}

// drain asks the other nodes to take over this node's shards.
func (n *Node) drain() {
	if n.gossip != nil {
		n.gossip.SetState(cluster.Draining)
	}
}

// handOver drains the node and waits until it owns no shards.
func (n *Node) handOver(ctx context.Context) error {
	n.drain()
	for owned, _ := n.System.Ready(); owned > 0; owned, _ = n.System.Ready() {
		if !backoff.Sleep(ctx, 50*time.Millisecond) {
			return ctx.Err()
		}
	}
	return nil
}
