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
	"sync"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
)

// SessionAge is how long a session lasts.
const SessionAge = 12 * time.Hour

// maxSessions is how many sessions a key or a guest has at once. One more ends the one that would have ended first.
const maxSessions = 100

// sessionPrefix is before the hash of a session's token, in a bucket whose values vanish after a day.
const sessionPrefix = "session."

// SessionConfig is what OpenSessions needs. Bucket and Keys must be given.
type SessionConfig struct {
	Bucket Bucket // the log's bucket "answers": longer than a session nothing need be kept
	Keys   *Keyring
	Logger zerolog.Logger
	Now    func() time.Time // default time.Now
	Nodes  journal.Nodes    // nil: there are no others
	Idle   time.Duration    // a session that is not used ends after it; 0: it lasts for SessionAge
}

// Sessions has who signed in, on whatever node. It is safe for concurrent use.
type Sessions struct {
	cfg    SessionConfig
	open   atomic.Pointer[map[string]session] // by hash of the token; replaced, never changed
	cancel context.CancelFunc
	watch  sync.WaitGroup

	uses    chan used
	seen    *progress
	readers *journal.Readers
}

// session is one as the bucket has it. The key's text does not follow from it.
type session struct {
	V     int       `json:"v"`
	Key   string    `json:"key,omitempty"`  // its id; a configured key has none
	Proof string    `json:"proof"`          // of the key, hex
	Ends  time.Time `json:"ends"`           // later, as long as it is used
	Until time.Time `json:"until,omitzero"` // but never later than this; zero: it ends at Ends

	Guest *Invitation `json:"guest,omitempty"` // who it lets in, instead of who has the key; see Invite
	Link  bool        `json:"link,omitempty"`  // it is the link of a guest who has not come yet

	revision uint64
}

// guestVersion is the version of records with a guest: releases that know none must not take the guest for who has the key.
const guestVersion = 2

// sound reports whether a record is of a session that this release knows.
func (s *session) sound() bool {
	return s.V == event.Version && s.Guest == nil && !s.Link || s.V == guestVersion && s.Guest != nil
}

// proofOf is what a session has of a key: that of one key is that of no other.
func proofOf(hash [sha256.Size]byte) [sha256.Size]byte {
	return sha256.Sum256(append([]byte("wedsync session "), hash[:]...))
}

// OpenSessions loads the sessions and follows them until Close; ctx bounds the loading alone.
func OpenSessions(ctx context.Context, cfg SessionConfig) (*Sessions, error) {
	if cfg.Bucket == nil || cfg.Keys == nil {
		return nil, errors.New("access: SessionConfig.Bucket or Keys is missing")
	}
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	watching, cancel := context.WithCancel(context.WithoutCancel(ctx))
	s := &Sessions{cfg: cfg, cancel: cancel, uses: make(chan used, 64), seen: newProgress(watching.Done())}
	s.readers = s.seen.readers(cfg.Nodes, "access.sessions", cfg.Logger)
	s.open.Store(&map[string]session{})
	s.watch.Go(func() { s.note(watching) })
	if err := journal.Follow(ctx, watching, &s.watch, s.follow); err != nil {
		s.Close()
		return nil, fmt.Errorf("load sessions: %w", err)
	}
	return s, nil
}

// Close stops following the log. It may be called twice.
func (s *Sessions) Close() {
	s.cancel()
	s.watch.Wait()
}

// Begin begins a session for who has the key of that text, and returns its token. It fails as Keyring.Find does.
// Any node that answers the others knows the session then.
func (s *Sessions) Begin(ctx context.Context, text string) (token event.Secret, by *Caller, err error) {
	if by, err = s.cfg.Keys.Find(text); err != nil {
		return token, nil, err
	}
	proof := proofOf(sha256.Sum256([]byte(text)))
	token, err = s.begin(ctx, session{V: event.Version, Key: idOf(text), Proof: hex.EncodeToString(proof[:])})
	return token, by, err
}

// begin stores a session for as long as one lasts, and returns its token.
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
		err = s.makeRoom(ctx, &one)
	}
	if err != nil {
		return token, err
	}
	token = event.SecretOf(rand.Text() + rand.Text())
	name := nameOf(token.Reveal())
	revision, err := s.cfg.Bucket.Create(ctx, sessionPrefix+name, data)
	if err != nil {
		return token, err
	}
	one.revision = revision
	s.change(func(all map[string]session) { all[name] = one }) // the next request comes sooner than the watch
	s.readers.Await(ctx, "", revision)
	return token, nil
}

// makeRoom ends a session of the same key, or of the same guest, where there are as many as there may be.
func (s *Sessions) makeRoom(ctx context.Context, next *session) error {
	count, first, ends := 0, "", time.Time{}
	for name, one := range *s.open.Load() {
		if !one.like(next) {
			continue
		}
		if count++; count == 1 || one.Ends.Before(ends) {
			first, ends = name, one.Ends
		}
	}
	if count < maxSessions {
		return nil
	}
	return s.end(ctx, first)
}

// Find returns whose session the token is of. It fails with ErrUnknown where there is none or its key was revoked,
// and with ErrExpired where the time of either is over.
func (s *Sessions) Find(token string) (*Caller, error) { return s.find(token, s.use) }

// Look is Find for what a page asks by itself, also where nobody sits before it: the session is not used by that.
func (s *Sessions) Look(token string) (*Caller, error) {
	return s.find(token, func(string, session, time.Time) {})
}

func (s *Sessions) find(token string, use func(string, session, time.Time)) (*Caller, error) {
	name := nameOf(token)
	one, ok := (*s.open.Load())[name]
	if !ok || one.Guest != nil {
		return nil, ErrUnknown
	}
	now := s.cfg.Now()
	if !now.Before(one.Ends) {
		return nil, ErrExpired
	}
	use(name, one, now)
	return s.keyOf(&one)
}

// keyOf returns who has the key that the session was begun with.
func (s *Sessions) keyOf(one *session) (*Caller, error) {
	proof, err := hex.DecodeString(one.Proof)
	if err != nil || len(proof) != sha256.Size {
		return nil, ErrUnknown
	}
	return s.cfg.Keys.find(one.Key, [sha256.Size]byte(proof), proofOf)
}

// use has a session that ends when it is idle end later. The request does not wait for that.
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
	case s.uses <- used{name, one}:
	default: // the next use is noted
	}
}

// used is a session that ends later, as it is used.
type used struct {
	name string
	session
}

// note tells the other nodes of sessions that are used, until ctx ends.
func (s *Sessions) note(ctx context.Context) {
	for {
		select {
		case u := <-s.uses:
			data, err := json.Marshal(u.session)
			if err == nil { // one that was ended meanwhile stays ended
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

// End ends a session on every node. It is no error that there is none.
func (s *Sessions) End(ctx context.Context, token string) error {
	name := nameOf(token)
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

func nameOf(token string) string {
	hash := sha256.Sum256([]byte(token))
	return hex.EncodeToString(hash[:])
}

// follow runs the watch of the sessions.
func (s *Sessions) follow(ctx context.Context, loaded func()) error {
	first, ready, newest := map[string]session{}, false, uint64(0)
	return s.cfg.Bucket.WatchKeys(ctx, sessionPrefix+">", func(c journal.Change) {
		if newest = c.Revision; ready {
			s.seen.reach(newest, func() { s.change(func(all map[string]session) { take(all, c) }) })
		} else {
			take(first, c)
		}
	}, func() {
		ready = true
		s.seen.reach(newest, func() { s.change(func(all map[string]session) { clear(all); maps.Copy(all, first) }) })
		loaded()
	})
}

// take brings a change in. What cannot be read lets nobody in.
func take(all map[string]session, c journal.Change) {
	name := strings.TrimPrefix(c.Key, sessionPrefix)
	var one session
	if c.Deleted || json.Unmarshal(c.Data, &one) != nil || !one.sound() {
		delete(all, name)
		return
	}
	one.revision = c.Revision
	all[name] = one
}

// change replaces the sessions by what do makes of them, without those that are over.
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
