package edge

import (
	"bufio"
	"cmp"
	"errors"
	"net"
	"net/http"
	"runtime/debug"
	"strconv"
	"strings"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/tracing"
	"github.com/wedsync/wedsync/edge/problem"
)

// guard is the middleware in front of every handler. It assigns a request id, records metrics, and converts
// panics and the mux's plain-text errors into problem responses.
func (s *Server) guard(rw http.ResponseWriter, r *http.Request) {
	start := time.Now()
	w := &writer{ResponseWriter: rw, r: r, s: s}
	h := rw.Header()
	id := r.Header.Get(problem.RequestIDHeader)
	if !validRequestID(id) {
		id = s.idPrefix + strconv.FormatUint(s.requests.Add(1), 36)
	}
	h.Set(problem.RequestIDHeader, id)
	h.Set("X-Content-Type-Options", "nosniff")
	if s.draining.Load() {
		h.Set("Connection", "close")
	}
	w.span = s.trace(r)
	defer s.finish(w, r, start)
	if isExcess(r.Context()) {
		h.Set("Connection", "close")
		problem.Write(w, r, problem.New(problem.TooManyConnections, "this node has reached its connection limit").After(5*time.Second))
		return
	}
	if n := headerBytes(r); n > s.cfg.MaxHeaderBytes {
		h.Set("Connection", "close")
		problem.Write(w, r, problem.New(problem.HeadersTooLarge, "the headers and URL are %d bytes; the limit is %d", n, s.cfg.MaxHeaderBytes))
		return
	}
	if s.cfg.Strangers != nil && (r.ContentLength != 0 || r.Header["Upgrade"] != nil) {
		stranger := s.cfg.Strangers.Receive(r)
		defer func() {
			if !w.hijacked { // a hijacking handler releases the bytes itself
				stranger.Known()
			}
		}()
	}
	s.mux.ServeHTTP(w, r)
}

// tracedPrefix is the path prefix of the requests that are traced: the API and webhooks. Probes and scrapes would
// be noise, and a span for a whole WebSocket connection would not be useful.
const tracedPrefix = "/api/"

// trace starts the request's span and writes it into the request's Traceparent header.
func (s *Server) trace(r *http.Request) tracing.Span {
	if s.cfg.Tracer == nil || !strings.HasPrefix(r.URL.Path, tracedPrefix) {
		return tracing.Span{}
	}
	span := s.cfg.Tracer.Start(r.Header.Get(problem.TraceHeader), "HTTP", tracing.Server)
	r.Header.Set(problem.TraceHeader, span.TraceParent())
	return span
}

// streamPrefix is the path prefix of the event streams. An EventSource can send its token only in the query.
const streamPrefix = "/connection/"

// headerBytes estimates the size of a request's headers and URL on the wire. The query of an event stream does not
// count, so only headerSlack limits it.
func headerBytes(r *http.Request) int {
	n := len(r.RequestURI) + len(r.Host)
	if strings.HasPrefix(r.URL.Path, streamPrefix) {
		n -= len(r.URL.RawQuery)
	}
	for name, values := range r.Header {
		for _, v := range values {
			n += len(name) + len(v) + len(": \r\n")
		}
	}
	return n
}

func (s *Server) finish(w *writer, r *http.Request, start time.Time) {
	defer w.span.End()
	if panicValue := recover(); panicValue != nil {
		if err, ok := panicValue.(error); ok && errors.Is(err, http.ErrAbortHandler) {
			panic(panicValue)
		}
		s.cfg.Logger.Error().Interface("panic", panicValue).Str("method", r.Method).Str("route", r.Pattern).
			Str("request_id", w.Header().Get(problem.RequestIDHeader)).EmbedObject(tracing.Log(r.Header.Get(problem.TraceHeader))).Bytes("stack", debug.Stack()).Msg("a handler panicked")
		s.metrics.panics.Inc()
		if w.status == 0 && !w.hijacked {
			w.quiet = true
			problem.Write(w, r, problem.New(problem.Internal, "an internal error occurred; search the server log for the request id to find the cause"))
		}
	}
	if w.hijacked {
		return
	}
	w.status = cmp.Or(w.status, http.StatusOK)
	s.metrics.served(r, w.status, time.Since(start))
	if w.span.Recording() {
		w.describe()
	}
}

// describe adds the route and the response status to the request's span.
func (w *writer) describe() {
	if w.r.Pattern != "" {
		w.span.Name(w.r.Pattern)
		_, route, _ := strings.Cut(w.r.Pattern, " ")
		w.span.Set(tracing.Route.String(route))
	}
	w.span.Set(tracing.Method.String(w.r.Method), tracing.Status.Int(w.status), tracing.RequestID.String(w.Header().Get(problem.RequestIDHeader)))
	if w.status >= http.StatusInternalServerError {
		w.span.Fail(strconv.Itoa(w.status))
	}
}

func validRequestID(id string) bool {
	return id != "" && len(id) <= 64 && strings.Trim(id, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.") == ""
}

// writer is a ResponseWriter that records the response status.
type writer struct {
	http.ResponseWriter
	r        *http.Request
	s        *Server
	span     tracing.Span
	status   int
	hijacked bool
	swallow  bool // discard the mux's plain-text body, because a problem replaced it
	quiet    bool // the cause has already been logged
}

var _ problem.Observer = (*writer)(nil)

func (w *writer) WriteHeader(status int) {
	if w.status != 0 || status < 200 {
		w.ResponseWriter.WriteHeader(status)
		return
	}
	switch w.status = status; {
	case w.r.Pattern == "" && status == http.StatusNotFound:
		w.replace(problem.New(problem.NotFound, "no endpoint at %.200q; see /api/openapi.json for the list of endpoints", w.r.URL.Path))
	case w.r.Pattern == "" && status == http.StatusMethodNotAllowed: // the mux has set the Allow header
		w.replace(problem.New(problem.MethodNotAllowed, "method %.16q is not allowed; allowed: %s", w.r.Method, w.Header().Get("Allow")))
	default:
		w.ResponseWriter.WriteHeader(status)
	}
}

// replace writes a problem instead of the mux's plain-text body.
func (w *writer) replace(p *problem.Problem) {
	problem.Write(w, w.r, p)
	w.swallow = true
}

func (w *writer) Write(b []byte) (int, error) {
	if w.swallow {
		return len(b), nil
	}
	w.status = cmp.Or(w.status, http.StatusOK)
	return w.ResponseWriter.Write(b)
}

// Observe counts and logs a problem. Server errors are logged as errors, and the rest at debug level.
func (w *writer) Observe(p *problem.Problem) {
	w.s.metrics.problems.WithLabelValues(p.Code).Inc()
	if w.quiet {
		return
	}
	log, level := &w.s.cfg.Logger, zerolog.DebugLevel
	_, overloaded := errors.AsType[*event.OverloadError](p) // an incident and a metric report it
	known := p.Code == problem.AnalyticsMissing             // a configuration choice, already logged at startup
	clientLeft := w.r.Context().Err() != nil
	expected := known || overloaded || clientLeft
	if p.Status >= http.StatusInternalServerError && !expected {
		log, level = &w.s.refused, zerolog.ErrorLevel
	}
	log.WithLevel(level).Str("code", p.Code).Int("status", p.Status).Str("method", w.r.Method).Str("route", w.r.Pattern).
		Str("request_id", p.RequestID).EmbedObject(tracing.Log(w.r.Header.Get(problem.TraceHeader))).AnErr("cause", p.Unwrap()).Msg("refused a request")
}

// Hijack hands the connection over to the handler, for WebSockets.
func (w *writer) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	c, rw, err := http.NewResponseController(w.ResponseWriter).Hijack()
	w.hijacked = err == nil
	return c, rw, err
}

// Flush implements [http.Flusher].
func (w *writer) Flush() { _ = http.NewResponseController(w.ResponseWriter).Flush() }

// Unwrap is for http.ResponseController.
func (w *writer) Unwrap() http.ResponseWriter { return w.ResponseWriter }
