package op

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"strings"
)

type formKey struct{}

// WithFormToken returns a context in which submitting a form twice has the effect of submitting it once.
func WithFormToken(ctx context.Context, token string) context.Context {
	return context.WithValue(ctx, formKey{}, token)
}

// FormToken returns the context's form token, or "".
func FormToken(ctx context.Context) string {
	token, _ := ctx.Value(formKey{}).(string)
	return token
}

// IDFor returns a new id. If the context has a form token, the id is derived from the token and the caller's
// permissions, so that submitting the form twice creates only one object.
func IDFor(ctx context.Context, prefix string) string {
	token := FormToken(ctx)
	if token == "" {
		return NewID(prefix)
	}
	sum := sha256.Sum256([]byte(CallerOf(ctx).Rights() + "\x00" + token))
	return prefix + strings.ToLower(base32.StdEncoding.EncodeToString(sum[:10]))
}

// NewID returns a random id.
func NewID(prefix string) string { return prefix + strings.ToLower(rand.Text()[:16]) }
