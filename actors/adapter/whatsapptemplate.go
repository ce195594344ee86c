package adapter

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

// Template parameters that are available in addition to payload fields.
const (
	paramTitle   = "$title"   // the notice's title
	paramCouple  = "$couple"  // the couple's name
	paramSummary = "$summary" // the facts, on one line
)

// anyTemplate is the key of the template for event types that have none of their own.
const anyTemplate = "*"

// whatsAppTemplate is one entry of the templates setting.
type whatsAppTemplate struct {
	Name       string             `json:"name"`
	Language   string             `json:"language"`   // if empty, the language setting is used
	Parameters whatsAppParameters `json:"parameters"` // the body's parameters
	Header     whatsAppParameters `json:"header"`     // at most one parameter, for a text header
	Buttons    []string           `json:"buttons"`    // the URL suffix of each button; empty if a button has none
}

// whatsAppParameters lists the values of a template's parameters. In JSON it is an array, or an object keyed by
// parameter name.
type whatsAppParameters []struct{ name, value string }

// UnmarshalJSON reads either form.
func (p *whatsAppParameters) UnmarshalJSON(raw []byte) error {
	*p = nil
	var named map[string]string
	if json.Unmarshal(raw, &named) == nil {
		for _, name := range sortedKeys(named) {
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
		if b != "" && checkParameter(b) != "" {
			return checkParameter(b)
		}
	}
	return ""
}

// whatsAppMaxButtons is how many buttons a template can have.
const whatsAppMaxButtons = 10

func checkParameter(p string) string {
	if p == "" || p[0] == '$' && !slices.Contains([]string{paramTitle, paramCouple, paramSummary}, p) {
		return fmt.Sprintf("parameter %.80q is neither a payload field nor one of $title, $couple, $summary", p)
	}
	return ""
}

func (c *whatsAppConn) template(eventType string, n *notice, p payload) (*whatsAppTemplateBody, error) {
	t, ok := c.templates[eventType]
	if !ok {
		t, ok = c.templates[anyTemplate]
	}
	if !ok {
		t = whatsAppTemplate{
			Name:       strings.NewReplacer(".", "_", "-", "_").Replace(eventType),
			Parameters: whatsAppParameters{{value: paramCouple}, {value: paramSummary}},
		}
	}
	body := &whatsAppTemplateBody{Name: t.Name, Language: whatsAppCode{c.language}}
	if t.Language != "" {
		body.Language.Code = t.Language
	}
	for _, part := range []struct {
		kind       string
		parameters whatsAppParameters
		most       int // characters
	}{{"header", t.Header, whatsAppMaxHeader}, {"body", t.Parameters, whatsAppMaxParameters}} {
		if len(part.parameters) == 0 {
			continue
		}
		component := whatsAppComponent{Type: part.kind}
		for _, given := range part.parameters {
			text, err := n.parameter(given.value, p)
			if err != nil {
				return nil, err
			}
			component.Parameters = append(component.Parameters, whatsAppParameter{
				Type: "text", Name: given.name, Text: shorten(text, part.most/len(part.parameters)),
			})
		}
		body.Components = append(body.Components, component)
	}
	for i, name := range t.Buttons {
		if name == "" {
			continue
		}
		text, err := p.need(name)
		if name[0] == '$' {
			text, err = n.parameter(name, p)
		}
		if err != nil {
			return nil, err
		}
		body.Components = append(body.Components, whatsAppComponent{
			Type: "button", SubType: "url", Index: strconv.Itoa(i), Parameters: []whatsAppParameter{{Type: "text", Text: text}},
		})
	}
	return body, nil
}

// parameter returns the value of a template parameter. Meta rejects values that are empty or contain a newline,
// a tab or more than four consecutive spaces.
func (n *notice) parameter(name string, p payload) (string, error) {
	switch name {
	case paramTitle:
		return n.title, nil
	case paramCouple:
		if n.couple == "" && n.alert { // so that the default parameters also work for alerts
			return n.title, nil
		}
		if n.couple == "" {
			return "", &EncodeError{Field: fieldCoupleName, Reason: "is missing; the template parameter $couple needs coupleName or coupleId"}
		}
		return n.couple, nil
	case paramSummary:
		return n.summary(), nil
	}
	s, err := p.need(name)
	if err != nil {
		return "", err
	}
	if s = n.words.value(s); s == "" {
		return "", &EncodeError{Field: name, Reason: "is empty, which is not allowed for a template parameter"}
	}
	return s, nil
}
