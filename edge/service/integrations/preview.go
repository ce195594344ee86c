package integrations

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/cluster/journal"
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
	Payload    json.RawMessage `json:"payload,omitempty" doc:"An object. It is validated and sanitized as if it were published."`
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
	p, err := svc.cfg.Engine.Preview(ev, in.ID)
	if _, unknown := svc.cfg.Mappings.Visible(ctx, p.Mapping); unknown != nil {
		p.Mapping = "" // the caller cannot access this mapping
	}
	if account := e.Integration.Account; account != "" && !visible.Reachable(svc.cfg.Registry, op.CallerOf(ctx), account) {
		hideAccount(&p, e)
	}
	return &p, err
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

// previewed reads the stored event, or builds the described one.
func (svc *Service) previewed(ctx context.Context, b *PreviewedEvent) (*event.Event, error) {
	if b.Seq == 0 {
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
	case errors.Is(err, journal.ErrNotFound):
	case err != nil:
		return nil, err
	case ev.Channel == b.Channel:
		return ev, nil
	}
	return nil, problem.New(problem.EventUnknown, "the log has no event %d on %s", b.Seq, b.Channel)
}
