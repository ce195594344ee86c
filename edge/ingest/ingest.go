package ingest

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"
	"uuid"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/tracing"
	"github.com/wedsync/wedsync/cluster/journal/eventlog"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/stream"
	"github.com/wedsync/wedsync/edge/problem"
)

// Appender is the event log. Append returns once the event is durable, and does not retain the event or its
// bytes. Implementations must be safe for concurrent use.
type Appender interface {
	Append(ctx context.Context, ev *event.Event) (stream.Ack, error)
	// AppendAll gives concurrent calls the same order on all channels. On error, it returns the positions of the leading
	// events that are durable.
	AppendAll(ctx context.Context, events []*event.Event) ([]stream.Ack, error)
}

// Config configures [New].
type Config struct {
	Log     Appender              // required
	Now     func() time.Time      // default time.Now
	Metrics prometheus.Registerer // optional
	Tracer  *tracing.Tracer       // nil disables tracing
	// PerSecond is each sender's rate limit in events per second, and also its burst size. The default is 1000.
	PerSecond int
	// Check validates a payload against its event type. It is called for events from clients and the API. Optional.
	Check func(eventType string, payload []byte) error
	Guard Guard // optional
}

// maxAhead limits the time by which "occurredAt" can be in the future; if exceeded: occurred_at_invalid.
const maxAhead = 24 * time.Hour

// earliest is the lower limit for OccurredAt. An earlier time indicates a wrong unit or an unset clock.
var earliest = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

// Ingest validates drafts and appends them to the log. It is safe for concurrent use.
type Ingest struct {
	cfg         Config
	limits      Limits
	metrics     metrics
	rateLimiter rateLimiter
}

// New returns an Ingest. It fails if Config.Log is missing.
func New(cfg Config) (*Ingest, error) {
	if cfg.Log == nil {
		return nil, errors.New("ingest: Config.Log is missing")
	}
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	return &Ingest{
		cfg: cfg, limits: Limits{}.WithDefaults(), metrics: newMetrics(cfg.Metrics),
		rateLimiter: newRateLimiter(cmp.Or(cfg.PerSecond, defaultPerSecond)),
	}, nil
}

// Publish validates and sanitizes the draft and appends it. It returns once the event is durable. Every error
// is a [*Reject]. The draft's bytes are not retained.
func (in *Ingest) Publish(ctx context.Context, d Draft) (Receipt, error) {
	span := in.cfg.Tracer.Start(d.TraceParent, "publish", tracing.Producer)
	defer span.End()
	d.TraceParent = span.TraceParent()
	receipt, rej := in.publish(ctx, d)
	if span.Recording() {
		span.Set(tracing.Channel.String(d.Channel), tracing.EventType.String(d.Type), tracing.EventSource.String(d.Source),
			tracing.EventID.String(receipt.ID), tracing.Duplicate.Bool(receipt.Duplicate))
	}
	if rej != nil {
		span.Fail(rej.Code)
		in.metrics.refused(rej)
		return Receipt{}, rej
	}
	return receipt, nil
}

func (in *Ingest) publish(ctx context.Context, d Draft) (Receipt, *Reject) {
	if rej := in.rateLimiter.take(d.Sender, in.cfg.Now(), 1); rej != nil {
		return Receipt{}, rej
	}
	a, rej := in.accept(d)
	if rej != nil {
		return Receipt{}, rej
	}
	if rej := d.checkReserved(d.Channel); rej != nil {
		return Receipt{}, rej
	}
	ev := in.marked(&a, d.Channel)
	warning, rej := in.guard(ctx, &d, []*event.Event{ev}, nil)
	if rej != nil {
		return Receipt{}, rej
	}
	ev.UniqueID = d.choosesID()
	var unusable string
	if problems := ev.OwnIntent().Problems; len(problems) > 0 {
		unusable = strings.Join(slices.Sorted(maps.Keys(problems)), " ")
	}
	start := time.Now()
	done, err := in.cfg.Log.Append(ctx, ev)
	if err != nil {
		return Receipt{}, appendFailed(ctx, ev, err)
	}
	in.metrics.appended(time.Since(start), done.Duplicate)
	return Receipt{ID: ev.ID, Seq: done.Seq, Duplicate: done.Duplicate, Warning: warning, Unusable: unusable}, nil
}

// checkReserved rejects events on system channels unless they come from the system. It also rejects the system's types,
// unless they come from the product, which may have events of its own with those names.
func (d *Draft) checkReserved(channel string) *Reject {
	if err := event.CheckNotSystem(channel); err != nil && d.Source != event.SystemSource {
		return reject(problem.ChannelReserved, "%v", err)
	}
	if event.IsSystemType(d.Type) && d.fromThirdParty(channel) {
		return reject(problem.TypeInvalid, "the type %s is reserved for wedsync's own events; choose another name", d.Type)
	}
	return nil
}

// fromThirdParty reports whether the sender is a client, a vendor, or an API key that does not speak for the product.
func (d *Draft) fromThirdParty(channel string) bool {
	if strings.HasPrefix(d.Source, "client:") || strings.HasPrefix(d.Source, event.WebhookSource) {
		return true
	}
	return d.Author != nil && len(d.Author.Author(channel, nil)) > 0
}

// Prepare returns the event that Publish would append, without appending it. Every error is a [*Reject].
func (in *Ingest) Prepare(d Draft) (*event.Event, error) {
	a, rej := in.accept(d)
	if rej != nil {
		return nil, rej
	}
	return in.marked(&a, d.Channel), nil
}

// accepted is a valid, sanitized draft.
type accepted struct {
	event         event.Event // without its channel and author
	author        Author
	statesWedding bool // the payload may name a wedding
}

// on returns the event for one channel.
func (a *accepted) on(channel string) *event.Event {
	ev := a.event
	ev.Channel = channel
	ofCouple := len(event.CoupleSegments(channel)) > 0
	if ev.Source == "api" {
		if a.statesWedding || ev.WeddingID != "" || ofCouple {
			ev.Author = map[string]string{} // the product itself, unless the sender speaks for an owner
		}
	}
	if a.author == nil {
		return &ev
	}
	named := ev
	if !a.statesWedding {
		named.Payload = nil // saves decoding it
	}
	switch ids := named.WeddingIDs(nil); {
	case len(ids) > 0, ofCouple:
		if author := a.author.Author(channel, ids); author != nil {
			ev.Author = author
		}
	case ev.Source == "api": // other sources name their sender
		if owner := a.author.Author(channel, nil); len(owner) > 0 && owner[event.AuthorChannel] == "" {
			ev.Sender = event.SenderOf(owner)
		}
	}
	return &ev
}

// accept validates and sanitizes a draft.
func (in *Ingest) accept(d Draft) (accepted, *Reject) {
	now := cmp.Or(d.ReceivedAt, in.cfg.Now())
	if rej := checkNames(d); rej != nil {
		return accepted{}, rej
	}
	if rej := checkTime(d.OccurredAt, now); rej != nil {
		return accepted{}, rej
	}
	if len(d.Payload) > in.limits.Bytes {
		return accepted{}, reject(problem.PayloadTooLarge, "the payload is %d bytes; the limit is %d", len(d.Payload), in.limits.Bytes)
	}
	if d.OccurredAt.IsZero() {
		d.OccurredAt = now
	}
	ev := event.Event{
		V: event.Version, ID: d.ID, Type: d.Type, OccurredAt: d.OccurredAt.UTC(), Waited: event.Duration(max(d.Waited, 0)),
		AcceptedAt: now.UTC(), Source: d.Source, Client: d.Client, CorrelationID: d.CorrelationID, WeddingID: d.WeddingID,
	}
	if len(d.Repeats) > 0 {
		ev.Intent = &event.Intent{Repeats: d.Repeats}
	}
	if event.TraceID(d.TraceParent) != "" {
		ev.TraceParent = d.TraceParent
	}
	s := scanner{limits: in.limits, cleans: true, keeps: d.Verbatim}
	payload, rej := s.run(d.Payload)
	if rej != nil {
		return accepted{}, rej
	}
	ev.Originals, ev.Publisher = s.originals, d.Publisher
	for _, id := range []string{s.wedding, s.couple} {
		if ev.WeddingID == "" && plainID(id) {
			ev.WeddingID = id
		}
	}
	if ev.Payload = payload; len(payload) > in.limits.Bytes {
		return accepted{}, reject(problem.PayloadTooLarge, "the payload is %d bytes; the limit is %d", len(payload), in.limits.Bytes)
	}
	if in.cfg.Check != nil && (d.Source == "api" || strings.HasPrefix(d.Source, "client:")) {
		if err := in.cfg.Check(d.Type, payload); err != nil {
			return accepted{}, reject(problem.PayloadMismatch, "%v; see /api/event-types/%s for the schema", err, d.Type)
		}
	}
	if ev.ID == "" {
		ev.ID = uuid.NewV7().String()
	}
	ev.CorrelationID = cmp.Or(ev.CorrelationID, ev.ID)
	return accepted{ev, d.Author, s.statesWedding}, nil
}

func checkChannel(name string) *Reject {
	err := event.CheckChannel(name)
	switch {
	case err == nil:
		return nil
	case strings.ContainsAny(name, "*{}"):
		return reject(problem.ChannelWildcard, "%.300q contains wildcards; use the full name of one channel", name)
	}
	return reject(problem.ChannelInvalid, "%v", err)
}

func checkNames(d Draft) *Reject {
	if rej := checkChannel(d.Channel); rej != nil {
		return rej
	}
	if err := event.CheckType(d.Type); err != nil {
		return reject(problem.TypeInvalid, "%v", err)
	}
	if !validID(d.ID) && d.ID != "" {
		return reject(problem.IDInvalid, "the id %.140q must have 1 to %d characters from A-Z a-z 0-9 . _ : and -", d.ID, event.MaxIDBytes)
	}
	for _, f := range []struct{ name, v string }{{"correlationId", d.CorrelationID}, {"weddingId", d.WeddingID}} {
		if f.v != "" && !plainID(f.v) {
			return reject(problem.ContextInvalid, "%s %.140q must have at most %d printable characters, without < > and &", f.name, f.v, event.MaxIDBytes)
		}
	}
	return nil
}

func checkTime(at, now time.Time) *Reject {
	switch {
	case at.IsZero():
	case at.Before(earliest):
		return reject(problem.OccurredAtInvalid, "occurredAt %s is before %s; check the timestamp's unit", at.UTC().Format(time.RFC3339), earliest.Format(time.DateOnly))
	case at.After(now.Add(maxAhead)):
		return reject(problem.OccurredAtInvalid, "occurredAt %s is more than %v in the future; use the time when the event occurred, not the time that it refers to", at.UTC().Format(time.RFC3339), maxAhead)
	}
	return nil
}

func validID(id string) bool {
	for i := range len(id) {
		if c := id[i]; !asciiAlnum(c) && strings.IndexByte("._:-", c) < 0 {
			return false
		}
	}
	return id != "" && len(id) <= event.MaxIDBytes
}

// plainID reports whether an externally chosen id is short and printable enough to store with an event.
func plainID(id string) bool {
	for i := range len(id) {
		c := id[i]
		unprintable := c <= ' ' || c >= 0x7f
		markup := c == '<' || c == '>' || c == '&'
		if unprintable || markup {
			return false
		}
	}
	return id != "" && len(id) <= event.MaxIDBytes
}

// appendFailed converts an error from the log to a rejection.
func appendFailed(ctx context.Context, ev *event.Event, err error) *Reject {
	rej := func(code string, after time.Duration, detail string) *Reject {
		return &Reject{Code: code, Status: problem.Status(code), Detail: detail, RetryAfter: after, Err: err}
	}
	var overload *event.OverloadError
	var full *layout.FullError
	var reused *eventlog.ReusedIDError
	switch {
	case errors.As(err, &reused):
		return rej(problem.IDReused, 0, reused.Error()+"; give each event its own id")
	case errors.As(err, &overload):
		return rej(problem.LogUnavailable, overload.RetryAfter, overload.Error())
	case errors.As(err, &full):
		return rej(problem.LogFull, 30*time.Second, "the event log is full: "+full.Error())
	case errors.Is(err, stream.ErrFull):
		return rej(problem.LogFull, 30*time.Second, "the event log is full")
	case errors.Is(err, stream.ErrTooLarge):
		return rej(problem.PayloadTooLarge, 0, "the event exceeds the log's size limit")
	case errors.Is(err, stream.ErrClosed):
		return rej(problem.ShuttingDown, 5*time.Second, "the node is shutting down; publish again with the id "+ev.ID)
	case errors.Is(err, stream.ErrUnavailable), ctx.Err() != nil:
		return rej(problem.LogUnavailable, time.Second,
			"the event log did not confirm in time; it is safe to publish again with the id "+ev.ID)
	}
	return rej(problem.Internal, 0, "the event could not be appended")
}
