package access_test

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/stream"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func openSessions(tb testing.TB, l access.Bucket, keys *access.Keyring, now func() time.Time) *access.Sessions {
	tb.Helper()
	s, err := access.OpenSessions(tb.Context(), access.SessionConfig{Bucket: l, Keys: keys, Logger: zerolog.Nop(), Now: now})
	must(tb, err)
	tb.Cleanup(s.Close)
	return s
}

func TestSessionsWorkOnEveryNodeUntilEnded(t *testing.T) {
	t.Parallel()
	l := openLog(t)
	keys := open(t, l, nil)
	one, two := openSessions(t, l, keys, nil), openSessions(t, l, open(t, l, nil), nil)
	if _, _, err := one.Begin(t.Context(), "wsk_unknown_text"); !errors.Is(err, access.ErrUnknown) {
		t.Errorf("with an unknown key: %v", err)
	}
	_, text, err := keys.Create(t.Context(), access.Everybody("x"), access.Key{Name: "alice", Scopes: []access.Scope{access.StatusRead}})
	must(t, err)
	for key, actor := range map[string]string{adminText: "admin:admin", text.Reveal(): "key:alice/"} {
		token, by, err := one.Begin(t.Context(), key)
		must(t, err)
		if !strings.HasPrefix(by.Actor(), actor) {
			t.Errorf("begun for %s", by.Actor())
		}
		testkit.Eventually(t, "the other node to know the session", func() (any, bool) {
			c, err := two.Find(token.Reveal())
			if err != nil {
				return err, false
			}
			return c, c.Actor() == by.Actor() && c.Rights() == by.Rights()
		})
		must(t, two.End(t.Context(), token.Reveal()))
		must(t, two.End(t.Context(), token.Reveal()))
		waitForError(t, "the first node to forget the session", access.ErrUnknown, func() error { _, err := one.Find(token.Reveal()); return err })
	}
	openSessions(t, l, keys, nil) // finds nothing that it cannot read
}

func TestSessionsEndWithTheirKey(t *testing.T) {
	t.Parallel()
	l := openLog(t)
	var ahead atomic.Int64
	now := func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	keys := open(t, l, now)
	s := openSessions(t, l, keys, now)
	by := access.Everybody("x")
	begin := func(k access.Key) (access.Key, string) {
		k.Name, k.Scopes = "a", []access.Scope{access.StatusRead}
		made, text, err := keys.Create(t.Context(), by, k)
		must(t, err)
		token, _, err := s.Begin(t.Context(), text.Reveal())
		must(t, err)
		return made, token.Reveal()
	}
	revoked, first := begin(access.Key{})
	_, err := keys.Revoke(t.Context(), by, revoked.ID)
	must(t, err)
	if _, err := s.Find(first); !errors.Is(err, access.ErrUnknown) {
		t.Errorf("of a revoked key: %v", err)
	}
	_, second := begin(access.Key{ExpiresAt: now().Add(time.Hour)})
	_, third := begin(access.Key{})
	ahead.Store(int64(time.Hour))
	if _, err := s.Find(second); !errors.Is(err, access.ErrExpired) {
		t.Errorf("of a key that expired: %v", err)
	}
	if _, err := s.Find(third); err != nil {
		t.Errorf("after an hour: %v", err)
	}
	ahead.Store(int64(access.SessionAge))
	if _, err := s.Find(third); !errors.Is(err, access.ErrExpired) {
		t.Errorf("when its time is over: %v", err)
	}
}

// Signing in repeatedly ends the key's oldest session, and leaves other keys' sessions alone.
func TestSessionsPerKeyAreLimited(t *testing.T) {
	t.Parallel()
	l := openLog(t)
	keys := open(t, l, nil)
	begun, asked := time.Now(), atomic.Int64{}
	s := openSessions(t, l, keys, func() time.Time { return begun.Add(time.Duration(asked.Add(1)) * time.Second) })
	_, text, err := keys.Create(t.Context(), access.Everybody("x"), access.Key{Name: "alice", Scopes: []access.Scope{access.StatusRead}})
	must(t, err)
	other, _, err := s.Begin(t.Context(), adminText)
	must(t, err)
	var tokens []string
	for range access.MaxSessions + 1 {
		token, _, err := s.Begin(t.Context(), text.Reveal())
		must(t, err)
		tokens = append(tokens, token.Reveal())
	}
	if _, err := s.Find(tokens[0]); !errors.Is(err, access.ErrUnknown) {
		t.Errorf("the first of %d: %v", len(tokens), err)
	}
	for _, token := range append(tokens[1:], other.Reveal()) {
		if _, err := s.Find(token); err != nil {
			t.Error(err)
		}
	}
}

func TestSessionsEndEverywhereAndOutliveARestart(t *testing.T) {
	t.Parallel()
	l := openLog(t)
	keys := open(t, l.Bucket, nil)
	s, other := openSessions(t, l, keys, nil), openSessions(t, l.Bucket, keys, nil)
	token, _, err := s.Begin(t.Context(), adminText)
	must(t, err)
	waitForError(t, "the other node to know the session", nil, func() error { _, err := other.Find(token.Reveal()); return err })
	must(t, other.End(t.Context(), token.Reveal()))
	waitForError(t, "the ended session to be dropped", access.ErrUnknown, func() error { _, err := s.Find(token.Reveal()); return err })

	again, _, err := s.Begin(t.Context(), adminText)
	must(t, err)
	if _, err := openSessions(t, l.Bucket, keys, nil).Find(again.Reveal()); err != nil {
		t.Errorf("after a restart: %v", err)
	}
}

func TestUnreadableSessionsAreRejected(t *testing.T) {
	t.Parallel()
	l := openLog(t)
	s := openSessions(t, l, open(t, l, nil), nil)
	token, _, err := s.Begin(t.Context(), adminText)
	must(t, err)
	var key string
	ctx, cancel := context.WithCancel(t.Context())
	_ = l.WatchKeys(ctx, "session.>", func(c stream.Change) { key = c.Key }, cancel)
	for _, data := range []string{`{`, `{"v":99}`, `{"v":1,"proof":"zz","ends":"2999-01-01T00:00:00Z"}`, `{"v":1,"proof":"00","ends":"2999-01-01T00:00:00Z"}`} {
		if strings.Contains(data, token.Reveal()) || key == "" || strings.Contains(key, token.Reveal()) {
			t.Fatalf("the log has the token: %s", key)
		}
		_, err := l.Put(t.Context(), key, []byte(data))
		must(t, err)
		waitForError(t, data+" to be rejected", access.ErrUnknown, func() error { _, err := s.Find(token.Reveal()); return err })
	}
}

func TestSessionsNeedALog(t *testing.T) {
	t.Parallel()
	l := openLog(t)
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
	defer cancel()
	_, err := access.OpenSessions(ctx, access.SessionConfig{Bucket: silent{l}, Keys: open(t, l, nil), Logger: zerolog.Nop()})
	if !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("with a log that says nothing: %v", err)
	}
}

func TestIdleSessionsEnd(t *testing.T) {
	t.Parallel()
	l := openLog(t)
	var ahead atomic.Int64
	now := func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	keys := open(t, l, now)
	openIdle := func() *access.Sessions {
		s, err := access.OpenSessions(t.Context(), access.SessionConfig{Bucket: l, Keys: keys, Logger: zerolog.Nop(), Now: now, Idle: time.Hour})
		must(t, err)
		t.Cleanup(s.Close)
		return s
	}
	one, two := openIdle(), openIdle()
	used, _, err := one.Begin(t.Context(), adminText)
	must(t, err)
	idle, _, err := one.Begin(t.Context(), adminText)
	must(t, err)
	waitForError(t, "the other node to know the sessions", nil, func() error {
		_, err := two.Find(idle.Reveal())
		_, other := two.Find(used.Reveal())
		return errors.Join(err, other)
	})
	ahead.Store(int64(50 * time.Minute))
	if _, err := one.Find(used.Reveal()); err != nil {
		t.Fatal(err)
	}
	// The other node would expire the session unless it learns of the use.
	testkit.Eventually(t, "the use to be stored", func() (uint64, bool) {
		v, err := l.Get(t.Context(), access.SessionKey(used.Reveal()))
		must(t, err)
		return v.Revision, v.Revision > 2
	})
	ahead.Store(int64(90 * time.Minute))
	waitForError(t, "the other node to extend the session", nil, func() error { _, err := two.Find(used.Reveal()); return err })
	for _, s := range []*access.Sessions{one, two} {
		if _, err := s.Find(idle.Reveal()); err == nil {
			t.Error("a session goes on that nobody used for 90 minutes")
		}
	}
	ahead.Store(int64(access.SessionAge))
	if _, err := one.Find(used.Reveal()); err == nil {
		t.Error("a session that is used never ends")
	}
}
