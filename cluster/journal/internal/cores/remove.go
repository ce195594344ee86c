package cores

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/journal/nodehealth"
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
func (a *Admin) restoreNames(ctx context.Context, nodes []nodehealth.CoreNode) error {
	if !slices.ContainsFunc(nodes, func(n nodehealth.CoreNode) bool { return strings.Contains(n.Name, unnamed) }) {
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
		if i := slices.IndexFunc(nodes, func(n nodehealth.CoreNode) bool { return peerID(n.Name) == peerID(name) }); i >= 0 {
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
	err = a.removeMember(ctx, nc, name)
	if refusedWith(err, server.JSClusterServerNotMemberErr) {
		return fmt.Errorf("%s: %w", doing, stream.ErrNotFound)
	}
	return a.Fail(doing, err)
}

const (
	removalAttempts = 3
	removalPause    = time.Second // long enough for another change of membership, or for a new leader
	removalTimeout  = removalAttempts * (jsclient.Timeout + stream.TryTimeout + removalPause)
)

// removeMember asks the meta leader to remove a node, and repeats a request that was lost or met another change.
//
// The leader silently drops a removal that it has accepted just as another node joins. It then refuses all removals
// for as long as it leads (nats-server 2.15), so the last attempt goes to a new leader.
func (a *Admin) removeMember(ctx context.Context, nc *nats.Conn, name string) error {
	request := server.JSApiMetaServerRemoveRequest{Server: name, Peer: peerID(name)}
	wasMember := slices.ContainsFunc(a.allCores(), func(n nodehealth.CoreNode) bool { return peerID(n.Name) == request.Peer })
	for attempt := 1; ; attempt++ {
		err := jsclient.Call(ctx, nc, server.JSApiRemoveServer, request, new(struct{}))
		if attempt > 1 && wasMember && refusedWith(err, server.JSClusterServerNotMemberErr) {
			return nil // an earlier attempt has succeeded, but its response was lost
		}
		blocked := refusedWith(err, server.JSClusterServerMemberChangeInflightErr)
		unanswered := errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil
		if retry := blocked || unanswered; !retry || attempt == removalAttempts {
			return err
		}
		if blocked && attempt == removalAttempts-1 {
			a.stepDown(ctx, nc, server.JSApiLeaderStepDown, "")
		}
		backoff.Sleep(ctx, removalPause)
	}
}

func refusedWith(err error, code server.ErrorIdentifier) bool {
	return logerr.HasCode(err, jetstream.ErrorCode(code))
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
	switch err := ask(ctx, a.Client.Query, removalTimeout, removeSubject, name, &result); {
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
