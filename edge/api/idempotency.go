package api

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/stream"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

// A write with an Idempotency-Key is performed once. A retry gets the stored response, with the header
// Idempotent-Replayed. The log stores the response and a fingerprint of the request for a day, under a hash
// of the key and the caller. Server errors are not stored.

const (
	idempotencyHeader = "Idempotency-Key"
	replayedHeader    = "Idempotent-Replayed"

	keepTimeout    = 20 * time.Second // longer than the log's own write timeout
	forgetTimeout  = 2 * time.Second  // short, because the request has already failed
	abandonedAfter = time.Minute      // longer than any write, so its handler must have died
	maxOnceBody    = 1 << 20          // size of an API request's body; if exceeded: body_too_large. The same as huma's limit.
	maxKeptAnswer  = 512 << 10        // size of the response stored for an "Idempotency-Key"; if exceeded: answer_not_kept for a repeat. Fits the largest publish.
	maxIdempotency = 255              // size of an "Idempotency-Key"; if exceeded: field_invalid
)

// Answers stores the responses to idempotent requests. [*buckets.Bucket] implements it.
type Answers interface {
	Get(ctx context.Context, key string) (stream.Value, error)
	Create(ctx context.Context, key string, data []byte) (revision uint64, err error)
	Update(ctx context.Context, key string, data []byte, revision uint64) (uint64, error)
	Delete(ctx context.Context, key string) error
	WatchKeys(ctx context.Context, filter string, change func(stream.Change), ready func()) error
}

var _ Answers = (*buckets.Bucket)(nil)

// idempotencyRecord is the stored state of an idempotent request.
type idempotencyRecord struct {
	At          time.Time         `json:"at"`
	Fingerprint string            `json:"fingerprint"`
	Try         string            `json:"try,omitempty"`    // a random id that identifies this attempt
	Status      int               `json:"status,omitempty"` // 0 while the request is in progress
	Header      map[string]string `json:"header,omitempty"`
	Body        []byte            `json:"body,omitempty"`
	Withheld    bool              `json:"withheld,omitempty"` // the response was secret or too large to store, or has been erased
	Topics      []string          `json:"topics,omitempty"`   // see topicsOf
}

// keptHeaders are the response headers that are stored and replayed.
var keptHeaders = []string{"Content-Type", "ETag", "Cache-Control"}

// attempt is a request with an idempotency key.
type attempt struct {
	who     *access.Caller
	key     string
	secret  bool  // the response must not be stored
	maxBody int64 // the operation's own limit, if it has one
}

func idempotencyKey(r *http.Request) (key string, given bool) {
	v, given := r.Header[idempotencyHeader]
	return strings.Join(v, ","), given
}

// idempotencyParam documents the header.
func idempotencyParam() *huma.Param {
	return &huma.Param{
		Name: idempotencyHeader, In: "header", Schema: &huma.Schema{Type: huma.TypeString, MaxLength: new(maxIdempotency)},
		Description: "Makes the request safe to retry. For 24 hours, repeating the request returns the original response with the header " +
			replayedHeader + ", and the operation is not performed again.",
	}
}

// once calls h, unless the request was already processed. All of its log operations together wait no longer
// than a single publish would.
func (a *API) once(w http.ResponseWriter, r *http.Request, t attempt, h http.HandlerFunc) {
	r = r.WithContext(stream.Patient(r.Context()))
	if err := a.onceOnly(w, r, t, h); err != nil {
		problem.Write(w, r, op.ProblemOf(err))
	}
}

func (a *API) onceOnly(w http.ResponseWriter, r *http.Request, t attempt, h http.HandlerFunc) error {
	badLength := t.key == "" || len(t.key) > maxIdempotency
	if badLength || strings.ContainsFunc(t.key, func(c rune) bool { return c < ' ' || c > '~' }) {
		return problem.New(problem.FieldInvalid, "%s must have 1 to %d printable characters, such as a UUID", idempotencyHeader, maxIdempotency)
	}
	body, err := problem.ReadBody(w, r, max(t.maxBody, maxOnceBody))
	if err != nil {
		return err
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	name := sha256.Sum256([]byte(t.who.Actor() + "\x00" + t.key))
	key := hex.EncodeToString(name[:])
	mark := idempotencyRecord{At: a.cfg.Now().UTC(), Fingerprint: fingerprint(t.key, r, body), Try: rand.Text()}
	revision, before, err := a.claim(r.Context(), key, mark)
	switch {
	case err != nil:
		return err
	case before == nil:
		a.serveOnce(w, r, t, h, key, mark, revision)
		return nil
	case before.Withheld:
		return problem.New(problem.AnswerNotKept, "the request was processed at %s with status %d; its response is shown only once", before.At.Format(time.RFC3339), before.Status)
	}
	for name, v := range before.Header {
		w.Header().Set(name, v)
	}
	w.Header().Set(replayedHeader, "true")
	w.WriteHeader(before.Status)
	_, _ = w.Write(before.Body)
	return nil
}

// fingerprint identifies a request. It is an HMAC under the idempotency key, which is never stored, so it
// cannot be used to guess a secret in the body.
func fingerprint(key string, r *http.Request, body []byte) string {
	mac := hmac.New(sha256.New, []byte(key))
	fmt.Fprintf(mac, "%s\n%s\n", r.Method, r.URL.RequestURI())
	mac.Write(body)
	return hex.EncodeToString(mac.Sum(nil))
}

// claim marks the request as in progress. If an earlier attempt exists, it returns that attempt's record instead.
func (a *API) claim(ctx context.Context, key string, mark idempotencyRecord) (revision uint64, before *idempotencyRecord, err error) {
	data, err := json.Marshal(mark)
	if err != nil {
		return 0, nil, err
	}
	for {
		revision, err = a.cfg.Answers.Create(ctx, key, data)
		if !errors.Is(err, journal.ErrConflict) {
			return revision, nil, err
		}
		v, err := a.cfg.Answers.Get(ctx, key)
		if errors.Is(err, journal.ErrNotFound) {
			continue // the record was deleted or expired since Create
		}
		if err != nil {
			return 0, nil, err
		}
		var k idempotencyRecord
		if err := json.Unmarshal(v.Data, &k); err != nil {
			return 0, nil, fmt.Errorf("decode the record for an idempotency key: %w", err)
		}
		if k.Try == mark.Try {
			return v.Revision, nil, nil // our own Create succeeded, but its ack was lost
		}
		age := mark.At.Sub(k.At)
		if age < op.ResponsesKept && (k.Status != 0 || age < abandonedAfter) {
			return 0, &k, k.checkReplay(mark)
		}
		revision, err = a.cfg.Answers.Update(ctx, key, data, v.Revision)
		if !errors.Is(err, journal.ErrConflict) {
			return revision, nil, err
		}
	}
}

// checkReplay returns a problem unless the stored response can be replayed for the request.
func (k *idempotencyRecord) checkReplay(mark idempotencyRecord) error {
	switch {
	case k.Fingerprint != mark.Fingerprint:
		return problem.New(problem.IdempotencyReused, "this %s was used for a different request at %s; use a new key", idempotencyHeader, k.At.Format(time.RFC3339))
	case k.Status == 0:
		return problem.New(problem.IdempotencyBusy, "the same request was received at %s and is still in progress", k.At.Format(time.RFC3339)).After(time.Second)
	}
	return nil
}

// serveOnce calls h, and stores the response before sending it.
func (a *API) serveOnce(w http.ResponseWriter, r *http.Request, t attempt, h http.HandlerFunc, key string, mark idempotencyRecord, revision uint64) {
	answer := &bufferedWriter{ResponseWriter: w}
	// Update the record even if the client has disconnected, because its retry needs the response.
	finish := func(within time.Duration, f func(context.Context) error) {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), within)
		defer cancel()
		_ = f(ctx) // on error, the record stays in progress until abandonedAfter
	}
	forget := func(ctx context.Context) error { return a.cfg.Answers.Delete(ctx, key) }
	panicked := true
	defer func() {
		if panicked {
			finish(forgetTimeout, forget)
		}
	}()
	// A short write finishes even if the client has disconnected. Its retry could not tell how far it had come.
	if deadline, limited := r.Context().Deadline(); limited && time.Until(deadline) <= op.MaxWork {
		ctx, cancel := context.WithDeadline(context.WithoutCancel(r.Context()), deadline)
		defer cancel()
		r = r.WithContext(ctx)
	}
	h(answer, r)
	panicked = false
	mark.Status = answer.status
	switch {
	case answer.status >= http.StatusInternalServerError || w.Header().Get("Retry-After") != "":
		finish(forgetTimeout, forget)
	default:
		if mark.Withheld = t.secret && answer.status < 300 || answer.body.Len() > maxKeptAnswer; !mark.Withheld {
			mark.Body, mark.Header = answer.body.Bytes(), map[string]string{}
			mark.Topics = topicsOf(r, t)
			for _, name := range keptHeaders {
				if v := w.Header().Get(name); v != "" {
					mark.Header[name] = v
				}
			}
		}
		finish(keepTimeout, func(ctx context.Context) error {
			data, err := json.Marshal(mark)
			if err == nil {
				_, err = a.cfg.Answers.Update(ctx, key, data, revision)
			}
			return err
		})
	}
	w.WriteHeader(answer.status)
	_, _ = w.Write(answer.body.Bytes())
}

// bufferedWriter buffers a response instead of sending it.
type bufferedWriter struct {
	http.ResponseWriter
	status int
	body   bytes.Buffer
}

func (w *bufferedWriter) WriteHeader(status int) {
	if w.status == 0 {
		w.status = status
	}
}

func (w *bufferedWriter) Write(b []byte) (int, error) {
	w.WriteHeader(http.StatusOK)
	return w.body.Write(b)
}

// Observe forwards a problem to the underlying writer.
func (w *bufferedWriter) Observe(p *problem.Problem) {
	if o, ok := w.ResponseWriter.(problem.Observer); ok {
		o.Observe(p)
	}
}

// Unwrap is for http.ResponseController.
func (w *bufferedWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
