package webhook

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/internal/vendors"
	"github.com/wedsync/wedsync/edge/internal/window"
	"github.com/wedsync/wedsync/edge/problem"
)

// Handler serves the webhook routes. It is safe for concurrent use.
type Handler struct {
	cfg      Config
	metrics  metrics
	budgets  *budgets
	refusals *refusals
	notes    *window.Counter[string] // limits inbox writes, by integration and outcome
	kept     *window.Counter[string] // the KiB of new dead letters, by integration and kind
	samples  *window.Counter[string] // new dead letters, by integration and unknown name
	perHour  map[string]int          // the vendors' own hourly limits
	personal map[string]bool         // the vendors that carry people's messages
	limits   ingest.Limits           // for the body of a vendor webhook
	channel  ingest.Limits           // for the body of a channel event
}

// handleTimeout limits the time to process a webhook; if exceeded: log_unavailable. It is longer than the log's own append timeout.
const handleTimeout = 20 * time.Second

// Limits on a webhook's JSON body, checked before decoding. Batches need many keys and elements, but no vendor
// nests even half this deep.
const (
	maxDepth    = 24      // nesting depth of objects and arrays; if exceeded: payload_too_deep
	maxKeys     = 100_000 // total keys in all objects; if exceeded: payload_too_wide
	maxElements = 100_000 // total elements in all arrays; if exceeded: payload_too_many_elements
)

// New returns a handler, or an error if a required field is missing. The caller must call Close when done.
func New(cfg Config) (*Handler, error) {
	cfg = cfg.WithDefaults()
	if slices.Contains([]any{cfg.Directory, cfg.Publisher, cfg.Seen, cfg.Auditor}, nil) {
		return nil, errors.New("webhook: Config needs Directory, Publisher, Seen and Auditor")
	}
	b, err := newBudgets(cfg.Peers, cfg.Now)
	if err != nil {
		return nil, err
	}
	h := &Handler{
		cfg: cfg, metrics: newMetrics(cfg.Metrics),
		budgets:  b,
		refusals: newRefusals(cfg.RefusalsPerMinute),
		notes:    window.New[string](time.Minute),
		kept:     window.New[string](24 * time.Hour),
		samples:  window.New[string](24 * time.Hour),
		perHour:  map[string]int{},
		personal: map[string]bool{},
		limits:   ingest.Limits{Bytes: cfg.MaxBytes, Depth: maxDepth, Keys: maxKeys, Elements: maxElements}.WithDefaults(),
		channel:  ingest.Limits{}.Around(),
	}
	for _, d := range vendors.All() {
		h.perHour[d.Vendor], h.personal[d.Vendor] = d.Limits.WebhooksPerHour, d.Reach.Personal()
	}
	return h, nil
}

// Close sends the remaining rate limit counts to the other nodes and stops receiving theirs. The handler must
// not be used afterwards. Calling Close is optional if Config.Peers is nil.
func (h *Handler) Close() { h.budgets.close() }

// Mount registers the webhook routes on mux.
func (h *Handler) Mount(mux *http.ServeMux) {
	mux.HandleFunc("POST /api/webhooks/channel-events", h.serve(h.channelEvent))
	for _, end := range []string{"", "/{$}"} { // some senders add a trailing slash
		mux.HandleFunc("POST /api/webhooks/{vendor}/{integrationId}"+end, challenge(h.serve(h.webhook)))
		mux.HandleFunc("GET /api/webhooks/{vendor}/{integrationId}"+end, h.serve(h.handshake))
	}
	mux.HandleFunc("POST /api/webhooks/email/{integrationId}/mime", rawMail(h.serve(h.webhook)))
}

// call is the state of one webhook request, of one mail from a mailbox, or of a replay.
type call struct {
	r *http.Request       // nil unless it is a request
	w http.ResponseWriter // likewise

	requestID, traceParent string

	action   string            // the action in the audit record
	vendor   string            // empty until the vendor name is validated
	id       string            // the integration ID; empty until its syntax is validated
	owner    map[string]string // the integration's owner, once it is found
	from     netip.Addr
	now      time.Time
	known    bool // the integration exists
	read     bool // the integration exists and the body was read
	verified bool // the signature is valid, so the request is attributed to the integration

	admittedAt time.Time         // dates its events, so that a wait for the log cannot change their order
	replayed   *event.DeadLetter // nil unless it is a replay
}

// response is the response to an accepted webhook.
type response struct {
	Duplicate bool              `json:"duplicate,omitempty"` // every message was a duplicate, so nothing was appended
	Events    []ingest.Receipt  `json:"events"`
	Refused   []rejectedMessage `json:"refused,omitempty"`  // the rejected messages of a partly accepted webhook
	Ignored   string            `json:"ignored,omitempty"`  // why a valid webhook has no events
	Warnings  []string          `json:"warnings,omitempty"` // see ingest.Receipt.Warning

	reply    []byte   // if not nil, sent instead of the JSON fields
	unusable []string // names for the facts that its events could not change; see ingest.Receipt
	first    string   // the type of the first event, if any

	concealed error // a failure that the response must not reveal
}

type rejectedMessage struct {
	Message int    `json:"message"`      // the message's index in the webhook, from 0
	ID      string `json:"id,omitempty"` // the vendor's message ID
	Code    string `json:"code"`
	Detail  string `json:"detail"`
}

// serve runs steps, then writes the response, the metrics and the audit record for the outcome.
func (h *Handler) serve(steps func(context.Context, *call) (*response, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		start := time.Now()
		c := &call{r: r, w: w, from: h.cfg.Source(r), now: h.cfg.Now()}
		c.requestID, c.traceParent = w.Header().Get(problem.RequestIDHeader), r.Header.Get(problem.TraceHeader)
		ctx, cancel := context.WithTimeout(r.Context(), handleTimeout)
		defer cancel()
		a, err := steps(ctx, c)
		if err != nil {
			h.refuse(c, err)
			return
		}
		verdict := "ok"
		if a.Duplicate {
			verdict = "duplicate"
		}
		detail := a.summary()
		if a.concealed != nil {
			p := problem.Of(a.concealed)
			verdict, detail = p.Code, auditDetail(c, p)
		}
		h.metrics.verdicts.WithLabelValues(c.vendor, verdict).Inc()
		h.metrics.latency.Observe(time.Since(start).Seconds())
		if c.verified || h.refusals.allow(c.from, c.now) {
			h.audit(c, verdict, detail)
		}
		h.recordAccepted(c, a)
		a.write(w)
	}
}

func (h *Handler) refuse(c *call, err error) {
	p := problem.Of(err)
	audited := true
	if !c.verified {
		p, audited = h.refusals.note(c.from, c.now, p)
	}
	h.metrics.verdicts.WithLabelValues(c.vendor, p.Code).Inc()
	if audited {
		h.audit(c, p.Code, auditDetail(c, p))
		h.recordRejected(c, p)
	}
	if !c.verified {
		p = c.publicProblem(p)
	}
	problem.Write(c.w, c.r, p)
}

func (h *Handler) audit(c *call, outcome, detail string) {
	a := event.Audit{At: c.now, Actor: "anonymous", Action: c.action, Target: c.id, Outcome: outcome, Detail: detail, Owner: c.owner}
	if c.verified {
		a.Actor = "webhook:" + c.id
	}
	if c.from.IsValid() {
		a.From = c.from.String()
	}
	h.cfg.Auditor.Audit(a)
}

// auditDetail returns the detail for an audit record, which must never contain payload data. If the problem's
// own detail might, auditDetail returns the request ID instead.
func auditDetail(c *call, p *problem.Problem) string {
	switch p.Code {
	case problem.VendorUnknown, problem.VendorMismatch, problem.IntegrationUnknown, problem.IntegrationUnnamed,
		problem.IntegrationDisabled, problem.IntegrationBroken, problem.NotAReceiver, problem.NoHandshake,
		problem.SignatureMissing, problem.SignatureInvalid, problem.TimestampOld, problem.ChannelUnset,
		problem.BodyTooLarge, problem.TooManyMessages, problem.RateLimited, problem.RefusalsLimited, problem.LogFull, problem.LogUnavailable:
		return p.Detail
	}
	request := "request " + c.requestID
	if bad, ok := errors.AsType[*contract.DecodeError](p); ok {
		return describeDecodeError(bad) + "; " + request
	}
	return request
}

func (a *response) summary() string {
	if a.Ignored != "" {
		return "ignored: " + quoted.ReplaceAllString(a.Ignored, "…")
	}
	if len(a.Events) == 1 {
		return a.Events[0].ID
	}
	return fmt.Sprintf("%d events", len(a.Events))
}

func (a *response) write(w http.ResponseWriter) {
	h := w.Header()
	if a.reply != nil {
		h.Set("Content-Type", "text/plain; charset=utf-8")
		if bytes.HasPrefix(a.reply, []byte("{")) && json.Valid(a.reply) { // a challenge may be a number
			h.Set("Content-Type", "application/json")
		}
		_, _ = w.Write(a.reply)
		return
	}
	h.Set("Content-Type", "application/json")
	if a.Duplicate || a.Ignored != "" {
		w.WriteHeader(http.StatusOK)
	} else {
		w.WriteHeader(http.StatusAccepted)
	}
	_ = json.NewEncoder(w).Encode(a)
}

// party returns the integration and its connection, or an error if it is unknown, disabled or incomplete.
func (h *Handler) party(c *call, id string) (event.Integration, contract.Connection, error) {
	none := event.Integration{}
	if event.CheckID(id) != nil {
		return none, nil, problem.New(problem.IntegrationUnknown, "there is no integration %.80q", id)
	}
	c.id = id
	p, ok := h.cfg.Directory.Find(id)
	c.owner, c.known = p.Integration.Owner, ok
	switch {
	case !ok:
		return none, nil, problem.New(problem.IntegrationUnknown, "there is no integration %q", id)
	case c.vendor != "" && p.Integration.Vendor != c.vendor:
		return none, nil, problem.New(problem.VendorMismatch, "the integration %q does not use the vendor %s", id, c.vendor)
	case p.Integration.Disabled:
		return none, nil, problem.New(problem.IntegrationDisabled, "the integration %q is disabled; an admin can enable it", id)
	}
	c.vendor = p.Integration.Vendor
	conn, err := p.Connection()
	if err != nil {
		return none, nil, problem.New(problem.IntegrationBroken,
			"the integration %q cannot verify webhooks until an admin completes its settings", id).After(time.Minute).Because(err)
	}
	return p.Integration, conn, nil
}

// verifyFailed converts an error from Verify or Handshake to a problem.
func verifyFailed(err error) error {
	if bad, ok := errors.AsType[*contract.VerifyError](err); ok {
		return problem.New(bad.Code, "%s", bad.Reason)
	}
	return fmt.Errorf("webhook: verify: %w", err)
}
