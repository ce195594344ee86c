package input_test

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/input"
)

func TestScalar(t *testing.T) {
	t.Parallel()
	for kind, cases := range map[reflect.Type]map[string]string{
		reflect.TypeFor[int](): {
			"35000": "35000", "35_000": "35000", "-1": "-1", "4.0": "4", "1.5e+06": "1500000",
			"35.000":    "must be a whole number without separators; write 35000",
			"1,250,000": "must be a whole number without separators; write 1250000",
			"35 000":    "must be a whole number without separators; write 35000",
			"40%":       "must be a whole number without a percent sign; write 40",
			"2.5":       "must be a whole number within the allowed range",
			"many":      "must be a whole number",
		},
		reflect.TypeFor[uint64](): {"18446744073709551615": "18446744073709551615", "-1": "must be a whole number within the allowed range"},
		reflect.TypeFor[float64](): {
			"0.995": "0.995", "1.250": "1.25",
			"99.95%": "must be a number without a percent sign; write 0.9995",
			"7,5 %":  "must be a number without a percent sign; write 0.075",
			"0,995":  "must be a number with a decimal point; write 0.995",
			"1,250":  "must be a number without a comma; write 1250 or 1.250",
			"NaN":    "is not a number; use a form such as 42 or 2.5",
		},
		reflect.TypeFor[time.Duration](): {
			"2d": "48h0m0s", "90s": "1m30s",
			"90":  "is not a valid duration; use a value such as 500ms, 30s, 24h or 3d",
			"-1s": "is not a valid duration; use a value such as 500ms, 30s, 24h or 3d",
		},
		reflect.TypeFor[bool]():   {"TRUE": "true", "yes": "must be true or false"},
		reflect.TypeFor[string](): {"35.000": "35.000"},
	} {
		for text, want := range cases {
			got, err := input.Scalar(text, kind)
			if err != nil {
				got = err
			}
			if fmt.Sprint(got) != want {
				t.Errorf("%q as %v: got %v, want %s", text, kind, got, want)
			}
		}
	}
}

func TestCommaInsideBracesStaysInItsNumber(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"{rate: 0,75, id: a}":          "line 1: rate: 0,75 must be a number with a decimal point; write 0.75",
		"guests: [{table: 1,000,000}]": "line 1: guests[0].table: 1,000,000 must be a whole number without separators; write 1000000",
		"{rate: 0, 75}":                "line 1: 75: unknown key",
	} {
		if _, err := input.YAML[party]([]byte(text)); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", text, err, want)
		}
	}
	docs, err := input.YAML[party]([]byte("{owner: {1: 2,3: 4}, tags: [5,6]}"))
	if err != nil || fmt.Sprint(docs[0].Value.Owner, docs[0].Value.Tags) != "map[1:2 3:4] [5 6]" {
		t.Errorf("commas between entries: %+v, %v", docs, err)
	}
}

func TestReasonNamesNoGoType(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		`[]`:            "the value must be an object, not array",
		`{"id":7}`:      "id must be a string, not number",
		`{"wait":7}`:    "wait must be a string, not number",
		`{"at":7}`:      "at must be a string with an RFC 3339 time",
		`{"at":"noon"}`: `"noon" is not an RFC 3339 time`,
	} {
		var into struct {
			Common
			At   time.Time      `json:"at"`
			Wait event.Duration `json:"wait"`
		}
		if got := input.Reason(json.Unmarshal([]byte(text), &into)); !strings.HasPrefix(got, want) {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}

func FuzzScalar(f *testing.F) {
	for _, text := range []string{"35.000", "7,5 %", "0,995", "1,250", "40%"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		_, err := input.Scalar(text, reflect.TypeFor[float64]())
		if err == nil {
			return
		}
		if _, advice, ok := strings.Cut(err.Error(), "; write "); ok {
			if _, err := input.Scalar(strings.Fields(advice)[0], reflect.TypeFor[float64]()); err != nil {
				t.Errorf("%q: the advice %q %v", text, advice, err)
			}
		}
	})
}
