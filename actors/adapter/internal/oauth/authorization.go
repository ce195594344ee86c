package oauth

import (
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/internal/settings"
	"github.com/wedsync/wedsync/actors/event"
)

// An authorization is the access that a vendor's user granted (RFC 6749, section 4.1), stored as one secret in
// one of three forms:
//
//   - the URL that the browser was redirected to, which contains a single-use code;
//   - a refresh token;
//   - a refresh token, an access token and the access token's expiry in Unix seconds, separated by spaces.
//
// Releases up to 1.7 have stored the third form; see grant.IsLegacyCopy.

// CheckAuthorization returns the reason why s is not a valid authorization, or "".
func CheckAuthorization(s string) string {
	if strings.Contains(s, "://") {
		if u, err := url.Parse(s); err != nil || u.Query().Get("code") == "" {
			return "is a URL without a code; copy the full URL that the browser was redirected to after access was granted"
		}
		return ""
	}
	parts := strings.Split(s, " ")
	if len(parts) == 3 {
		if _, err := strconv.ParseInt(parts[2], 10, 64); err == nil {
			parts = parts[:1]
		}
	}
	return settings.CheckToken(strings.Join(parts, " "))
}

// Authorize makes t obtain its tokens with the given authorization, which may be empty.
func (t *Tokens) Authorize(authorization event.Secret) {
	text := authorization.Reveal()
	if u, err := url.Parse(text); err == nil && u.Host != "" {
		t.code = event.SecretOf(u.Query().Get("code"))
		u.RawQuery, u.Fragment = "", ""
		t.redirect = u.String()
		return
	}
	parts := strings.Split(text, " ")
	t.Refresh = event.SecretOf(parts[0])
	if len(parts) == 3 {
		until, _ := strconv.ParseInt(parts[2], 10, 64) // validated by CheckAuthorization
		t.cached.Store(&token{value: event.SecretOf(parts[1]), until: time.Unix(until, 0)})
	}
}
