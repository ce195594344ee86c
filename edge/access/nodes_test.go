package access_test

import (
	"context"
	"errors"
	"sync"
	"testing"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/edge/access"
)

type handler = func(ctx context.Context, from string, body []byte) ([]byte, error)

// link connects a node to one other node.
type link struct {
	to       *link
	handlers sync.Map // by kind
}

func (l *link) Others() []string { return []string{"the other"} }

func (l *link) Handle(kind string, h handler) { l.handlers.Store(kind, h) }

func (l *link) Ask(ctx context.Context, _, kind string, body []byte) ([]byte, error) {
	h, _ := l.to.handlers.Load(kind)
	return h.(handler)(ctx, "the first", body) //nolint:forcetypeassert // stored by Handle
}

// Behind a load balancer, the request after creating a key or signing in may go to any node.
func TestNewKeysAndSessionsWorkImmediatelyOnOtherNodes(t *testing.T) {
	t.Parallel()
	l := openLog(t)
	join := func(w *link) (*access.Keyring, *access.Sessions) {
		keys, err := access.Open(t.Context(), access.Config{Bucket: l, Nodes: w, Logger: zerolog.Nop()})
		must(t, err)
		t.Cleanup(keys.Close)
		sessions, err := access.OpenSessions(t.Context(), access.SessionConfig{Bucket: l, Keys: keys, Nodes: w, Logger: zerolog.Nop()})
		must(t, err)
		t.Cleanup(sessions.Close)
		return keys, sessions
	}
	there := &link{}
	keys, sessions := join(&link{to: there})
	others, othersSessions := join(there)

	by := access.Everybody("x")
	for range 50 {
		k, text, err := keys.Create(t.Context(), by, access.Key{Name: "alice", Scopes: []access.Scope{access.StatusRead}})
		must(t, err)
		if _, err := others.Find(text.Reveal()); err != nil {
			t.Fatalf("a new key: %v", err)
		}
		token, _, err := sessions.Begin(t.Context(), text.Reveal())
		must(t, err)
		if _, err := othersSessions.Find(token.Reveal()); err != nil {
			t.Fatalf("a new session: %v", err)
		}
		_, err = keys.Revoke(t.Context(), by, k.ID)
		must(t, err)
		if _, err := others.Find(text.Reveal()); !errors.Is(err, access.ErrUnknown) {
			t.Fatalf("a revoked key: %v", err)
		}
	}
}
