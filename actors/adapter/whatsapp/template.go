package whatsapp

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/internal/rendering"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wording/custom"
)

// Template parameters that are available in addition to payload fields.
const (
	paramTitle   = "$title"   // the change, or else the event's title
	paramCouple  = "$couple"  // the couple's name
	paramSummary = "$summary" // the change, the facts and the link, on one line
	paramLink    = "$link"    // the page for confirming
	paramToken   = "$token"   // the end of that link, for a URL button

	// Quick replies, which are allowed only as buttons.
	paramConfirm = "$" + rendering.ReplyConfirm
	paramDecline = "$" + rendering.ReplyDecline
)

// noValue stands for a link or a token that a message does not have, because Meta rejects empty parameters.
const noValue = "-"

// anyTemplate is the key of the template for event types that have none of their own.
const anyTemplate = "*"

// whatsAppTemplate is one entry of the templates setting.
type whatsAppTemplate struct {
	Name       string             `json:"name"`
	Language   string             `json:"language"`   // if empty, the language setting is used
	Parameters whatsAppParameters `json:"parameters"` // the body's parameters
	Header     whatsAppParameters `json:"header"`     // at most one parameter, for a text header
	Buttons    []string           `json:"buttons"`    // the quick reply or URL suffix of each button; empty if a button has neither

	general bool // it carries any news, so its fixed words do not say what has happened
}

// whatsAppParameters lists the values of a template's parameters. In JSON it is an array, or an object keyed by
// parameter name.
type whatsAppParameters []struct{ name, value string }

// UnmarshalJSON reads either form.
func (p *whatsAppParameters) UnmarshalJSON(raw []byte) error {
	*p = nil
	var named map[string]string
	if json.Unmarshal(raw, &named) == nil {
		for _, name := range slices.Sorted(maps.Keys(named)) {
			*p = append(*p, struct{ name, value string }{name, named[name]})
		}
		return nil
	}
	var list []string
	if json.Unmarshal(raw, &list) != nil {
		return errors.New("parameters must be an array of strings or an object of strings")
	}
	for _, value := range list {
		*p = append(*p, struct{ name, value string }{value: value})
	}
	return nil
}

var templateName = regexp.MustCompile(`^[a-z0-9_]{1,512}$`)

func (t *whatsAppTemplate) check(eventType string) string {
	if eventType != anyTemplate {
		if err := event.CheckType(eventType); err != nil {
			return err.Error()
		}
	}
	if !templateName.MatchString(t.Name) {
		return fmt.Sprintf("name %.80q: a template name may contain only a-z, 0-9 and _", t.Name)
	}
	if t.Language != "" && !regexp.MustCompile(whatsAppLanguage).MatchString(t.Language) {
		return fmt.Sprintf("language %.40q: use a language code such as en_US or fr", t.Language)
	}
	if len(t.Parameters) > whatsAppMaxParamCount {
		return fmt.Sprintf("has %d parameters; at most %d are allowed", len(t.Parameters), whatsAppMaxParamCount)
	}
	if len(t.Header) > 1 {
		return "header: a template header can have at most one parameter"
	}
	if len(t.Buttons) > whatsAppMaxButtons {
		return fmt.Sprintf("has %d buttons; at most %d are allowed", len(t.Buttons), whatsAppMaxButtons)
	}
	for _, p := range slices.Concat(t.Parameters, t.Header) {
		if reason := checkParameter(p.value); reason != "" {
			return reason
		}
		if p.name != "" && !templateName.MatchString(p.name) {
			return fmt.Sprintf("parameter %.80q: a parameter name may contain only a-z, 0-9 and _", p.name)
		}
	}
	for _, b := range t.Buttons {
		isParameter := b != "" && b != paramConfirm && b != paramDecline
		if isParameter && checkParameter(b) != "" {
			return checkParameter(b)
		}
	}
	return ""
}

// whatsAppMaxButtons is how many buttons a template can have.
const whatsAppMaxButtons = 10

func checkParameter(p string) string {
	if p == "" || p[0] == '$' && !slices.Contains([]string{paramTitle, paramCouple, paramSummary, paramLink, paramToken}, p) {
		return fmt.Sprintf("parameter %.80q is neither a payload field nor one of $title, $couple, $summary, $link, $token", p)
	}
	return ""
}

// templateFor returns the template for an event type. A reminder, an update or a reply without a template uses
// that of another event, so that Meta need not approve another.
func (c *whatsAppConn) templateFor(eventType string, n *rendering.Message, p payload.Object) whatsAppTemplate {
	if eventType == event.TypeAddressCode {
		return c.codeTemplate(n, p)
	}
	if n.Several && eventType == rendering.TypeDigest { // Meta need not approve another template
		if t := c.templateFor(event.WeddingUpdate, &rendering.Message{Words: n.Words, Couple: "-"}, p); t.carriesSeveral() {
			return t
		}
	}
	released := n.Net && (n.Cancelled || n.Withdrawn)
	for _, key := range []string{eventType, anyTemplate} {
		t, ok := c.templates[key]
		misleads := released && !callsOff(key) && t.listsOnlyFacts()
		if ok && !misleads {
			t.general = key == anyTemplate
			return t
		}
	}
	if eventType == event.WeddingReminder || eventType == event.WeddingUpdate || eventType == event.WeddingReplied {
		if t, ok := c.borrow(eventType, n, p); ok {
			return t
		}
	}
	return defaultTemplate(eventType)
}

func defaultTemplate(eventType string) whatsAppTemplate {
	return whatsAppTemplate{
		Name:       strings.NewReplacer(".", "_", "-", "_").Replace(eventType),
		Parameters: whatsAppParameters{{value: paramCouple}, {value: paramSummary}},
	}
}

// callsOff reports whether the template for an event type says in its own words that the recipient is not needed.
func callsOff(eventType string) bool {
	return eventType == event.TypeWeddingCancelled || eventType == event.TypeBookingCancelled
}

// listsOnlyFacts reports whether the template shows payload fields, and has no place for the news.
func (t *whatsAppTemplate) listsOnlyFacts() bool {
	all := slices.Concat(t.Header, t.Parameters)
	return !all.has(paramTitle, paramSummary) && slices.ContainsFunc(all, func(p struct{ name, value string }) bool { return p.value[0] != '$' })
}

// borrow returns the template of another event type that can carry a message truthfully.
func (c *whatsAppConn) borrow(eventType string, n *rendering.Message, p payload.Object) (whatsAppTemplate, bool) {
	like := event.TypeTimelineUpdated
	if _, has := c.templates[event.TypeBookingCancelled]; n.Cancelled {
		like = event.TypeWeddingCancelled
	} else if n.Withdrawn && has {
		like = event.TypeBookingCancelled
	}
	t, own := c.templates[like]
	if !own {
		t = c.templateFor(like, n, p)
	}
	_, err := t.components(n, p, "")
	// A template that only lists facts would omit a reply, or read as if the recipient were still expected.
	beyondFacts := n.Cancels || eventType == event.WeddingReplied
	misleads := beyondFacts && like == event.TypeTimelineUpdated &&
		!slices.Concat(t.Header, t.Parameters).has(paramTitle, paramSummary)
	return t, err == nil && !misleads
}

// codeTemplate returns the template for a verification code. Meta's authentication templates have a button that copies
// the code, and reject a message without its parameter.
func (c *whatsAppConn) codeTemplate(n *rendering.Message, p payload.Object) whatsAppTemplate {
	onlyCode := whatsAppParameters{{value: payload.Code}}
	t, own := c.templates[event.TypeAddressCode]
	if !own {
		general, ok := c.templates[anyTemplate]
		if _, err := general.components(n, p, ""); ok && err == nil {
			return general
		}
		t = whatsAppTemplate{Name: "address_code", Parameters: onlyCode}
	}
	if t.Buttons == nil && slices.Equal(t.Parameters, onlyCode) {
		t.Buttons = []string{payload.Code}
	}
	return t
}

func (c *whatsAppConn) template(eventType string, n *rendering.Message, p payload.Object) (*whatsAppTemplateBody, error) {
	if eventType == event.TypeWeddingDateChanged && !p.Has(payload.CeremonyTime) {
		p.SetText(payload.CeremonyTime, cmp.Or(p.Scalar(payload.WeddingDate), n.Words.Say("to be announced")))
	}
	return c.render(c.templateFor(eventType, n, p), n, p)
}

func (c *whatsAppConn) render(t whatsAppTemplate, n *rendering.Message, p payload.Object) (*whatsAppTemplateBody, error) {
	if t.general && !slices.Concat(t.Header, t.Parameters).has(paramTitle) {
		n = n.WithTitleInSummary()
	}
	components, err := t.components(n, p, c.signature)
	body := &whatsAppTemplateBody{Name: t.Name, Language: whatsAppCode{cmp.Or(t.Language, c.language)}, Components: components}
	body.shown = c.shownText(body, n)
	return body, err
}

// shownText returns what a person reads in a template. Its fixed words are unknown, except that a cancellation's say so.
func (c *whatsAppConn) shownText(body *whatsAppTemplateBody, n *rendering.Message) string {
	var texts []string
	for _, component := range body.Components {
		for _, p := range component.Parameters {
			switch {
			case p.source == "": // a button's value is not shown
			case p.source[0] == '$':
				texts = append(texts, p.Text)
			default:
				texts = append(texts, n.Stating(p.source, p.Text))
			}
		}
	}
	for eventType, t := range c.templates {
		if t.Name == body.Name && callsOff(eventType) && n.Cancels {
			texts = append(texts, n.Title)
		}
	}
	return strings.Join(texts, "\n")
}

// components fills in the template's header, body and buttons.
func (t *whatsAppTemplate) components(n *rendering.Message, p payload.Object, signature string) (all []whatsAppComponent, err error) {
	for _, part := range []struct {
		kind       string
		parameters whatsAppParameters
		most       int // characters
	}{{"header", t.Header, whatsAppMaxHeader}, {"body", t.Parameters, whatsAppMaxParameters}} {
		if len(part.parameters) == 0 {
			continue
		}
		filled, err := t.fill(part.parameters, part.most, n, p, signature)
		if err != nil {
			return nil, err
		}
		all = append(all, whatsAppComponent{Type: part.kind, Parameters: filled})
	}
	replies := n.Replies(whatsAppMaxPayload)
	for i, name := range t.Buttons {
		kind, value := "url", whatsAppParameter{Type: "text"}
		switch {
		case name == "":
			continue
		case name == paramConfirm, name == paramDecline:
			at := slices.IndexFunc(replies, func(r rendering.Reply) bool { return "$"+r.Action == name })
			if at < 0 || n.AsksSeveral() {
				continue
			}
			kind, value = "quick_reply", whatsAppParameter{Type: "payload", Payload: replies[at].Payload}
		case name[0] == '$':
			value.Text, err = parameterValue(n, name, p)
		default:
			value.Text, err = p.Need(name)
		}
		if err != nil {
			return nil, err
		}
		all = append(all, whatsAppComponent{Type: "button", SubType: kind, Index: strconv.Itoa(i), Parameters: []whatsAppParameter{value}})
	}
	return all, nil
}

// fill returns the values of parameters, within most characters in all. A link is never cut, and the summary gets the
// room that the others leave.
func (t *whatsAppTemplate) fill(parameters whatsAppParameters, most int, n *rendering.Message, p payload.Object, signature string) ([]whatsAppParameter, error) {
	var mark string
	if n.Test && parameters[0].value != paramTitle {
		if alreadyMarked := parameters[0].value == paramCouple && n.Alert; !alreadyMarked {
			mark = rendering.TestMark
		}
	}
	all, left, summaries := make([]whatsAppParameter, len(parameters)), most-len(mark), 0
	share := left / len(parameters)
	for i, given := range parameters {
		text, err := parameterValue(n, given.value, p)
		if err != nil {
			return nil, err
		}
		if given.value != paramLink && given.value != paramToken {
			text = plain.Shorten(text, share)
		}
		if all[i] = (whatsAppParameter{Type: "text", Name: given.name, Text: text, source: given.value}); given.value == paramSummary {
			summaries++
		} else {
			left -= utf8.RuneCountInString(text)
		}
	}
	for i, given := range parameters {
		if given.value == paramSummary {
			room := max(left/summaries, share)
			if 2*len(signature) > room { // as in a header
				signature = ""
			}
			all[i].Text = signature + n.Summary(room-len(signature), !t.hasLink())
		}
	}
	all[0].Text = mark + all[0].Text
	return all, nil
}

// carriesSeveral reports whether the template has a summary, and nothing that could be about only one wedding.
func (t *whatsAppTemplate) carriesSeveral() bool {
	others := slices.DeleteFunc(slices.Concat(t.Header, t.Parameters), func(p struct{ name, value string }) bool { return p.value == paramCouple })
	return len(t.Buttons) == 0 && len(others) == 1 && others[0].value == paramSummary
}

// hasLink reports whether the template has a place of its own for the link.
func (t *whatsAppTemplate) hasLink() bool {
	return slices.Contains(t.Buttons, paramToken) || t.Parameters.has(paramLink)
}

// has reports whether any parameter has one of the values.
func (p whatsAppParameters) has(values ...string) bool {
	return slices.ContainsFunc(p, func(p struct{ name, value string }) bool { return slices.Contains(values, p.value) })
}

// parameterValue returns the value of a template parameter. Meta rejects values that are empty or contain a newline,
// a tab or more than four consecutive spaces.
func parameterValue(n *rendering.Message, name string, p payload.Object) (string, error) {
	switch name {
	case paramTitle:
		return n.Headline(), nil
	case paramLink:
		return cmp.Or(n.Link, n.PageLink, n.URL, noValue), nil
	case paramToken:
		return cmp.Or(n.Token, n.PageToken, noValue), nil
	case paramCouple:
		if slices.ContainsFunc(n.More, func(other *rendering.Message) bool { return other.Couple != n.Couple }) {
			return n.Words.Say("several weddings"), nil
		}
		if n.Couple == "" && (n.Alert || n.Custom) { // so that the default parameters also work without a wedding
			return n.Title, nil
		}
		if n.Couple == "" {
			return "", &contract.EncodeError{Field: payload.CoupleName, Reason: "is missing; the template parameter $couple needs coupleName or coupleId"}
		}
		return n.Couple, nil
	case paramSummary:
		return n.Summary(whatsAppMaxParameters, false), nil
	}
	s, err := p.Need(name)
	if err != nil {
		return "", err
	}
	if s = n.Words.Value(s); s == "" {
		return "", &contract.EncodeError{Field: name, Reason: "is empty, which is not allowed for a template parameter"}
	}
	return s, nil
}

// EncodeDigest implements Digester. It uses the template for the type "digest". A message about several
// weddings uses the template for updates instead, if that is suitable.
func (c *whatsAppConn) EncodeDigest(events []*event.Event) (json.RawMessage, error) {
	n, p, err := c.builder.BuildDigest(events)
	if err != nil {
		return nil, err
	}
	return c.content(rendering.TypeDigest, n, p)
}

// UseEventTypes makes the messages follow the product's declarations.
func (c *whatsAppConn) UseEventTypes(types custom.Types) { c.builder.UseEventTypes(types) }
