package cores

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/stream"
)

// NATS servers identify each other by id, and forget an absent server's name when they restart. The name can be
// recovered: the id is a hash of it (getHash in nats-server's events.go), and the lease bucket contains the name
// of every node that ever had a lease.

// unnamed precedes the id in the placeholder that a server reports for an unknown name.
const unnamed = "(peerID: "

// peerID returns the id of a core node, given its name or its placeholder.
func peerID(name string) string {
	if _, id, ok := strings.Cut(name, unnamed); ok {
		return strings.TrimSuffix(id, ")")
	}
	const digits = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
	hash := sha256.Sum256([]byte(name))
	id := hash[:8]
	for i, b := range id {
		id[i] = digits[int(b)%len(digits)]
	}
	return string(id)
}

// restoreNames replaces placeholders with the nodes' names.
func (a *Admin) restoreNames(ctx context.Context, nodes []Node) error {
	var names map[string]string // by id
	for i := range nodes {
		if !strings.Contains(nodes[i].Name, unnamed) {
			continue
		}
		if names == nil {
			s, err := a.JS.Stream(ctx, a.LeaseStream)
			if err != nil {
				return err
			}
			info, err := s.Info(ctx, jetstream.WithSubjectFilter(a.SessionPrefix+"*"))
			if err != nil {
				return err
			}
			names = map[string]string{}
			for subject := range info.State.Subjects {
				name := strings.TrimPrefix(subject, a.SessionPrefix)
				names[peerID(name)] = name
			}
		}
		if name := names[peerID(nodes[i].Name)]; name != "" {
			nodes[i].Name = name
		}
	}
	return nil
}

// Remove permanently removes a core node from the cluster.
func (a *Admin) Remove(ctx context.Context, name string) error {
	doing := "removing " + name + " from the log"
	ctx, cancel := context.WithTimeout(ctx, jsclient.Timeout)
	defer cancel()
	if a.Server == nil {
		return a.Fail(doing, a.requestRemoval(ctx, name))
	}
	nc, err := a.DialSystem()
	if err != nil {
		return a.Fail(doing, err)
	}
	defer nc.Close()
	body, err := json.Marshal(server.JSApiMetaServerRemoveRequest{Server: name, Peer: peerID(name)})
	if err != nil {
		return err
	}
	m, err := nc.RequestWithContext(ctx, server.JSApiRemoveServer, body)
	if err != nil {
		return a.Fail(doing, err)
	}
	var answer server.JSApiMetaServerRemoveResponse
	if err := json.Unmarshal(m.Data, &answer); err != nil {
		return err
	}
	switch {
	case answer.Error == nil && answer.Success:
		return nil
	case answer.Error != nil && answer.Error.ErrCode == uint16(server.JSClusterServerNotMemberErr):
		return fmt.Errorf("%s: %w", doing, stream.ErrNotFound)
	case answer.Error != nil:
		return fmt.Errorf("%s: %s", doing, answer.Error.Description)
	}
	return errors.New(doing + ": the server refused without giving a reason")
}

// removeSubject is the subject on which an edge node, which lacks the permission itself, asks a core node to
// remove another core node.
const removeSubject = "cores.remove"

// removal is the response on removeSubject.
type removal struct {
	Unknown bool   `json:"unknown,omitempty"` // there is no such node
	Error   string `json:"error,omitempty"`   // "" on success
}

// removeFor removes a core node for an edge node.
func (a *Admin) removeFor(name []byte) any {
	if err := a.Remove(context.Background(), string(name)); err != nil {
		return removal{errors.Is(err, stream.ErrNotFound), err.Error()}
	}
	return removal{}
}

// requestRemoval asks a core node to remove another one.
func (a *Admin) requestRemoval(ctx context.Context, name string) error {
	m, err := a.Client.Query.RequestWithContext(ctx, removeSubject, []byte(name))
	if errors.Is(err, nats.ErrNoResponders) {
		return fmt.Errorf("%w: no core node handles forwarded removals; send the request directly to a core node", stream.ErrUnavailable)
	}
	if err != nil {
		return err
	}
	var result removal
	switch err := json.Unmarshal(m.Data, &result); {
	case err != nil:
		return fmt.Errorf("decoding the core node's response: %w", err)
	case result.Unknown:
		return stream.ErrNotFound
	case result.Error != "":
		return errors.New(result.Error)
	}
	return nil
}
