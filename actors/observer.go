package actors

// observer tracks the actors of this node.
type observer struct{}

// serveObserver registers the handler that lists this node's actors for other nodes.
func (s *System) serveObserver(Peers) { _ = s.observer }
