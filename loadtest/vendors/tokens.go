package vendors

import (
	"sync"
	"time"
)

// accessTokens holds the OAuth 2.0 access tokens that a simulator has issued.
type accessTokens struct{ expiries sync.Map }

// issue returns a token endpoint's response with a new token.
func (t *accessTokens) issue(now time.Time, life time.Duration) map[string]any {
	token := randomHex()
	t.expiries.Store(token, now.Add(life))
	return map[string]any{"access_token": token, "token_type": "Bearer", "expires_in": int(life / time.Second)}
}

func (t *accessTokens) valid(token string, now time.Time) bool {
	stored, _ := t.expiries.Load(token)
	until, _ := stored.(time.Time)
	return now.Before(until)
}

// Revoke invalidates all access tokens issued so far.
func (t *accessTokens) Revoke() { t.expiries.Clear() }
