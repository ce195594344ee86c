package input

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

var (
	// grouped matches a whole number with thousands separators, such as 20.000, 20,000 or 20'000.
	grouped = regexp.MustCompile(`^[+-]?[1-9]\d{0,2}([.,' \x{a0}\x{202f}]\d{3})+$`)
	// decimal matches a number that may have a decimal comma or a percent sign. Its groups are the number and the sign.
	decimal = regexp.MustCompile(`^([+-]?\d{1,20}(?:[.,]\d{1,20})?)[ \x{a0}\x{202f}]?(%?)$`)
	// separator matches the characters that group the digits of a number.
	separator = regexp.MustCompile(`[^\d+-]`)
)

// Scalar parses one value from a file, a variable or a flag. The type t is a string, a bool, a number or a
// time.Duration, and the result has that type. An error completes a sentence that begins with the value, such as
// "must be true or false".
func Scalar(text string, t reflect.Type) (any, error) {
	v := reflect.New(t).Elem()
	switch {
	case t == reflect.TypeFor[time.Duration]():
		d, err := event.ParseSpan(text)
		if err != nil || d < 0 {
			return nil, errors.New("is not a valid duration; use a value such as 500ms, 30s, 24h or 3d")
		}
		v.SetInt(int64(d))
	case t.Kind() == reflect.String:
		v.SetString(text)
	case t.Kind() == reflect.Bool:
		if text = strings.ToLower(text); text != "true" && text != "false" {
			return nil, errors.New("must be true or false")
		}
		v.SetBool(text == "true")
	case v.CanFloat():
		if !setNumber(v, text) {
			return nil, notANumber(text)
		}
	case grouped.MatchString(text): // 20.000 would be read as 20
		return nil, fmt.Errorf("must be a whole number without separators; write %.40s", separator.ReplaceAllString(text, ""))
	case !setNumber(v, text):
		return nil, notWhole(text)
	}
	return v.Interface(), nil
}

// setNumber stores a number in v. It returns false if text is not a number that v can hold.
func setNumber(v reflect.Value, text string) bool {
	number, err := Number(text)
	return err == nil && json.Unmarshal([]byte(number), v.Addr().Interface()) == nil
}

// notANumber returns the error for an invalid number, with the right spelling if there is one.
func notANumber(text string) error {
	m := decimal.FindStringSubmatch(text)
	if m == nil {
		return errNoNumber
	}
	number := strings.Replace(m[1], ",", ".", 1)
	switch {
	case m[2] != "":
		share, _ := strconv.ParseFloat(number+"e-2", 64) // decimal has checked the syntax
		return fmt.Errorf("must be a number without a percent sign; write %s", strconv.FormatFloat(share, 'f', -1, 64))
	case grouped.MatchString(text):
		return fmt.Errorf("must be a number without a comma; write %s or %s", separator.ReplaceAllString(text, ""), number)
	case number != m[1]:
		return fmt.Errorf("must be a number with a decimal point; write %s", number)
	}
	return errNoNumber
}

// notWhole returns the error for an invalid whole number, with the right spelling if there is one.
func notWhole(text string) error {
	if m := decimal.FindStringSubmatch(text); len(m) > 0 && m[2] != "" && !strings.ContainsAny(m[1], ".,") {
		return fmt.Errorf("must be a whole number without a percent sign; write %s", m[1])
	}
	if _, err := Number(text); err == nil {
		return errors.New("must be a whole number within the allowed range")
	}
	return errors.New("must be a whole number")
}

var errNoNumber = errors.New("is not a number; use a form such as 42 or 2.5")

// Number converts a number as people write it to a decimal JSON number. For example, 012 is 12 and 20_000 is
// 20000. As in YAML, the prefixes 0x, 0o and 0b select other bases.
func Number(text string) (string, error) {
	plain := strings.ReplaceAll(text, "_", "")
	if len(plain) > 2 && plain[0] == '0' && strings.ContainsAny(plain[1:2], "xob") {
		if n, err := strconv.ParseInt(plain, 0, 64); err == nil {
			return strconv.FormatInt(n, 10), nil
		}
	}
	if n, err := strconv.ParseInt(plain, 10, 64); err == nil {
		return strconv.FormatInt(n, 10), nil
	}
	if n, err := strconv.ParseUint(plain, 10, 64); err == nil {
		return strconv.FormatUint(n, 10), nil
	}
	f, err := strconv.ParseFloat(plain, 64)
	if err != nil || math.IsInf(f, 0) || strings.Trim(plain, "0123456789+-.eE") != "" {
		return "", errNoNumber
	}
	out, err := json.Marshal(f)
	return string(out), err
}
