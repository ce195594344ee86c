package nodes

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/monitoring/incidents"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/nodehealth"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

// drainWait is how long a request waits for a handover. It leaves time to respond before the request times out.
const drainWait = op.MaxWork - 5*time.Second

// stateFailed is the state of a member that is unfit. Such a member owns no shards.
const stateFailed = "failed"

// stateMissing is the state of a node that belongs to the log's cluster but is not a gossip member or not
// connected.
const stateMissing = "missing"

// A node's role in the log.
const (
	logNone    = "none" // stores no part of the log
	logAlone   = "alone"
	logLeader  = "leader"
	logReplica = "replica"
	logBehind  = "behind"  // a replica that has not caught up
	logPartial = "partial" // stores some streams, but not the event log
	logOffline = "offline"
	logUnknown = "unknown" // the log did not respond
)

// Member is the API representation of a node.
type Member struct {
	Name      string           `json:"name"`
	Roles     []string         `json:"roles" nullable:"false" doc:"core: stores the log, and owns shards while no worker is up. worker: owns shards. edge: serves clients."`
	State     string           `json:"state" doc:"joining, up, draining, failed or missing. failed: the node is unfit and has stepped aside, for example because its disk has stalled; troubles has the reason. missing: the node belongs to the log's cluster but does not respond."`
	Shards    []int            `json:"shards" nullable:"false" doc:"The shards assigned to the node."`
	Log       string           `json:"log" doc:"The node's role in the log: leader, replica, behind, partial, offline, alone, none, or unknown if the log did not respond. partial: the node stores some of the log's streams, but not the events."`
	Lag       uint64           `json:"lag" doc:"The number of entries that the node has not replicated yet, in the event log or in a stream in which it is far behind."`
	Version   string           `json:"version,omitempty"`
	StartedAt time.Time        `json:"startedAt,omitzero"`
	Troubles  []string         `json:"troubles,omitempty" doc:"Unhealthy components and the reasons, as reported by the node's /readyz. For a node that does not respond, only the reason why it is unfit."`
	Addresses *memberAddresses `json:"addresses,omitempty" doc:"The node's addresses, each as host:port."`
}

type memberAddresses struct {
	Gossip     string `json:"gossip"`
	Log        string `json:"log,omitempty" doc:"Used by nodes that store the log."`
	LogClients string `json:"logClients,omitempty" doc:"Used by nodes that do not store the log."`
	Peers      string `json:"peers,omitempty" doc:"Used for requests from nodes that run the first release."`
	HTTP       string `json:"http,omitempty"`
}

func (svc *Service) listMembers(ctx context.Context, _ *op.None) (*op.Page[Member], error) {
	view := svc.cfg.Members.View()
	ctx, cancel := context.WithTimeout(ctx, op.LogWait)
	defer cancel()
	asked := make(chan map[string]map[string]string, 1)
	go func() { asked <- svc.cfg.Troubles(ctx) }()
	peers, err := svc.cfg.Log.CoreNodes(ctx)
	log := logNone
	switch {
	case err != nil:
		log = logUnknown
	case peers == nil:
		log = logAlone
	}
	byName := map[string]*Member{}
	for _, m := range view.Members() {
		byName[m.Name] = memberOf(m)
		if m.Roles.Has(cluster.Core) {
			byName[m.Name].Log = log
			if err == nil && waitsForLog(m, peers) {
				byName[m.Name].State = cluster.Joining.String()
			}
		}
	}
	if self := byName[svc.cfg.Node]; self != nil {
		self.Version = svc.cfg.Version // a standalone node has no gossip to report its version
	}
	for name, troubles := range <-asked {
		if m := byName[name]; m != nil {
			for _, component := range slices.Sorted(maps.Keys(troubles)) {
				if component != incidents.FitnessComponent { // gossip has the details
					m.Troubles = append(m.Troubles, component+": "+troubles[component])
				}
			}
		}
	}
	for shard := range svc.cfg.Log.Shards() {
		if m := byName[view.Owner(shard)]; m != nil {
			m.Shards = append(m.Shards, shard)
		}
	}
	for _, p := range peers {
		m := byName[p.Name]
		if m == nil {
			m = &Member{Name: p.Name, Roles: []string{cluster.Core.String()}, State: stateMissing, Shards: []int{}}
			byName[p.Name] = m
		}
		if !p.Online && m.State == cluster.Up.String() { // gossip has not noticed the failure yet
			m.State = stateMissing
		}
		if err == nil || !p.Online {
			m.Log, m.Lag = logOf(p), p.Lag
		}
	}
	return op.Listed(lists.Map(slices.Sorted(maps.Keys(byName)), func(name string) Member { return *byName[name] }), ""), nil
}

// waitsForLog reports whether a core node is up but does not belong to the log's cluster yet, as after its removal.
func waitsForLog(m cluster.Member, peers []nodehealth.CoreNode) bool {
	if m.State != cluster.Up || m.Failed || peers == nil {
		return false
	}
	return !slices.ContainsFunc(peers, func(p nodehealth.CoreNode) bool { return p.Name == m.Name })
}

func memberOf(m cluster.Member) *Member {
	out := &Member{
		Name: m.Name, Roles: []string{}, State: m.State.String(), Shards: []int{}, Log: logNone, Version: m.Version,
		StartedAt: time.UnixMilli(int64(m.Incarnation)).UTC(), // #nosec G115 -- Incarnation is a Unix time in milliseconds
	}
	if m.Failed {
		out.State = stateFailed
	}
	if m.Reason != "" {
		out.Troubles = []string{incidents.FitnessComponent + ": " + m.Reason}
	}
	if roles := m.Roles.String(); roles != "" {
		out.Roles = strings.Split(roles, ",")
	}
	if m.Addr != "" { // a standalone node has no address
		out.Addresses = &memberAddresses{m.Addr, m.Endpoints.Log, m.Endpoints.LogClients, m.Endpoints.Peers, m.Endpoints.HTTP}
	}
	return out
}

func logOf(p nodehealth.CoreNode) string {
	switch {
	case p.Leader:
		return logLeader
	case !p.Online:
		return logOffline
	case p.Partial:
		return logPartial
	case !p.Copy:
		return logNone
	case !p.Current:
		return logBehind
	}
	return logReplica
}

// MemberRef names a node.
type MemberRef struct {
	Name string `path:"name" doc:"The node."`
}

func (svc *Service) removeMember(ctx context.Context, in *MemberRef) (err error) {
	defer svc.cfg.Audit.Finish(ctx, "member.remove", op.Truncate(in.Name, 100), "", &err)
	if m, alive := svc.cfg.Members.View().Member(in.Name); alive {
		return problem.New(problem.MemberAlive, "node %s is %s at %s; stop it first", m.Name, m.State, cmp.Or(m.Addr, "this address"))
	}
	err = svc.cfg.Log.RemovePeer(ctx, in.Name)
	if errors.Is(err, journal.ErrExternal) {
		return problem.New(problem.MemberUnknown, "the log is on external NATS servers, so a node that has stopped needs no removal; remove a NATS server with the NATS tools").Because(err)
	}
	if errors.Is(err, journal.ErrNotFound) {
		return problem.New(problem.MemberUnknown, "the log has no node %.100q; see the list of cluster members", in.Name).Because(err)
	}
	return err
}

func (svc *Service) drain(ctx context.Context, _ *op.None) (err error) {
	defer svc.cfg.Audit.Finish(ctx, "member.drain", svc.cfg.Node, "", &err)
	others := slices.DeleteFunc(svc.cfg.Members.View().Members(), func(m cluster.Member) bool { return m.Name == svc.cfg.Node })
	if cluster.NewView(others...).Owner(0) == "" {
		return problem.New(problem.NoSuccessor, "no other worker or core node is up to take over the shards of %s; start one first", svc.cfg.Node)
	}
	wait, cancel := context.WithTimeout(ctx, drainWait)
	defer cancel()
	if err = svc.cfg.Drain(wait); wait.Err() != nil && ctx.Err() == nil {
		return problem.New(problem.EngineUnavailable, "the shards of %s are still being handed over; repeat the request to keep waiting", svc.cfg.Node).After(time.Second).Because(err)
	}
	return err
}
