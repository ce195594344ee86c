package problem

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/upgrade"
	"github.com/wedsync/wedsync/edge/internal/bound"
)

// ContentType is the media type of every error body (RFC 9457).
const ContentType = "application/problem+json"

// RequestIDHeader carries the request id. The server sets it on the response before any handler runs, and a
// problem repeats it in its body.
const RequestIDHeader = "X-Request-Id"

// TraceHeader carries the W3C trace context. If tracing is enabled, the server sets it to its own span before
// any handler runs.
const TraceHeader = "Traceparent"

// Problem is an error that is also the body of an error response.
type Problem struct { //nolint:errname // RFC 9457 calls it so
	Type      string  `json:"type"`
	Title     string  `json:"title"`
	Status    int     `json:"status"`
	Code      string  `json:"code"`
	Detail    string  `json:"detail,omitempty"`
	Instance  string  `json:"instance,omitempty"` // the request path
	RequestID string  `json:"requestId,omitempty"`
	TraceID   string  `json:"traceId,omitempty"`
	Retry     int     `json:"retryAfter,omitempty"` // seconds, as in the Retry-After header
	Errors    []Field `json:"errors,omitempty"`
	Allow     string  `json:"-"` // the Allow header of a 405

	cause error
}

// Field describes an invalid field or parameter. It never includes the value, which may be a secret. The only
// exception is the faulty part of an expression.
type Field struct {
	Field  string `json:"field"` // such as "settings.url"
	Reason string `json:"reason"`
	Line   int    `json:"line,omitempty"`   // within an expression, starting at 1
	Column int    `json:"column,omitempty"` // in characters, starting at 1
	Text   string `json:"text,omitempty"`   // the faulty part of the expression
}

// New returns a problem with the given code. The formatted detail is shown to the caller, so it should name
// the invalid value and the remedy. A very long detail is shortened.
func New(code, format string, args ...any) *Problem {
	k := Lookup(code)
	return &Problem{Type: k.Type(), Title: k.Title, Status: k.Status, Code: code, Detail: bound.Message(fmt.Sprintf(format, args...))}
}

// After sets the Retry-After delay, rounded up to a whole second.
func (p *Problem) After(d time.Duration) *Problem {
	p.Retry = int((d + time.Second - 1) / time.Second)
	return p
}

// Because sets the cause, which is logged but not shown to the caller.
func (p *Problem) Because(err error) *Problem {
	p.cause = err
	return p
}

func (p *Problem) Error() string {
	if p.cause != nil {
		return p.Code + ": " + p.Detail + ": " + p.cause.Error()
	}
	return p.Code + ": " + p.Detail
}

// Unwrap returns the cause.
func (p *Problem) Unwrap() error { return p.cause }

// GetStatus returns the HTTP status.
func (p *Problem) GetStatus() int { return p.Status }

// ContentType returns the media type of the body.
func (p *Problem) ContentType(string) string { return ContentType }

// GetHeaders returns the headers to send with the problem.
func (p *Problem) GetHeaders() http.Header {
	h := http.Header{"Cache-Control": {"no-store"}}
	if p.Retry > 0 {
		h.Set("Retry-After", strconv.Itoa(p.Retry))
	}
	switch p.Code {
	case KeyMissing, KeyInvalid, KeyExpired:
		h.Set("WWW-Authenticate", `Bearer realm="wedsync"`)
	}
	if p.Allow != "" {
		h.Set("Allow", p.Allow)
	}
	return h
}

// Problematic is an error that can convert itself to a [Problem].
type Problematic interface {
	error
	Problem() *Problem
}

// Of converts err to a problem. An unexpected error becomes an [Internal] problem, which has err as its cause
// but does not reveal it in the detail.
func Of(err error) *Problem {
	if p, ok := errors.AsType[*Problem](err); ok {
		return p
	}
	if known, ok := errors.AsType[Problematic](err); ok {
		return known.Problem()
	}
	if unfinished, ok := errors.AsType[*upgrade.UnfinishedError](err); ok {
		return New(UpgradeUnfinished, "%v", unfinished).After(time.Minute)
	}
	if large, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return New(BodyTooLarge, "the body is larger than %d bytes", large.Limit).Because(err)
	}
	return New(Internal, "an internal error occurred; search the server log for the request id to find the cause").Because(err)
}

// Observer is a ResponseWriter that is notified of each problem written to it. The server uses it to log and
// count problems.
type Observer interface{ Observe(*Problem) }

// Notify passes the problem to w, if that is an [Observer]. Handlers that render their own error page call it.
func (p *Problem) Notify(w http.ResponseWriter) {
	if o, ok := w.(Observer); ok {
		o.Observe(p)
	}
}

// Write responds with the problem for err. It must be called before anything else is written to w.
func Write(w http.ResponseWriter, r *http.Request, err error) {
	p := Of(err).For(w, r)
	h := w.Header()
	maps.Copy(h, p.GetHeaders())
	h.Set("Content-Type", ContentType)
	h.Del("Content-Length")
	w.WriteHeader(p.Status)
	if r.Method != http.MethodHead {
		_ = json.NewEncoder(w).Encode(p)
	}
}

// For returns a copy of the problem with the request's path, request id and trace id. If w is an [Observer],
// For also notifies it.
func (p *Problem) For(w http.ResponseWriter, r *http.Request) *Problem {
	q := *p
	q.Instance = bound.Message(r.URL.EscapedPath())
	q.Errors = slices.Clone(p.Errors)
	for i := range q.Errors { // the caller chooses the names of unknown fields
		f := &q.Errors[i]
		f.Field, f.Reason = bound.Message(f.Field), bound.Message(f.Reason)
	}
	q.RequestID = w.Header().Get(RequestIDHeader)
	q.TraceID = event.TraceID(r.Header.Get(TraceHeader))
	q.Notify(w)
	return &q
}

// preallocBytes is the most memory that is allocated based on Content-Length alone.
const preallocBytes = 64 << 10

// ReadBody reads the request's body of at most limit bytes. It fails with a *Problem.
func ReadBody(w http.ResponseWriter, r *http.Request, limit int64) ([]byte, error) {
	body := bytes.NewBuffer(make([]byte, 0, max(0, min(r.ContentLength, limit, preallocBytes))+bytes.MinRead))
	if err := receive(w, r, limit, body); err != nil {
		return nil, err
	}
	return body.Bytes(), nil
}

// SkipBody is like [ReadBody], but discards the body.
func SkipBody(w http.ResponseWriter, r *http.Request, limit int64) error {
	return receive(w, r, limit, io.Discard)
}

func receive(w http.ResponseWriter, r *http.Request, limit int64, to io.Writer) error {
	if r.ContentLength > limit {
		return New(BodyTooLarge, "the body is %d bytes; the limit is %d", r.ContentLength, limit)
	}
	_, err := io.Copy(to, http.MaxBytesReader(w, r.Body, limit))
	if err == nil {
		return nil
	}
	p := Of(err)
	if p.Code == Internal {
		p = New(BodyUnreadable, "the body was truncated or arrived too slowly").Because(err)
	}
	return p
}
