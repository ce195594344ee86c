package sift_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/sift"
)

// mentions lists texts that an erasure finds, by the address or the ID.
var mentions = map[string][]string{
	"kira@flowers.test": {
		"KIRA@Flowers.TEST", "Call\nkira@flowers.test\tfirst", `Kira <"kira"@flowers.test>`, `"k\ira"@flowers.test`, "\u212aİra@flowers.test",
		"kira@ｆｌｏｗｅｒｓ.test", "kira@flow\u00aders。test", "写信 kira@flowers.test谢谢", "kira@ flowers.test", "\xff kira@flowers.test.",
	},
	"zoë@blüten.test":     {"ZOË@BLÜTEN.test", "zoë@xn--blten-lva.test", "zoë@blu\u0308ten.test"},
	"r&b/o'neil@dj.test":  {"<R&B/O'Neil@dj.test>"},
	`"a \"b\""@dj.test`:   {`"A \"B\""@dj.test`},
	"𐐨💐@dj.test":          {"𐐀💐@dj.test"},
	"u0041da@dj.test":     {`C:\u0041da@dj.test`},
	"+49 171 3920042":     {"0049 171/392\t00-42", "+49 (0)171 3920042", "tel. +49\u00a0171\u2011392\u200e0042.", "'+49 171\n392\v0042", "491713920042"},
	"U0123ABCD":           {"<@U0123ABCD>"},
	"DE.13491208655302":   {"from DE.13491208655302"},
	"#blüten/\"und\"mehr": {"#blüten/\"und\"mehr"},
	"cpl_7Qm2x":           {"see\ncouple:cpl_7Qm2x.", "<couple:chat:cpl_7Qm2x>"},
	"42":                  {"couple:updates:42", "a, b\ncoupleId=42&c", strings.Repeat("é", 600) + " wedding:42"},
	"smith":               {"couple:2027:smith", "wedding_id=smith"},
}

func subjectOf(name string) (*event.DataSubject, sift.Filter) {
	if who, err := event.Person(name); err == nil {
		return who, sift.Filter{sift.Address(who.Name)}
	}
	if who, err := event.Couple(name); err == nil {
		return who, sift.Filter{sift.WeddingID(who.Name)}
	}
	return nil, nil
}

// encodings returns objects with a text, as different encoders write them.
func encodings(text string) (all []string) {
	own, _ := event.Encode(text)
	standard, _ := json.Marshal(text)
	var units strings.Builder
	for _, unit := range utf16.Encode([]rune(text)) {
		fmt.Fprintf(&units, `\u%04X`, unit)
	}
	for _, value := range []string{string(own), strings.ReplaceAll(string(standard), "/", `\/`), `"` + units.String() + `"`} {
		all = append(all, `{"note":`+value+`}`)
	}
	return all
}

func wantPassed(t *testing.T, filter sift.Filter, objects ...string) {
	t.Helper()
	for _, object := range objects {
		for _, text := range append(encodings(object), object) {
			if !filter.Passes([]byte(text)) {
				t.Errorf("the filter rules out %.300s", text)
			}
		}
	}
}

func FuzzAFilterPassesEveryMention(f *testing.F) {
	for name, texts := range mentions {
		for _, text := range texts {
			if who, _ := subjectOf(name); !who.In(text) {
				f.Errorf("%q does not mention %s", text, name)
			}
			f.Add(name, text)
		}
	}
	f.Fuzz(func(t *testing.T, name, text string) {
		if who, filter := subjectOf(name); who != nil && who.In(text) {
			wantPassed(t, filter, encodings(text)...)
		}
	})
}

func TestAFilterPassesTheFieldsOfIDs(t *testing.T) {
	t.Parallel()
	wantPassed(t, sift.Filter{sift.WeddingID("42")},
		`{"id":"42"}`, `{"aliasOf":"42"}`, `{"keys":["w1","42"]}`, `{"Couple_IDs": [7, 42]}`, "{\"couple\": {\"name\": \"A, B\",\n\t\"ID\" :\n42}}",
		"{\"couples\": [\r\n\t\"42\"]}", `{"people":{"coupleId=42":{}}}`, `{"w\u0065dding":"4\u0032"}`)
	wantPassed(t, sift.Filter{sift.WeddingID(`Zoë & "Bo"/7`)}, encodings(`Zoë & "Bo"/7`)...)
}

func TestAFilterRulesOutSimilarText(t *testing.T) {
	t.Parallel()
	for name, text := range map[string]string{
		"info@flowers.test": `{"to":"info@cakes.test","note":"{\"a\":\"\\u00e9 kira@flowers.test\"}"}`,
		"+49 171 3920042":   `{"phone":"+49 171 3920043","ids":["4917139200421","49171","3920042"]}`,
		"w1":                `{"id":"w12","aliases":["7w1","w1-b"]}`,
		"42":                `{"id":"142","at":"2027-06-12T15:42:00Z","v":"Cake, 42:00","offset":42,"sequences":{"42":1},"channel":"supplier:dashboard:42"}`,
	} {
		if _, filter := subjectOf(name); filter.Passes([]byte(text)) {
			t.Errorf("the filter for %s passes %s", name, text)
		}
	}
}
