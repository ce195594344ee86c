// Package priority defines the order in which waiting work is served: urgent changes, other changes, and then bulk work.
package priority

import "context"

// Class is a level of priority. A higher class goes first, and the zero value is Normal.
type Class int8

// The classes.
const (
	Bulk   Class = iota - 1 // imports, first loads, backfills, bulk replays and routine reminders
	Normal                  // other changes
	Urgent                  // changes shortly before a wedding, critical types and sign-in codes
)

// String returns "bulk", "normal" or "urgent".
func (c Class) String() string {
	switch {
	case c < Normal:
		return "bulk"
	case c > Normal:
		return "urgent"
	}
	return "normal"
}

type contextKey struct{}

// NewContext returns a context for work of the given class.
func NewContext(ctx context.Context, c Class) context.Context {
	return context.WithValue(ctx, contextKey{}, c)
}

// FromContext returns the class of a context's work, which is Normal by default.
func FromContext(ctx context.Context) Class {
	c, _ := ctx.Value(contextKey{}).(Class)
	return c
}
