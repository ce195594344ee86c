package access

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/journal/bus"
	"github.com/wedsync/wedsync/cluster/stream"
)

// SessionAge is how long a session lasts.
const SessionAge = 12 * time.Hour

// maxSessions limits the admin sessions of one key or person, and the portal sessions of one supplier; if exceeded: the session that is
// closest to expiry ends.
const maxSessions = 100

// maxTenantSessions limits the sessions and portal links that an owner's keys have started; if exceeded: the one that is closest to expiry
// ends. A bound key could otherwise invite any number of guests by adding variables to its owner.
const maxTenantSessions = 500

// sessionPrefix begins the bucket key of a session. The rest is the hash of its token.
const sessionPrefix = "session."

// SessionConfig configures [OpenSessions]. Bucket and Keys are required.
type SessionConfig struct {
	Bucket Bucket // the log's "answers" bucket, whose entries expire after a day
	Keys   *Keyring
	Logger zerolog.Logger
	Jobs   *job.Supervisor  // optional; supervises the watch and the background writes
	Now    func() time.Time // default time.Now
	Nodes  bus.Nodes        // the other nodes; nil on a standalone node
	Idle   time.Duration    // idle timeout; 0 means that sessions always last for SessionAge
}

// Sessions tracks the signed-in sessions of all nodes. It is safe for concurrent use.
type Sessions struct {
	replica[session] // by token hash
	cfg              SessionConfig
}

// session is the record stored in the bucket. The API key cannot be derived from it.
type session struct {
	V     int       `json:"v"`
	Key   string    `json:"key,omitempty"`  // the key's id; empty for a configured key
	Proof string    `json:"proof"`          // see Caller.setKey
	Ends  time.Time `json:"ends"`           // expiry; extended on use if there is an idle timeout
	Until time.Time `json:"until,omitzero"` // the latest possible Ends; zero if Ends is fixed

	Guest *Invitation `json:"guest,omitempty"` // set for guests, who do not get the key's permissions; see Invite
	Link  bool        `json:"link,omitempty"`  // the record is an unused link of a guest or a person

	revision uint64
}

// guestVersion is the version of guest records. It differs from other sessions' version so that an older
// release, which does not know guests, cannot mistake a guest for the holder of the key.
const guestVersion = 2

// readSession decodes a record, if this release understands it. Releases without people ignore a person's link.
func readSession(_ string, v stream.Value, _ session) (session, bool) {
	s := session{revision: v.Revision}
	err := json.Unmarshal(v.Data, &s)
	ofKey := s.V == event.Version && s.Guest == nil
	ofGuest := s.V == guestVersion && s.Guest != nil
	return s, err == nil && (ofKey || ofGuest)
}

// OpenSessions loads the sessions and watches for changes until Close. ctx limits only the initial load.
func OpenSessions(ctx context.Context, cfg SessionConfig) (*Sessions, error) {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	s := &Sessions{
		cfg:    cfg,
		bucket: cfg.Bucket, prefix: sessionPrefix, decode: readSession,
		expired: func(_ string, one session) bool { return !cfg.Now().Before(one.Ends) },
	}
	if err := s.open(ctx, cfg.Nodes, "sessions", cfg.Jobs, cfg.Logger); err != nil {
		return nil, fmt.Errorf("load sessions: %w", err)
	}
	return s, nil
}

// Begin authenticates an API key, starts a session for it and returns the session token. It returns the same
// errors as [Keyring.Find]. When it returns, all reachable nodes know the session.
func (s *Sessions) Begin(ctx context.Context, text string) (token event.Secret, by *Caller, err error) {
	if by, err = s.cfg.Keys.Find(text); err == nil {
		token, err = s.begin(ctx, session{V: event.Version, Key: by.key, Proof: by.proof})
	}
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
	s.change(0, func(all map[string]session) { all[name] = one }) // the next request may arrive before the watch fires
	s.readers.Await(ctx, "", revision)
	return token, nil
}

// makeRoom ends the counted session that is closest to expiry, if there are at least limit of them.
func (s *Sessions) makeRoom(ctx context.Context, limit int, counts func(*session) bool) error {
	count, first, ends := 0, "", time.Time{}
	for name, one := range s.all() {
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
func (s *Sessions) Find(token string) (*Caller, error) {
	one, by, err := s.lookup(token, false, false)
	if err == nil {
		s.use(hashOf(token), one)
	}
	return by, err
}

// Look is like Find, but does not reset the idle timeout. Use it for a page's automatic refreshes.
func (s *Sessions) Look(token string) (*Caller, error) {
	_, by, err := s.lookup(token, false, false)
	return by, err
}

// lookup returns a token's record, which must be of the given kind, and the caller of the key that created it.
func (s *Sessions) lookup(token string, guest, link bool) (session, *Caller, error) {
	one, ok := s.all()[hashOf(token)]
	switch {
	case !ok || guest != (one.Guest != nil) || link != one.Link:
		return one, nil, ErrUnknown
	case !s.cfg.Now().Before(one.Ends):
		return one, nil, ErrExpired
	}
	by, err := s.cfg.Keys.find(one.Key, func(c *Caller) bool { return subtle.ConstantTimeCompare([]byte(one.Proof), []byte(c.proof)) == 1 })
	return one, by, err
}

// use extends a session's idle timeout. The change is written to the log in the background, for the other nodes.
func (s *Sessions) use(name string, one session) {
	ends := s.cfg.Now().Add(s.cfg.Idle).UTC()
	if ends.After(one.Until) {
		ends = one.Until
	}
	if ends.Sub(one.Ends) < s.cfg.Idle/8 || s.cfg.Idle == 0 {
		return
	}
	one.Ends = ends
	s.change(0, func(all map[string]session) {
		if _, open := all[name]; open {
			all[name] = one
		}
	})
	s.later(func(ctx context.Context) { // if the queue is full, a later use will be recorded
		if err := s.update(ctx, name, one); err != nil && !errors.Is(err, stream.ErrConflict) && ctx.Err() == nil {
			s.cfg.Logger.Warn().Err(err).Msg("cannot store a session's extended expiry; it may expire early on other nodes")
		}
	})
}

// update stores a changed record. It fails with journal.ErrConflict if the record has changed since it was read, so it
// cannot revive a deleted session.
func (s *Sessions) update(ctx context.Context, name string, one session) error {
	data, _ := json.Marshal(one) // it has been stored before
	_, err := s.cfg.Bucket.Update(ctx, sessionPrefix+name, data, one.revision)
	return err
}

// End ends a session on every node. It returns nil if the session does not exist.
func (s *Sessions) End(ctx context.Context, token string) error {
	name := hashOf(token)
	if _, ok := s.all()[name]; !ok {
		return nil
	}
	return s.end(ctx, name)
}

func (s *Sessions) end(ctx context.Context, name string) error {
	if err := s.cfg.Bucket.Delete(ctx, sessionPrefix+name); err != nil {
		return err
	}
	s.change(0, func(all map[string]session) { delete(all, name) })
	return nil
}
