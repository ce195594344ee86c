package address

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode"

	"github.com/nyaruka/phonenumbers"
)

// e164 matches a number of 7 to 15 digits. The maximum is from ITU-T E.164, section 6.1.
var e164 = regexp.MustCompile(`^\+[1-9][0-9]{6,14}$`)

// callingCode returns a country's code, such as "49", and "0" if the country is unknown.
func callingCode(country string) string {
	return strconv.Itoa(phonenumbers.GetCountryCodeForRegion(strings.ToUpper(country)))
}

// ParsePhone parses a phone number in a common notation, such as "+1 (212) 555-0100", "+44 (0)20 7946 0958",
// "0033 6 12 34 56 78" or, with a country, "0171 3920042". It ignores what [Tidy] removes.
//
// A number need not be assigned: new ranges and the vendors' test numbers are accepted. A national number must have a
// length that is possible in the country.
func ParsePhone(text, country string) (Address, error) {
	written := compact(text)
	number := international(written)
	if country != "" && !strings.HasPrefix(written, "+") && ResemblesPhone(text) {
		// In some countries, 00 only begins the prefix for calls abroad, as in Australia's 0011.
		if dialed := international(national(written, country)); number == "" || isAssigned(dialed) && !isAssigned(number) {
			number = dialed
		}
	}
	switch {
	case number != "":
		return Address{Kind: Phone, Value: number}, nil
	case country != "":
		return Address{}, fmt.Errorf("%.80q is not a complete number in %s or a number with its country code, such as +33612345678", text, strings.ToUpper(country))
	}
	return Address{}, fmt.Errorf("%.80q is not a number with its country code, such as +33612345678", text)
}

// ResemblesPhone reports whether text has only digits and separators after an optional plus sign. That is enough for
// a number that is only shown to people, who know which country it is in.
func ResemblesPhone(text string) bool {
	digits := strings.TrimPrefix(compact(text), "+")
	return digits != "" && strings.Trim(digits, "0123456789") == ""
}

// Tidy removes what copying and exporting add to a phone number: invisible marks, typographic dashes and spaces,
// and the apostrophe that marks a spreadsheet's cell as text. It does not validate the number.
func Tidy(text string) string {
	text = strings.Map(func(r rune) rune {
		switch {
		case r <= unicode.MaxASCII:
			return r
		case unicode.Is(unicode.Cf, r):
			return -1
		case unicode.Is(unicode.Dash, r):
			return '-'
		case unicode.IsSpace(r):
			return ' '
		}
		return r
	}, text)
	return strings.TrimPrefix(text, "'")
}

// compact removes the separators from a number, and a trunk prefix in parentheses.
func compact(text string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune("./()-", r) || unicode.IsSpace(r) {
			return -1
		}
		return r
	}, Tidy(strings.Replace(text, "(0)", "", 1)))
}

// international returns a compact number that starts with + or 00 in E.164 format, and "" for anything else.
func international(number string) string {
	if rest, ok := strings.CutPrefix(number, "00"); ok {
		number = "+" + rest
	}
	if !e164.MatchString(number) {
		return ""
	}
	// People often keep the trunk prefix, as in +44 07700 900123. In Italy and elsewhere, that 0 is part of the number.
	if code, rest := splitCode(number[1:]); strings.HasPrefix(rest, "0") && !strings.HasPrefix(rest, "00") {
		if without := "+" + code + rest[1:]; national(number, "") == without {
			return without
		}
	}
	return number
}

// splitCode splits the country code from the digits of an international number. The code is empty if it is unknown.
func splitCode(digits string) (code, rest string) {
	for n := 1; n <= min(len(digits), phonenumbers.MAX_LENGTH_COUNTRY_CODE); n++ {
		if c, _ := strconv.Atoi(digits[:n]); phonenumbers.GetRegionCodeForCountryCode(c) != phonenumbers.UNKNOWN_REGION {
			return digits[:n], digits[n:]
		}
	}
	return "", digits
}

// national returns the number that is reached by dialing a compact number in a country, in E.164 format, or "".
func national(number, country string) string {
	if code := callingCode(country); strings.HasPrefix(number, code) && isAssigned("+"+number) {
		number = "+" + number // a spreadsheet has dropped the plus sign
	}
	n, err := phonenumbers.Parse(number, strings.ToUpper(country))
	if err != nil || phonenumbers.IsPossibleNumberWithReason(n) != phonenumbers.IS_POSSIBLE {
		return ""
	}
	if number = phonenumbers.Format(n, phonenumbers.E164); !e164.MatchString(number) {
		return ""
	}
	return number
}

// isAssigned reports whether a number in E.164 format is in a range that its country uses.
func isAssigned(number string) bool {
	n, err := phonenumbers.Parse(number, "")
	return err == nil && phonenumbers.IsValidNumber(n)
}

// phoneKey returns the digits of a number without the prefix for calls abroad, and "" if text is not a number.
func phoneKey(text string) string {
	digits := strings.ReplaceAll(compact(text), "+", "")
	if strings.Trim(digits, "0123456789") != "" {
		return ""
	}
	digits = strings.TrimPrefix(digits, "00")
	if number := international("+" + digits); number != "" {
		return number[1:]
	}
	return digits
}
