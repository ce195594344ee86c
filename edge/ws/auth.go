package ws

import (
	"cmp"
	"context"
	"crypto/ecdsa"
	"crypto/rsa"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/internal/bound"
	"github.com/wedsync/wedsync/edge/ws/internal/jwk"
)

// minKeyBytes is the size of SHA-256's output.
const minKeyBytes = 32

// maxUserBytes limits the size of the token's "sub"; if exceeded: CloseInvalidToken. The claim becomes part of an event's source.
const maxUserBytes = 128

// maxInfoBytes limits the size of the token's "info"; if exceeded: CloseInvalidToken. Every client that sees the channel's presence gets it.
const maxInfoBytes = 1 << 10

// maxPatterns limits the channel patterns in one claim of the token; if exceeded: CloseInvalidToken. A subscription may be checked against all.
const maxPatterns = 1000

// inMilliseconds is the date from which a token has the wrong unit. As seconds it is after the year 9999, and as milliseconds in 2001.
const inMilliseconds = 1e12

// The algorithms that tokens may be signed with (RFC 7518 section 3.1).
const (
	algHS256 = "HS256"
	algRS256 = "RS256"
	algES256 = "ES256"
)

// errTokenExpired is the only rejection after which a client should reconnect with a new token.
var errTokenExpired = errors.New("the token has expired")

// identity holds a client's user and permissions. It is immutable.
type identity struct {
	user      string
	expires   time.Time // zero: never
	all       bool      // everything is allowed (insecure mode)
	asked     bool      // granted by the application instead of a token
	visitor   bool      // has no token, and the application was not asked
	info      []byte    // JSON; nil: none
	subscribe []event.Pattern
	publish   []event.Pattern
	presence  []event.Pattern
	subs      map[string]subClaim // by channel or pattern
	viewer    *viewer
}

// claims are the claims of a connection token. Unknown claims are ignored.
type claims struct {
	jwt.RegisteredClaims
	// Channels are patterns for the channels that the client may subscribe to and read the history of. The
	// client may also subscribe to a pattern if one of these covers it.
	Channels []string `json:"channels"`
	// Publish are patterns for the channels that the client may publish on.
	Publish []string `json:"publish"`
	// Presence are patterns for the channels whose presence, joins and leaves the client may see.
	Presence []string `json:"presence"`
	// Subs are channels and patterns that the server subscribes the client to.
	Subs map[string]subClaim `json:"subs"`
	// Info is arbitrary JSON that other clients see in presence, along with the user.
	Info json.RawMessage `json:"info"`
	// Viewer decides how much of a wedding the client sees on its state channels.
	Viewer *viewer `json:"weddingViewer"`
	// Channel belongs in a subscription token. An identity provider may use the name for anything else.
	Channel any `json:"channel"`
}

type subClaim struct {
	Info json.RawMessage `json:"info"` // in addition to claims.Info
	Data json.RawMessage `json:"data"` // like the data of a subscribe command
}

// subscriptionClaims are the claims of a subscription token.
type subscriptionClaims struct {
	jwt.RegisteredClaims
	Channel string          `json:"channel"` // or a pattern
	Info    json.RawMessage `json:"info"`    // in addition to claims.Info
}

// authority verifies tokens. It is safe for concurrent use.
type authority struct {
	cfg      *Config
	keys     map[string][]jwt.VerificationKey // by algorithm
	remote   *jwks                            // nil: none
	visitors []event.Pattern                  // channels open to clients without a token; if empty, a token is required
	parser   *jwt.Parser
	early    *jwt.Parser // for tokens whose nbf is ahead of this node's clock
}

// clockSkew is how far the token issuer's clock may be ahead of this node's.
const clockSkew = time.Minute

func newAuthority(cfg Config) (*authority, error) {
	options := []jwt.ParserOption{
		jwt.WithValidMethods([]string{algHS256, algRS256, algES256}), jwt.WithTimeFunc(cfg.Now),
	}
	a := &authority{cfg: &cfg, keys: map[string][]jwt.VerificationKey{}, parser: jwt.NewParser(options...)}
	a.early = jwt.NewParser(append(options, jwt.WithLeeway(clockSkew))...)
	var err error
	if a.visitors, err = patterns(cfg.Visitors); err != nil {
		return nil, fmt.Errorf("ws: Visitors: %w", err)
	}
	for i, k := range cfg.TokenKeys {
		if n := len(k.Reveal()); n < minKeyBytes {
			return nil, fmt.Errorf("ws: TokenKeys[%d] has %d bytes; HS256 needs at least %d", i, n, minKeyBytes)
		}
		a.keys[algHS256] = append(a.keys[algHS256], []byte(k.Reveal()))
	}
	for i, text := range cfg.PublicKeys {
		key, err := ParsePublicKey(text)
		if err != nil {
			return nil, fmt.Errorf("ws: PublicKeys[%d] %w", i, err)
		}
		a.keys[algorithmOf(key)] = append(a.keys[algorithmOf(key)], key)
	}
	if cfg.JWKS != "" {
		a.remote = newJWKS(cfg)
	}
	return a, nil
}

// ParsePublicKey parses a PEM block (PUBLIC KEY) that holds an RSA key of at least 2048 bits or an ECDSA P-256
// key. Its errors are phrased to follow the name of the setting, as in "PublicKeys[0] is not ...".
func ParsePublicKey(text string) (any, error) {
	block, rest := pem.Decode([]byte(text))
	if block == nil || strings.TrimSpace(string(rest)) != "" {
		return nil, errors.New(`is not a single PEM block; include "-----BEGIN PUBLIC KEY-----" and all lines after it`)
	}
	key, err := x509.ParsePKIXPublicKey(block.Bytes)
	if err != nil {
		return nil, fmt.Errorf("is a PEM block of type %q that contains no public key: %w", block.Type, err)
	}
	return key, jwk.Check(key)
}

func (a *authority) close() {
	if a.remote != nil {
		a.remote.close()
	}
}

// algorithmOf returns the algorithm that a public key verifies, or "".
func algorithmOf(key any) string {
	switch key.(type) {
	case *rsa.PublicKey:
		return algRS256
	case *ecdsa.PublicKey:
		return algES256
	}
	return ""
}

// keysFor returns a function that selects the keys for a token. It offers only keys for the token's own
// algorithm, which prevents algorithm confusion attacks.
func (a *authority) keysFor(ctx context.Context) jwt.Keyfunc {
	return func(t *jwt.Token) (any, error) {
		alg := t.Method.Alg()
		set := jwt.VerificationKeySet{Keys: a.keys[alg]}
		if alg == algHS256 || a.remote == nil {
			return set, nil
		}
		id, _ := t.Header["kid"].(string)
		key, err := a.remote.key(ctx, id)
		switch {
		case algorithmOf(key) == alg:
			return key, nil
		case len(set.Keys) > 0:
			return set, nil
		case err == nil:
			err = fmt.Errorf("the key is not for %s", alg)
		}
		return nil, fmt.Errorf("key id %.80q: %w", id, err)
	}
}

// read verifies a token and decodes its claims, which embed registered. It returns errTokenExpired if the token has
// expired, and a descriptive error if it is invalid.
func (a *authority) read(ctx context.Context, token string, into jwt.Claims, registered *jwt.RegisteredClaims) error {
	token = strings.TrimSpace(token) // it may come from a file
	if token == "" {
		return errors.New("no token was sent")
	}
	ctx, cancel := context.WithTimeout(ctx, jwksTimeout)
	defer cancel()
	parsed, err := a.parser.ParseWithClaims(token, into, a.keysFor(ctx))
	if errors.Is(err, jwt.ErrTokenNotValidYet) {
		parsed, err = a.early.ParseWithClaims(token, into, a.keysFor(ctx))
	}
	if errors.Is(err, jwt.ErrTokenExpired) { // the parser checks expiry only after the signature
		return errTokenExpired
	}
	if err == nil {
		return cmp.Or(a.checkParties(parsed.Method, *registered), a.checkIssued(*registered))
	}
	return bound.Error(err) // the parser quotes claims before it verifies the signature
}

// checkParties rejects a token from another issuer or for another audience. With an identity provider, both settings describe its
// tokens, so they do not apply to those that are signed with a shared secret.
func (a *authority) checkParties(method jwt.SigningMethod, c jwt.RegisteredClaims) error {
	switch {
	case a.remote != nil && method.Alg() == algHS256:
		return nil
	case a.cfg.Issuer != "" && c.Issuer != a.cfg.Issuer:
		return fmt.Errorf("the token's iss claim %.80q is not the issuer that this node requires", c.Issuer)
	case a.cfg.Audience != "" && !slices.Contains(c.Audience, a.cfg.Audience):
		return errors.New("the token's aud claim lacks the audience that this node requires")
	}
	return nil
}

// checkIssued rejects a token that would never expire. It also rejects one that is older than Config.MaxTokenAge and has no
// exp claim, or that was issued before its user's tokens were revoked. It reports those as expired, because the user may
// reconnect with a new one.
func (a *authority) checkIssued(c jwt.RegisteredClaims) error {
	issued := cmp.Or(c.IssuedAt, &jwt.NumericDate{}).Time
	expires := a.expiry(c)
	revoked := a.cfg.Revocations != nil && a.cfg.Revocations.Revoked(c.Subject, issued)
	switch {
	case c.ExpiresAt == nil && c.IssuedAt == nil:
		return errors.New("the token has neither an exp nor an iat claim; add exp, in seconds since the Unix epoch")
	case expires.Unix() >= inMilliseconds, issued.Unix() >= inMilliseconds:
		return errors.New("the token's exp or iat claim is thousands of years away; use seconds since the Unix epoch, not milliseconds")
	case revoked && c.IssuedAt == nil:
		return errors.New("the user's tokens were revoked, and this token has no iat claim to show that it is newer")
	case revoked, c.ExpiresAt == nil && !a.cfg.Now().Before(expires):
		return errTokenExpired
	}
	return nil
}

// identify verifies a connection token and returns its identity. It returns the same errors as read.
func (a *authority) identify(ctx context.Context, token string) (*identity, error) {
	if a.cfg.Insecure {
		return &identity{user: "anonymous", all: true, viewer: &viewer{Planner: true}}, nil
	}
	if token == "" && len(a.visitors) > 0 {
		return &identity{visitor: true, subscribe: a.visitors}, nil
	}
	var c claims
	if err := a.read(ctx, token, &c, &c.RegisteredClaims); err != nil {
		return nil, err
	}
	if c.Subject == "" {
		return nil, fmt.Errorf("the sub claim has 0 bytes; it must have 1 to %d", maxUserBytes)
	}
	if err := a.addOtherClaims(token, &c); err != nil {
		return nil, err
	}
	grantsNothing := len(c.Channels)+len(c.Publish)+len(c.Presence)+len(c.Subs) == 0 && c.Viewer == nil
	if channel, _ := c.Channel.(string); channel != "" && grantsNothing {
		return nil, fmt.Errorf("this is a subscription token for %.80q; pass it to that subscription, and connect with a token that has no channel claim", channel)
	}
	return a.identityFrom(c)
}

// identityFrom validates claims and converts them to an identity.
func (a *authority) identityFrom(c claims) (*identity, error) {
	if len(c.Subject) > maxUserBytes {
		return nil, fmt.Errorf("the sub claim has %d bytes; it must have 1 to %d", len(c.Subject), maxUserBytes)
	}
	if err := c.Viewer.check(); err != nil {
		return nil, err
	}
	id := &identity{user: c.Subject, info: c.Info, expires: a.expiry(c.RegisteredClaims), subs: c.Subs, viewer: c.Viewer}
	for _, p := range []struct {
		claim string
		texts []string
		to    *[]event.Pattern
	}{{"channels", c.Channels, &id.subscribe}, {"publish", c.Publish, &id.publish}, {"presence", c.Presence, &id.presence}} {
		var err error
		if *p.to, err = patterns(p.texts); err != nil {
			return nil, fmt.Errorf("the %s claim: %w", p.claim, err)
		}
	}
	for name, s := range c.Subs {
		p, err := event.ParsePattern(name)
		if err != nil {
			return nil, fmt.Errorf("the subs claim: %w", err)
		}
		if !c.Viewer.permits(p, p) {
			return nil, fmt.Errorf("the subs claim cannot have %s: %s", name, c.Viewer.remedy())
		}
		if err := checkInfo(s.Info); err != nil {
			return nil, err
		}
	}
	return id, checkInfo(c.Info)
}

// admit verifies that a subscription token allows the user to subscribe to the named channel or pattern.
func (a *authority) admit(ctx context.Context, token, user, name string) (c subscriptionClaims, err error) {
	switch err := a.read(ctx, token, &c, &c.RegisteredClaims); {
	case err != nil:
		return c, err
	case c.Subject != user:
		return c, errors.New("the token belongs to another user")
	case c.Channel != name:
		return c, errors.New("the token is for another channel")
	}
	return c, checkInfo(c.Info)
}

func (a *authority) expiry(c jwt.RegisteredClaims) time.Time {
	switch {
	case c.ExpiresAt != nil:
		return c.ExpiresAt.Time
	case c.IssuedAt != nil:
		return c.IssuedAt.Add(a.cfg.MaxTokenAge)
	}
	return time.Time{}
}

func checkInfo(info json.RawMessage) error {
	if len(info) > maxInfoBytes {
		return fmt.Errorf("an info claim has %d bytes; at most %d are allowed", len(info), maxInfoBytes)
	}
	return nil
}

func patterns(texts []string) ([]event.Pattern, error) {
	if len(texts) > maxPatterns {
		return nil, fmt.Errorf("%d patterns are too many; at most %d are allowed", len(texts), maxPatterns)
	}
	out := make([]event.Pattern, 0, len(texts))
	for _, text := range texts {
		p, err := event.ParsePattern(text)
		if err != nil {
			return nil, err
		}
		out = append(out, p)
	}
	return out, nil
}
