// Package placeholder detects references to environment variables that no shell or template has expanded.
// wedsync does not expand them either, so a secret with a placeholder would be known to everyone who can read
// the file.
package placeholder

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// Reason explains the rejection. It does not quote the placeholder, which might be a real secret.
const Reason = "contains a placeholder such as ${NAME} or $NAME, but wedsync does not expand variables"

var (
	// braced matches ${NAME}, and forms with an operator such as ${NAME:-default}.
	braced = regexp.MustCompile(`\$\{[A-Za-z_][\w.]*(?:[-:?+=][^}]*)?\}`)
	// bare matches $NAME, $(NAME) and $snake_case. It does not match passwords such as $ecret or $Tr0ub4dor.
	bare = regexp.MustCompile(`^\$(?:[A-Z_][A-Z0-9_]*|\([A-Z_][A-Z0-9_]*\)|[a-z][a-z0-9]*(?:_[a-z0-9]+)+)$`)
)

// In reports whether a secret or a URL contains a placeholder. A placeholder without braces counts only if it
// is a whole word or a whole component of a URL, so that a secret may contain dollar signs.
func In(text string) bool {
	isURL := strings.Contains(text, "://")
	words := strings.FieldsFunc(text, func(r rune) bool {
		return unicode.IsSpace(r) || isURL && strings.ContainsRune(":/@?&=", r)
	})
	return braced.MatchString(text) || slices.ContainsFunc(words, bare.MatchString)
}
