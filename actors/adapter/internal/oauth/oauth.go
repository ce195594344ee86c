// Package oauth fetches and caches OAuth access tokens.
package oauth

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/grant"
	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/internal/settings"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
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

	latest event.Secret // see sourceInMemory
}

type token struct {
	value event.Secret
	until time.Time
}

const (
	tokenMargin  = time.Minute    // a token is replaced this long before it expires
	maxTokenLife = 24 * time.Hour // caps the lifetime that the token endpoint reports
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
	return event.SecretOf(fmt.Sprintf("%q", []string{t.URL, t.client, t.Scope, t.Secret.Reveal(), t.Refresh.Reveal(), t.code.Reveal()}))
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
	if t == nil {
		return do(ctx, call)
	}
	cached, refused := t.get(ctx, nil, now, do)
	if refused != nil {
		return refused
	}
	answer := do(ctx, t.attach(cached, call))
	if answer.Status != http.StatusUnauthorized && (!answer.General || answer.Status < 500) { // SMTP rejects a token with a general 5yz reply
		return answer
	}
	if cached, refused = t.get(ctx, cached, now, do); refused != nil {
		return refused
	}
	return do(ctx, t.attach(cached, call))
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
		Fetch: func(ctx context.Context, renewed event.Secret) (granted *grant.Grant) {
			granted, refusal = t.fetch(ctx, renewed, now, do)
			return granted
		},
	})
	if err != nil {
		return nil, noToken(err)
	}
	if kept == nil {
		return nil, refusal
	}
	cached := &token{value: event.SecretOf(kept.Value), until: kept.Until}
	t.cached.Store(cached)
	return cached, nil
}

func noToken(cause error) *event.Answer {
	return &event.Answer{Err: fmt.Errorf("%w: %w", ErrNoToken, cause)}
}

// fetch calls the token endpoint. renewed replaces the entered refresh token or code, unless it is empty.
func (t *Tokens) fetch(ctx context.Context, renewed event.Secret, now time.Time, do contract.Doer) (*grant.Grant, *event.Answer) {
	t.sent.Store(&renewed)
	form := url.Values{"grant_type": {"client_credentials"}, "client_id": {t.client}}
	if refresh := cmp.Or(renewed.Reveal(), t.Refresh.Reveal()); refresh != "" {
		form.Set("grant_type", "refresh_token")
		form.Set("refresh_token", refresh)
	} else if code := t.code.Reveal(); code != "" {
		form.Set("grant_type", "authorization_code")
		form.Set("code", code)
		form.Set("redirect_uri", t.redirect)
	}
	for name, value := range map[string]string{"client_secret": t.Secret.Reveal(), "scope": t.Scope} {
		if value != "" {
			form.Set(name, value)
		}
	}
	answer := *do(ctx, &event.Call{HTTP: &event.HTTPCall{
		Method: http.MethodPost, URL: t.URL, Body: []byte(form.Encode()),
		Header: http.Header{"Content-Type": {"application/x-www-form-urlencoded"}, "Accept": {"application/json"}},
	}})
	if answer.Err != nil {
		answer.Err = fmt.Errorf("%w: %w", ErrNoToken, answer.Err)
		return nil, &answer
	}
	var granted struct {
		Token   string `json:"access_token"`
		Refresh string `json:"refresh_token"`
		Seconds int64  `json:"expires_in"`
	}
	unreadable := answer.Status != http.StatusOK || json.Unmarshal(answer.Body, &granted) != nil
	if unreadable || granted.Token == "" || settings.CheckToken(granted.Token) != "" {
		answer.Err = fmt.Errorf("%w: the response has no access_token", ErrNoToken)
		return nil, &answer
	}
	life := t.lifetime
	if granted.Seconds > 0 {
		life = time.Duration(min(granted.Seconds, int64(maxTokenLife/time.Second))) * time.Second
	}
	result := &grant.Grant{Token: grant.Token{Value: granted.Token, Until: now.Add(life - min(tokenMargin, life/2)), Credentials: grant.Hash(t.Grant())}}
	replaced := form.Get("grant_type") != "client_credentials" && granted.Refresh != "" && granted.Refresh != form.Get("refresh_token")
	if replaced && settings.CheckToken(granted.Refresh) == "" {
		result.Refresh = event.SecretOf(granted.Refresh)
	}
	return result, nil
}

// ErrNoToken reports that a call was not sent because no access token could be obtained. It is wrapped with the cause.
var ErrNoToken = errors.New("no access token")

// Verdict classifies a failed response from the token endpoint. A permanent rejection affects every delivery,
// so it pauses the integration.
func (t *Tokens) Verdict(a *event.Answer) contract.Verdict {
	v, words := protocol.ByStatus(a), string(a.Body)
	switch {
	case a.Status == 0:
		return v
	case v.Kind == contract.KindDelivered:
		v = contract.Verdict{Kind: contract.KindRetry, Fault: true, Reason: "unexpected_answer"}
		words = fmt.Sprintf("the token endpoint's response has status %d and is not shown, because it may contain tokens; "+
			"it must be JSON with access_token, and any expires_in must be a number of seconds", a.Status)
	case v.Kind == contract.KindDead:
		v.Kind = contract.KindPause
	}
	var refusal struct {
		Error string `json:"error"` // RFC 6749, section 5.2
	}
	if json.Unmarshal(a.Body, &refusal) == nil && protocol.IsCode(refusal.Error) {
		v.Reason = refusal.Error
	}
	v.Detail = plain.Clip("no access token: "+protocol.Detail(words, t.Secrets()...), protocol.MaxDetail)
	return v
}

// Secrets returns the values that an error must not show. t may be nil.
func (t *Tokens) Secrets() []string {
	if t == nil {
		return nil
	}
	access := cmp.Or(t.cached.Load(), &token{})
	return []string{t.Secret.Reveal(), t.Refresh.Reveal(), t.sent.Load().Reveal(), t.code.Reveal(), access.value.Reveal()}
}
