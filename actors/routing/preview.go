package routing

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/registry"
)

// Reason codes of a preview, in addition to those in package event.
const (
	ReasonNoMapping = "no_mapping"      // no mapping routes the event to the integration
	ReasonCondition = "condition_false" // the conditions of all matching mappings are false
	ReasonScheduled = "held"            // the delivery waits for the end of quiet hours, or for a digest
)

// Preview describes the delivery that an event would produce for one integration.
type Preview struct {
	Integration string          `json:"integration"`
	Mapping     string          `json:"mapping,omitempty" doc:"The mapping that selects the integration or, if none does, the first mapping whose condition is false."`
	Sends       bool            `json:"sends" doc:"Whether the event would be sent."`
	Reason      string          `json:"reason,omitempty" doc:"Code for why the event would be delayed or not sent."`
	Detail      string          `json:"detail,omitempty" doc:"Human-readable explanation of the reason."`
	Payload     json.RawMessage `json:"payload,omitempty" doc:"The payload after the mapping's fields are applied. Absent if the mapping has no fields."`
	Request     *PreviewRequest `json:"request,omitempty" doc:"The request, for an integration that uses HTTP."`
	Mail        *PreviewMail    `json:"mail,omitempty" doc:"The message, for an integration that uses email."`
	Channels    []string        `json:"channels,omitempty" doc:"The channels on which the event would be published, for the participants or an integration whose target is a channel."`
}

// PreviewRequest is an HTTP request without its secrets.
type PreviewRequest struct {
	Method string              `json:"method"`
	URL    string              `json:"url"`
	Header map[string][]string `json:"header"`
	Body   string              `json:"body"`
}

// PreviewMail is a message without its secrets.
type PreviewMail struct {
	Server   string            `json:"server" doc:"Host and port of the mail server."`
	Header   map[string]string `json:"header"`
	Text     string            `json:"text"`
	HTML     string            `json:"html,omitempty"`
	Calendar string            `json:"calendar,omitempty"`
}

// Preview returns the delivery that the event would produce for an integration, including the request. It makes
// no calls and stores nothing. It returns ErrUnknown if the integration does not exist.
func (r *Router) Preview(ctx context.Context, ev *event.Event, id string) (Preview, error) {
	entry, ok := r.Registry.Lookup(id)
	if !ok {
		return Preview{}, fmt.Errorf("%w: %q", ErrUnknown, id)
	}
	p := Preview{Integration: id}
	if r.Registry.OtherAgency(ev, &entry.Integration) {
		p.Reason, p.Detail = event.ReasonOther, "the event's wedding or channel does not belong to the integration's agency"
		return p, nil
	}
	chosen, passed := r.Registry.Explain(ev)
	own := func(m registry.Match) bool { return m.Entry.Integration.ID == id }
	match := collect.First(chosen, own)
	if match.Entry == nil {
		p.Reason, p.Detail = ReasonNoMapping, "no mapping routes events of this type on this channel to the integration"
		if match = collect.First(passed, own); match.Entry != nil {
			p.Mapping, p.Reason, p.Detail = match.Mapping, ReasonCondition, "the mapping's condition is false for this event"
		}
		return p, nil
	}
	p.Mapping = match.Mapping
	if id == event.ParticipantsID {
		return r.previewRoles(ctx, p, collect.Filter(chosen, own), ev)
	}
	err := r.preview(ctx, &p, match, ev)
	return p, err
}

// previewRoles previews the deliveries to the participants, one for each role. If any is sent, Reason belongs to one that is not.
func (r *Router) previewRoles(ctx context.Context, p Preview, matches []registry.Match, ev *event.Event) (Preview, error) {
	for _, match := range matches {
		if err := r.preview(ctx, &p, match, ev); err != nil {
			return p, err
		}
	}
	return p, nil
}

// preview fills in p for a match. A failure that would cause a dead letter is reported in p, not returned.
func (r *Router) preview(ctx context.Context, p *Preview, match registry.Match, ev *event.Event) error {
	entry := match.Entry
	now := r.Now().UTC()
	d, channels, skipped, err := r.dryRun(ctx, match, ev, now)
	p.Channels = collect.AppendNew(p.Channels, channels...)
	if skipped != "" {
		p.Reason, p.Detail = skipped, describeSkip(skipped, match)
		return nil
	}
	if err == nil {
		if mapped, _ := match.Event(ev); mapped != ev {
			p.Payload = mapped.Payload
		}
		err = addCall(p, entry, d, now)
	}
	if err != nil {
		p.Reason, p.Detail = Reason(err), err.Error()
		p.Detail, err = entry.Mask(p.Detail)
		return err
	}
	p.Sends = true
	if until := match.ScheduledFor(ev.Type, now); !until.IsZero() {
		p.Reason, p.Detail = ReasonScheduled, "the delivery would be held until "+until.Format(time.RFC3339)+" by the quiet hours or digest of the mapping's target"
	}
	if pause := entry.Integration.Paused; pause != nil {
		p.Reason, p.Detail = "integration_paused", "the delivery would stay pending because the integration is paused: "+pause.Reason
	}
	return nil
}

func describeSkip(skipped string, match registry.Match) string {
	switch skipped {
	case event.ReasonDisabled:
		return "the integration is disabled"
	case event.ReasonReceiveOnly:
		return "the integration has no url, so it only receives webhooks"
	case event.ReasonEcho:
		return "the event came from this integration"
	case event.ReasonOther:
		return "the event belongs to a different owner than the integration, or that owner does not work on its wedding"
	case event.ReasonLoop, event.ReasonHops:
		return "the event has already passed through this integration, or through too many others"
	case event.ReasonNoWedding:
		return "the event identifies no stored wedding, or its sender does not belong to that wedding"
	case event.ReasonNoParticipant:
		if match.Recipient != "" {
			return fmt.Sprintf("the wedding has no participant with the role %q to send the event to", match.Recipient)
		}
		return "the wedding has no participant to send the event to"
	case event.ReasonSentAsUpdate:
		return "the event changes the wedding, so its participants get it as an update"
	}
	return "the vendor does not accept events of this type"
}

// addCall builds the delivery's call and adds it to p with its secrets masked.
func addCall(p *Preview, entry *registry.Entry, d *event.Delivery, now time.Time) (err error) {
	defer Recovered(&err)
	conn, err := entry.Connection()
	if err != nil {
		return err
	}
	call, err := conn.Call(d, now)
	if _, booking := conn.(contract.Booking); booking && err != nil && d.WeddingID != "" {
		p.Detail = "the request depends on the wedding and its linked booking"
		return nil
	}
	if field := missingField(err); field != "" && d.WeddingID != "" && contract.FormatOf(conn) != nil {
		p.Detail = "the request depends on the wedding, because the event has no " + field
		return nil
	}
	if err != nil {
		return err
	}
	m := &masker{entry: entry}
	switch {
	case call.HTTP != nil:
		p.Request = &PreviewRequest{
			Method: call.HTTP.Method, URL: m.url(call.HTTP.URL), Header: m.header(call.HTTP.Header), Body: m.text(string(call.HTTP.Body)),
		}
	case call.Mail != nil:
		p.Mail = m.mail(call.Mail)
	case d.Integration != event.ParticipantsID: // its channels are not in its settings
		p.Channels = []string{call.Event.Channel}
	}
	return m.err
}

// missingField returns the payload field that an error reports as missing, or "".
func missingField(err error) string {
	if refused, ok := errors.AsType[*contract.EncodeError](err); ok && refused.Reason == contract.ReasonMissing {
		return refused.Field
	}
	return ""
}
