package slack

import (
	"cmp"
	"regexp"
	"strings"
	"unicode"
)

// slackMarkup matches a link, mention or date in angle brackets, with an optional label. Slack escapes angle
// brackets that users type (docs.slack.dev, "Formatting message text").
var slackMarkup = regexp.MustCompile(`<([^<>|]+)(?:\|([^<>]*))?>`)

// slackPlain converts a message to plain text. A link becomes its label and URL, and a mention becomes the name.
func slackPlain(s string) string {
	s = slackMarkup.ReplaceAllStringFunc(s, func(markup string) string {
		parts := slackMarkup.FindStringSubmatch(markup)
		target, label := parts[1], strings.TrimSpace(parts[2])
		switch target[0] {
		case '@', '#':
			return target[:1] + cmp.Or(strings.TrimLeft(label, target[:1]), target[1:])
		case '!': // such as !here, !subteam^S012AB3|@florists, !date^1392734382^{date}|18 February
			command, more, _ := strings.Cut(target[1:], "^")
			if command == "date" {
				return cmp.Or(label, more)
			}
			return "@" + cmp.Or(strings.TrimLeft(label, "@"), command)
		}
		address := strings.TrimPrefix(strings.TrimPrefix(target, "mailto:"), "tel:")
		switch {
		case label == "", strings.HasSuffix(strings.TrimSuffix(address, "/"), label):
			return address
		case letters(label) == letters(address): // the label is the same phone number, formatted
			return label
		}
		return label + " (" + address + ")"
	})
	return slackUnescaper.Replace(s)
}

// letters returns the letters and digits of s.
func letters(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return r
		}
		return -1
	}, s)
}
