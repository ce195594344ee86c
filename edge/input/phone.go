package input

import (
	"strings"
	"unicode"
)

// Phone removes what copying and exporting add to a phone number: invisible marks, typographic dashes and spaces,
// and the apostrophe that marks a spreadsheet's cell as text. It does not validate the number.
func Phone(text string) string {
	text = strings.Map(func(r rune) rune {
		switch {
		case unicode.Is(unicode.Cf, r):
			return -1
		case unicode.Is(unicode.Pd, r), r == '\u2212': // the minus sign
			return '-'
		case unicode.Is(unicode.Zs, r):
			return ' '
		}
		return r
	}, text)
	return strings.TrimPrefix(text, "'")
}
