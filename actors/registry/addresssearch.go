package registry

import (
	"bytes"
	"slices"
	"strings"
	"unicode"

	"github.com/wedsync/wedsync/actors/internal/collect"
)

// Mention is a word that one of an owner's addresses may contain.
type Mention struct {
	Owner string // as from [event.TenantOf]
	Word  string
}

// Mentioning returns which owners' addresses may contain which words, whatever their case and accents. An address that may be a
// spelling of to mentions all words, unless to is empty. It can return other mentions too. It decodes no integration.
func (o *Owners) Mentioning(words []string, to string) map[Mention]bool {
	wanted := collect.Map(words, func(word string) []byte { return appendAlphanumeric(nil, []byte(word)) })
	fragment := fragmentOf(to)
	var groups []string // of each record
	records := o.r.stored(func(s *slot) bool {
		if s.account != "" {
			groups = append(groups, s.group)
		}
		return s.account != ""
	})
	mentions := map[Mention]bool{}
	var text []byte
	for i, s := range records {
		_, settings, _ := bytes.Cut(s.data, []byte(`"settings"`))
		text = appendAlphanumeric(text[:0], settings)
		all := mayHaveAccents(settings) || to != "" && bytes.Contains(text, fragment)
		for w, word := range words {
			if all || bytes.Contains(text, wanted[w]) {
				_, owner, _ := strings.Cut(groups[i], ";")
				mentions[Mention{strings.ReplaceAll(owner, ";", ","), word}] = true
			}
		}
	}
	return mentions
}

// mayHaveAccents reports whether a JSON text may have characters beyond ASCII.
func mayHaveAccents(text []byte) bool {
	return slices.ContainsFunc(text, func(c byte) bool { return c > unicode.MaxASCII }) || bytes.Contains(text, []byte(`\u`))
}
