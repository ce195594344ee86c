package ws

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/edge/ws/internal/jwk"
)

const (
	// jwksFresh is how long keys are cached if the response has no Cache-Control max-age. jwksFreshest and
	// jwksOldest are the lower and upper bounds for max-age.
	jwksFresh    = 10 * time.Minute
	jwksFreshest = time.Minute
	jwksOldest   = 24 * time.Hour
	// jwksAgain is the minimum time between fetches, so that tokens with unknown key IDs cannot flood the key
	// server.
	jwksAgain = 10 * time.Second
	// jwksTimeout limits the time to fetch the JWKS document; if exceeded: ErrInternal, or token_unverified for an event stream.
	jwksTimeout = 5 * time.Second
	// maxJWKSBytes limits the size of the JWKS document; if exceeded: ErrInternal.
	maxJWKSBytes = 256 << 10
)

// jwks caches the public keys at a URL (RFC 7517). It fetches them on first use, when they become stale, and
// when a token has an unknown key ID, as happens after a rotation. If fetching fails, the cached keys remain in
// use for up to jwksOldest. It is safe for concurrent use.
type jwks struct {
	url  string
	http http.Client
	log  zerolog.Logger
	now  func() time.Time

	fetches sync.WaitGroup
	ctx     context.Context // parent context of fetches
	cancel  context.CancelFunc

	mu      sync.Mutex
	keys    map[string]any // *rsa.PublicKey or *ecdsa.PublicKey, by key id
	fetched time.Time      // time of the last successful fetch
	fresh   time.Time      // when the keys become stale
	tried   time.Time      // start of the last fetch
	flight  chan struct{}  // closed when the running fetch finishes; nil if none is running
}

func newJWKS(cfg Config) *jwks {
	j := &jwks{url: cfg.JWKS, http: http.Client{Timeout: jwksTimeout}, log: cfg.Logger, now: cfg.Now}
	j.ctx, j.cancel = context.WithCancel(context.Background())
	return j
}

// close cancels the running fetch and waits for it.
func (j *jwks) close() {
	j.cancel()
	j.fetches.Wait()
	j.http.CloseIdleConnections()
}

var (
	errKeyUnknown = errors.New("no key with this id is known")
	// errKeysUnavailable means that the key set could not be fetched, so the key may still exist.
	errKeysUnavailable = errors.New("the JWKS keys are temporarily unavailable")
)

// key returns the key with the given ID. If the key is not cached, it waits for a fetch.
func (j *jwks) key(ctx context.Context, id string) (any, error) {
	key, flight := j.look(id)
	if key != nil {
		return key, nil
	}
	if flight == nil { // the last fetch is too recent to repeat, but may predate the key
		return nil, errKeysUnavailable
	}
	select {
	case <-flight:
	case <-ctx.Done():
		return nil, errKeysUnavailable
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.fetched.Before(j.tried) { // the fetch failed
		return nil, errKeysUnavailable
	}
	if key = j.keys[id]; key == nil {
		return nil, errKeyUnknown
	}
	return key, nil
}

// look returns the cached key, if any, and the running fetch, if any. It starts a fetch if one is due.
func (j *jwks) look(id string) (key any, flight <-chan struct{}) {
	j.mu.Lock()
	defer j.mu.Unlock()
	now := j.now()
	if now.Sub(j.fetched) < jwksOldest {
		key = j.keys[id]
	}
	outdated := key == nil || now.After(j.fresh)
	if outdated && j.flight == nil && now.Sub(j.tried) >= jwksAgain {
		j.tried, j.flight = now, make(chan struct{})
		j.fetches.Go(j.fetch)
	}
	return key, j.flight
}

// fetch downloads the keys, and replaces the cached ones on success.
func (j *jwks) fetch() {
	keys, fresh, err := j.ask()
	j.mu.Lock()
	defer j.mu.Unlock()
	if err == nil {
		now := j.now()
		j.keys, j.fetched, j.fresh = keys, now, now.Add(fresh)
	} else if j.ctx.Err() == nil {
		j.log.Error().Err(err).Str("url", j.url).Msg("cannot fetch the JWKS keys for client tokens; using the cached keys")
	}
	close(j.flight)
	j.flight = nil
}

func (j *jwks) ask() (keys map[string]any, fresh time.Duration, err error) {
	req, err := http.NewRequestWithContext(j.ctx, http.MethodGet, j.url, nil)
	if err != nil {
		return nil, 0, err
	}
	req.Header.Set("Accept", "application/jwk-set+json, application/json")
	data, header, err := exchange(&j.http, req, maxJWKSBytes)
	if err != nil {
		return nil, 0, err
	}
	keys, err = jwk.ParseSet(data)
	return keys, freshFor(header.Get("Cache-Control")), err
}

// freshFor reads max-age (RFC 9111 section 5.2.2.1).
func freshFor(cacheControl string) time.Duration {
	for directive := range strings.SplitSeq(cacheControl, ",") {
		if age, ok := strings.CutPrefix(strings.TrimSpace(directive), "max-age="); ok {
			if seconds, err := strconv.ParseUint(age, 10, 31); err == nil {
				return min(max(time.Duration(seconds)*time.Second, jwksFreshest), jwksOldest)
			}
		}
	}
	return jwksFresh
}
