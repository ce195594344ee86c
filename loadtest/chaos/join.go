package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
)

// joinAndLeave adds another core node, lets it own shards for a while, and removes it permanently.
func joinAndLeave(ctx context.Context, s *stage, rng *rand.Rand) []int {
	name := s.hostGuest(ctx, rng)
	// The node counts toward the log's quorum until it is removed, and can be removed only once it is missing.
	gone := func(m member) bool { return m.Name == name && m.State == "missing" }
	s.until(ctx, name+" has gone", func(list []member) bool { return slices.ContainsFunc(list, gone) })
	if err := s.clients[0].Call(ctx, http.MethodDelete, "/api/cluster/members/"+name, nil, nil); err != nil {
		must.Failf("removing %s: %w", name, err)
	}
	return nil
}

// hostGuest starts an extra node, lets it own shards for a while, stops it, and returns its name. Each such node
// gets a new name, as a new machine would.
func (s *stage) hostGuest(ctx context.Context, rng *rand.Rand) string {
	s.guests++
	name := nodeName(s.size() - 1 + s.guests)
	guest := s.launch(s.size(), name, s.binary)
	defer guest.Kill()
	awaitReady(ctx, guest, name)
	working := func(m member) bool { return m.Name == name && len(m.Shards) > 0 }
	s.until(ctx, name+" has shards", func(list []member) bool { return slices.ContainsFunc(list, working) })
	sleep(ctx, time.Duration(4+rng.IntN(5))*time.Second)
	stopNode(ctx, guest, name)
	return name
}

// until polls the first node until its member list satisfies wanted.
func (s *stage) until(ctx context.Context, what string, wanted func([]member) bool) {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	for list, err := s.members(ctx, 0); err != nil || !wanted(list); list, err = s.members(ctx, 0) {
		if late := nodeproc.Sleep(ctx, 100*time.Millisecond); late != nil {
			must.Do(errors.Join(fmt.Errorf("waiting until %s: %w; the members are %+v", what, late, list), err))
		}
	}
}
