package integrations

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/cluster/stream"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// PreviewInput names an integration and the event to preview.
type PreviewInput struct {
	ID   string `path:"id" doc:"The integration."`
	Body PreviewedEvent
}

// PreviewedEvent is the event to preview. It either refers to a stored event or describes a new one.
type PreviewedEvent struct {
	Channel    string          `json:"channel" example:"supplier:dashboard:42"`
	Seq        uint64          `json:"seq,omitempty" doc:"The sequence number of a stored event. If it is set, channel is the only other field allowed."`
	Type       string          `json:"type,omitempty" example:"timeline.updated"`
	Payload    json.RawMessage `json:"payload,omitempty" doc:"An object. It is validated and sanitized as if it were published. Default: the example of a custom type, or an empty object."`
	ID         string          `json:"id,omitempty" maxLength:"128" doc:"Default: a new UUIDv7."`
	OccurredAt time.Time       `json:"occurredAt,omitzero" doc:"Default: now."`
	WeddingID  string          `json:"weddingId,omitempty" maxLength:"128" doc:"Default: the payload's weddingId or coupleId."`
	Source     string          `json:"source,omitempty" maxLength:"160" doc:"Default: api. Use webhook: followed by an integration id to preview an event from that integration."`
}

func (svc *Service) previewIntegration(ctx context.Context, in *PreviewInput) (*routing.Preview, error) {
	e, err := visible.Integration(ctx, svc.cfg.Registry, in.ID)
	if err := cmp.Or(err, visible.ReachChannel(op.CallerOf(ctx).Caller, in.Body.Channel)); err != nil {
		return nil, err
	}
	ev, err := svc.previewed(ctx, &in.Body)
	if err != nil {
		return nil, err
	}
	return svc.previewEvent(ctx, e, ev)
}

func (svc *Service) previewEvent(ctx context.Context, e *registry.Entry, ev *event.Event) (*routing.Preview, error) {
	p, err := svc.cfg.Engine.Preview(ev, e.Integration.ID)
	if p.Sends && contract.ReachOf(e.Integration.Medium()).Personal() {
		p.Detail = cmp.Or(p.Detail, svc.messageFailure(ev, p.Payload))
	}
	if err == nil && p.Reason == routing.ReasonNoMapping {
		err = svc.previewUpdate(ctx, ev, &p)
	}
	if _, unknown := svc.cfg.Mappings.Visible(ctx, p.Mapping); unknown != nil {
		p.Mapping = "" // the caller cannot access this mapping
	}
	if account := e.Integration.Account; account != "" && !visible.Reachable(svc.cfg.Registry, op.CallerOf(ctx), account) {
		hideAccount(&p, e)
	}
	return &p, err
}

// messageFailure says why a part of the declared message is not used for an event, or returns "". mapped is the payload with the
// mapping's fields, if it has any.
func (svc *Service) messageFailure(ev *event.Event, mapped json.RawMessage) string {
	sent := *ev
	if mapped != nil {
		sent.Payload = mapped
	}
	if err := svc.cfg.EventTypes.Wording(ev.Type).Message.Check(&sent); err != nil {
		return "the default wording replaces " + err.Error()
	}
	return ""
}

// previewUpdate replaces the preview of an event that is not routed to an integration, if the wedding would pass its change on to it.
func (svc *Service) previewUpdate(ctx context.Context, ev *event.Event, p *routing.Preview) error {
	caller := op.CallerOf(ctx).Caller
	updates, err := svc.cfg.Weddings.PreviewUpdates(ctx, ev, func(e *wedding.Entry) bool { return visible.SeesWedding(caller, e) })
	for _, update := range updates {
		if visible.ReachChannel(caller, update.Channel) != nil {
			continue
		}
		found, err := svc.cfg.Engine.Preview(update, p.Integration)
		if found.Sends || err != nil {
			found.Detail = cmp.Or(found.Detail, "the wedding passes the change on to "+update.Channel)
			*p = found
			return err
		}
	}
	return err
}

// hideAccount removes the settings of a shared account from a preview. The message of an email remains, because its
// recipient sees it anyway. An HTTP request can have settings in any part, so all of it is removed.
func hideAccount(p *routing.Preview, e *registry.Entry) {
	p.Request = nil
	if p.Mail != nil {
		p.Mail.Server = ""
	}
	if _, err := e.Connection(); err != nil && !p.Sends {
		p.Detail = "" // it can quote the account's settings; the integration's problems say what to do
	}
}

// exampleOf returns the example of a custom type, or an empty object.
func (svc *Service) exampleOf(eventType string) json.RawMessage {
	if t, err := svc.cfg.EventTypes.Get(eventType); err == nil && !t.BuiltIn && len(t.Example) > 0 {
		return t.Example
	}
	return json.RawMessage(`{}`)
}

// previewed reads the stored event, or builds the described one.
func (svc *Service) previewed(ctx context.Context, b *PreviewedEvent) (*event.Event, error) {
	if b.Seq == 0 {
		if b.Payload == nil {
			b.Payload = svc.exampleOf(b.Type)
		}
		return svc.cfg.Publisher.Prepare(ingest.Draft{
			Channel: b.Channel, Type: b.Type, Payload: b.Payload, ID: b.ID, OccurredAt: b.OccurredAt,
			Source: cmp.Or(b.Source, "api"), WeddingID: b.WeddingID, Author: op.AuthorOf(op.CallerOf(ctx).Caller),
			Verbatim: cmp.Or(b.Source, "api") == "api" && !op.CallerOf(ctx).Bound(),
		})
	}
	hasContent := b.Type != "" || b.Payload != nil || b.ID != ""
	hasContext := !b.OccurredAt.IsZero() || b.WeddingID != "" || b.Source != ""
	if hasContent || hasContext {
		return nil, problem.New(problem.FieldInvalid, "with seq, channel is the only other field allowed; the rest comes from the stored event")
	}
	if err := event.CheckChannel(b.Channel); err != nil {
		return nil, err
	}
	ev, err := svc.cfg.Log.EventAt(ctx, b.Seq)
	switch {
	case errors.Is(err, stream.ErrNotFound):
	case err != nil:
		return nil, err
	case ev.Channel == b.Channel:
		return ev, nil
	}
	return nil, problem.New(problem.EventUnknown, "the log has no event %d on %s", b.Seq, b.Channel)
}
