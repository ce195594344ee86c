package address

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/nyaruka/phonenumbers"
	"golang.org/x/net/idna"
)

// Search finds the spellings of one address in text.
type Search struct {
	// These fields describe a simpler search that ClickHouse can run without knowing the address. Pattern (RE2) finds
	// candidates, which are its capture group. Matches of Ignored are removed from each candidate, and the
	// rest must be one of Names. If Fold is set, the text is in lower case.
	Pattern, Ignored string
	Names            []string // the first is the address's key
	Fold             bool

	// start matches the address or, for an email address, everything up to its domain.
	start  *regexp.Regexp
	domain string
}

// The patterns for ClickHouse contain no backslashes, because it unescapes patterns twice.
const (
	localPart     = "[A-Za-z0-9.!#$%&*+/=?^_`{|}~\u0080-\U0010FFFF-]+" // RFC 5322, section 3.2.3, and RFC 6531
	asciiLabel    = `[A-Za-z0-9-]+`
	unicodeLabel  = "[A-Za-z0-9\u00c0-\u1fff\u3040-\ud7ff-]+" // without the blocks of punctuation
	compactNumber = `[0-9](?:[().-]{0,2}[0-9])+`
	blank         = ` ` // matches nothing, because candidates contain no spaces

	// beforeMailbox matches what may precede an email address: no letter or symbol that would be part of it.
	beforeMailbox = `(?:^|[^\pL\pN\pM.!#$%&+/?^_~'-])['.]*`
	separators    = `[\t\pZ\p{Pd}\x{2212}\p{Cf}()./]{0,4}`

	maxDomainBytes       = 4 * 255 // in Unicode
	minDigits, maxDigits = 7, 15   // as in e164
)

// slackID matches the IDs that Slack issues. Shorter ones could be ordinary words.
var slackID = regexp.MustCompile(`^[A-Z][0-9][A-Z0-9]{7,}$`)

// NewSearch returns a search for anything that has a [Key]. A phone number needs 7 to 15 digits.
func NewSearch(text string) (*Search, error) {
	s := &Search{Names: Keys(text), Ignored: blank}
	switch key := Key(text); {
	case strings.Contains(text, "@"):
		a, err := ParseEmail(text)
		if err != nil {
			return nil, fmt.Errorf("%.80q is not a valid email address; use a form such as amelie@example.com", text)
		}
		s.forMailbox(key, a.Value)
	case whatsAppUser.MatchString(key), slackID.MatchString(key):
		s.Pattern, s.start = `([A-Z]{2}[.][A-Za-z0-9.]*[A-Za-z0-9]|[A-Za-z0-9]+)`, regexp.MustCompile(`\b`+regexp.QuoteMeta(key)+`\b`)
	case strings.HasPrefix(key, "#") && utf8.ValidString(key): // within a text, it could be a hashtag or a number
		s.Pattern, s.start = `^(#.*)`, regexp.MustCompile(`^`+regexp.QuoteMeta(key)+`$`)
	case ResemblesPhone(text) && len(key) >= minDigits && len(key) <= maxDigits:
		s.forNumber(key)
	default:
		return nil, fmt.Errorf("identify a person by an email address or by a phone number with a country code, such as +33 6 12 34 56 78; got %.80q", text)
	}
	return s, nil
}

func (s *Search) forMailbox(key, value string) {
	at := strings.LastIndexByte(key, '@')
	local, label := key[:at], asciiLabel
	s.domain, s.Fold = key[at+1:], true
	if domain, err := idna.Lookup.ToUnicode(s.domain); err == nil && domain != s.domain {
		s.Names, label = append(s.Names, local+"@"+domain), unicodeLabel
	}
	s.Pattern = `(` + localPart + `(?:'` + localPart + `)*@` + label + `(?:[.]` + label + `)*)`
	quoted := strings.ToLower(value[:strings.LastIndexByte(value, '@')])
	s.start = regexp.MustCompile(beforeMailbox + `(?:` + regexp.QuoteMeta(local) + `"?|` + regexp.QuoteMeta(quoted) + `)@`)
}

func (s *Search) forNumber(key string) {
	spaced := make([]string, len(s.Names))
	for i, digits := range s.Names {
		spaced[i] = strings.Join(strings.Split(digits, ""), separators)
	}
	s.start = regexp.MustCompile(`(?:^|[^0-9])(?:00)?(?:` + strings.Join(spaced, "|") + `)(?:[^0-9]|$)`)
	// Only its length shows where a number with spaces ends. It has one more digit if it has a trunk prefix.
	s.Pattern = fmt.Sprintf("([+][0-9](?:[ \u00a0()./-]{0,3}[0-9]){%d,%d}?|%s)(?:[^0-9]|$)", len(key)-1, len(key), compactNumber)
	s.Ignored = `^00|[^0-9]`
}

// In reports whether text mentions the address.
func (s *Search) In(text string) bool {
	if s.domain == "" {
		return s.start.MatchString(text) || len(text) < maxDomainBytes && Key(text) == s.Names[0]
	}
	if !strings.Contains(text, "@") {
		return false
	}
	lower := strings.ToLower(text)
	for _, at := range s.start.FindAllStringIndex(lower, -1) {
		if s.startsWithDomain(lower[at[1]:]) {
			return true
		}
	}
	return Key(text) == s.Names[0]
}

// startsWithDomain tries every place where the domain can end, because some scripts have no spaces between words.
func (s *Search) startsWithDomain(text string) bool {
	for end, r := range text + " " {
		if !continuesDomain(text[end:]) {
			if domain, _ := withASCIIDomain(text[:end]); domain == s.domain {
				return true
			}
		}
		if unicode.IsSpace(r) || end > maxDomainBytes {
			break
		}
	}
	return false
}

func continuesDomain(rest string) bool {
	r, _ := utf8.DecodeRuneInString(strings.TrimLeft(strings.TrimPrefix(rest, "."), "-"))
	return unicode.In(r, unicode.Latin, unicode.Digit, unicode.Mark)
}

// Spellings returns the texts to pass to [NewSearch] in order to find an address. The first has no display name or
// separators. A number of the given country is also searched in its national form.
func Spellings(text, country string) ([]string, error) {
	a, err := Parse(text, country)
	if err != nil {
		_, err = NewSearch(text)
		return []string{strings.TrimSpace(text)}, err
	}
	all := []string{a.Value}
	add := func(number string) {
		if _, err := NewSearch(number); err == nil && !slices.ContainsFunc(all, func(old string) bool { return Same(old, number) }) {
			all = append(all, Key(number))
		}
	}
	if a.Kind == Phone {
		if n, err := phonenumbers.Parse(a.Value, ""); err == nil && strings.HasPrefix(a.Value, "+"+callingCode(country)) {
			add(phonenumbers.Format(n, phonenumbers.NATIONAL))
		}
		add(text) // it may be a foreign number without its plus sign
	}
	return all, nil
}
