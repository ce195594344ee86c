package oauth

import (
	"context"

	"github.com/wedsync/wedsync/actors/adapter/grant"
	"github.com/wedsync/wedsync/actors/event"
)

// sourceInMemory is the token source of a connection that no registry has made. The caller holds fetchLock.
func (t *Tokens) sourceInMemory(ctx context.Context, r grant.Request) (*grant.Token, error) {
	granted := r.Fetch(ctx, t.latest)
	if granted == nil {
		return nil, nil
	}
	if granted.Refresh.Reveal() == "" {
		return &granted.Token, nil
	}
	t.latest = granted.Refresh
	if granted.Copy.Reveal() != "" {
		t.renewed.Store(&granted.Copy)
	} else if t.cached.Load() != nil { // a program may connect again after each renewal
		t.renewed.Store(&granted.Refresh)
	}
	return &granted.Token, nil
}

// TakeRenewed implements contract.Renewer. It always returns nil after UseSource. t may be nil.
func (t *Tokens) TakeRenewed() map[string]event.Secret {
	if t == nil {
		return nil
	}
	if refresh := t.renewed.Swap(nil); refresh != nil {
		return map[string]event.Secret{grant.SecretName: *refresh}
	}
	return nil
}
