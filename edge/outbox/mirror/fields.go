package mirror

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/input"
)

// Fields are the fields of a [Write].
type Fields map[string]json.RawMessage

const jsonNull = "null"

// normalize turns what a table's columns usually contain into what the API takes.
func (f Fields) normalize() {
	for name, raw := range f {
		switch {
		case string(raw) == `""`:
			f[name] = json.RawMessage(jsonNull)
		case slices.Contains([]string{"participants", "roles", coupleAddressesField}, name):
			f[name] = textList(raw)
		case name == agencyField && isNumber(raw):
			f[name] = quoted(raw)
		case name == "duration", name == "offset":
			f[name] = inMinutes(raw)
		}
	}
	if strings.HasPrefix(f.text("time"), "24:00") {
		day, _ := strconv.Atoi(f.text("day")) // it is 0 by default
		f["time"], f["day"] = encode("00:00"), encode(day+1)
	}
}

// interval matches PostgreSQL's default form of an interval of whole minutes, such as "1 day 02:30:00".
var interval = regexp.MustCompile(`^"(?:(-?\d{1,4}) days? ?)?(?:([-+]?\d{1,4}):(\d\d):00)?"$`)

// inMinutes returns an interval as a number of minutes, and any other value as it is.
func inMinutes(raw json.RawMessage) json.RawMessage {
	parts := interval.FindStringSubmatch(string(raw))
	if parts == nil {
		return raw
	}
	days, _ := strconv.Atoi(parts[1]) // a missing part is 0
	rest, _ := time.ParseDuration(parts[2] + "h" + parts[3] + "m")
	return encode(days*24*60 + int(rest.Minutes()))
}

// localize gives the timestamps that have no offset the offset of a time zone, if that is known.
func (f Fields) localize(zone string) {
	for _, name := range []string{facts.Start, facts.End, "setupTime"} {
		if location := fact.Location(zone); location != nil {
			if at, err := time.ParseInLocation("2006-01-02T15:04:05", f.text(name), location); err == nil {
				f[name] = encode(at.Format(time.RFC3339))
			}
		}
	}
}

// text returns a field without quotes, or "" if it is null or missing.
func (f Fields) text(name string) string { return input.PlainValue(f[name]) }

// encode returns the JSON of a value that cannot fail to encode.
func encode(value any) json.RawMessage {
	text, _ := json.Marshal(value)
	return text
}

// textList returns one value or a list of them as a list, with numbers as text and without nulls.
func textList(raw json.RawMessage) json.RawMessage {
	var values []json.RawMessage
	if json.Unmarshal(raw, &values) != nil {
		values = []json.RawMessage{raw}
	}
	list := []json.RawMessage{}
	for _, value := range values {
		if isNumber(value) {
			value = quoted(value)
		}
		if string(value) != jsonNull {
			list = append(list, value)
		}
	}
	return encode(list)
}

func isNumber(raw json.RawMessage) bool {
	return len(raw) > 0 && strings.ContainsRune("-0123456789", rune(raw[0]))
}

func quoted(number json.RawMessage) json.RawMessage {
	return json.RawMessage(`"` + string(number) + `"`)
}

// clearOthers adds a null for each of some names that f lacks.
func (f Fields) clearOthers(names ...string) {
	for _, name := range names {
		if f[name] == nil {
			f[name] = json.RawMessage(jsonNull)
		}
	}
}

// decode stores each field in the variable that its target points to. A null stores the zero value or, in a pointer, a
// pointer to that. The error is an *event.FieldError.
func (f Fields) decode(targets map[string]any) error {
	for _, name := range slices.Sorted(maps.Keys(f)) {
		if targets[name] == nil {
			known := strings.Join(slices.Sorted(maps.Keys(targets)), ", ")
			return &event.FieldError{Field: fmt.Sprintf("%.60s", name), Reason: "is not a field of this write; use any of " + known}
		}
		target := reflect.ValueOf(targets[name]).Elem()
		target.SetZero()
		d := json.NewDecoder(strings.NewReader(string(f[name])))
		d.DisallowUnknownFields()
		if err := d.Decode(targets[name]); err != nil {
			return &event.FieldError{Field: name, Reason: fmt.Sprintf("%.80s is invalid: %s", f[name], input.Reason(err))}
		}
		if target.Kind() == reflect.Pointer && target.IsNil() {
			target.Set(reflect.New(target.Type().Elem()))
		}
	}
	return nil
}
