package exchange

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/base/callhook"
	"github.com/wedsync/wedsync/actors/internal/base/remote"
)

// A shared account has one access token. The owner of the account's shard fetches it, and each other node borrows it once.
// A node that cannot borrow the token fetches its own.

// TokenKind is the kind of the request for an account's access token.
const TokenKind = "actors.token"

// borrowTimeout leaves a call enough time to fetch its own token.
const borrowTimeout = 2 * time.Second

// tokenHolder is a connection whose access tokens others can use.
type tokenHolder interface {
	adapter.Connection
	// Grant is equal for connections with the same OAuth credentials, and empty if there are none.
	Grant() event.Secret
	// LendToken is like callhook.Lender, for this connection's token.
	LendToken(ctx context.Context, rejected string, now time.Time, do adapter.Doer) []byte
}

// TokenRequest asks another node for an account's access token.
type TokenRequest struct {
	Account  string `json:"account"`
	Rejected string `json:"rejected,omitempty"` // see callhook.Lender
}

// ServeToken returns an account's encrypted access token, or nil if this node cannot get one.
func (s *Service) ServeToken(ctx context.Context, r TokenRequest) ([]byte, error) {
	holder := s.holderOf(r.Account)
	if holder == nil {
		return nil, nil
	}
	defer s.StoreRenewedSecrets(ctx, r.Account, holder)
	return holder.LendToken(ctx, r.Rejected, s.Now(), s.Do), nil
}

// holderOf returns the connection of a shared account, or nil if it cannot lend tokens.
func (s *Service) holderOf(account string) tokenHolder {
	entry, ok := s.Registry.Lookup(account)
	if !ok || !s.Registry.IsAccount(account) {
		return nil
	}
	conn, err := entry.Callable()
	if holder, ok := conn.(tokenHolder); ok && err == nil {
		return holder
	}
	return nil
}

// withAccountToken returns the context and the connection that perform an integration's call with its account's token.
func (s *Service) withAccountToken(ctx context.Context, id string, conn adapter.Connection) (context.Context, adapter.Connection) {
	own, ok := conn.(tokenHolder)
	if !ok || own.Grant().Reveal() == "" {
		return ctx, conn
	}
	account := id
	if entry, ok := s.Registry.Lookup(id); ok && entry.Integration.Account != "" {
		account = entry.Integration.Account
	}
	holder := s.holderOf(account)
	if holder == nil || holder.Grant().Reveal() != own.Grant().Reveal() {
		return ctx, conn
	}
	return callhook.WithLender(ctx, func(ctx context.Context, rejected string) []byte {
		return s.borrowToken(ctx, TokenRequest{Account: account, Rejected: rejected})
	}), holder
}

func (s *Service) borrowToken(ctx context.Context, r TokenRequest) []byte {
	node, elsewhere := s.Remote(r.Account)
	if !elsewhere || s.Peers == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, borrowTimeout)
	defer cancel()
	sealed, _ := remote.Ask[[]byte](ctx, s.Peers, node, TokenKind, r) // without a reply, this node fetches its own token
	return sealed
}
