package api

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/problem"
)

type previewInput struct {
	ID   string `path:"id" doc:"The integration."`
	Body previewedEvent
}

// previewedEvent is the event to preview. It either refers to a stored event or describes a new one.
type previewedEvent struct {
	Channel    string          `json:"channel" example:"supplier:dashboard:42"`
	Seq        uint64          `json:"seq,omitempty" doc:"The sequence number of a stored event. If it is set, channel is the only other field allowed."`
	Type       string          `json:"type,omitempty" example:"timeline.updated"`
	Payload    json.RawMessage `json:"payload,omitempty" doc:"An object. It is validated and sanitized as if it were published."`
	ID         string          `json:"id,omitempty" maxLength:"128" doc:"Default: a new UUIDv7."`
	OccurredAt time.Time       `json:"occurredAt,omitzero" doc:"Default: now."`
	WeddingID  string          `json:"weddingId,omitempty" maxLength:"128" doc:"Default: the payload's weddingId or coupleId."`
	Source     string          `json:"source,omitempty" maxLength:"160" doc:"Default: api. Use webhook: followed by an integration id to preview an event from that integration."`
}

type previewMappingInput struct {
	Body struct {
		Mapping mapping `json:"mapping" doc:"The mapping, in the format for PUT. It is compared with the stored mapping that has the same id, if any."`
		Last    int     `json:"last,omitempty" default:"100" minimum:"1" maximum:"1000" doc:"How many recent events to compare, from channels that match the stored or the new pattern. Fewer are used if they exceed 4 MiB."`
	}
}

func (a *API) routePreviews(r router) {
	handle(r, "preview-integration", "POST /api/integrations/{id}/preview", a.previewIntegration, needs(access.IntegrationsRead, access.ChannelsRead),
		"Preview the request that an event would produce", readOnly,
		details("If the event would not be sent, the response gives the reason. Secrets and values derived from them are masked. Nothing is sent or stored. The real request also has HTTP headers such as User-Agent and Content-Length."))
	handle(r.under("mappings"), "preview-mapping", "POST /api/mappings/preview", a.previewMapping, needs(access.MappingsRead, access.ChannelsRead),
		"Preview how a mapping change would affect recent events", readOnly,
		details("Uses the newest events on channels that match the new or the stored mapping. Nothing is sent or stored."))
}

func (a *API) previewIntegration(ctx context.Context, in *previewInput) (*body[routing.Preview], error) {
	e, err := a.entry(ctx, in.ID)
	if err := cmp.Or(err, reachChannel(callerOf(ctx).Caller, in.Body.Channel)); err != nil {
		return nil, err
	}
	ev, err := a.previewed(ctx, &in.Body)
	if err != nil {
		return nil, err
	}
	p, err := a.cfg.Engine.Preview(ev, in.ID)
	if _, unknown := a.mapping(ctx, p.Mapping); unknown != nil {
		p.Mapping = "" // the caller cannot access this mapping
	}
	if account := e.Integration.Account; account != "" && !a.reachable(callerOf(ctx), account) {
		hideAccount(&p, e)
	}
	return &body[routing.Preview]{p}, err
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
func (a *API) previewed(ctx context.Context, b *previewedEvent) (*event.Event, error) {
	if b.Seq == 0 {
		return a.cfg.Publisher.Prepare(ingest.Draft{
			Channel: b.Channel, Type: b.Type, Payload: b.Payload, ID: b.ID, OccurredAt: b.OccurredAt,
			Source: cmp.Or(b.Source, "api"), WeddingID: b.WeddingID, Author: authorOf(callerOf(ctx).Caller),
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
	ev, err := a.cfg.History.EventAt(ctx, b.Seq)
	switch {
	case errors.Is(err, journal.ErrNotFound):
	case err != nil:
		return nil, err
	case ev.Channel == b.Channel:
		return ev, nil
	}
	return nil, problem.New(problem.EventUnknown, "the log has no event %d on %s", b.Seq, b.Channel)
}

func (a *API) previewMapping(ctx context.Context, in *previewMappingInput) (*body[routing.Comparison], error) {
	m := in.Body.Mapping.event(in.Body.Mapping.ID)
	if err := registry.CheckMapping(m); err != nil {
		return nil, err
	}
	who, asked := callerOf(ctx), m.ID
	if err := a.mappingProblem(who, &m); err != nil {
		return nil, err
	}
	if stored, there := a.findMapping(asked); there && a.mappingProblem(who, &stored) != nil {
		m.ID = newID(mappingIDs) // treat another owner's mapping as nonexistent, and leave it in effect
	}
	patterns := []string{m.Pattern}
	if stored, err := a.mapping(ctx, m.ID); err == nil && stored.Pattern != m.Pattern {
		patterns = append(patterns, stored.Pattern)
	}
	events, err := a.newestOf(ctx, patterns, in.Body.Last)
	if err != nil {
		return nil, err
	}
	c, err := a.cfg.Engine.Compare(ctx, m, events)
	shown := func(id string) string {
		if id == m.ID {
			return asked
		}
		if _, unknown := a.mapping(ctx, id); unknown != nil {
			return "" // the caller cannot access this mapping
		}
		return id
	}
	for i := range c.Differences {
		d := &c.Differences[i]
		d.Before.Mapping, d.After.Mapping = shown(d.Before.Mapping), shown(d.After.Mapping)
	}
	return &body[routing.Comparison]{c}, err
}

// newestOf returns the newest events on channels that match any of the patterns, oldest first.
func (a *API) newestOf(ctx context.Context, patterns []string, limit int) ([]*event.Event, error) {
	var entries []journal.Entry
	for _, p := range patterns {
		more, err := a.recent(ctx, p, limit)
		if err != nil {
			return nil, err
		}
		entries = append(entries, slices.DeleteFunc(more, func(e journal.Entry) bool { return event.Hides(p, e.Channel) })...)
	}
	slices.SortFunc(entries, func(a, b journal.Entry) int { return cmp.Compare(a.Seq, b.Seq) })
	entries = slices.CompactFunc(entries, func(a, b journal.Entry) bool { return a.Seq == b.Seq })
	entries = entries[max(0, len(entries)-limit):]
	events := make([]*event.Event, 0, len(entries))
	for _, e := range entries {
		ev := &event.Event{Seq: e.Seq}
		if json.Unmarshal(e.Data, ev) == nil { // the router skips unreadable events too
			events = append(events, ev)
		}
	}
	return events, nil
}

// CompareMapping shows how the mapping would change the deliveries of the last events (preview-mapping).
func (l Local) CompareMapping(ctx context.Context, m Mapping, last int) (routing.Comparison, error) {
	in := &previewMappingInput{}
	in.Body.Mapping, in.Body.Last = m, last
	return bodyOf(call(ctx, l, "preview-mapping", l.api.previewMapping, in))
}

// Preview returns the request that a stored event would produce (preview-integration).
func (l Local) Preview(ctx context.Context, id, channel string, seq uint64) (routing.Preview, error) {
	return bodyOf(call(ctx, l, "preview-integration", l.api.previewIntegration, &previewInput{id, previewedEvent{Channel: channel, Seq: seq}}))
}
