package email

import (
	"regexp"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
)

// Everything in a reply is the sender's own, unless it is known not to be: the passages of our mail, and the lines that
// mail programs write, if they have no other words.

var (
	// advertisement matches the signature that a mail program adds.
	advertisement = regexp.MustCompile(`(?i)^(?:(?:sent (?:from|with|via)|get|(?:diese nachricht wurde )?von|gesendet (?:von|mit)|envoyé (?:de|depuis|à partir de)|` +
		`(?:obtenir|télécharger|téléchargez)|enviado desde|obtener|inviato da(?:l)?|ottieni|scarica) (?:(?:my|meinem|der|mon|mi|(?:il )?mio) )?)?` +
		`(?:(?:iphone|ipad|android|samsung|galaxy|huawei|smartphone|outlook|gmail|yahoo|proton|mail|courrier|correo|posta|windows|ios|mobile|app|for|für|pour|para|per|\d+)[ -]?)+` +
		`(?:gesendet|herunterladen|beziehen)?\.?(?: ?<https?://[^\s<>]*>)?$`)
	// product matches the names of which an advertisement has at least one.
	product = regexp.MustCompile(`(?i) (?:iphone|ipad|android|samsung|galaxy|huawei|smartphone|outlook|gmail|yahoo|proton|windows|ios)`)
)

// comparison is what a reply is compared with. With the zero value, all of the text is the sender's own.
type comparison struct {
	seal
	direct bool     // the reply answers the sealed mail itself
	names  []string // of the reply's sender and recipients
}

// wordOrSign matches a word, or any other visible character except the mark of a quotation.
var wordOrSign = regexp.MustCompile(`[\pL\pN]+|[^\s\p{Cf}>]`)

// ownText returns the sender's own lines in a mail's plain text, followed by those in its HTML that say anything more.
func (c *comparison) ownText(m *inboundMail) string {
	text, formatted := c.ownWords(m.body("text/plain")), c.ownWords(m.body("text/html"))
	if text == "" {
		return formatted
	}
	words := func(text string) []string { return wordOrSign.FindAllString(strings.ToLower(text), -1) }
	known := map[string]bool{}
	for _, word := range words(text) {
		known[word] = true
	}
	lines := []string{text}
	for line := range strings.SplitSeq(formatted, "\n") {
		if slices.ContainsFunc(words(line), func(word string) bool { return !known[word] }) {
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "\n")
}

// ownWords returns the lines of a reply that are not from our mail or a mail program, without their links. A quoted line in
// which the sender has changed anything is returned whole, with the rest of its passage.
func (c *comparison) ownWords(text string) string {
	var lines, unmarked []string
	for line := range strings.Lines(strings.ReplaceAll(text, "\ufeff", "")) {
		line = plain.OneLine(line)
		lines = append(lines, line)
		unmarked = append(unmarked, strings.TrimLeft(line, "> "))
	}
	quotationAt := len(lines)
	if c.direct { // otherwise the introductions tell the planner who has written what
		quotationAt = c.removeIntroductions(unmarked)
	}
	rest := c.compare(unmarked)
	var kept []string
	for i, line := range lines {
		if strings.HasPrefix(line, ">") {
			quotationAt = min(quotationAt, i)
		}
		opensReply := len(kept) == 0 && i < quotationAt // she may repeat a line of ours as her answer
		switch {
		case line == "":
			if len(kept) > 0 && kept[len(kept)-1] != "" {
				kept = append(kept, "")
			}
		case strings.Trim(unmarked[i], "-_= ") == "": // a rule, or the start of a signature
		case product.MatchString(line) && advertisement.MatchString(line):
		case opensReply, rest[i] == lineOwn, rest[i] == lineEmpty && i < quotationAt:
			kept = append(kept, line)
		case rest[i] == lineOurs:
			quotationAt = min(quotationAt, i)
		}
	}
	return protocol.WithoutLinks(strings.Join(kept, "\n"))
}

// lineOrigin says who has written a line of a reply.
type lineOrigin uint8

const (
	lineEmpty lineOrigin = iota // it has no essence
	lineOurs
	lineOwn
)

// compare returns the origin of each line.
func (c *comparison) compare(lines []string) []lineOrigin {
	var text []rune
	starts := make([]int, len(lines)+1)
	for i, line := range lines {
		text = append(text, essence(line)...)
		starts[i+1] = len(text)
	}
	found := findPassages(text, append([]fingerprint{c.subject}, c.passages...))
	origins := make([]lineOrigin, len(lines))
	for i := range lines {
		switch line := found[starts[i]:starts[i+1]]; {
		case slices.Contains(line, false):
			origins[i] = lineOwn
		case len(line) > 0:
			origins[i] = lineOurs
		}
	}
	return origins
}
