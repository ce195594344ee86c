package ingest

import (
	"regexp"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"
)

// A browser reads everything from the '<' in "kids <br 2 seats, wine = 30 EUR, beer > 5" as a tag with attributes. This
// file distinguishes such a sentence from a tag that was meant as one.

// plainValue matches a word, an amount, a time or a date, with the punctuation after it. Such a value cannot call a
// function, set a style or name a host.
var plainValue = regexp.MustCompile(`^([\pL\pM\pN\p{Sc}.,%+'’-]*|\pN[\pN:/.-]*\pL*)[.,;:!?)]*$`)

// attributes describes what follows the name in a tag.
type attributes struct {
	words   bool // one has no value and is not a name in HTML, like most words of a sentence
	active  bool // one is an event handler or loads a URL
	complex bool // one has a value that is not plain
}

// readAttributes reads the attributes of the current tag. The query string of a URL does not count as one.
func readAttributes(z *html.Tokenizer) (a attributes) {
	for more := true; more; {
		var key, value []byte
		key, value, more = z.TagAttr()
		switch name := string(key); {
		case name == "", strings.Contains(name, "?"):
		case len(value) == 0:
			a.words = a.words || atom.Lookup(key) == 0
		case name == "src", name == "href", strings.HasPrefix(name, "on") && len(name) >= len("oncut"):
			a.active = true
		case !plainValue.Match(value):
			a.complex = true
		}
	}
	return a
}

// harmless reports whether the attributes have no effect in a page.
func (a attributes) harmless() bool { return !a.active && !a.complex }

// sentence reports whether the attributes are more likely words than HTML.
func (a attributes) sentence() bool { return a.words && !a.active }

// harmlessTail reports whether an unterminated tag, such as the end of "x<y", has no effect once a page terminates it.
func harmlessTail(tail string) bool {
	z := html.NewTokenizer(strings.NewReader(tail + ">"))
	if z.Next() == html.ErrorToken { // inside a quoted value, which would extend into the page
		return false
	}
	z.TagName()
	return readAttributes(z).harmless() && !namesElement(tail, 0, swallows)
}

// swallows reports whether an element changes the meaning of the text that follows it.
func swallows(name string) bool { return scriptElements[name] || hidingElements[name] }

// namesElement reports whether a tag whose lowercase name satisfies match begins in s, at or after from.
func namesElement(s string, from int, match func(name string) bool) bool {
	for i := markupAt(s, from); i >= 0; i = markupAt(s, i+1) {
		rest, end := strings.TrimPrefix(s[i+1:], "/"), 0
		for end < len(rest) && asciiAlnum(rest[end]) {
			end++
		}
		if match(lowerASCII(rest[:end])) {
			return true
		}
	}
	return false
}

// endsEarly reports whether unescaping would end a tag at a "&gt", and so change its name or reveal another tag.
func endsEarly(name, token string) bool {
	at := strings.Index(lowerASCII(token), "&gt")
	return at >= 0 && (at <= len(name)+1 || markupAt(token, at) >= 0)
}
