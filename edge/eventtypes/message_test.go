package eventtypes_test

import (
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/wording/custom"
	"github.com/wedsync/wedsync/edge/eventtypes"
)

func TestAMessageIsCheckedAgainstTheExample(t *testing.T) {
	t.Parallel()
	type message = custom.MessageTemplate
	in := func(language, text string) message {
		return message{Languages: map[string]custom.MessageTranslation{language: {Text: text}}}
	}
	for _, c := range []struct {
		message message
		says    []string // none if it is valid
	}{
		{message{Subject: `couple + payload.dish`, Text: `string(payload.guests)`, Link: `payload.guests > 5 ? "https://a.example" : ""`}, nil},
		{message{Subject: `Menu chosen`}, []string{"message.subject", "`Menu chosen`", "in quotes"}},
		{message{Subject: `"Menu " + payload.dihs`}, []string{"message.subject", "payload.dihs", "the example", "names of the fields"}},
		{message{Text: `payload.dihs`}, []string{"message.text", "is nil"}},
		{message{Text: `string(payload.dihs)`}, []string{"message.text", "<nil>"}},
		{message{Text: `payload.guests`}, []string{"message.text", "is 2", "string()"}},
		{message{Link: `"ftp://a.example/" + payload.dish`}, []string{"message.link", "ftp://a.example/fish", "https://"}},
		{message{Text: `"` + strings.Repeat("x", 5000) + `"`}, []string{"message.text", "5002 bytes"}},
		{in("de", `payload.gericht`), []string{"message.languages.de.text", "payload.gericht"}},
		{in("nl", `"Menu"`), []string{"message.languages.nl", "en, fr, de"}},
	} {
		err := (&eventtypes.Type{Name: "menu.chosen", Example: []byte(`{"dish":"fish","guests":2}`), Message: &c.message}).Validate()
		if (err == nil) != (c.says == nil) {
			t.Errorf("%+v: got %v, want %q", c.message, err, c.says)
			continue
		}
		for _, part := range c.says {
			if !strings.Contains(err.Error(), part) {
				t.Errorf("%v lacks %q", err, part)
			}
		}
	}
	if err := (&eventtypes.Type{Name: "menu.chosen", Message: &message{Text: `payload.dish`}}).Validate(); err != nil {
		t.Errorf("without an example: %v", err)
	}
}

func TestBuiltInTypesKeepTheirWording(t *testing.T) {
	t.Parallel()
	for _, builtIn := range eventtypes.BuiltIn().All() {
		builtIn.Message = &custom.MessageTemplate{Subject: `"Hello"`}
		if err := builtIn.Validate(); err == nil || !strings.Contains(err.Error(), "is built in") {
			t.Errorf("%s with a message: %v", builtIn.Name, err)
		}
	}
}
