// Package callhook lets the code that performs a call consult the call's shared account, through the context.
package callhook

import (
	"context"
	"errors"
)

type guardKey struct{}

// ErrWithheld means that a request was not sent, because its account has stopped sending.
var ErrWithheld = errors.New("the shared account has stopped sending")

// WithGuard returns a context whose requests start only if allow returns true.
func WithGuard(ctx context.Context, allow func(context.Context) bool) context.Context {
	return context.WithValue(ctx, guardKey{}, allow)
}

// Check returns ErrWithheld if a request must not start. Call it again after waiting for a connection.
func Check(ctx context.Context) error {
	if allow, ok := ctx.Value(guardKey{}).(func(context.Context) bool); ok && !allow(ctx) {
		return ErrWithheld
	}
	return nil
}
