package whatsapp

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/rendering"
	"github.com/wedsync/wedsync/actors/event"
)

// generalTemplate returns the template that replaces any that Meta does not accept. It belongs to timeline.updated,
// because a test sends that one.
func (c *whatsAppConn) generalTemplate() whatsAppTemplate {
	for _, key := range []string{event.TypeTimelineUpdated, anyTemplate} {
		if t, ok := c.templates[key]; ok {
			return t
		}
	}
	return defaultTemplate(event.TypeTimelineUpdated)
}

// generalContent returns the stored form of a message in the general template. It returns nil if the message's own
// template is the same, or if the general one cannot carry the message.
func (c *whatsAppConn) generalContent(own *whatsAppTemplateBody, n *rendering.Message, p payload.Object) json.RawMessage {
	t := c.generalTemplate()
	same := t.Name == own.Name && cmp.Or(t.Language, c.language) == own.Language.Code
	if same || !t.Parameters.has(paramSummary) {
		return nil
	}
	t.general = true
	body, err := c.render(t, n, p)
	if err != nil {
		return nil
	}
	return payload.MustJSON(whatsAppContent{Template: payload.MustJSON(body), Unsaid: n.Unsaid(body.shown)})
}

// Warnings reports if a successful test does not show that all news will arrive.
func (c *whatsAppConn) Warnings() []contract.Problem {
	t := c.generalTemplate()
	if t.carriesAnyNews() {
		return nil
	}
	return []contract.Problem{{
		Field: "settings.templates",
		Reason: "the template " + t.Name + " cannot replace others, so Meta must approve a template for each event type; " +
			"to need only one, give it the parameter $summary and no payload fields",
	}}
}

// carriesAnyNews reports whether the template has a summary, and needs no field that an event could lack.
func (t *whatsAppTemplate) carriesAnyNews() bool {
	values := slices.Clone(t.Buttons)
	for _, p := range slices.Concat(t.Header, t.Parameters) {
		values = append(values, p.value)
	}
	isField := func(value string) bool { return value != "" && value[0] != '$' }
	return t.Parameters.has(paramSummary) && !slices.ContainsFunc(values, isField)
}
