package access

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"strings"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
)

// SessionAge is how long a session lasts.
const SessionAge = 12 * time.Hour

// maxSessions limits the concurrent sessions of one key or guest. Starting another one ends the session that
// is closest to expiry.
const maxSessions = 100

// maxTenantSessions limits the sessions and links that all keys of one tenant have started, in the same way. A
// bound key could otherwise invite any number of guests by adding variables to its owner.
const maxTenantSessions = 500

// sessionPrefix begins the bucket key of a session. The rest is the hash of its token.
const sessionPrefix = "session."

// SessionConfig configures [OpenSessions]. Bucket and Keys are required.
type SessionConfig struct {
	Bucket Bucket // the log's "answers" bucket, whose entries expire after a day
	Keys   *Keyring
	Logger zerolog.Logger
	Now    func() time.Time // default time.Now
	Nodes  journal.Nodes    // the other nodes; nil on a standalone node
	Idle   time.Duration    // idle timeout; 0 means that sessions always last for SessionAge
}

// Sessions tracks the signed-in sessions of all nodes. It is safe for concurrent use.
type Sessions struct {
	watcher
	cfg  SessionConfig
	open atomic.Pointer[map[string]session] // by token hash; copy-on-write

	uses chan sessionUse
}

// session is the record stored in the bucket. The API key cannot be derived from it.
type session struct {
	V     int       `json:"v"`
	Key   string    `json:"key,omitempty"`  // the key's id; empty for a configured key
	Proof string    `json:"proof"`          // proofOf the key, in hex
	Ends  time.Time `json:"ends"`           // expiry; extended on use if there is an idle timeout
	Until time.Time `json:"until,omitzero"` // the latest possible Ends; zero if Ends is fixed

	Guest *Invitation `json:"guest,omitempty"` // set for guests, who do not get the key's permissions; see Invite
	Link  bool        `json:"link,omitempty"`  // the record is an unused link of a guest or a person

	revision uint64
}

// guestVersion is the version of guest records. It differs from other sessions' version so that an older
// release, which does not know guests, cannot mistake a guest for the holder of the key.
const guestVersion = 2

// valid reports whether this release understands the record. Releases without people ignore a person's link.
func (s *session) valid() bool {
	return s.V == event.Version && s.Guest == nil || s.V == guestVersion && s.Guest != nil
}

// proofOf derives the value that ties a session to its key.
func proofOf(hash [sha256.Size]byte) [sha256.Size]byte {
	return sha256.Sum256(append([]byte("wedsync session "), hash[:]...))
}

// OpenSessions loads the sessions and watches for changes until Close. ctx limits only the initial load.
func OpenSessions(ctx context.Context, cfg SessionConfig) (*Sessions, error) {
	if cfg.Bucket == nil || cfg.Keys == nil {
		return nil, errors.New("access: SessionConfig.Bucket or Keys is missing")
	}
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	s := &Sessions{cfg: cfg, uses: make(chan sessionUse, 64)}
	watching := s.start(ctx, cfg.Nodes, "access.sessions", cfg.Logger)
	s.open.Store(&map[string]session{})
	s.watch.Go(func() { s.recordUses(watching) })
	if err := journal.Follow(ctx, watching, &s.watch, s.follow); err != nil {
		s.Close()
		return nil, fmt.Errorf("load sessions: %w", err)
	}
	return s, nil
}

// Begin authenticates an API key, starts a session for it and returns the session token. It returns the same
// errors as [Keyring.Find]. When it returns, all reachable nodes know the session.
func (s *Sessions) Begin(ctx context.Context, text string) (token event.Secret, by *Caller, err error) {
	if by, err = s.cfg.Keys.Find(text); err != nil {
		return token, nil, err
	}
	proof := proofOf(sha256.Sum256([]byte(text)))
	token, err = s.begin(ctx, session{V: event.Version, Key: idOf(text), Proof: hex.EncodeToString(proof[:])})
	return token, by, err
}

// begin sets a new session's expiry, stores it and returns its token.
func (s *Sessions) begin(ctx context.Context, one session) (event.Secret, error) {
	one.Ends = s.cfg.Now().Add(SessionAge).UTC()
	if s.cfg.Idle > 0 && s.cfg.Idle < SessionAge {
		one.Until, one.Ends = one.Ends, s.cfg.Now().Add(s.cfg.Idle).UTC()
	}
	return s.store(ctx, one)
}

// store stores a session, or a link to one, and returns its token.
func (s *Sessions) store(ctx context.Context, one session) (token event.Secret, err error) {
	data, err := json.Marshal(one)
	if err == nil {
		err = s.makeRoom(ctx, maxSessions, one.sameIdentity)
	}
	if tenant := s.cfg.Keys.tenantOf(one.Key); err == nil && tenant != "" {
		err = s.makeRoom(ctx, maxTenantSessions, func(other *session) bool { return s.cfg.Keys.tenantOf(other.Key) == tenant })
	}
	if err != nil {
		return token, err
	}
	token = event.SecretOf(rand.Text() + rand.Text())
	name := hashOf(token.Reveal())
	revision, err := s.cfg.Bucket.Create(ctx, sessionPrefix+name, data)
	if err != nil {
		return token, err
	}
	one.revision = revision
	s.change(func(all map[string]session) { all[name] = one }) // the next request may arrive before the watch fires
	s.readers.Await(ctx, "", revision)
	return token, nil
}

// makeRoom ends the counted session that is closest to expiry, if there are at least limit of them.
func (s *Sessions) makeRoom(ctx context.Context, limit int, counts func(*session) bool) error {
	count, first, ends := 0, "", time.Time{}
	for name, one := range *s.open.Load() {
		if !counts(&one) {
			continue
		}
		if count++; count == 1 || one.Ends.Before(ends) {
			first, ends = name, one.Ends
		}
	}
	if count < limit {
		return nil
	}
	return s.end(ctx, first)
}

// Find returns the caller that a session token belongs to, and resets the idle timeout. It fails with
// [ErrUnknown] if there is no such session or its key was revoked, and with [ErrExpired] if the session or
// its key has expired.
func (s *Sessions) Find(token string) (*Caller, error) { return s.find(token, s.use) }

// Look is like Find, but does not reset the idle timeout. Use it for a page's automatic refreshes.
func (s *Sessions) Look(token string) (*Caller, error) {
	return s.find(token, func(string, session, time.Time) {})
}

func (s *Sessions) find(token string, use func(string, session, time.Time)) (*Caller, error) {
	name := hashOf(token)
	one, ok := (*s.open.Load())[name]
	if !ok || one.Guest != nil || one.Link {
		return nil, ErrUnknown
	}
	now := s.cfg.Now()
	if !now.Before(one.Ends) {
		return nil, ErrExpired
	}
	use(name, one, now)
	return s.keyOf(&one)
}

// keyOf returns the caller of the key that started the session.
func (s *Sessions) keyOf(one *session) (*Caller, error) {
	proof, err := hex.DecodeString(one.Proof)
	if err != nil || len(proof) != sha256.Size {
		return nil, ErrUnknown
	}
	return s.cfg.Keys.find(one.Key, [sha256.Size]byte(proof), proofOf)
}

// use extends a session's idle timeout. The change is written to the log in the background.
func (s *Sessions) use(name string, one session, now time.Time) {
	ends := now.Add(s.cfg.Idle).UTC()
	if ends.After(one.Until) {
		ends = one.Until
	}
	if ends.Sub(one.Ends) < s.cfg.Idle/8 || s.cfg.Idle == 0 {
		return
	}
	one.Ends = ends
	s.change(func(all map[string]session) {
		if _, open := all[name]; open {
			all[name] = one
		}
	})
	select {
	case s.uses <- sessionUse{name, one}:
	default: // queue full; a later use will be recorded
	}
}

// sessionUse is a session whose extended expiry must be written to the log.
type sessionUse struct {
	name string
	session
}

// recordUses writes extended expiry times to the log, for the other nodes, until ctx is done.
func (s *Sessions) recordUses(ctx context.Context) {
	for {
		select {
		case u := <-s.uses:
			data, err := json.Marshal(u.session)
			if err == nil { // Update fails if the session was deleted, so it cannot revive one
				_, err = s.cfg.Bucket.Update(ctx, sessionPrefix+u.name, data, u.revision)
			}
			if err != nil && !errors.Is(err, journal.ErrConflict) && ctx.Err() == nil {
				s.cfg.Logger.Warn().Err(err).Msg("cannot store a session's extended expiry; it may expire early on other nodes")
			}
		case <-ctx.Done():
			return
		}
	}
}

// End ends a session on every node. It returns nil if the session does not exist.
func (s *Sessions) End(ctx context.Context, token string) error {
	name := hashOf(token)
	if _, ok := (*s.open.Load())[name]; !ok {
		return nil
	}
	return s.end(ctx, name)
}

func (s *Sessions) end(ctx context.Context, name string) error {
	if err := s.cfg.Bucket.Delete(ctx, sessionPrefix+name); err != nil {
		return err
	}
	s.change(func(all map[string]session) { delete(all, name) })
	return nil
}

// follow watches the bucket for session changes.
func (s *Sessions) follow(ctx context.Context, loaded func()) error {
	first, ready, newest := map[string]session{}, false, uint64(0)
	return s.cfg.Bucket.WatchKeys(ctx, sessionPrefix+">", func(c journal.Change) {
		if newest = c.Revision; ready {
			s.seen.reach(newest, func() { s.change(func(all map[string]session) { applyChange(all, c) }) })
		} else {
			applyChange(first, c)
		}
	}, func() {
		ready = true
		s.seen.reach(newest, func() { s.change(func(all map[string]session) { clear(all); maps.Copy(all, first) }) })
		loaded()
	})
}

// applyChange applies a bucket change to all. An unreadable record is treated as deleted.
func applyChange(all map[string]session, c journal.Change) {
	name := strings.TrimPrefix(c.Key, sessionPrefix)
	var one session
	if c.Deleted || json.Unmarshal(c.Data, &one) != nil || !one.valid() {
		delete(all, name)
		return
	}
	one.revision = c.Revision
	all[name] = one
}

// change applies do to a copy of the sessions, removes the expired ones, and swaps the copy in.
func (s *Sessions) change(do func(map[string]session)) {
	for {
		was := s.open.Load()
		all := maps.Clone(*was)
		do(all)
		now := s.cfg.Now()
		maps.DeleteFunc(all, func(_ string, one session) bool { return !now.Before(one.Ends) })
		if s.open.CompareAndSwap(was, &all) {
			return
		}
	}
}
