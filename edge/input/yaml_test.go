package input_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/edge/input"
)

type guest struct {
	Name  string `json:"name"`
	Table int    `json:"table"`
}

type party struct {
	guest `json:"-"`
	Common
	Phone  string            `json:"phone"`
	Zip    *string           `json:"zip"`
	Tags   []string          `json:"tags"`
	Owner  map[string]string `json:"owner"`
	Guests []guest           `json:"guests"`
	Rate   float64           `json:"rate"`
	Vegan  bool              `json:"vegan"`
	At     time.Time         `json:"at"`
	Free   json.RawMessage   `json:"free"`
	Any    input.Value       `json:"any"`
}

// Common is embedded.
type Common struct {
	ID    string `json:"id"`
	Phone int    `json:"phone"` // hidden
}

func TestYAMLKeepsValuesAsTyped(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"id: 0079":                                     `{"id":"0079"}`,
		"phone: +4930901820":                           `{"phone":"+4930901820"}`,
		"zip: 01067":                                   `{"zip":"01067"}`,
		"{id: no, phone: 1e3, zip: 0x1F}":              `{"id":"no","phone":"1e3","zip":"0x1F"}`,
		"{id: 2027-06-12, phone: 12:30:00}":            `{"id":"2027-06-12","phone":"12:30:00"}`,
		"{id: Null, phone: null, zip: ~}":              `{"id":"Null","phone":null,"zip":null}`,
		"{id: 1_000, phone: .5, zip: TRUE}":            `{"id":"1_000","phone":".5","zip":"TRUE"}`,
		"id: 123456789012345678901234567890":           `{"id":"123456789012345678901234567890"}`,
		"id: !!str 007":                                `{"id":"007"}`,
		"tags: [0012, off, 1.10]":                      `{"tags":["0012","off","1.10"]}`,
		"owner: {0042: 0043, yes: 08}":                 `{"owner":{"0042":"0043","yes":"08"}}`,
		"guests: [{name: 007, table: 012}]":            `{"guests":[{"name":"007","table":12}]}`,
		"guests: [{table: 20_000}, {table: 0x10}]":     `{"guests":[{"table":20000},{"table":16}]}`,
		"{rate: 02.50, vegan: True}":                   `{"rate":2.5,"vegan":true}`,
		"at: 2027-06-12T16:00:00+02:00":                `{"at":"2027-06-12T16:00:00+02:00"}`,
		"free: {a: 0815, b: [true, no, 5], c: 'true'}": `{"free":{"a":"0815","b":[true,"no","5"],"c":"true"}}`,
		"any: {a: 0815, b: [-2.5, no, 5], c: '5'}":     `{"any":{"a":"0815","b":[-2.5,"no",5],"c":"5"}}`,
		`{"any": {"least": 1, "name": "1"}}`:           `{"any":{"least":1,"name":"1"}}`,
		"{id: '! a', phone: b ! c}":                    `{"id":"! a","phone":"b ! c"}`,
		"id: |-\n  ! a\n":                              `{"id":"! a"}`,
		"any: {a: }":                                   `{"any":{"a":null}}`,
		"ID: x":                                        `{"id":"x"}`,
		"x: &a 1":                                      "line 1: x: unknown key; did you mean",
	} {
		docs, err := input.YAML[party]([]byte(text))
		if err != nil {
			if !strings.HasPrefix(err.Error(), want) {
				t.Errorf("%s: %v", text, err)
			}
			continue
		}
		var expected party
		if err := json.Unmarshal([]byte(want), &expected); err != nil {
			t.Errorf("%s: wanted is %s: %v", text, want, err)
			continue
		}
		if got, wanted := inJSON(t, docs[0].Value), inJSON(t, expected); got != wanted {
			t.Errorf("%s is\n%s, not\n%s", text, got, wanted)
		}
	}
}

func inJSON(t *testing.T, v any) string {
	t.Helper()
	text, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestAliasesAndMergesAreExpanded(t *testing.T) {
	t.Parallel()
	docs, err := input.YAML[party]([]byte(`
guests:
  - &first {name: 010, table: 1}
  - {<<: *first, table: 2}
  - {<<: [{name: 011}, *first]}
  - *first
`))
	if err != nil {
		t.Fatal(err)
	}
	if got := inJSON(t, docs[0].Value.Guests); got != `[{"name":"010","table":1},{"name":"010","table":2},{"name":"011","table":1},{"name":"010","table":1}]` {
		t.Error(got)
	}
}

// Text copied from a web page can be indented with no-break spaces. Those inside a value are kept.
func TestNoBreakSpaces(t *testing.T) {
	t.Parallel()
	docs, err := input.YAML[party]([]byte("id:\u00a0a\u00a0b\nguests:\n\u00a0 -\u00a0name:\u00a0 c\n\u00a0\u00a0\u00a0 table: 4\n"))
	if err != nil || docs[0].Value.ID != "a\u00a0b" || docs[0].Value.Guests[0].Name != "c" || docs[0].Value.Guests[0].Table != 4 {
		t.Errorf("%+v, %v", docs, err)
	}
}

func TestAllDocumentsAreRead(t *testing.T) {
	t.Parallel()
	docs, err := input.YAML[party]([]byte("---\n# the first\nid: a\n---\n---\nguests:\n  - name: b\n...\n"))
	if err != nil || len(docs) != 2 || docs[0].Value.ID != "a" || docs[1].Value.Guests[0].Name != "b" {
		t.Fatalf("%+v, %v", docs, err)
	}
	for field, want := range map[string]int{"guests[0].name": 7, "guests[0].table": 7, "guests[3]": 6, "guests": 6, "other": 0, "": 0} {
		if got := docs[1].Lines.Of(field); got != want {
			t.Errorf("%s stands in line %d, not %d", field, got, want)
		}
	}
}

func TestWrongYAMLIsRefusedWithLineFieldAndRemedy(t *testing.T) {
	t.Parallel()
	bomb := "free:\n - &a0 [x,x,x,x,x,x,x,x,x,x]\n"
	for i := range 9 {
		bomb += strings.NewReplacer("N", string(rune('1'+i)), "M", string(rune('0'+i))).Replace(" - &aN [*aM,*aM,*aM,*aM,*aM,*aM,*aM,*aM,*aM,*aM]\n")
	}
	for text, want := range map[string]string{
		"id: a\nguests:\n\t- name: b\n":             "line 3: this line is indented with a tab; YAML requires spaces",
		"id: a\nguests:\n  - name: b\n\ttable: 1\n": "line 4: this line is indented with a tab; YAML requires spaces",
		"```yaml\nid: a\n```\n":                     "line 1: remove the lines with ```",
		"id: a\n```\n":                              "line 2: remove the lines with ```",
		"id: a\nphone: b: c\n":                      `line 2: text that contains ": " needs quotes`,
		"id: a\nphone: @b\n":                        "line 2: a value cannot begin with this character; put the text in quotes",
		"id: a\nphone: 'b\nzip: 1\nrate: 2":         "line 2: a quote that begins here is not closed",
		"id: a\ntags: [b\nzip: 1\n":                 "line 2: a bracket that begins here is not closed, or a comma is missing",
		"guests:\n  - name: b\n table: 1\n":         "line 3: this line is not indented like the other keys at its level",
		"id: a\nphone\nzip: 1\n":                    `line 2: a ":" is missing after the key`,
		"id: a\nphone: *b\n":                        "line 2: text that begins with * needs quotes",
		"id: a\nphoen: 1\n":                         "line 2: phoen: unknown key; did you mean phone?",
		"guests:\n- surname: x\n":                   "line 2: guests[0].surname: unknown key; valid keys are name, table",
		"id: a\r\nphone: ! (b > 1)\r\n":             "line 2: text that begins with ! needs quotes",
		"{id: Zoë, phone: &a ! b}":                  "line 1: text that begins with ! needs quotes",
		"id: !a.b\n":                                "line 1: text that begins with ! needs quotes",
		"id: !!a.b or c\n":                          "line 1: text that begins with ! needs quotes",
		"id: a\nphone: #1\n":                        "line 2: phone: has no value",
		"tags:\n- a\n-\n":                           "line 3: tags[1]: has no value",
		"free:\n  to: &b\n":                         "line 2: free.to: has no value",
		"id: a\nid: b\n":                            "line 2: id: appears twice",
		"id: a\ntags: b\n":                          "line 2: tags: must be a list; write [b]",
		"id: a\nowner: b\n":                         "line 2: owner: must have keys with values, not a single value or a list",
		"- id: a\n":                                 "line 1: must have keys with values, not a single value or a list",
		"id: [a]\n":                                 "line 1: id: must be a single value, not a list",
		"guests:\n- {name: a, table: 1.5}\n":        "line 2: guests[0].table: 1.5 must be a whole number within the allowed range",
		"rate: 2,5\n":                               "line 1: rate: 2,5 must be a number with a decimal point; write 2.5",
		"vegan: yes\n":                              "line 1: vegan: yes must be true or false",
		"at: tomorrow\n":                            `line 1: at: "tomorrow" is not an RFC 3339 time`,
		"? [a]\n: b\n":                              "line 1: a key must be a string",
		"free: &a [*a]\n":                           "line 1: this is nested more than 64 levels deep",
		"free: &a {<<: *a}\n":                       "line 1: this is nested more than 64 levels deep",
		"<<: a\n":                                   "line 1: << can merge only keys with values, not a",
		bomb:                                        "line 2: aliases (*name) expand to too much data; write out the values instead",
		"id: a\nphone: Am\xe9lie\n":                 `line 2: "Am?lie" is not UTF-8, but probably a legacy encoding such as Windows-1252; save it again as UTF-8`,
	} {
		_, err := input.YAML[party]([]byte(text))
		if err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q is refused with\n%.300v, not\n%s", text, err, want)
		}
	}
}

func FuzzYAML(f *testing.F) {
	for _, text := range []string{"id: 0079", "guests: [{name: 007, <<: {table: 1}}]", "free: &a [*a]", "\xff\xfei\x00d\x00", "a:\n\t- b"} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		_, err := input.YAML[party](text)
		if err != nil && strings.Contains(err.Error(), "read as JSON") {
			t.Fatalf("%q: %v", text, err)
		}
	})
}
