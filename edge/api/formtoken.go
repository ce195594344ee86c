package api

import (
	"context"
	"crypto/sha256"
	"encoding/base32"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/problem"
)

// onceKey is the context key for a form's token.
type onceKey struct{}

// idFor returns a new id. If the context has a form token, the id is derived from the token and the caller's
// permissions, so that submitting the form twice creates only one object.
func idFor(ctx context.Context, prefix string) string {
	token, _ := ctx.Value(onceKey{}).(string)
	if token == "" {
		return newID(prefix)
	}
	sum := sha256.Sum256([]byte(callerOf(ctx).Rights() + "\x00" + token))
	return prefix + strings.ToLower(base32.StdEncoding.EncodeToString(sum[:10]))
}

// secretFor returns a new value for an integration's secret. If the context has a form token, the value is derived from that
// token, so that submitting the form twice rotates the secret only once. Such a token must never appear in a URL.
func secretFor(ctx context.Context, id, name string) event.Secret {
	token, _ := ctx.Value(onceKey{}).(string)
	if token == "" {
		return protocol.NewSecret()
	}
	return protocol.SecretFrom(sha256.Sum256([]byte("secret\x00" + id + "\x00" + name + "\x00" + token)))
}

// RotateSecretOnce is like [Local.RotateSecret], but generates only one secret per form token.
func (l Local) RotateSecretOnce(ctx context.Context, token, id, name string) (event.Secret, error) {
	return l.RotateSecret(context.WithValue(ctx, onceKey{}, token), id, name)
}

// once returns the object that the form already created, or creates it.
func once[T any](ctx context.Context, l Local, token, prefix string, get func(context.Context, string) (T, error), unknown string, create func(context.Context) (T, error)) (T, error) {
	ctx = context.WithValue(ctx, onceKey{}, token)
	made, err := get(ctx, idFor(context.WithValue(ctx, callerKey{}, l.who), prefix))
	if err != nil && problem.Of(err).Code == unknown {
		return create(ctx)
	}
	return made, err
}

// CreateOnce is like [Local.Create], but creates only one integration per form token.
func (l Local) CreateOnce(ctx context.Context, token string, in Integration) (Integration, error) {
	return once(ctx, l, token, registry.GeneratedPrefix, l.Integration, problem.IntegrationUnknown, func(ctx context.Context) (Integration, error) { return l.Create(ctx, in) })
}

// CreateMappingOnce is like [Local.CreateMapping], but creates only one mapping per form token.
func (l Local) CreateMappingOnce(ctx context.Context, token string, m Mapping) (Mapping, error) {
	return once(ctx, l, token, mappingIDs, l.Mapping, problem.MappingUnknown, func(ctx context.Context) (Mapping, error) { return l.CreateMapping(ctx, m) })
}

// Made returns the ids that CreateOnce and CreateMappingOnce use for a form token.
func (l Local) Made(ctx context.Context, token string) (integration, mapping string) {
	ctx = context.WithValue(context.WithValue(ctx, callerKey{}, l.who), onceKey{}, token)
	return idFor(ctx, registry.GeneratedPrefix), idFor(ctx, mappingIDs)
}
