package fact

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/event"
)

// Type says how the values of a fact are read and compared. A value is always kept as a string.
type Type string

// The types.
const (
	Text  Type = "text"
	Time  Type = "time" // a time with its UTC offset, or a date
	Zone  Type = "zone"
	Count Type = "count"
	List  Type = "list" // compact JSON
)

// MaxChars limits the characters of a wedding's name, place, room or layout; if exceeded: field_invalid.
const MaxChars = 200

const (
	maxListBytes = 64 << 10  // size of a published "schedule" list; if exceeded: field_invalid, so use a run sheet's items for more
	maxCount     = 1_000_000 // guest count and capacity; if exceeded: field_invalid
	firstYear    = 1971      // the zero times of programs are earlier
)

// Read returns the value of a payload field. Its error completes a sentence that begins with the field's name.
func (t Type) Read(raw json.RawMessage) (string, error) {
	switch t {
	case Time:
		return readMoment(raw)
	case Zone:
		return readZone(raw)
	case Count:
		return readCount(raw)
	case List:
		return readList(raw)
	}
	return readText(raw)
}

// Encode returns a value as it appears in a payload.
func (t Type) Encode(value string) json.RawMessage {
	if t == Count || t == List {
		return json.RawMessage(value)
	}
	text, _ := event.Encode(value) // a string cannot fail
	return text
}

func readText(raw json.RawMessage) (string, error) {
	var text string
	if len(raw) == 0 {
		return "", nil
	}
	if event.Decode(raw, &text) != nil {
		if _, err := strconv.ParseFloat(string(raw), 64); err != nil {
			return "", errors.New("must be text")
		}
		text = string(raw)
	}
	text = strings.TrimSpace(text)
	if n := utf8.RuneCountInString(text); n > MaxChars {
		return "", fmt.Errorf("has %d characters; the maximum is %d", n, MaxChars)
	}
	return text, nil
}

func readMoment(raw json.RawMessage) (string, error) {
	text, _ := readText(raw) // ReadMoment describes the expected format
	m, err := event.ReadMoment(text)
	if err != nil {
		return "", errors.New(err.Reason)
	}
	if m.Year() < firstYear {
		return "", fmt.Errorf("is before %d, like a time that was never set; leave the field out if it has no value", firstYear)
	}
	return m.Text, nil
}

func readZone(raw json.RawMessage) (string, error) {
	if name, _ := readText(raw); Location(name) != nil {
		return name, nil
	}
	return "", errors.New("must be the name of a time zone, such as Europe/Berlin")
}

func readCount(raw json.RawMessage) (string, error) {
	text, _ := readText(raw)
	n, err := strconv.ParseFloat(text, 64)
	thousands := strings.HasSuffix(string(raw), `.000"`) // a person who types 1.000 does not mean 1
	notWhole := err != nil || thousands || n != math.Trunc(n)
	outOfRange := n < 0 || n > maxCount
	if notWhole || outOfRange {
		return "", fmt.Errorf("must be a whole number from 0 to %d, without separators", maxCount)
	}
	return strconv.Itoa(int(n)), nil
}

func readList(raw json.RawMessage) (string, error) {
	var compact bytes.Buffer
	if raw[0] != '[' || json.Compact(&compact, raw) != nil {
		return "", errors.New(`must be a list, such as [{"time": "16:00", "title": "Ceremony"}]`)
	}
	if compact.Len() > maxListBytes {
		return "", fmt.Errorf("has %d bytes; the maximum is %d", compact.Len(), maxListBytes)
	}
	return compact.String(), nil
}

// locations caches the time zones by name, because loading one reads a file.
var locations sync.Map

// Location returns a time zone, or nil if there is none with that name.
func Location(name string) *time.Location {
	cached, _ := locations.Load(name)
	if loc, ok := cached.(*time.Location); ok {
		return loc
	}
	unnamed := name == "" || name == "Local"
	oddPath := strings.Contains(name, "//") || strings.Contains(name, ".")
	if unnamed || oddPath {
		return nil
	}
	loc, err := time.LoadLocation(name)
	if err == nil {
		locations.Store(name, loc)
	}
	return loc
}
