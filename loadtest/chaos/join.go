package main

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// joinAndLeave adds another core node, lets it own shards for a while, and removes it permanently.
func joinAndLeave(s *stage) []int {
	name := s.hostGuest()
	// The node counts toward the log's quorum until it is removed, and can be removed only once it is missing.
	s.awaitMember(name, "has gone", func(m member) bool { return m.State == "missing" })
	if err := s.clients[0].Call(s.Ctx, http.MethodDelete, "/api/cluster/members/"+name, nil, nil); err != nil {
		must.Failf("removing %s: %w", name, err)
	}
	return nil
}

// hostGuest starts an extra node, lets it own shards for a while, stops it, and returns its name. Each such node
// gets a new name, as a new machine would.
func (s *stage) hostGuest() string {
	s.guests++
	name := nodeName(s.size() - 1 + s.guests)
	guest := s.launch(s.size(), name, s.binary)
	s.awaitReady(guest, name)
	s.awaitMember(name, "has shards", func(m member) bool { return len(m.Shards) > 0 })
	s.Sleep(s.seconds(4, 8))
	s.stopNode(guest, name)
	return name
}

// awaitMember polls the first node until its entry for a member satisfies wanted. A member that is not listed is the zero value.
func (s *stage) awaitMember(name, what string, wanted func(member) bool) {
	s.await(name+" "+what, 30*time.Second, func(ctx context.Context) (bool, error) {
		list, err := s.members(ctx, 0)
		all := append(slices.DeleteFunc(slices.Clone(list), func(m member) bool { return m.Name != name }), member{})
		if err == nil && !wanted(all[0]) {
			err = fmt.Errorf("the members are %+v", list)
		}
		return true, err
	})
}
