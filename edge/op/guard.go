package op

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/wedsync/wedsync/edge/access"
)

const (
	// MaxWork limits the time to process a request, unless its operation has its own limit; if exceeded: log_unavailable.
	MaxWork = 20 * time.Second
	// LogWait is the timeout for status queries to the log. It is short because admins need a response most when
	// the log is down.
	LogWait = 2 * time.Second
)

// Scopes lists alternatives, of which a caller must satisfy one by having all of its scopes.
type Scopes [][]access.Scope

// Needs requires all the given scopes. Without any, it accepts every API key.
func Needs(scopes ...access.Scope) Scopes { return Scopes{scopes} }

// Public requires no API key.
func Public() Scopes { return nil }

// ReadsWeddings is the requirement of the operations that read weddings. Either scope is enough.
func ReadsWeddings() Scopes { return Scopes{{access.WeddingsRead}, {access.ChannelsRead}} }

// allow returns a problem about the first alternative, unless the caller satisfies one.
func (s Scopes) allow(c *access.Caller) (err error) {
	for _, scopes := range slices.Backward(s) {
		missing := slices.IndexFunc(scopes, func(s access.Scope) bool { return !c.Has(s) })
		if missing < 0 {
			return nil
		}
		err = Allow(c, scopes[missing])
	}
	return err
}

// Guard admits the callers of an operation.
type Guard struct {
	ID      string
	Scopes  Scopes
	Timeout time.Duration // 0 means MaxWork

	audit *Audit
}

// limitedKey marks the context of a running operation.
type limitedKey struct{}

// Enter checks the caller's scopes, and audits a refusal. It returns a context with the time limit, which the caller must cancel.
// An operation that another one calls has only that one's limit.
func (g Guard) Enter(ctx context.Context) (context.Context, context.CancelFunc, error) {
	if err := g.Scopes.allow(CallerOf(ctx).Caller); err != nil {
		g.audit.Record(ctx, nil, "access.refuse", g.ID, "", err)
		return nil, nil, err
	}
	if ctx.Value(limitedKey{}) != nil {
		return ctx, func() {}, nil
	}
	ctx, cancel := context.WithTimeout(context.WithValue(ctx, limitedKey{}, true), cmp.Or(g.Timeout, MaxWork))
	return ctx, cancel, nil
}

func guarded[T any](ctx context.Context, g Guard, f func(context.Context) (T, error)) (none T, _ error) {
	ctx, cancel, err := g.Enter(ctx)
	if err != nil {
		return none, err
	}
	defer cancel()
	out, err := f(ctx)
	if err != nil {
		return none, ProblemOf(err)
	}
	return out, nil
}

// Run calls f as an operation that has neither a route nor a body. The audit log names a refusal by id.
func Run[T any](ctx context.Context, audit *Audit, id string, scopes Scopes, f func(context.Context) (T, error)) (T, error) {
	return guarded(ctx, Guard{ID: id, Scopes: scopes, audit: audit}, f)
}

// Do is like [Run], for a function without a result.
func Do(ctx context.Context, audit *Audit, id string, scopes Scopes, f func(context.Context) error) error {
	return Err(Run(ctx, audit, id, scopes, func(ctx context.Context) (None, error) { return None{}, f(ctx) }))
}

// Plan is like [Do], for a planner who may read weddings.
func Plan(ctx context.Context, audit *Audit, id string, f func(context.Context) error) error {
	return Do(ctx, audit, id, Needs(access.WeddingsRead), func(ctx context.Context) error {
		if err := RequirePlanner(ctx, PlannersOnly); err != nil {
			return err
		}
		return f(ctx)
	})
}
