package ws

import (
	"cmp"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rsa"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/rs/zerolog"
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
	// jwksTimeout limits one fetch, and therefore how long a client waits for it.
	jwksTimeout = 5 * time.Second
	// maxJWKSBytes bounds the document.
	maxJWKSBytes = 256 << 10
	// minRSABits is the smallest key size that RS256 allows (RFC 7518 section 3.3).
	minRSABits = 2048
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
	keys, err = parseJWKS(data)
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

// jwk is a key (RFC 7518 section 6).
type jwk struct {
	Kty, Kid, Use, Alg, Crv string
	N, E, X, Y              string
}

// parseJWKS returns the RS256 and ES256 signing keys by ID. It skips other keys.
func parseJWKS(data []byte) (map[string]any, error) {
	var set struct{ Keys []jwk }
	if err := json.Unmarshal(data, &set); err != nil {
		return nil, fmt.Errorf("the response is not a JWK set: %w", err)
	}
	keys := make(map[string]any, len(set.Keys))
	for _, k := range set.Keys {
		if k.Use != "" && k.Use != "sig" {
			continue
		}
		key, err := k.public()
		if err != nil {
			return nil, fmt.Errorf("key %.80q: %w", k.Kid, err)
		}
		if key != nil {
			keys[k.Kid] = key
		}
	}
	if len(keys) == 0 {
		return nil, errors.New("the key set has no RS256 or ES256 key")
	}
	return keys, nil
}

// public returns the public key, or nil if the key type is not supported.
func (k jwk) public() (key any, err error) {
	decode := func(name, text string) []byte {
		data, wrong := base64.RawURLEncoding.DecodeString(text)
		if wrong != nil && err == nil {
			err = fmt.Errorf("%s: %w", name, wrong)
		}
		return data
	}
	switch {
	case k.Kty == "RSA" && (k.Alg == "" || k.Alg == algRS256):
		n, e := new(big.Int).SetBytes(decode("n", k.N)), new(big.Int).SetBytes(decode("e", k.E))
		if !e.IsInt64() || e.Int64() < 3 || e.Int64() > 1<<31-1 {
			return nil, cmp.Or(err, errors.New("e is not a valid RSA exponent"))
		}
		key = &rsa.PublicKey{N: n, E: int(e.Int64())}
		return key, cmp.Or(err, checkKey(key))
	case k.Kty == "EC" && k.Crv == "P-256":
		key, wrong := ecdsa.ParseUncompressedPublicKey(elliptic.P256(), slices.Concat([]byte{4}, decode("x", k.X), decode("y", k.Y)))
		return key, cmp.Or(err, wrong)
	}
	return nil, nil
}

// checkKey returns an error if the key cannot be used for RS256 or ES256.
func checkKey(key any) error {
	switch k := key.(type) {
	case *rsa.PublicKey:
		if n := k.N.BitLen(); n < minRSABits {
			return fmt.Errorf("has %d bits; RS256 needs at least %d", n, minRSABits)
		}
		return nil
	case *ecdsa.PublicKey:
		if k.Curve == elliptic.P256() {
			return nil
		}
	}
	return fmt.Errorf("is a %T; use an RSA key or an ECDSA key on P-256", key)
}
