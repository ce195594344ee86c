package input_test

import (
	"errors"
	"testing"
	"unicode/utf16"

	"github.com/wedsync/wedsync/edge/input"
)

// in16 encodes text as UTF-16.
func in16(text string, little bool) []byte {
	var out []byte
	for _, u := range utf16.Encode([]rune(text)) {
		if little {
			out = append(out, byte(u), byte(u>>8))
		} else {
			out = append(out, byte(u>>8), byte(u))
		}
	}
	return out
}

func TestTextEncodings(t *testing.T) {
	t.Parallel()
	const text = "name: Zoë 💍\n"
	for name, raw := range map[string][]byte{
		"UTF-8":                []byte(text),
		"UTF-8 with a mark":    []byte("\uFEFF" + text),
		"UTF-16LE with a mark": in16("\uFEFF"+text, true),
		"UTF-16BE with a mark": in16("\uFEFF"+text, false),
	} {
		if got, err := input.Text(raw); string(got) != text {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
	for _, raw := range []string{"a\x00b", "\xff\xfe\x3d\xd8", "\xff\xfe\x3d\xd8a\x00", "first\nZo\xeb\n", "\uFEFFZo\xeb", "\xff\xfea"} {
		_, err := input.Text([]byte(raw))
		var wrong *input.Error
		if !errors.As(err, &wrong) || wrong.Line == 0 {
			t.Errorf("%q: %v", raw, err)
		}
	}
	if got, err := input.Body([]byte("\uFEFF{}")); string(got) != "{}" || err != nil {
		t.Errorf("a body with a mark: %q, %v", got, err)
	}
	if _, err := input.Body([]byte("{\n\"a\":\"\xe9\"}")); err == nil || err.Error() != "line 2: this is not UTF-8, but probably a legacy encoding such as Windows-1252; send it again as UTF-8" {
		t.Errorf("a legacy body: %v", err)
	}
}
