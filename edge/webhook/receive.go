package webhook

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/stream"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/problem"
)

// maxMessages limits the messages in one webhook; if exceeded: webhook_too_many_messages. WhatsApp sends the largest batches, with up to 1,000
// (developers.facebook.com/docs/graph-api/webhooks/getting-started, "updates are aggregated").
const maxMessages = 1000

// webhook handles POST /api/webhooks/{vendor}/{integrationId}.
func (h *Handler) webhook(ctx context.Context, c *call) (*response, error) {
	if validatesURL(c.r) {
		return h.handshake(ctx, c)
	}
	c.action = "webhook.receive"
	in, conn, err := h.vendorParty(c)
	receiver, ok := conn.(contract.Receiver)
	if err == nil && !ok {
		err = problem.New(problem.NotAReceiver, "%s does not send webhooks", c.vendor)
	}
	var body []byte
	if h.mayBeLargeMail(c.r) {
		body, err = h.receiveMail(c, receiver, err)
	} else {
		body, err = receive(c, h.cfg.MaxBytes, err)
	}
	if err != nil {
		return nil, err
	}
	inbound, id, err := h.verify(c, receiver, body)
	if err != nil {
		return nil, err
	}
	if err := h.admit(c, in); err != nil {
		return nil, err
	}
	return h.process(ctx, c, &verified{in: in, conn: conn, id: id, window: receiver.ReplayWindow(), Inbound: *inbound})
}

// verified is a webhook whose signature was valid.
type verified struct {
	contract.Inbound
	in           event.Integration
	conn         contract.Connection
	id           string        // the webhook ID; empty if the protocol has none
	window       time.Duration // how long duplicates can arrive
	channelEvent bool
	parsed       *channelEvent // nil unless it is a channel event that has just arrived
}

// process decodes and accepts a webhook, and keeps it as a dead letter if any of it is not used.
func (h *Handler) process(ctx context.Context, c *call, v *verified) (a *response, err error) {
	got, err := h.decode(ctx, v, h.cfg.Decode)
	if err == nil {
		a, err = h.accept(ctx, c, v.in, v.window, got)
	}
	return a, cmp.Or(h.keep(ctx, c, v, &got, a, err), err)
}

// decoder is the type of [Config.Decode].
type decoder = func(context.Context, *event.Integration, contract.Receiver, *contract.Inbound) (contract.Reception, error)

// decode validates and decodes a webhook, whose body it converts if that is a form. If with is nil, the result depends only on the
// webhook and the integration's settings.
func (h *Handler) decode(ctx context.Context, v *verified, with decoder) (decoded, error) {
	if v.channelEvent {
		return h.channelMessage(v)
	}
	receiver, ok := v.conn.(contract.Receiver)
	if !ok {
		return decoded{}, problem.New(problem.NotAReceiver, "%s does not send webhooks", v.in.Vendor)
	}
	err := h.checkBody(receiver, &v.Inbound)
	if err != nil {
		return decoded{}, err
	}
	got := decoded{id: v.id, body: v.Body}
	if with == nil {
		got.Reception, err = receiver.Decode(&v.Inbound)
	} else {
		got.Reception, err = with(ctx, &v.in, receiver, &v.Inbound)
	}
	if err != nil {
		return decoded{}, decodeFailed(err)
	}
	return got, nil
}

// accept acts on the signals of a decoded webhook or mail, and publishes its messages.
func (h *Handler) accept(ctx context.Context, c *call, in event.Integration, window time.Duration, got decoded) (*response, error) {
	if n := len(got.Messages) + len(got.Signals); n > maxMessages {
		return nil, problem.New(problem.TooManyMessages, "the webhook contains %d messages, but the limit is %d; send it in parts", n, maxMessages)
	}
	h.recordIgnored(c, &got.Reception)
	if err := h.handleSignals(ctx, in.ID, got.Signals); err != nil {
		return nil, err
	}
	if in.Channel == "" && slices.ContainsFunc(got.Signals, func(s contract.Signal) bool { return s.Kind == contract.SignalReply }) {
		got.Messages = nil // the reply has reached its wedding, and an account needs no channel for that
	}
	return h.publish(ctx, c, in, window, got)
}

// checkBody converts a form, and validates the JSON.
func (h *Handler) checkBody(receiver contract.Receiver, in *contract.Inbound) error {
	if _, raw := receiver.(contract.RawReceiver); raw {
		return nil
	}
	body, err := fromForm(in.Header.Get("Content-Type"), in.Body)
	if err != nil {
		return err
	}
	in.Body = body
	if _, lists := receiver.(contract.ListReceiver); lists {
		return ingest.CheckObjectOrArray(body, h.limits)
	}
	return ingest.CheckObject(body, h.limits)
}

// validatesURL reports whether a POST is a handshake without credentials, as Microsoft's services send. A request with a
// body is always a webhook, so that no event is acknowledged without being stored.
func validatesURL(r *http.Request) bool {
	if r.ContentLength != 0 || r.URL.Query().Get("validationToken") == "" {
		return false
	}
	vendor, _ := adapter.Lookup(r.PathValue("vendor")) // nil after an error
	_, open := vendor.(contract.Handshaker)
	return open
}

// vendorParty is like party, for routes that also name the vendor.
func (h *Handler) vendorParty(c *call) (event.Integration, contract.Connection, error) {
	vendor := c.r.PathValue("vendor")
	if _, err := adapter.Lookup(vendor); err != nil {
		return event.Integration{}, nil, problem.New(problem.VendorUnknown, "%v", err)
	}
	c.vendor = vendor
	return h.party(c, c.r.PathValue("integrationId"))
}

// handshake handles GET /api/webhooks/{vendor}/{integrationId}, and a POST that validates the URL.
func (h *Handler) handshake(_ context.Context, c *call) (*response, error) {
	c.action = "webhook.handshake"
	_, conn, lookupErr := h.vendorParty(c)
	// An open handshake carries no credentials. Its response is the same whether the integration exists or not, so
	// lookupErr appears only in the audit record.
	vendor, _ := adapter.Lookup(c.vendor) // nil after an error
	hs, open := vendor.(contract.Handshaker)
	if !open {
		if lookupErr != nil {
			return nil, lookupErr
		}
		if hs, _ = conn.(contract.Handshaker); hs == nil {
			return nil, problem.New(problem.NoHandshake, "%s does not verify URLs with GET; send webhooks with POST", c.vendor)
		}
	}
	text, err := hs.Handshake(c.r.URL.Query())
	if err != nil {
		return nil, verifyFailed(err)
	}
	c.verified = !open
	return &response{reply: []byte(text), concealed: lookupErr}, nil
}

// admit records that a webhook's signature is valid, and counts the webhook against the integration's hourly limit.
func (h *Handler) admit(c *call, in event.Integration) error {
	c.markVerified()
	c.admittedAt = h.cfg.Now()
	return h.budgets.spend(in.ID, cmp.Or(in.Limits.WebhooksPerHour, h.perHour[in.Vendor], h.cfg.PerHour), c.now)
}

func decodeFailed(err error) error {
	if bad, ok := errors.AsType[*contract.DecodeError](err); ok {
		return problem.New(problem.WebhookUndecodable, "%v", bad).Because(bad)
	}
	if errors.Is(err, stream.ErrUnavailable) || errors.Is(err, context.DeadlineExceeded) { // its wedding could not be read
		return logFailed(err)
	}
	return fmt.Errorf("webhook: decode: %w", err)
}

// decoded is a webhook that its adapter has decoded.
type decoded struct {
	id   string // the webhook ID; empty if the protocol has none
	body []byte
	contract.Reception
	channel string // the channel for all messages; if empty, the integration's template is used
}

// publish appends the messages as events. An invalid message does not affect the others. If the log fails, the
// sender must resend the whole webhook, and the messages already appended are deduplicated. All log operations
// together wait for an unavailable log no longer than a single publish does.
func (h *Handler) publish(ctx context.Context, c *call, in event.Integration, window time.Duration, b decoded) (*response, error) {
	ctx = stream.Patient(ctx)
	a := &response{Events: make([]ingest.Receipt, 0, len(b.Messages)), Ignored: b.Ignored, reply: b.Reply}
	var first error
	known := 0
	for i := range b.Messages {
		if errors.Is(b.Messages[i].Err, contract.ErrIgnored) {
			continue
		}
		receipt, err := h.publishOne(ctx, c, in, window, &b, i)
		if err != nil {
			p := problem.Of(err)
			if p.Status >= 500 {
				return nil, err
			}
			first = cmp.Or(first, err)
			a.Refused = append(a.Refused, rejectedMessage{Message: i, ID: b.Messages[i].ID, Code: p.Code, Detail: p.Detail})
			if len(b.Messages) > 1 {
				h.recordRejected(c, p)
				h.audit(c, p.Code, fmt.Sprintf("message %d of %d %.128s, %s", i+1, len(b.Messages), b.Messages[i].ID, auditDetail(c, p)))
			}
			continue
		}
		if b.Messages[i].Withheld && receipt.Seq == 0 {
			continue
		}
		if receipt.Duplicate {
			known++
		}
		if receipt.Warning != "" && !slices.Contains(a.Warnings, receipt.Warning) {
			a.Warnings = append(a.Warnings, receipt.Warning)
		}
		for fact := range strings.FieldsSeq(receipt.Unusable) {
			a.unusable = append(a.unusable, "unusable "+fact)
		}
		a.first = cmp.Or(a.first, b.Messages[i].Type)
		a.Events = append(a.Events, receipt)
	}
	if len(a.Events) == 0 && first != nil {
		return nil, first
	}
	a.Duplicate = known > 0 && known == len(b.Messages)
	return a, nil
}

// draft returns the event of message i, without its ID.
func (h *Handler) draft(c *call, in event.Integration, b *decoded, i int) (d ingest.Draft, err error) {
	m, channel := &b.Messages[i], b.channel
	if m.Err != nil {
		return d, decodeFailed(m.Err)
	}
	if channel == "" {
		if channel, err = channelOf(in, m.Payload); err != nil {
			return d, err
		}
	}
	if err := h.ownChannel(in, channel); err != nil {
		return d, err
	}
	return ingest.Draft{
		Channel: channel, Type: m.Type, Payload: m.Payload, OccurredAt: m.OccurredAt, ReceivedAt: c.admittedAt,
		Source: event.WebhookSource + in.ID, TraceParent: c.traceParent, WeddingID: weddingOf(in, channel, m),
		Author: owner(in.Principal()), Repeats: m.Repeats, Unattended: true,
	}, nil
}

func (h *Handler) publishOne(ctx context.Context, c *call, in event.Integration, window time.Duration, b *decoded, i int) (ingest.Receipt, error) {
	d, err := h.draft(c, in, b, i)
	if err != nil {
		return ingest.Receipt{}, err
	}
	if d.ID, err = h.identify(ctx, in.ID, d.Channel, b, i); err != nil {
		return ingest.Receipt{}, err
	}
	m := &b.Messages[i]
	remembered := window > logDedupWindow || m.Stored != nil
	if remembered { // claim before appending, so that a crash cannot hide a later duplicate
		if seq, known, err := h.cfg.Seen.Claim(ctx, d.ID, d.Channel); err != nil || known {
			return ingest.Receipt{ID: d.ID, Seq: seq, Duplicate: known}, logFailed(err)
		}
	}
	receipt, err := h.store(ctx, m, d)
	if err != nil || !remembered {
		return receipt, err
	}
	_, err = h.cfg.Seen.Put(ctx, d.ID, strconv.AppendUint(nil, receipt.Seq, 10))
	return receipt, logFailed(err)
}

// store publishes a message unless it is withheld, and then lets it have its other effects.
func (h *Handler) store(ctx context.Context, m *event.Message, d ingest.Draft) (receipt ingest.Receipt, err error) {
	var withheld *event.Event
	if m.Withheld {
		withheld, err = h.cfg.Publisher.Prepare(d)
	} else {
		receipt, err = h.cfg.Publisher.Publish(ctx, d)
	}
	if err != nil || receipt.Duplicate || m.Stored == nil {
		return receipt, err
	}
	return receipt, logFailed(m.Stored(ctx, withheld))
}
