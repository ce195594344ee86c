// Package address parses and compares the addresses at which people are reached: email addresses, phone numbers and
// WhatsApp user IDs. Sending, unreachable marks, imports, exports and erasure all use it, so they agree on which
// spellings are the same address.
//
// A country is an ISO 3166-1 code such as "DE". It applies to phone numbers that have no country code. If it is empty,
// such numbers are rejected.
//
// The package starts no goroutines, and its functions may be called concurrently.
package address

import (
	"fmt"
	"net/mail"
	"regexp"
	"strings"
	"unicode"

	"golang.org/x/net/idna"
)

// Kind is the kind of an address.
type Kind string

// Kinds of addresses.
const (
	Email        Kind = "email"
	Phone        Kind = "phone"
	WhatsAppUser Kind = "whatsappUser" // stands for a WhatsApp user who does not share a phone number
)

// Address is a parsed address.
type Address struct {
	Kind Kind
	// Value is the form to store and to send to. A phone number is in E.164 format, such as +491713920042. An email
	// address has no display name, and its domain is in ASCII (RFC 5891), which every server accepts.
	Value string
	Name  string // an email address's display name, if it has one
}

// whatsAppUser matches a user ID scoped to one business or, with ENT, to several businesses of one owner
// (business-messaging/whatsapp/business-scoped-user-ids).
var whatsAppUser = regexp.MustCompile(`^[A-Z]{2}\.(ENT\.)?[0-9A-Za-z]{1,128}$`)

// slackChannel matches the name of a Slack channel, or the ID of a conversation or a member.
var slackChannel = regexp.MustCompile(`^(#[^\s#@.A-Z]{1,80}|[CDGUW][A-Z0-9]{2,30})$`)

// Parse parses an address of any kind.
func Parse(text, country string) (Address, error) {
	switch id := strings.TrimSpace(text); {
	case strings.Contains(text, "@"):
		return ParseEmail(text)
	case whatsAppUser.MatchString(id):
		return Address{Kind: WhatsAppUser, Value: id}, nil
	case !ResemblesPhone(text):
		return Address{}, fmt.Errorf("%.80q is not an email address such as amelie@example.com or a phone number such as +33612345678", text)
	}
	return ParsePhone(text, country)
}

// ParseEmail parses one email address (RFC 5322 and RFC 6532), with or without a display name.
func ParseEmail(text string) (Address, error) {
	a, err := mail.ParseAddress(strings.TrimSpace(text))
	if err == nil {
		var ascii string
		if ascii, err = withASCIIDomain(a.Address); err == nil {
			quoted := (&mail.Address{Address: ascii}).String() // in angle brackets
			return Address{Kind: Email, Value: quoted[1 : len(quoted)-1], Name: a.Name}, nil
		}
	}
	return Address{}, fmt.Errorf("%.80q is not an address such as amelie@example.com", text)
}

// withASCIIDomain converts an internationalized domain to Punycode. It returns the mailbox unchanged if it fails.
func withASCIIDomain(mailbox string) (string, error) {
	at := strings.LastIndexByte(mailbox, '@') + 1
	if !strings.ContainsFunc(mailbox[at:], func(r rune) bool { return r > unicode.MaxASCII }) {
		return mailbox, nil
	}
	domain, err := idna.Lookup.ToASCII(mailbox[at:])
	if err != nil {
		return mailbox, err
	}
	return mailbox[:at] + domain, nil
}

// String returns Value.
func (a Address) String() string { return a.Value }

// Key returns the same text for every spelling of an address, and "" if text is not an address. It is more lenient
// than Parse, because it also compares what vendors report: digits without a plus sign are their own key, so
// 491713920042 has the key of +49 171 3920042. Parse a national number before comparing it. A Slack channel is its
// own key.
//
// Hashes of keys are stored, so the key of an address must not change.
func Key(text string) string {
	text = strings.TrimSpace(text)
	switch {
	case strings.Contains(text, "@"):
		if a, err := mail.ParseAddress(text); err == nil {
			text = a.Address
		}
		text, _ = withASCIIDomain(text) // an invalid domain is compared as written
		return strings.ToLower(text)
	case whatsAppUser.MatchString(text), slackChannel.MatchString(text):
		return text
	}
	return phoneKey(text)
}

// Keys returns the key of an address, if it has one. For an international number, it adds the digits with a 0 after the
// country code, as in +44 07700 900123. Earlier releases stored that spelling under a key of its own.
func Keys(text string) []string {
	key := Key(text)
	if key == "" {
		return nil
	}
	if e164.MatchString("+" + key) {
		if code, rest := splitCode(key); code != "" {
			return []string{key, code + "0" + rest}
		}
	}
	return []string{key}
}

// Same reports whether a and b are spellings of the same address.
func Same(a, b string) bool {
	key := Key(a)
	return key != "" && key == Key(b)
}
