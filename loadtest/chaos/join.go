package main

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/rig"
)

// joinAndLeave adds another core node, lets it own shards for a while, and removes it permanently.
func joinAndLeave(s *stage) []int {
	name := s.hostGuest()
	// The node counts toward the log's quorum until it is removed, and can be removed only once it is missing.
	s.awaitMember(name, "has gone", func(m rig.Member) bool { return m.State == "missing" })
	if err := s.nodes[0].API.Call(s.Ctx, http.MethodDelete, "/api/cluster/members/"+name, nil, nil); err != nil {
		must.Failf("removing %s: %w", name, err)
	}
	return nil
}

// hostGuest starts an extra node, lets it own shards for a while, stops it, and returns its name. Each such node
// gets a new name, as a new machine would.
func (s *stage) hostGuest() string {
	guest := s.addNode()
	guest.Binary = s.binary
	must.Do(guest.Launch())
	s.awaitReady(guest)
	s.awaitMember(guest.Name, "has shards", func(m rig.Member) bool { return len(m.Shards) > 0 })
	s.Sleep(s.seconds(4, 8))
	s.stopNode(guest)
	return guest.Name
}

// awaitMember polls the first node until its entry for a member satisfies wanted. A member that is not listed is the zero value.
func (s *stage) awaitMember(name, what string, wanted func(rig.Member) bool) {
	ctx, cancel := context.WithTimeout(s.Ctx, 30*time.Second)
	defer cancel()
	err := s.nodes[0].AwaitMembers(ctx, func(list []rig.Member) bool {
		if i := slices.IndexFunc(list, func(m rig.Member) bool { return m.Name == name }); i >= 0 {
			return wanted(list[i])
		}
		return wanted(rig.Member{})
	})
	if err != nil {
		must.Failf("waiting until %s %s: %w", name, what, err)
	}
}
