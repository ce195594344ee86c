package ws

import (
	"context"
	"slices"

	"github.com/centrifugal/protocol"
)

// A node that crashes cannot report that its clients left. So while a feed has watchers (subscribers that asked
// for joins and leaves), it tracks the channel's clients on the other nodes and sends those leaves itself.

// learn records the channel's clients on another node. If notify is true, watchers get a join for each new
// client.
func (f *feed) learn(node string, there map[string]*protocol.ClientInfo, notify bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for id, info := range there {
		if f.remote[node][id] == nil {
			f.note(node, info, false)
			if notify {
				f.announce(info, false)
			}
		}
	}
}

// note records a join or leave on another node. The caller must hold f.mu.
func (f *feed) note(node string, info *protocol.ClientInfo, left bool) {
	switch known := f.remote[node]; {
	case left:
		delete(known, info.Client)
	case f.watchers == 0 || node == "" || len(known) >= f.hub.cfg.MaxPresent:
	case known == nil:
		if f.remote == nil {
			f.remote = map[string]map[string]*protocol.ClientInfo{}
		}
		f.remote[node] = map[string]*protocol.ClientInfo{info.Client: info}
	default:
		known[info.Client] = info
	}
}

// lose sends watchers a leave for every client on the nodes for which gone reports true.
func (f *feed) lose(gone func(node string) bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for node, clients := range f.remote {
		if !gone(node) {
			continue
		}
		for _, info := range clients {
			f.announce(info, true)
		}
		delete(f.remote, node)
	}
}

// watched returns the feeds that have watchers.
func (h *hub) watched() []*feed {
	h.mu.Lock()
	all := make([]*feed, 0, len(h.feeds))
	for _, f := range h.feeds {
		all = append(all, f)
	}
	h.mu.Unlock()
	return slices.DeleteFunc(all, func(f *feed) bool {
		f.mu.Lock()
		defer f.mu.Unlock()
		return f.watchers == 0
	})
}

// others returns the names of the other nodes.
func (h *hub) others() []string {
	if h.cfg.Nodes == nil {
		return nil
	}
	return h.cfg.Nodes.Others()
}

// checkNodes compares the current nodes with before and returns them. It sends leaves for the clients of nodes
// that have gone. It also queries new nodes, because a node that returns may have kept its clients.
func (h *hub) checkNodes(before []string) (now []string) {
	now = h.others()
	if h.cfg.Nodes != nil {
		h.lose(func(node string) bool { return !slices.Contains(now, node) })
	}
	for _, node := range now {
		if !slices.Contains(before, node) {
			h.tasks.Go(func() {
				for _, f := range h.watched() {
					f.fetchPresence(node, true)
				}
			})
		}
	}
	return now
}

// lose calls feed.lose on every feed that has watchers.
func (h *hub) lose(gone func(node string) bool) {
	for _, f := range h.watched() {
		f.lose(gone)
	}
}

// fetchAllPresence loads the channel's clients from all other nodes.
func (f *feed) fetchAllPresence() {
	for _, node := range f.hub.others() {
		f.fetchPresence(node, false)
	}
}

// fetchPresence loads the channel's clients from one node. If the node does not respond, the feed learns only of
// later joins.
func (f *feed) fetchPresence(node string, notify bool) {
	ctx, cancel := context.WithTimeout(f.hub.ctx, presenceTimeout)
	defer cancel()
	var there map[string]*protocol.ClientInfo
	a, err := f.hub.ask(ctx, node, presenceRequest{f.name, true})
	if err == nil {
		there, err = a.clients()
	}
	if err != nil {
		f.hub.log.Debug().Err(err).Str("channel", f.name).Str("at", node).Msg("cannot get the channel's presence from another node")
		return
	}
	f.learn(node, there, notify)
}
