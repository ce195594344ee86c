package ws

import (
	"net/netip"
	"slices"
	"time"

	"github.com/wedsync/wedsync/edge/problem"
)

// tryAgain is the Retry-After for a rejected client.
const tryAgain = 2 * time.Second

// slots counts connections in total, per address and per user. It is guarded by Server.mu.
type slots struct {
	taken  int
	byAddr map[netip.Addr]int
	byUser map[string][]*client // oldest first
}

// reserve takes a connection slot and adds to Server.readers. It fails if the server is full or stopping, or if
// the address has reached its limit.
func (s *Server) reserve(from netip.Addr) *problem.Problem {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch most := s.cfg.MaxPerAddress; {
	case s.stopping:
		return problem.New(problem.ShuttingDown, "connect to another node, or retry in a moment").After(tryAgain)
	case s.slots.taken >= s.cfg.MaxConnections:
		return problem.New(problem.TooManyClients,
			"this node has reached its limit of %d clients; retry in a moment", s.cfg.MaxConnections).After(tryAgain)
	case most > 0 && s.slots.byAddr[from] >= most:
		return problem.New(problem.TooManyOfAddress, "%s has reached its limit of %d connections", from, most).After(tryAgain)
	}
	s.slots.taken++
	if s.cfg.MaxPerAddress > 0 {
		s.slots.byAddr[from]++
	}
	s.readers.Add(1)
	return nil
}

// release frees a reserved slot.
func (s *Server) release(from netip.Addr) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.readers.Done()
	s.slots.taken--
	if s.cfg.MaxPerAddress > 0 {
		if s.slots.byAddr[from]--; s.slots.byAddr[from] == 0 {
			delete(s.slots.byAddr, from)
		}
	}
}

// trackUser adds a client to its user's connections. If the user is at the limit, it closes the oldest
// connection, which is the most likely to be a forgotten tab.
func (s *Server) trackUser(c *client) {
	if s.cfg.MaxPerUser == 0 || c.identity.user == "" || c.identity.all { // anonymous clients do not share a limit
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	all := s.slots.byUser[c.identity.user]
	if len(all) >= s.cfg.MaxPerUser {
		all[0].out.close(CloseUserLimit)
		all = slices.Delete(all, 0, 1)
	}
	s.slots.byUser[c.identity.user] = append(all, c)
}

// untrackUser reverses trackUser. The caller must hold mu.
func (s *Server) untrackUser(c *client) {
	user := c.user.Load()
	if user == nil {
		return
	}
	rest := slices.DeleteFunc(s.slots.byUser[*user], func(other *client) bool { return other == c })
	if s.slots.byUser[*user] = rest; len(rest) == 0 {
		delete(s.slots.byUser, *user)
	}
}
