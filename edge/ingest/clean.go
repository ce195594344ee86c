package ingest

import (
	"html"
	"strings"
	"unicode/utf8"
)

// maxRounds limits how many layers of nested markup are removed, as in "&amp;lt;b&amp;gt;" or "<<i>b>".
// Deeper nesting is never accidental, so such text loses every '<', '>' and '&'.
const maxRounds = 4

// clean removes control characters other than line feed and tab, bidirectional controls and invisible format
// characters. If key is true, it removes line feeds, tabs and joiners too. Text without markup is otherwise kept as it
// was typed. The result is stable: cleaning it again changes nothing, and HTML-unescaping it reveals no markup.
func clean(s string, key bool) string {
	if s = dropUnseen(s, key); isText(s, key) {
		return s
	}
	return fromHTML(s, key)
}

// isText reports whether s has neither markup nor invisible runes, even if its character references are decoded.
func isText(s string, key bool) bool {
	for range maxRounds {
		if hasMarkup(s) || dropUnseen(s, key) != s {
			return false
		}
		decoded := html.UnescapeString(s)
		if decoded == s {
			return true
		}
		s = decoded
	}
	return false
}

// fromHTML converts HTML to text. It decodes character references and removes the markup.
func fromHTML(s string, key bool) string {
	for range maxRounds {
		was := s
		s = dropUnseen(decodeReferences(s), key)
		if markupAt(s, 0) >= 0 {
			s = dropUnseen(stripMarkup(s), key)
		}
		if s == was {
			return s
		}
	}
	return strings.NewReplacer("<", "", ">", "", "&", "").Replace(s)
}

// decodeReferences decodes numeric character references, and named ones that end with a semicolon ("&amp;",
// "&eacute;"). Browsers also accept some names without a semicolon. Those are decoded only if they could hide
// markup, so that a URL such as "?a=1&copy=2" keeps its parameter.
func decodeReferences(s string) string {
	var b strings.Builder
	for i := strings.IndexByte(s, '&'); i >= 0; i = strings.IndexByte(s, '&') {
		end := referenceEnd(s, i)
		ref := s[i:end]
		if plain := html.UnescapeString(ref); plain != ref && (closed(ref, plain) || hides(plain, s[end:])) {
			ref = plain
		}
		b.WriteString(s[:i])
		b.WriteString(ref)
		s = s[end:]
	}
	return b.String() + s
}

// referenceEnd returns the furthest position at which the reference that begins at s[i] can end.
func referenceEnd(s string, i int) int {
	end := i + 1
	if end < len(s) && s[end] == '#' {
		end++
	}
	for end < len(s) && asciiAlnum(s[end]) {
		end++
	}
	if end < len(s) && s[end] == ';' {
		end++
	}
	return end
}

func asciiAlnum(c byte) bool {
	lower := c >= 'a' && c <= 'z'
	upper := c >= 'A' && c <= 'Z'
	digit := c >= '0' && c <= '9'
	return lower || upper || digit
}

// closed reports whether ref is numeric or was decoded up to its semicolon. "&notit;" is not closed, because
// it decodes to "¬it;".
func closed(ref, plain string) bool {
	terminated := strings.HasSuffix(ref, ";") && (!strings.HasSuffix(plain, ";") || ref == "&semi;")
	return ref[1] == '#' || terminated
}

// hides reports whether the decoded text plain, followed by rest, contains something that clean must handle:
// a '<' that may begin markup, the '&' of another reference, or an invisible rune.
func hides(plain, rest string) bool {
	for i, r := range plain {
		after := plain[i+utf8.RuneLen(r):] + rest[:min(1, len(rest))]
		switch {
		case r == '<' && !strings.HasPrefix(after, "="),
			r == '&' && (strings.HasPrefix(after, "#") || html.UnescapeString(plain[i:]) != plain[i:]),
			unseen(r, false):
			return true
		}
	}
	return false
}

// dropUnseen removes the runes for which unseen is true, and converts all line endings to line feeds.
func dropUnseen(s string, key bool) string {
	if strings.IndexFunc(s, func(r rune) bool { return unseen(r, key) || lineBreak(r) }) < 0 {
		return s
	}
	s = strings.ReplaceAll(s, "\r\n", "\n")
	return strings.Map(func(r rune) rune {
		if !key && lineBreak(r) {
			return '\n'
		}
		if unseen(r, key) {
			return -1
		}
		return r
	}, s)
}

func lineBreak(r rune) bool { return r == '\r' || r == 0x2028 || r == 0x2029 }

// unseen reports whether r is a rune that plain text must not contain: C0 and C1 controls, Unicode's
// Bidi_Control, invisible operators and fillers, interlinear annotations and noncharacters. The joiners
// U+200C and U+200D are allowed in values, because emoji and several scripts need them.
func unseen(r rune, key bool) bool {
	switch {
	case r < 0x20:
		return key || r != '\n' && r != '\t'
	case r < 0x7f:
		return false
	case r <= 0x9f:
		return true
	case r < 0x61c:
		return key && r == 0xad
	case r < 0x200b:
		return r == 0x61c || r == 0x180e
	case r <= 0x206f:
		switch {
		case r == 0x200c || r == 0x200d:
			return key
		case r <= 0x200f, r >= 0x2028 && r <= 0x202e, r >= 0x2060:
			return true
		}
		return false
	case r < 0xfdd0:
		return false
	case r <= 0xfdef, r == 0xfeff, r >= 0xfff9 && r <= 0xfffb, r == 0xe0001:
		return true
	}
	return r&0xfffe == 0xfffe
}
