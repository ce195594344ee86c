package portal

import (
	"net/http"

	"golang.org/x/text/language"

	"github.com/wedsync/wedsync/actors/wording"
)

// lang is the code of one of the languages of the messages. The confirmation page has all five, and the portal shows
// weddings with the same phrases.
type lang string

// langOf returns the language of a tag such as de-AT or fr_CA, or "" if it has no catalog.
func langOf(tag string) lang { return lang(wording.Code(tag)) }

// langFor returns the language that a browser prefers.
func langFor(r *http.Request) lang {
	tags, _, _ := language.ParseAcceptLanguage(r.Header.Get("Accept-Language")) // a malformed header gets English
	for _, tag := range tags {
		if l := langOf(tag.String()); l != "" {
			return l
		}
	}
	return "en"
}

func (l lang) catalog() *wording.Catalog { return wording.In(string(l)) }

// say translates an English phrase and formats it.
func (l lang) say(phrase string, args ...any) string { return l.catalog().Say(phrase, args...) }

// label returns the label of the fact with a name, such as facts.Place.
func (l lang) label(fact string) string {
	for _, f := range wording.Facts() {
		if f.Name == fact {
			return l.catalog().Label(f.Field)
		}
	}
	return ""
}
