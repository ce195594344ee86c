package vendors

import (
	"encoding/base64"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"

	"github.com/wedsync/wedsync/actors/event"
)

// xoauth2 is the SASL mechanism of Google and Microsoft 365. The client sends
// "user={mailbox}\x01auth=Bearer {token}\x01\x01".
const xoauth2 = "XOAUTH2"

// OAuthIntegration returns an integration that signs in with access tokens, as Microsoft 365 and Google require.
func (v *Email) OAuthIntegration(id string) (event.Integration, event.Secrets) {
	in := v.integrationOf(id, "E-mail", event.EmailService, map[string]any{
		"host": v.cfg.Host, "port": v.port, "tls": v.tls, "username": emailUser, "from": emailFrom, "to": emailTo,
		"sign_in": "google", "client_id": "mailer", "token_url": v.url + "/oauth2/token",
	})
	return in, event.Secrets{"client_secret": {event.SecretOf(v.password)}, "refresh_token": {event.SecretOf("refresh-first")}}
}

// grant issues a new access token and a new refresh token.
func (v *Email) grant(_ *http.Request, body []byte) reply {
	switch form, err := url.ParseQuery(string(body)); {
	case err != nil || form.Get("grant_type") != "refresh_token":
		return errorReply(http.StatusBadRequest, "unsupported_grant_type")
	case form.Get("client_id") != "mailer" || form.Get("client_secret") != v.password:
		return errorReply(http.StatusUnauthorized, "invalid_client")
	case !strings.HasPrefix(form.Get("refresh_token"), "refresh-"): // earlier refresh tokens stay valid, as they do at Microsoft
		return errorReply(http.StatusBadRequest, "invalid_grant")
	}
	granted := v.issue(v.cfg.Now(), time.Hour)
	granted["refresh_token"] = "refresh-" + randomHex()
	return jsonReply(http.StatusOK, granted)
}

// bearer is the server side of XOAUTH2.
type bearer struct {
	session *mailSession
	refused bool
}

var _ sasl.Server = (*bearer)(nil)

func (b *bearer) Next(response []byte) (challenge []byte, done bool, err error) {
	if b.refused { // the client has acknowledged the error challenge
		return nil, false, smtp.ErrAuthFailed
	}
	user, rest, _ := strings.Cut(strings.TrimPrefix(string(response), "user="), "\x01")
	token := strings.TrimSuffix(strings.TrimPrefix(rest, "auth=Bearer "), "\x01\x01")
	if v := b.session.v; user != emailUser || !v.valid(token, v.cfg.Now()) {
		b.refused = true
		return []byte(base64.StdEncoding.EncodeToString([]byte(`{"status":"401"}`))), false, nil
	}
	b.session.authed, b.session.token = true, token
	return nil, true, nil
}
