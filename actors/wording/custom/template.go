package custom

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/expression"
	"github.com/wedsync/wedsync/actors/wording"
)

// MessageTemplate is the message of an event type, as the product declares it.
type MessageTemplate struct {
	Subject   string                        `json:"subject,omitempty" doc:"An expression for the subject or heading. Default: the type's title and the couple."`
	Text      string                        `json:"text,omitempty" doc:"An expression for the plain text. Default: every value of the payload."`
	Link      string                        `json:"link,omitempty" doc:"An expression for an http or https URL. An empty string means no link."`
	Languages map[string]MessageTranslation `json:"languages,omitempty" doc:"The expressions that differ in a language: en, fr, de, es or it."`
}

// MessageTranslation replaces some expressions of a [MessageTemplate] in one language.
type MessageTranslation struct {
	Subject string `json:"subject,omitempty"`
	Text    string `json:"text,omitempty"`
	Link    string `json:"link,omitempty"`
}

// Message is the result of a [Template] for one event. A part is empty if it is not declared, or if its expression has failed.
type Message struct{ Subject, Text, Link string }

// Template is a compiled [MessageTemplate]. It is immutable.
type Template struct {
	languages map[string]parts // the key of the default is empty
}

// parts has the expressions of one language. Each may be nil.
type parts struct{ subject, text, link *part }

type part struct {
	field      string // such as "message.languages.de.subject"
	source     string
	expression *expression.Expression
}

// coupleVariable has the couple's name, which a payload often lacks.
const coupleVariable = "couple"

// Compile returns the template, or an [*event.FieldError]. It returns nil if m is nil.
func (m *MessageTemplate) Compile() (*Template, error) {
	if m == nil {
		return nil, nil
	}
	base, err := MessageTranslation{m.Subject, m.Text, m.Link}.compile("message.", parts{})
	if err != nil {
		return nil, err
	}
	t := &Template{languages: map[string]parts{"": base}}
	for _, code := range slices.Sorted(maps.Keys(m.Languages)) {
		field := "message.languages." + code
		if !slices.Contains(wording.Languages(), code) {
			return nil, &event.FieldError{Field: field, Reason: "is not a language of messages; use one of " + strings.Join(wording.Languages(), ", ")}
		}
		if t.languages[code], err = m.Languages[code].compile(field+".", base); err != nil {
			return nil, err
		}
	}
	return t, nil
}

// compile returns the parts of a language. Those that it leaves out are taken from base.
func (m MessageTranslation) compile(prefix string, base parts) (parts, error) {
	subject, subjectErr := compilePart(prefix+"subject", m.Subject)
	text, textErr := compilePart(prefix+"text", m.Text)
	link, linkErr := compilePart(prefix+"link", m.Link)
	return parts{cmp.Or(subject, base.subject), cmp.Or(text, base.text), cmp.Or(link, base.link)}, cmp.Or(subjectErr, textErr, linkErr)
}

func compilePart(field, source string) (_ *part, err error) {
	if source == "" {
		return nil, nil
	}
	p := &part{field: field, source: source}
	if len(source) > event.MaxExpressionBytes {
		return nil, p.fail(fmt.Errorf("it has %d bytes; shorten it to %d", len(source), event.MaxExpressionBytes))
	}
	if p.expression, err = expression.Compile(source, expression.NamesOf(coupleVariable)); err != nil {
		return nil, p.fail(fmt.Errorf(`%w; write an expression with its fixed text in quotes, as in '"Menu of " + couple'`, err))
	}
	return p, nil
}

func (p *part) fail(err error) error {
	return &event.FieldError{Field: p.field, Reason: fmt.Sprintf("the expression `%.200s`: %v", strings.Join(strings.Fields(p.source), " "), err)}
}

// Render returns the message for an event in a language. t may be nil. If an expression fails, Render returns the other parts
// and an [*event.FieldError].
func (t *Template) Render(ev *event.Event, couple, language string) (Message, error) {
	if t == nil {
		return Message{}, nil
	}
	own, translated := t.languages[language]
	if !translated {
		own = t.languages[""]
	}
	facts := expression.FactsOf(ev)
	var failure error
	evaluate := func(p *part, finish func(string) (string, error)) (text string) {
		if p == nil {
			return ""
		}
		values, err := facts.Values(ev.Wedding(nil))
		if err == nil {
			values[coupleVariable] = couple
			text, err = p.evaluate(values, ev.Payload)
		}
		if err == nil {
			text, err = finish(strings.TrimSpace(text))
		}
		if err != nil {
			failure = cmp.Or(failure, p.fail(err))
			return ""
		}
		return text
	}
	asIs := func(text string) (string, error) { return text, nil }
	m := Message{Subject: evaluate(own.subject, asIs), Text: evaluate(own.text, asIs), Link: evaluate(own.link, normalizeLink)}
	return m, failure
}

// Check returns the first error that Render would return in any language. t may be nil.
func (t *Template) Check(ev *event.Event) error {
	for _, language := range slices.Concat([]string{""}, wording.Languages()) {
		if _, err := t.Render(ev, "Nora & Sam", language); err != nil {
			return err
		}
	}
	return nil
}

const missingRemedy = `check the names of the fields, or give a missing one a default, as in (payload.name ?? "")`

func (p *part) evaluate(values expression.Values, payload []byte) (text string, err error) {
	raw, err := p.expression.JSON(values)
	switch {
	case err != nil:
		return "", fmt.Errorf("%w; convert numbers with string(), and %s", err, missingRemedy)
	case string(raw) == "null":
		return "", errors.New("the result is nil; " + missingRemedy)
	case json.Unmarshal(raw, &text) != nil:
		return "", fmt.Errorf("the result is %.40s, which is not a string; convert it with string() or join()", raw)
	case strings.Contains(text, "<nil>") && !bytes.Contains(payload, []byte("nil>")): // string() has converted a missing field
		return "", errors.New("the result contains <nil>; " + missingRemedy)
	}
	return text, nil
}
