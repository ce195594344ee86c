package ingest

import (
	"strings"

	"golang.org/x/net/html"
)

// The HTML elements, including obsolete ones (html.spec.whatwg.org, "Index of elements" and "Obsolete
// features"). Any other name in angle brackets is ordinary text, such as "<vegan>" or
// "<https://example.com>".
var (
	// scriptElements contain code or other content that is not shown as text.
	scriptElements = nameSet(`iframe noembed noframes noscript script style`)
	// hidingElements hide their content or change how it is parsed.
	hidingElements = nameSet(`embed frameset math plaintext select svg template textarea title xmp`)
	// unclosedElements are commonly written without an end tag.
	unclosedElements = nameSet(`br dd dt hr html img li p rb rp rt rtc tbody td tfoot th thead tr wbr`)
	// ambiguousElements are element names that also occur in ordinary text, as in "seat <B>, <Ruby> gets the <menu>".
	ambiguousElements = nameSet(`a abbr acronym address applet area article aside audio b base basefont bdi bdo bgsound big blink blockquote
		body button canvas caption center cite code col colgroup data datalist del details dfn dialog dir div dl em fieldset
		figcaption figure font footer form frame h1 h2 h3 h4 h5 h6 head header hgroup i image input ins isindex kbd keygen label
		legend link listing main map mark marquee menu meta meter nav nobr object ol optgroup option output param picture pre
		progress q ruby s samp search section slot small source span strike strong sub summary sup table time track tt u ul var video`)
	// blockElements are the elements whose end tag starts a new line.
	blockElements = nameSet(`p div li tr h1 h2 h3 h4 h5 h6`)
)

func nameSet(names string) map[string]bool {
	set := map[string]bool{}
	for name := range strings.FieldsSeq(names) {
		set[name] = true
	}
	return set
}

// treatment is how a token in angle brackets is treated.
type treatment uint8

const (
	asMarkup treatment = iota // removed
	asText                    // kept, because it is harmless even in a page that does not escape it
	asOpened                  // kept with a space after its '<', so that no browser parses it as a tag
)

// hasMarkup reports whether s contains anything in angle brackets that cannot be kept as it is.
func hasMarkup(s string) bool {
	if markupAt(s, 0) < 0 {
		return false
	}
	for m := newMarkup(s); ; m.NextIsNotRawText() {
		kind, token := m.next()
		if kind == html.ErrorToken {
			tail := s[m.at-len(token):]
			return tail != "" && !harmlessTail(tail)
		}
		if kind != html.TextToken {
			if _, how := m.read(kind, token); how != asText {
				return true
			}
		}
	}
}

// stripMarkup removes HTML from s, and keeps other text in angle brackets. It parses s as a browser would if
// a page included it unescaped.
func stripMarkup(s string) string {
	var out strings.Builder
	m := newMarkup(s)
	for dropped, runs := false, false; ; {
		kind, token := m.next()
		if kind == html.TextToken {
			if !runs {
				out.WriteString(token)
			}
			runs = false
			continue
		}
		if kind == html.ErrorToken {
			out.WriteString(openTags(s[m.at-len(token):])) // an unterminated tag, if any
			if dropped {
				return strings.TrimSpace(out.String())
			}
			return out.String()
		}
		name, how := m.read(kind, token)
		runs = how == asMarkup && kind != html.EndTagToken && scriptElements[name]
		switch how {
		case asMarkup:
			dropped = true
			if name == "br" || kind == html.EndTagToken && blockElements[name] {
				out.WriteByte('\n')
			}
			continue
		case asText:
			out.WriteString(token)
		case asOpened:
			out.WriteString("< " + token[1:])
		}
		m.NextIsNotRawText()
	}
}

// markup tokenizes text to find tags.
type markup struct {
	*html.Tokenizer
	text  string
	lower string         // the text in lowercase, with the same byte offsets
	at    int            // the end of the current token
	ends  map[string]int // the position of each element's last end tag
	more  bool           // an opened token hid some tags, so the next round needs their end tags
}

func newMarkup(s string) *markup {
	return &markup{Tokenizer: html.NewTokenizer(strings.NewReader(s)), text: s, lower: lowerASCII(s), ends: map[string]int{}}
}

// next returns the next token as it is written.
func (m *markup) next() (html.TokenType, string) {
	kind := m.Next()
	from := m.at
	m.at += len(m.Raw())
	return kind, m.text[from:m.at]
}

// read returns a tag's name, and how to treat the tag or comment. An element counts as markup if it has an
// attribute or an end tag, or if it is commonly written without either. Any other tag is kept, and is opened if it
// could have an effect in a page.
func (m *markup) read(kind html.TokenType, token string) (string, treatment) {
	if kind == html.CommentToken || kind == html.DoctypeToken {
		how := readComment(token)
		m.more = m.more || how == asOpened
		return "", how
	}
	text, _ := m.TagName()
	name, attrs := string(text), readAttributes(m.Tokenizer)
	written := strings.Trim(token[1+len(name):], "/> \t\n") != "" // such as "<b and c>"
	if isElement(name) {
		switch {
		case kind == html.EndTagToken && m.more:
			return name, asText
		case kind == html.EndTagToken, strings.Contains(token, "=") && !attrs.sentence(), m.closed(name), unclosedElements[name] && !written:
			return name, asMarkup
		}
	}
	switch {
	case namesElement(token, 1, func(inner string) bool { return swallows(inner) || isElement(inner) && m.closed(inner) }):
		m.more = true // as in "x<y <b>bold</b>"
		return name, asOpened
	case swallows(name), !attrs.harmless(), endsEarly(name, token):
		return name, asOpened
	}
	return name, asText
}

func isElement(name string) bool {
	return swallows(name) || unclosedElements[name] || ambiguousElements[name]
}

// closed reports whether an end tag of the element follows.
func (m *markup) closed(name string) bool {
	end, known := m.ends[name]
	if !known {
		end = strings.LastIndex(m.lower, "</"+name+">")
		m.ends[name] = end
	}
	return end >= m.at
}

func lowerASCII(s string) string {
	b := []byte(s)
	for i, c := range b {
		if c >= 'A' && c <= 'Z' {
			b[i] = c + 'a' - 'A'
		}
	}
	return string(b)
}

// readComment distinguishes real comments, declarations and processing instructions from text such as "we </3
// you" and "<!here>", which a browser also parses as comments.
func readComment(token string) treatment {
	lower := strings.ToLower(token)
	declaration := strings.HasPrefix(lower, "<!--") || strings.HasPrefix(lower, "<!doctype") || strings.HasPrefix(lower, "<![")
	named := len(lower) > 3 && lower[2] >= 'a' && lower[2] <= 'z'
	meant := declaration || strings.HasPrefix(lower, "<?") && named
	switch {
	case meant && strings.HasSuffix(token, ">"):
		return asMarkup
	case meant, markupAt(token, 1) >= 0: // it would hide other text or tags
		return asOpened
	}
	return asText
}

// openTags inserts a space after each '<' that begins a tag.
func openTags(s string) string {
	var b strings.Builder
	for i := markupAt(s, 0); i >= 0; i = markupAt(s, 0) {
		b.WriteString(s[:i+1] + " ")
		s = s[i+1:]
	}
	return b.String() + s
}

// markupAt returns the first index at or after from where markup may begin, or -1. Markup begins with a '<'
// followed by a letter, '/', '!' or '?' (WHATWG HTML 13.2.5.6, tag open state). Browsers treat any other '<'
// as text.
func markupAt(s string, from int) int {
	for {
		i := strings.IndexByte(s[from:], '<')
		if i < 0 || from+i+1 == len(s) {
			return -1
		}
		from += i + 1
		switch c := s[from]; {
		case c >= 'a' && c <= 'z', c >= 'A' && c <= 'Z', c == '/', c == '!', c == '?':
			return from - 1
		}
	}
}
