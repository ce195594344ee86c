package natsserver

import (
	"maps"
	"reflect"
	"sync"
	"time"

	"github.com/nats-io/nats-server/v2/server"
)

// RaftGroups returns this server's members of all Raft groups, including the meta group, by the group's name. If a
// later release of nats-server moves the fields, it returns an error.
func RaftGroups(srv *server.Server) (groups map[string]server.RaftNode, err error) {
	defer recoverAs(&err, "listing the Raft groups")
	v := reflect.ValueOf(srv).Elem()
	mu := fieldOf[sync.RWMutex](v, "rnMu")
	mu.RLock()
	defer mu.RUnlock()
	return maps.Clone(*fieldOf[map[string]server.RaftNode](v, "raftNodes")), nil
}

// ExpireElectionTimer makes a group's member act as if its election timeout had passed. The rules for standing and for
// voting stay the same. If a later release of nats-server moves the fields, it returns an error.
//
// RaftNode.Campaign would wait for up to 0.8 s first. RaftNode.CampaignImmediately must never be used, because it
// counts the votes of empty replicas.
func ExpireElectionTimer(member server.RaftNode) (err error) {
	defer recoverAs(&err, "starting an election")
	v := reflect.ValueOf(member).Elem()
	mu := fieldOf[sync.RWMutex](v, "RWMutex")
	mu.Lock()
	defer mu.Unlock()
	if timer := *fieldOf[*time.Timer](v, "elect"); timer != nil && member.State() != server.Leader {
		timer.Reset(0)
	}
	return nil
}
