package wording_test

import (
	"cmp"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wording"
)

var (
	sayCall     = regexp.MustCompile(`\b[sS]ay\(\s*("(?:[^"\\]|\\.)*")`)
	placeholder = regexp.MustCompile(`%.|\{\w+\}`)

	// The guides and the portal have two languages, except for the pages that a message's link opens.
	englishAndGerman = regexp.MustCompile(`/edge/(internal/guides|portal)/`)
	linkPages        = regexp.MustCompile(`/portal/(confirm|facts|question|sheet|unsubscribe)[._]`)
)

// usedPhrases returns the languages that each phrase in the code needs.
func usedPhrases(t *testing.T) map[string][]string {
	t.Helper()
	used := map[string][]string{}
	for _, top := range []string{"../../actors", "../../edge"} {
		err := filepath.WalkDir(top, func(path string, _ fs.DirEntry, err error) error {
			if ext := filepath.Ext(path); err != nil || ext != ".go" && ext != ".templ" || strings.HasSuffix(path, "_test.go") {
				return err
			}
			languages := wording.Languages()[1:]
			if englishAndGerman.MatchString(path) && !linkPages.MatchString(path) {
				languages = []string{"de"}
			}
			source, err := os.ReadFile(path)
			for _, found := range sayCall.FindAllSubmatch(source, -1) {
				phrase, _ := strconv.Unquote(string(found[1]))
				used[phrase] = append(used[phrase], languages...)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return used
}

func TestCatalogsAreComplete(t *testing.T) {
	t.Parallel()
	needed, english := usedPhrases(t), wording.In("en")
	for key := range english.Entries() {
		needed[key] = wording.Languages()
	}
	for _, code := range wording.Languages() {
		entries := wording.In(code).Entries()
		for _, key := range slices.Sorted(maps.Keys(needed)) {
			if slices.Contains(needed[key], code) && entries[key] == "" {
				t.Errorf("%s: %q has no translation", code, key)
			}
		}
		for key, text := range entries {
			want := english.Say(key)
			switch {
			case text == "":
			case needed[key] == nil:
				t.Errorf("%s: %q is not used", code, key)
			case !slices.Equal(placeholder.FindAllString(text, -1), placeholder.FindAllString(want, -1)):
				t.Errorf("%s: %q does not have the placeholders of %q", code, text, want)
			case (key == "weekdays" || strings.HasPrefix(key, "months")) && len(strings.Fields(text)) != len(strings.Fields(want)):
				t.Errorf("%s: %q does not have as many names as %q", code, text, want)
			}
		}
	}
}

func TestCatalog(t *testing.T) {
	t.Parallel()
	first := time.Date(2027, time.August, 1, 9, 5, 0, 0, time.FixedZone("", 2*3600))
	for _, c := range [][2]string{
		{wording.In("FR_ca").Date("{weekday} {day} {month} {year} {time}{offset}", first), "dimanche 1er août 2027 09:05+02:00"},
		{wording.In("pt-BR").Date("{day} {month}", first), "1 August"},
		{cmp.Or(wording.Code("pt-BR"), wording.Code(""), "none"), "none"},
		{wording.In("fr").Say("(was %s)", "5% ~ 6%"), "(avant\u00a0: 5% ~ 6%)"},
		{wording.In("de").Say("%d more"), "%d weitere"},
		{wording.In("de").Say("Cancelled") + ", " + wording.In("de").Say("Cancelled|wedding"), "Storniert, Abgesagt"},
		{wording.In("en").Say("Cancelled|wedding"), "Cancelled"},
		{wording.In("de").Label("venue"), "Ort"},
		{wording.In("de").Date("{day}. {mon}", first), "1. Aug."},
		{wording.In("it").Label("shoeSize") + wording.In("it").Title("cake.ordered"), ""},
	} {
		if c[0] != c[1] {
			t.Errorf("got %q, want %q", c[0], c[1])
		}
	}
}
