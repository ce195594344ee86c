package event

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"
)

// DataSubject is whose personal data is looked for, to be exported or erased: a couple, or one person. It tells
// what names them. It is safe for concurrent use.
type DataSubject struct {
	Wedding string // the couple's id, as weddingId or coupleId of events; "" of a person
	Person  string // the e-mail address or phone number, as given; "" of a couple

	// How a text is searched, in RE2, as ClickHouse does it too: Pattern finds what may be a name, by its group if it
	// has one; what Ignored finds in that does not count; Fold has letters' case not count. Name is what is left.
	Pattern, Ignored, Name string
	Fold                   bool

	pattern, ignored *regexp.Regexp
	number           *regexp.Regexp // a phone number however it is spaced, also beside others
	labelled         bool           // only what is said to be a couple's is meant: others have such ids too
}

// The patterns, without a backslash, which ClickHouse reads twice. An id with letters and digits is the couple's wherever
// it stands. A number may be another's, and a word anything: of these, only those in channels of couples are meant, the
// first number or the last word.
const (
	distinctID = `[A-Za-z0-9_-]+(?:[.][A-Za-z0-9_-]+)*`
	numberID   = `(?:^|[^A-Za-z0-9_.-])(?:couple|wedding)s?(?::[A-Za-z_.-]+)*:([0-9]+)(?:[^A-Za-z0-9_.-]|$)`
	wordID     = `(?:^|[^A-Za-z0-9_.-])(?:couple|wedding)s?(?::[A-Za-z0-9_.-]+)*:([A-Za-z_.-]+)(?:[^:A-Za-z0-9_.-]|$)`
	mailSigns  = "[A-Za-z0-9.!#$%&*+/=?^_`{|}~\u0080-\U0010FFFF-]+" // RFC 5322, section 3.2.3, and RFC 6531
	mailBox    = mailSigns + `(?:'` + mailSigns + `)*@[A-Za-z0-9-]+(?:[.][A-Za-z0-9-]+)*`
	phone      = `[0-9](?:[().-]{0,2}[0-9])+`
	phoneSigns = `^00|[^0-9]`
	blank      = ` ` // which neither ids nor addresses have
)

// How many digits a phone number has with its country's code (ITU-T E.164, section 6.1, for the most).
const (
	leastDigits = 7
	mostDigits  = 15
)

// coupleField is the name of a field whose value is a couple.
var coupleField = regexp.MustCompile(`(?i)^(?:couple|wedding)s?[_-]?(?:ids?)?$`)

// CoupleOf returns the id in a channel of a couple, such as couple:updates:c9: the first that has a digit; "" for others.
func CoupleOf(channel string) string {
	kind, rest, _ := strings.Cut(channel, ":")
	if !coupleField.MatchString(kind) {
		return ""
	}
	for segment := range strings.SplitSeq(rest, ":") {
		if strings.ContainsAny(segment, "0123456789") {
			return segment
		}
	}
	return ""
}

// Couple returns the data subject that a wedding's id names.
func Couple(id string) (*DataSubject, error) {
	if id == "" || len(id) > MaxIDBytes {
		return nil, fmt.Errorf("wedding %.80q: the ID must be 1 to %d bytes long", id, MaxIDBytes)
	}
	s := &DataSubject{Wedding: id, Name: id, Ignored: blank, Pattern: distinctID}
	letters := strings.ContainsFunc(id, func(r rune) bool { return r < '0' || r > '9' })
	if digits := strings.ContainsAny(id, "0123456789"); !digits || !letters {
		s.labelled, s.Pattern = true, wordID
		if digits {
			s.Pattern = numberID
		}
	}
	return s.compiled(), nil
}

// Person returns the data subject that an e-mail address or a phone number names, the number with its country's code.
func Person(address string) (*DataSubject, error) {
	s := &DataSubject{Person: address, Fold: true, Pattern: mailBox, Ignored: blank}
	address = strings.TrimSpace(address)
	if strings.Contains(address, "@") {
		if s.compiled().pattern.FindString(address) != address {
			return nil, fmt.Errorf("%.80q is not a valid email address; use a form such as amelie@example.com", s.Person)
		}
		s.Name = strings.ToLower(address)
		return s, nil
	}
	s.Pattern, s.Ignored = phone, phoneSigns
	s.Name = s.compiled().ignored.ReplaceAllString(address, "")
	if !phoneNumber(address) || len(s.Name) < leastDigits || len(s.Name) > mostDigits {
		return nil, errors.New("identify a person by an email address or by a phone number with a country code, such as +33 6 12 34 56 78; got " + fmt.Sprintf("%.80q", s.Person))
	}
	s.number = regexp.MustCompile(`(?:^|[^0-9])(?:00)?` + strings.Join(strings.Split(s.Name, ""), `[ ().\x{A0}/-]{0,3}`) + `(?:[^0-9]|$)`)
	return s, nil
}

func (s *DataSubject) compiled() *DataSubject {
	s.pattern, s.ignored = regexp.MustCompile(s.Pattern), regexp.MustCompile(s.Ignored)
	return s
}

// In reports whether a text, such as a channel, names them.
func (s *DataSubject) In(text string) bool {
	if s.Wedding != "" && !strings.Contains(text, s.Name) {
		return false // which is most of them
	}
	if s.number != nil {
		return s.number.MatchString(text)
	}
	if s.Fold {
		text = strings.ToLower(text)
	}
	for _, found := range s.pattern.FindAllStringSubmatch(text, -1) {
		if s.ignored.ReplaceAllString(found[len(found)-1], "") == s.Name {
			return true
		}
	}
	return false
}

// InJSON reports whether a value names them: in any text, or in a field that is said to be a couple.
func (s *DataSubject) InJSON(data []byte) bool {
	if s.Wedding != "" && !bytes.Contains(data, []byte(s.Name)) && !bytes.ContainsRune(data, '\\') {
		return false
	}
	d := json.NewDecoder(bytes.NewReader(data))
	d.UseNumber()
	var value any
	return d.Decode(&value) == nil && s.inValue("", value)
}

// inValue looks through what a field has. The id of {"couple": {"id": 42}} is the couple's.
func (s *DataSubject) inValue(field string, value any) bool {
	switch v := value.(type) {
	case string:
		return s.In(v) || s.isCouple(field, v)
	case json.Number:
		return s.Person != "" && s.In(v.String()) || s.isCouple(field, v.String())
	case []any:
		for _, item := range v {
			if s.inValue(field, item) {
				return true
			}
		}
	case map[string]any:
		for name, item := range v {
			within := name
			if strings.EqualFold(name, "id") {
				within = field
			}
			if !s.labelled && s.In(name) || s.inValue(within, item) {
				return true
			}
		}
	}
	return false
}

// InAudit reports whether an audit record names them.
func (s *DataSubject) InAudit(a *Audit) bool {
	for name, value := range a.Owner {
		if s.isCouple(name, value) || s.In(value) {
			return true
		}
	}
	return s.In(a.Actor) || s.In(a.Target) || s.In(a.Detail) || a.Target == s.Wedding && s.Wedding != ""
}

func (s *DataSubject) isCouple(field, value string) bool {
	return s.Wedding != "" && value == s.Wedding && coupleField.MatchString(field)
}
