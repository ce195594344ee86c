package cores

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsserver"
	"github.com/wedsync/wedsync/cluster/journal/nodehealth"
)

// NATS starts an election 4 to 9 s after the leader's last message. A core node starts it as soon as a majority has no
// leader, or no route to it. Shorter timers and gossip's failure detector would both depose a leader that is only busy.
//
// A leader that crashes can be back before that election. A route therefore counts only once the leader has used it.

const (
	electionPoll = 100 * time.Millisecond
	// voteWait is how long a candidate waits for votes before it stands again.
	voteWait = time.Second
)

// statesSubject, followed by a peer ID, is the subject on which that core node reports its states as JSON.
const statesSubject = "cores.standings."

// elections starts the elections that this node should win. One goroutine uses it.
type elections struct {
	*Admin
	self      string             // this node's peer ID
	peers     []string           // the IDs of the nodes to which it has routes
	vacancies map[string]vacancy // the groups without a leader, by name
	leaders   map[string]string  // the last memberState.Leader of each group
	moved     bool               // a group has a new leader, which has not been announced
}

// vacancy is the state of a member without a leader.
type vacancy struct {
	memberState
	due time.Time // when this node may start an election, if the state is still the same
}

// watchElections starts elections until ctx is done.
func (a *Admin) watchElections(ctx context.Context) {
	e := &elections{Admin: a, self: peerID(a.Node), peers: a.routes().peers()}
	for backoff.Sleep(ctx, electionPoll) {
		groups, err := natsserver.RaftGroups(a.Server)
		if err == nil {
			err = e.fill(ctx, e.findVacancies(groups))
		}
		if err != nil {
			a.Logger.Warn().Err(err).Msg("cannot start elections early with this version of NATS; losing the log's leader will delay events by 4 to 9 s")
			return
		}
	}
}

// findVacancies returns the groups that have been without a leader for long enough. A handover of leadership is shorter.
func (e *elections) findVacancies(groups map[string]server.RaftNode) (due []server.RaftNode) {
	now, routes := time.Now(), e.routes()
	vacancies, leaders := map[string]vacancy{}, map[string]string{}
	for name, member := range groups {
		s := memberStateOf(member, routes)
		leaders[name] = s.Leader
		if s.Leader != "" {
			last, known := e.leaders[name]
			e.moved = e.moved || known && last != s.Leader
			continue
		}
		v, known := e.vacancies[name]
		switch {
		case known && v.memberState == s:
		case s.Candidate:
			v = vacancy{s, now.Add(voteWait)}
		default:
			v = vacancy{s, now}
		}
		vacancies[name] = v
		if now.After(v.due) {
			due = append(due, member)
		}
	}
	peers := routes.peers()
	rerouted := !slices.Equal(peers, e.peers)
	e.peers, e.vacancies, e.leaders = peers, vacancies, leaders
	e.announce(rerouted)
	return due
}

// announce notifies this node's clients of changes. It waits for the last of a series of elections, because the clients
// then replace all their consumers.
func (e *elections) announce(rerouted bool) {
	publish := func(subject string) {
		_ = e.Client.Query.Publish(subject, []byte(e.Node)) // fails only when the log is closed
	}
	switch {
	case e.moved && (rerouted || len(e.vacancies) == 0):
		e.moved = false
		publish(nodehealth.LeadersSubject)
	case rerouted:
		publish(nodehealth.RoutesSubject)
	}
}

// fill asks the other nodes about some groups, and starts the elections for which this node is the nominee.
func (e *elections) fill(ctx context.Context, vacant []server.RaftNode) error {
	if len(vacant) == 0 {
		return nil
	}
	responses, started := e.askPeers(ctx), 0
	routes := e.routes()
	for _, member := range vacant {
		group, own := member.Group(), memberStateOf(member, routes)
		members := map[string]memberState{e.self: own}
		for i, memberStates := range responses {
			if s, ok := memberStates[group]; ok {
				members[e.peers[i]] = s
			}
		}
		if own != e.vacancies[group].memberState || nominee(members, member.QuorumNeeded()) != e.self {
			continue
		}
		if err := natsserver.ExpireElectionTimer(member); err != nil {
			return err
		}
		e.vacancies[group] = vacancy{own, time.Now().Add(voteWait)}
		started++
	}
	if started > 0 {
		e.Logger.Info().Int("groups", started).Msg("a majority of the core nodes has no leader; starting an election")
	}
	return nil
}

// askPeers returns the states of each peer. They are nil if it does not respond.
func (e *elections) askPeers(ctx context.Context) []map[string]memberState {
	responses := make([]map[string]memberState, len(e.peers))
	var asking sync.WaitGroup
	for i, id := range e.peers {
		asking.Go(func() { _ = ask(ctx, e.Client.Query, probeTimeout, statesSubject+id, "", &responses[i]) })
	}
	asking.Wait()
	return responses
}

// memberStates returns this node's state in each Raft group, by the group's name.
func (a *Admin) memberStates() map[string]memberState {
	groups, _ := natsserver.RaftGroups(a.Server) // watchElections reports the error
	routes := a.routes()
	all := map[string]memberState{}
	for name, member := range groups {
		all[name] = memberStateOf(member, routes)
	}
	return all
}

func memberStateOf(member server.RaftNode, routes routeStarts) memberState {
	s := memberState{Term: member.Term(), Candidate: member.State() == server.Candidate}
	s.Index, _, _ = member.Progress()
	if leader := member.GroupLeader(); leader == member.ID() || routes.heardFrom(member, leader) {
		s.Leader = leader
	}
	return s
}

// routeStarts holds the start of this node's oldest route to each other node, by peer ID.
type routeStarts map[string]time.Time

func (a *Admin) routes() routeStarts {
	list, err := a.Server.Routez(&server.RoutezOptions{})
	if err != nil {
		return nil
	}
	starts := routeStarts{}
	for _, r := range list.Routes {
		id := peerID(r.RemoteName)
		if start, ok := starts[id]; !ok || r.Start.Before(start) {
			starts[id] = r.Start
		}
	}
	return starts
}

func (r routeStarts) peers() []string { return slices.Sorted(maps.Keys(r)) }

// heardFrom reports whether there is a route to a member's leader, and the member has heard from the leader since the
// route began. The route alone counts if the member does not list the leader among its peers yet.
func (r routeStarts) heardFrom(member server.RaftNode, leader string) bool {
	start, routed := r[leader]
	silent := func(p *server.Peer) bool { return p.ID == leader && p.Last.Before(start) }
	return routed && !slices.ContainsFunc(member.Peers(), silent)
}
