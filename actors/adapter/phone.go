package adapter

import (
	"fmt"
	"regexp"
	"strings"
	"unicode"
)

var e164 = regexp.MustCompile(`^\+[1-9][0-9]{6,14}$`)

// phoneNumber normalizes a number with a country code to E.164. It accepts common notations such as
// "+1 (212) 555-0100", "+44 (0)20 7946 0958" and "0033 6 12 34 56 78", also with the invisible marks and special spaces
// that a number gets when it is copied from an address book. It returns "" for anything else.
func phoneNumber(s string) string {
	s = strings.Map(func(r rune) rune {
		if strings.ContainsRune("./()", r) || unicode.In(r, unicode.White_Space, unicode.Dash, unicode.Cf) {
			return -1
		}
		return r
	}, strings.Replace(s, "(0)", "", 1))
	if rest, ok := strings.CutPrefix(s, "00"); ok {
		s = "+" + rest
	}
	if !e164.MatchString(s) {
		return ""
	}
	return s
}

// checkPhone returns an error unless phoneNumber can read the number.
func checkPhone(s string) error {
	if phoneNumber(s) == "" {
		return fmt.Errorf("%.80q is not a number with its country code, such as +33612345678", s)
	}
	return nil
}
