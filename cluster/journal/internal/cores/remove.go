package cores

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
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
	if !slices.ContainsFunc(nodes, func(n Node) bool { return strings.Contains(n.Name, unnamed) }) {
		return nil
	}
	s, err := a.JS.Stream(ctx, a.LeaseStream)
	if err != nil {
		return err
	}
	info, err := s.Info(ctx, jetstream.WithSubjectFilter(a.SessionPrefix+"*"))
	if err != nil {
		return err
	}
	for subject := range info.State.Subjects {
		name := strings.TrimPrefix(subject, a.SessionPrefix)
		if i := slices.IndexFunc(nodes, func(n Node) bool { return peerID(n.Name) == peerID(name) }); i >= 0 {
			nodes[i].Name = name
		}
	}
	return nil
}

// Remove permanently removes a core node from the cluster.
func (a *Admin) Remove(ctx context.Context, name string) error {
	doing := "removing " + name + " from the log"
	if a.Server == nil {
		return a.Fail(doing, a.requestRemoval(ctx, name))
	}
	nc, err := a.DialSystem()
	if err != nil {
		return a.Fail(doing, err)
	}
	defer nc.Close()
	var answer struct{ Success bool }
	err = jsclient.Call(ctx, nc, server.JSApiRemoveServer, server.JSApiMetaServerRemoveRequest{Server: name, Peer: peerID(name)}, &answer)
	switch refused, ok := errors.AsType[*jetstream.APIError](err); {
	case ok && refused.ErrorCode == jetstream.ErrorCode(server.JSClusterServerNotMemberErr):
		return fmt.Errorf("%s: %w", doing, stream.ErrNotFound)
	case ok:
		return fmt.Errorf("%s: %s", doing, refused.Description)
	case err == nil && !answer.Success:
		return errors.New(doing + ": the server refused without giving a reason")
	}
	return a.Fail(doing, err)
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
	var result removal
	switch err := ask(ctx, a.Client.Query, jsclient.Timeout, removeSubject, name, &result); {
	case errors.Is(err, nats.ErrNoResponders):
		return fmt.Errorf("%w: no core node handles forwarded removals; send the request directly to a core node", stream.ErrUnavailable)
	case err != nil:
		return err
	case result.Unknown:
		return stream.ErrNotFound
	case result.Error != "":
		return errors.New(result.Error)
	}
	return nil
}
