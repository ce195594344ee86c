package ws

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"sync"
	"sync/atomic"

	"github.com/centrifugal/protocol"
	"github.com/cespare/xxhash/v2"
	"golang.org/x/sync/errgroup"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/bus"
	"github.com/wedsync/wedsync/cluster/peers"
)

// kindPresence is the kind of request that asks another node for a channel's clients.
const kindPresence = "ws.presence"

// Nodes gives access to the other nodes of the cluster that serve clients.
type Nodes interface {
	// Others returns the names of the other nodes.
	Others() []string
	// Ask sends a request to a node and returns its response. ctx must have a deadline.
	Ask(ctx context.Context, node, kind string, body []byte) ([]byte, error)
	// Handle registers h for requests of the given kind from other nodes.
	Handle(kind string, h peers.Handler)
	// Join subscribes to the other nodes' broadcasts on a topic.
	Join(ctx context.Context, topic string, heard func([]byte), present func() [][]byte) (*bus.Topic, error)
}

var errTooManyPresent = errors.New("the channel has too many clients to list")

type presenceRequest struct {
	Channel string `json:"channel"`
	List    bool   `json:"list"`
}

// presenceResponse describes a channel's clients on one node.
type presenceResponse struct {
	Clients int    `json:"clients"`
	Users   []byte `json:"users"`          // an 8-byte hash of each user
	List    []byte `json:"list,omitempty"` // a PresenceResult, if the list was requested
}

// clients decodes the list, keyed by client ID.
func (a presenceResponse) clients() (map[string]*protocol.ClientInfo, error) {
	var listed protocol.PresenceResult
	err := listed.UnmarshalCF(a.List)
	return listed.Presence, err
}

// presence returns a channel's clients on all nodes.
func (c *client) presence(ctx context.Context, req *protocol.PresenceRequest) (*protocol.PresenceResult, *protocol.Error) {
	if refused := c.watchable(req.Channel); refused != nil {
		return nil, refused
	}
	all, _, err := c.server.hub.list(ctx, req.Channel)
	if err != nil {
		return nil, c.unknownPresence(req.Channel, err)
	}
	return &protocol.PresenceResult{Presence: all}, nil
}

// presenceStats returns a channel's client and user counts across all nodes.
func (c *client) presenceStats(ctx context.Context, req *protocol.PresenceStatsRequest) (*protocol.PresenceStatsResult, *protocol.Error) {
	if refused := c.watchable(req.Channel); refused != nil {
		return nil, refused
	}
	clients, users, _, err := c.server.hub.stats(ctx, req.Channel)
	if err != nil {
		return nil, c.unknownPresence(req.Channel, err)
	}
	return &protocol.PresenceStatsResult{NumClients: uint32(clients), NumUsers: uint32(users)}, nil
}

// watchable returns an error if the client may not read the channel's presence.
func (c *client) watchable(name string) *protocol.Error {
	p, err := event.ParsePattern(name)
	kind, _ := c.server.hub.stateOf(name)
	switch {
	case err != nil:
		return replyError(ErrUnknownChannel, err.Error())
	case !p.IsChannel():
		return replyError(ErrNotAvailable, "a pattern has no presence; request the presence of a channel")
	case kind != nil, c.server.hub.isList(name):
		return replyError(ErrNotAvailable, "a live channel has no presence; request the presence of the couple's channel")
	case !c.identity.mayWatch(p):
		return replyError(ErrPermissionDenied, c.identity.denial("presence", c.identity.presence, p))
	}
	return nil
}

func (c *client) unknownPresence(channel string, err error) *protocol.Error {
	if errors.Is(err, errTooManyPresent) || errors.Is(err, peers.ErrTooLarge) {
		return replyError(ErrLimitExceeded, errTooManyPresent.Error()+"; request presence stats instead")
	}
	c.log().Warn().Err(err).Str("channel", channel).Msg("presence request failed")
	return replyError(ErrInternal, "another node sent an invalid response; try again")
}

// list returns the clients of a channel on all nodes, or errTooManyPresent. If partial is true, the clients of a node
// that did not respond may be missing.
func (h *hub) list(ctx context.Context, channel string) (all map[string]*protocol.ClientInfo, partial bool, err error) {
	all = make(map[string]*protocol.ClientInfo)
	partial, err = h.queryNodes(ctx, presenceRequest{channel, true}, func(a presenceResponse) error {
		clients, err := a.clients()
		if err != nil {
			return err
		}
		maps.Copy(all, clients)
		if len(all) > h.cfg.MaxPresent {
			return errTooManyPresent
		}
		return nil
	})
	return all, partial, err
}

// stats returns the number of clients and of distinct users on a channel, across all nodes.
func (h *hub) stats(ctx context.Context, channel string) (number, ofUsers int, partial bool, err error) {
	clients, users := 0, make(map[uint64]struct{})
	partial, err = h.queryNodes(ctx, presenceRequest{Channel: channel}, func(a presenceResponse) error {
		clients += a.Clients
		for rest := a.Users; len(rest) >= 8; rest = rest[8:] {
			users[binary.LittleEndian.Uint64(rest)] = struct{}{}
		}
		return nil
	})
	return clients, len(users), partial, err
}

// queryNodes calls take with each node's response, one at a time. The local node comes last, so clients that leave
// it while the others respond are not included.
func (h *hub) queryNodes(ctx context.Context, req presenceRequest, take func(presenceResponse) error) (partial bool, err error) {
	partial, err = h.queryOthers(ctx, req, func(_ string, a presenceResponse) error { return take(a) })
	if err != nil {
		return false, err
	}
	if partial {
		h.metrics.partial.Inc()
	}
	own, err := h.present(req)
	if err != nil {
		return false, err
	}
	return partial, take(own)
}

// queryOthers calls take with the response of each other node that has clients on the channel, one at a time. It
// waits at most Config.NodeTimeout, and reports whether a response is missing.
func (h *hub) queryOthers(ctx context.Context, req presenceRequest, take func(node string, a presenceResponse) error) (partial bool, err error) {
	if h.cfg.Nodes == nil {
		return false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, h.cfg.NodeTimeout)
	defer cancel()
	var mu sync.Mutex
	var missing atomic.Bool
	miss := func(err error) {
		missing.Store(true)
		h.log.Debug().Err(err).Str("channel", req.Channel).Msg("cannot get the channel's presence from another node")
	}
	var g errgroup.Group
	err = h.arrivals.locate(ctx, req.Channel, func(node string) {
		g.Go(func() error {
			a, err := h.ask(ctx, node, req)
			switch {
			case errors.Is(err, peers.ErrTooLarge):
				return err
			case err != nil:
				miss(err)
				return nil
			}
			mu.Lock()
			defer mu.Unlock()
			return take(node, a)
		})
	})
	if err != nil {
		miss(err)
	}
	err = g.Wait()
	return missing.Load(), err
}

// ask sends a presence request to another node.
func (h *hub) ask(ctx context.Context, node string, req presenceRequest) (a presenceResponse, err error) {
	body, _ := json.Marshal(req) // text cannot fail
	answer, err := h.cfg.Nodes.Ask(ctx, node, kindPresence, body)
	if err != nil {
		return a, err
	}
	if err := json.Unmarshal(answer, &a); err != nil {
		return a, fmt.Errorf("node %s: %w", node, err)
	}
	return a, nil
}

// serve handles presence requests from other nodes.
func (h *hub) serve(_ context.Context, _ string, body []byte) ([]byte, error) {
	var req presenceRequest
	if err := json.Unmarshal(body, &req); err != nil {
		return nil, err
	}
	a, err := h.present(req)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", peers.ErrTooLarge, err)
	}
	return json.Marshal(a)
}

// present returns a channel's clients on this node.
func (h *hub) present(req presenceRequest) (presenceResponse, error) {
	h.mu.Lock()
	f := h.feeds[req.Channel]
	h.mu.Unlock()
	if f == nil {
		return presenceResponse{}, nil
	}
	infos := f.present()
	a := presenceResponse{Clients: len(infos)}
	if req.List && len(infos) > h.cfg.MaxPresent {
		return a, errTooManyPresent
	}
	users := make(map[string]struct{}, len(infos))
	list := protocol.PresenceResult{Presence: make(map[string]*protocol.ClientInfo)}
	for _, info := range infos {
		if _, known := users[info.User]; !known {
			users[info.User] = struct{}{}
			a.Users = binary.LittleEndian.AppendUint64(a.Users, xxhash.Sum64String(info.User))
		}
		if req.List {
			list.Presence[info.Client] = info
		}
	}
	if !req.List {
		return a, nil
	}
	var err error
	a.List, err = list.MarshalCF()
	return a, err
}

// present returns the subscribers that have gone live.
func (f *feed) present() []*protocol.ClientInfo {
	f.mu.Lock()
	defer f.mu.Unlock()
	infos := make([]*protocol.ClientInfo, 0, len(f.subs))
	for _, s := range f.subs {
		if s.present {
			infos = append(infos, s.info)
		}
	}
	return infos
}
