package op

import (
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"
)

// Spec describes an operation.
type Spec struct {
	Guard
	Method, Path              string
	Tag, Summary, Description string

	Status           int      // of a success; 0 means 200, or 204 without a body
	MaxBody          int64    // in bytes; 0 means 1 MiB
	Produces         []string // the response's media types, unless it is JSON
	ReturnsSecret    bool
	ReadOnly         bool
	ValidatesOwnBody bool
	MayBeIncomplete  bool

	// Register gives huma the operation's handler.
	Register func(huma.API, huma.Operation)

	outcome any // a func(*O) Outcome, or nil
}

// Tagged reports whether the response has an ETag.
func (s *Spec) Tagged() bool { return s.outcome != nil }

// Writes reports whether the operation may change something, and so takes an idempotency key.
func (s *Spec) Writes() bool { return s.Method != http.MethodGet && !s.ReadOnly }

// ResponsesKept is how long the response to a request with an idempotency key is stored.
const ResponsesKept = 24 * time.Hour

// Outcome is what an HTTP response says about a result outside its body.
type Outcome struct {
	Version    uint64 // the ETag
	Incomplete bool   // the change is only proposed, or is still pending: status 202
}

// Option sets an optional property of an operation.
type Option func(*Spec)

// Details sets the description.
func Details(text string) Option { return func(s *Spec) { s.Description = text } }

// Sentences that many descriptions have.
const (
	LagNote         = "The data comes from ClickHouse and may lag by a few seconds."
	PlannersOnlyDoc = " It requires a planner's API key: one for all owners, or an agency's."
)

// Responds sets the status of a success.
func Responds(status int) Option { return func(s *Spec) { s.Status = status } }

// MaxBody sets the limit of the request's body.
func MaxBody(bytes int64) Option { return func(s *Spec) { s.MaxBody = bytes } }

// Timeout replaces the time limit [MaxWork]. The document states it, so that clients wait long enough.
func Timeout(d time.Duration) Option { return func(s *Spec) { s.Timeout = d } }

// Produces documents that the response is not JSON.
func Produces(mediaTypes ...string) Option { return func(s *Spec) { s.Produces = mediaTypes } }

// Tagged gives the response the result's version as its ETag.
func Tagged[O any](version func(*O) uint64) Option {
	return func(s *Spec) { s.outcome = func(out *O) Outcome { return Outcome{Version: version(out)} } }
}

// Changes is like [Tagged], for a change that may be incomplete.
func Changes[O any](outcome func(*O) Outcome) Option {
	return func(s *Spec) { s.outcome, s.MayBeIncomplete = outcome, true }
}

// ReturnsSecret marks a response that must never be stored.
func ReturnsSecret(s *Spec) { s.ReturnsSecret = true }

// ReadOnly marks a POST that changes nothing.
func ReadOnly(s *Spec) { s.ReadOnly = true }

// ValidatesOwnBody turns off the validation of the body by its schema, which would ignore a null.
func ValidatesOwnBody(s *Spec) { s.ValidatesOwnBody = true }
