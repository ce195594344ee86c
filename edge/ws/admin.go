package ws

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/peers"
)

// Present returns a channel's clients on all nodes, ordered by user. If a node does not respond in time, the
// result lacks its clients and is marked as partial.
func (s *Server) Present(ctx context.Context, channel string) (event.Presence, error) {
	p := event.Presence{Items: []event.Present{}}
	all, partial, err := s.hub.list(ctx, channel)
	switch {
	case errors.Is(err, errTooManyPresent) || errors.Is(err, peers.ErrTooLarge):
		p.Clients, p.Users, p.Partial, err = s.hub.stats(ctx, channel)
		return p, err
	case err != nil:
		return p, err
	}
	users := map[string]struct{}{}
	for id, info := range all {
		users[info.User] = struct{}{}
		shown := info.ChanInfo
		if len(shown) == 0 {
			shown = info.ConnInfo
		}
		p.Items = append(p.Items, event.Present{Client: id, User: info.User, Info: []byte(shown)})
	}
	slices.SortFunc(p.Items, func(a, b event.Present) int {
		return cmp.Or(strings.Compare(a.User, b.User), strings.Compare(a.Client, b.Client))
	})
	p.Clients, p.Users, p.Partial = len(all), len(users), partial
	return p, nil
}

// Token creates a client token that lets the user subscribe to one channel for the given duration. In insecure
// mode it returns an empty token, because none is needed. It fails if Config.TokenKeys is empty.
func (s *Server) Token(user, channel string, lasts time.Duration) (event.Secret, error) {
	return s.sign(user, channel, lasts, jwt.MapClaims{})
}

// sign is like Token, and adds its claims to c.
func (s *Server) sign(user, channel string, lasts time.Duration, c jwt.MapClaims) (event.Secret, error) {
	if s.cfg.Insecure {
		return event.Secret{}, nil
	}
	if len(s.cfg.TokenKeys) == 0 {
		return event.Secret{}, errors.New("ws: cannot sign a token: Config.TokenKeys is empty")
	}
	now := s.cfg.Now()
	c["sub"], c["channels"] = user[:min(len(user), maxUserBytes)], []string{channel}
	c["iat"], c["exp"] = now.Unix(), now.Add(lasts).Unix()
	if s.cfg.Issuer != "" {
		c["iss"] = s.cfg.Issuer
	}
	if s.cfg.Audience != "" {
		c["aud"] = s.cfg.Audience
	}
	text, err := jwt.NewWithClaims(jwt.SigningMethodHS256, c).SignedString([]byte(s.cfg.TokenKeys[0].Reveal()))
	return event.SecretOf(text), err
}
