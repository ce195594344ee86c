package client

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"
)

// Claims are the permissions that a token grants to a browser or phone. Each channel is a name or a pattern,
// such as supplier:dashboard:*.
type Claims struct {
	User     string        `json:"sub"`
	Lifetime time.Duration `json:"-"`                  // default: an hour
	Channels []string      `json:"channels,omitempty"` // channels the client may subscribe to and read the history of
	Publish  []string      `json:"publish,omitempty"`  // channels the client may publish on
	Presence []string      `json:"presence,omitempty"` // channels whose presence, joins and leaves the client may see
	Info     any           `json:"info,omitempty"`     // shown to other clients along with User; at most 1 KiB of JSON
	Channel  string        `json:"channel,omitempty"`  // if set, the token is a subscription token for this channel or pattern

	// WeddingViewer decides how much the client sees on wedsync:wedding:{id}. Without it, wildcards grant no wedding.
	// With an owner, they grant only that owner's channels. It has no effect in a subscription token.
	WeddingViewer *WeddingViewer `json:"weddingViewer,omitempty"`
}

// WeddingViewer says for whom a client views weddings. Exactly one field must be set.
type WeddingViewer struct {
	Planner bool              `json:"planner,omitempty"` // also sees all bookings, conflicts and problems
	Owner   map[string]string `json:"owner,omitempty"`   // such as supplierId=42; sees only the owner's weddings and bookings
}

// Token returns a signed token with these claims. The key is one of the node's ws.tokenKeys, or the contents of
// the ws.key file in its data directory. Never send the key to a browser or phone.
func (c Claims) Token(key string) (string, error) {
	key = strings.TrimSpace(key)
	if key == "" || c.User == "" {
		return "", errors.New("client: a token needs a signing key and a non-empty Claims.User")
	}
	c.Lifetime = cmp.Or(c.Lifetime, time.Hour)
	if c.Lifetime > 0 && c.Lifetime < time.Second {
		return "", fmt.Errorf("client: Claims.Lifetime %v is less than a second; use a duration such as time.Hour", c.Lifetime)
	}
	now := time.Now()
	claims, err := json.Marshal(struct {
		Claims
		IssuedAt int64 `json:"iat"`
		Expires  int64 `json:"exp"`
	}{c, now.Unix(), now.Add(c.Lifetime).Unix()})
	if err != nil {
		return "", err
	}
	encode := base64.RawURLEncoding.EncodeToString
	text := encode([]byte(`{"alg":"HS256","typ":"JWT"}`)) + "." + encode(claims)
	sum := hmac.New(sha256.New, []byte(key))
	sum.Write([]byte(text))
	return text + "." + encode(sum.Sum(nil)), nil
}
