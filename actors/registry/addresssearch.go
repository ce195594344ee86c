package registry

import (
	"bytes"
	"slices"
	"strings"
	"unicode"
)

// Mentioning returns the owners, as from [event.TenantOf], of the addresses that may contain a word, whatever
// its case and accents, or that may be a spelling of to, unless that is empty. It can return others too. It decodes no integration.
func (o *Owners) Mentioning(word, to string) map[string]bool {
	wanted := [][]byte{appendAlphanumeric(nil, []byte(word))}
	if to != "" {
		wanted = append(wanted, fragmentOf(to))
	}
	var groups []string // of each record
	records := o.r.stored(func(s *slot) bool {
		if s.account != "" {
			groups = append(groups, s.group)
		}
		return s.account != ""
	})
	owners := map[string]bool{}
	var text []byte
	for i, s := range records {
		_, settings, _ := bytes.Cut(s.data, []byte(`"settings"`))
		text = appendAlphanumeric(text[:0], settings)
		if mayHaveAccents(settings) || slices.ContainsFunc(wanted, func(w []byte) bool { return bytes.Contains(text, w) }) {
			owners[strings.Join(strings.Split(groups[i], ";")[1:], ",")] = true
		}
	}
	return owners
}

// mayHaveAccents reports whether a JSON text may have characters beyond ASCII.
func mayHaveAccents(text []byte) bool {
	return slices.ContainsFunc(text, func(c byte) bool { return c > unicode.MaxASCII }) || bytes.Contains(text, []byte(`\u`))
}
