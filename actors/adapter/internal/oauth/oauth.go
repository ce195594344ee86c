// Package oauth fetches and caches OAuth access tokens.
package oauth

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/grant"
	"github.com/wedsync/wedsync/actors/event"
)

// Tokens obtains OAuth 2.0 access tokens with client credentials (RFC 6749, section 4.4), a refresh token
// (section 6) or an authorization code (section 4.1). It caches a token until it expires, and is safe for
// concurrent use. A connection that has Tokens must have the method UseTokenSource(grant.TokenSource), which calls UseSource.
type Tokens struct {
	URL       string // the token endpoint
	client    string
	Scope     string // empty requests the client's default scope
	Prefix    string // precedes the token in the Authorization header; empty means Bearer
	Secret    event.Secret
	lifetime  time.Duration // the token lifetime to assume if the response has no expires_in
	fetchLock chan struct{} // a semaphore that allows one token request at a time
	cached    atomic.Pointer[token]
	source    grant.TokenSource

	Refresh  event.Secret                 // as it was entered; empty means client credentials
	sent     atomic.Pointer[event.Secret] // the refresh token of the last request, which errors must not show
	code     event.Secret                 // an authorization code, used until there is a refresh token
	redirect string                       // the redirect URI that received the code

	Params       map[string]string // further parameters of each token request, such as audience
	TriesBasic   bool              // the endpoint may want the client's secret as HTTP Basic
	login        atomic.Int32      // the index in logins that the endpoint has last accepted
	trustedUntil atomic.Int64      // in Unix seconds; see ExchangeDoubting

	latest event.Secret // see sourceInMemory
}

type token struct {
	value event.Secret
	until time.Time
}

const (
	tokenMargin  = time.Minute     // a token is replaced this long before it expires
	maxTokenLife = 24 * time.Hour  // lifetime of a vendor's access token; if exceeded: the maximum applies
	doubtPause   = 5 * time.Minute // see ExchangeDoubting
)

// New returns an empty cache for a client of the token endpoint at url.
func New(url, client string, secret event.Secret, lifetime time.Duration) *Tokens {
	t := &Tokens{URL: url, client: client, Secret: secret, lifetime: lifetime, fetchLock: make(chan struct{}, 1)}
	t.source = t.sourceInMemory
	t.sent.Store(&event.Secret{})
	return t
}

// UseSource makes t share its tokens through source. Call it before the first Exchange. t may be nil.
func (t *Tokens) UseSource(source grant.TokenSource) {
	if t != nil {
		t.source = source
	}
}

// Grant returns a value that is equal for caches with the same credentials.
func (t *Tokens) Grant() event.Secret {
	parts := []string{t.URL, t.client, t.Scope, t.Secret.Reveal(), t.Refresh.Reveal(), t.code.Reveal()}
	if len(t.Params) > 0 {
		parts = append(parts, fmt.Sprintf("%q", t.Params))
	}
	return event.SecretOf(fmt.Sprintf("%q", parts))
}

// ForScope returns an empty cache with the same credentials.
func (t *Tokens) ForScope(scope string) *Tokens {
	other := New(t.URL, t.client, t.Secret, t.lifetime)
	other.Scope, other.Refresh = scope, t.Refresh
	return other
}

// Fetch requests a new access token, for a session that lasts as long as it does. If there is none, it returns the failed response.
func (t *Tokens) Fetch(ctx context.Context, now time.Time, do contract.Doer) (event.Secret, *event.Answer) {
	granted, refused := t.obtain(ctx, func(grant.Token) bool { return false }, now, do)
	if refused != nil {
		return event.Secret{}, refused
	}
	return granted.value, nil
}

// Exchange performs the call with an access token. If the token is rejected it may have been revoked early, so
// Exchange retries once with a new token. If t is nil, the call needs no token.
func (t *Tokens) Exchange(ctx context.Context, call *event.Call, now time.Time, do contract.Doer) *event.Answer {
	return t.ExchangeDoubting(ctx, call, false, now, do, func(*event.Answer) bool { return false })
}

// ExchangeDoubting is like Exchange, but also tries a new token after a refusal that mayBeExpired accepts. If the new token
// does not help, such refusals have another cause, and cause no renewal for doubtPause. A call that got a 2xx may have had
// an effect, so unless it is idempotent, only the next call gets the new token.
func (t *Tokens) ExchangeDoubting(ctx context.Context, call *event.Call, idempotent bool, now time.Time, do contract.Doer, mayBeExpired func(*event.Answer) bool) *event.Answer {
	if t == nil {
		return do(ctx, call)
	}
	cached, refused := t.get(ctx, nil, now, do)
	if refused != nil {
		return refused
	}
	answer := do(ctx, t.attach(cached, call))
	rejected := answer.Status == http.StatusUnauthorized || answer.General && answer.Status >= 500 // SMTP rejects a token with a general 5yz reply
	if !rejected && (now.Unix() < t.trustedUntil.Load() || !mayBeExpired(answer)) {
		return answer
	}
	cached, refused = t.get(ctx, cached, now, do)
	if answer.Status/100 == 2 && !idempotent { // even a failed renewal must not cause a retry
		t.trustedUntil.Store(now.Add(doubtPause).Unix())
		return answer
	}
	if refused != nil {
		return refused
	}
	if answer = do(ctx, t.attach(cached, call)); mayBeExpired(answer) {
		t.trustedUntil.Store(now.Add(doubtPause).Unix())
	}
	return answer
}

// attach returns a copy of the call that carries the token.
func (t *Tokens) attach(access *token, call *event.Call) *event.Call {
	if call.Mail != nil {
		m := *call.Mail
		m.Token = access.value
		return &event.Call{Mail: &m, Recipient: call.Recipient}
	}
	c := *call.HTTP
	c.Header = http.Header{"Authorization": {cmp.Or(t.Prefix, "Bearer") + " " + access.value.Reveal()}}
	maps.Copy(c.Header, call.HTTP.Header)
	return &event.Call{HTTP: &c, Recipient: call.Recipient}
}

// get returns a valid token other than refused. If it cannot obtain one, it returns the failed response, whose
// Err wraps ErrNoToken.
func (t *Tokens) get(ctx context.Context, refused *token, now time.Time, do contract.Doer) (*token, *event.Answer) {
	usable := func(other grant.Token) bool {
		return now.Before(other.Until) && (refused == nil || other.Value != refused.value.Reveal())
	}
	if cached := t.cachedIf(usable); cached != nil {
		return cached, nil
	}
	return t.obtain(ctx, usable, now, do)
}

func (t *Tokens) cachedIf(usable func(grant.Token) bool) *token {
	if cached := t.cached.Load(); cached != nil && usable(grant.Token{Value: cached.value.Reveal(), Until: cached.until}) {
		return cached
	}
	return nil
}

// obtain returns a usable token that another call has obtained meanwhile, or else a new one.
func (t *Tokens) obtain(ctx context.Context, usable func(grant.Token) bool, now time.Time, do contract.Doer) (*token, *event.Answer) {
	select {
	case t.fetchLock <- struct{}{}:
		defer func() { <-t.fetchLock }()
	case <-ctx.Done():
		return nil, noToken(ctx.Err())
	}
	if cached := t.cachedIf(usable); cached != nil {
		return cached, nil
	}
	var refusal *event.Answer
	credentials := grant.Hash(t.Grant())
	kept, err := t.source(ctx, grant.Request{
		Client: t.client,
		Usable: func(other grant.Token) bool { return other.Credentials == credentials && usable(other) },
		Fetch: func(ctx context.Context, renewed event.Secret) (granted grant.Grant) {
			granted, refusal = t.fetch(ctx, renewed, now, do)
			return granted
		},
	})
	if err != nil {
		return nil, noToken(err)
	}
	if kept.Value == "" {
		return nil, refusal
	}
	cached := &token{value: event.SecretOf(kept.Value), until: kept.Until}
	t.cached.Store(cached)
	return cached, nil
}

func noToken(cause error) *event.Answer {
	return &event.Answer{Err: fmt.Errorf("%w: %w", ErrNoToken, cause)}
}

// ErrNoToken reports that a call was not sent because no access token could be obtained. It is wrapped with the cause.
var ErrNoToken = errors.New("no access token")

var errNotInResponse = errors.New("the response has no access_token")

// Secrets returns the values that an error must not show. t may be nil.
func (t *Tokens) Secrets() []string {
	if t == nil {
		return nil
	}
	access := cmp.Or(t.cached.Load(), &token{})
	return append(t.logins(), t.Secret.Reveal(), t.Refresh.Reveal(), t.sent.Load().Reveal(), t.code.Reveal(), access.value.Reveal())
}
