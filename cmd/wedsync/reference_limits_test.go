package main

import (
	"cmp"
	"fmt"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/problem"
)

// limitMarker is in the comment of every limit that the page lists. Such a comment has one of these forms:
//
//	// maxAhead limits the time by which ...; if exceeded: occurred_at_invalid. Further sentences are not shown.
//	MaxHops int // length of a chain of ... (setting delivery.maxHops); default 8; if exceeded: skipped with hop_limit
//
// The value is a size if the description has the word "bytes" or "size", and a share if it begins with "percentage".
// The page adds the status to an error code, and shows the number in place of a constant such as CloseSlow.
const limitMarker = "; if exceeded: "

var (
	limitSubject  = regexp.MustCompile(`^\w+ (limits|is) (the )?`)
	limitDefault  = regexp.MustCompile(`; default .*`)
	limitSettings = regexp.MustCompile(` \(settings? ([^)]+)\)`)
	sizeLimit     = regexp.MustCompile(`^(total )?(bytes|size) | in bytes`)
	protocolCode  = regexp.MustCompile(`\b(Close|Err|Unsubscribe)[A-Z]\w+`)
	errorCode     = regexp.MustCompile("`([a-z]+(?:_[a-z]+)+)`")
	metricName    = regexp.MustCompile(`wedsync_\w+`)
	namedAsLimit  = regexp.MustCompile(`^[a-z]+\.([mM]ax[A-Z]\w*|Config\.(Max|Queue|Per|Refusals|Buffer)\w*|(Owner)?Limits\.\w+)$`)
)

func TestReferenceLimits(t *testing.T) {
	t.Parallel()
	numbers := readProductSource(t).numbers()
	var p referencePage
	p.line("%s", strings.ReplaceAll(limitsIntroduction, "´", "`"))
	for _, section := range limitSections {
		p.line("\n## %s\n\n| limit | maximum (setting) | if exceeded |\n| --- | --- | --- |", section.title)
		for name := range strings.FieldsSeq(section.limits) {
			p.limit(t, name, numbers)
		}
		if section.advice != "" {
			p.line("%s", strings.ReplaceAll(section.advice, "´", "`"))
		}
	}
	p.check(t, "limits.md")

	for _, k := range problem.Kinds() {
		if slices.Contains([]int{413, 429, 431, 503}, k.Status) && !strings.Contains(p.String(), codeSpan(k.Code)) {
			t.Errorf("no limit mentions %s, a %d", k.Code, k.Status)
		}
	}
	metrics, err := os.ReadFile("../../docs/reference/metrics.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range metricName.FindAllString(p.String(), -1) {
		if !slices.Contains(metricName.FindAllString(string(metrics), -1), name) {
			t.Errorf("the page names the metric %s, which does not exist", name)
		}
	}
}

func TestEveryLimitIsListed(t *testing.T) {
	t.Parallel()
	numbers := readProductSource(t).numbers()
	var listed []string
	for _, section := range limitSections {
		listed = append(listed, strings.Fields(section.limits)...)
	}
	for name, n := range numbers {
		switch {
		case slices.Contains(listed, name):
		case strings.Contains(n.oneLine(), limitMarker):
			t.Errorf("%s is described as a limit; add it to limitSections", name)
		case namedAsLimit.MatchString(name) && !slices.Contains(internalLimits, name):
			t.Errorf("%s, which is %d, is neither in limitSections nor in internalLimits", name, n.value)
		}
	}
	for _, name := range internalLimits {
		if _, ok := numbers[name]; !ok || slices.Contains(listed, name) {
			t.Errorf("remove %s from internalLimits: it is not in the code, or it is in limitSections", name)
		}
	}
}

func (n declaredNumber) oneLine() string { return strings.Join(strings.Fields(n.comment), " ") }

// limit adds a row.
func (p *referencePage) limit(t *testing.T, name string, numbers map[string]declaredNumber) {
	t.Helper()
	n, declared := numbers[name]
	what, effect, ok := strings.Cut(cmp.Or(limitTexts[name], n.oneLine()), limitMarker)
	if !declared || !ok {
		t.Errorf("%s is not in the code, or its comment lacks %q", name, limitMarker)
		return
	}
	what = limitDefault.ReplaceAllString(limitSubject.ReplaceAllString(what, ""), "")
	maximum := n.format(what)
	if m := limitSettings.FindStringSubmatch(what); m != nil {
		settings := strings.Split(m[1], ", ")
		for _, key := range settings {
			if !settingHasDefault(key, n.value) {
				t.Errorf("%s: there is no setting %s with the default %s", name, key, maximum)
			}
		}
		what, maximum = strings.Replace(what, m[0], "", 1), maximum+" ("+codeSpans(settings, ", ")+")"
	}
	effect, _, _ = strings.Cut(effect+" ", ". ")
	p.line("| %s | %s | %s |", withCodeSpans(what), maximum, limitEffect(t, strings.TrimSpace(effect), numbers))
}

// format returns the value with its unit, such as "20,000", "16 KiB", "24 h" or "5%".
func (n declaredNumber) format(what string) string {
	type unit struct {
		size   int64
		suffix string
	}
	units := []unit{{1, ""}}
	switch {
	case n.value == 0:
		return "none"
	case n.duration:
		units = []unit{{int64(time.Hour), " h"}, {int64(time.Minute), " min"}, {int64(time.Second), " s"}, {1, " ns"}}
	case strings.HasPrefix(what, "percentage"):
		units = []unit{{1, "%"}}
	case sizeLimit.MatchString(what):
		units = []unit{{1 << 30, " GiB"}, {1 << 20, " MiB"}, {1 << 10, " KiB"}, {1, " B"}}
	}
	u := units[slices.IndexFunc(units, func(u unit) bool { return n.value%u.size == 0 })]
	digits := strconv.FormatInt(n.value/u.size, 10)
	for i := len(digits) - 3; i > 0; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	return digits + u.suffix
}

// settingHasDefault also accepts any of an integration's limits, and a setting whose default is 0, which means "auto".
func settingHasDefault(key string, want int64) bool {
	if field, ok := strings.CutPrefix(key, "limits."); ok {
		return slices.ContainsFunc(reflect.VisibleFields(reflect.TypeFor[event.Limits]()), func(f reflect.StructField) bool {
			return strings.HasPrefix(f.Tag.Get("json"), field+",")
		})
	}
	value, ok := settingDefault(key)
	return ok && (value == want || value == 0)
}

// limitEffect formats what happens beyond a limit, and checks the codes in it.
func limitEffect(t *testing.T, effect string, numbers map[string]declaredNumber) string {
	t.Helper()
	reasons := []string{event.ReasonExpression, event.ReasonHops, event.ReasonQueueShare, event.ReasonBudget, event.ReasonCeiling}
	effect = errorCode.ReplaceAllStringFunc(withCodeSpans(effect), func(span string) string {
		code := strings.Trim(span, "`")
		if slices.ContainsFunc(problem.Kinds(), func(k problem.Kind) bool { return k.Code == code }) {
			return fmt.Sprintf("%s %d", span, problem.Status(code))
		}
		if !slices.Contains(reasons, code) {
			t.Errorf("%s is neither an error code nor the reason of a delivery", code)
		}
		return span
	})
	return protocolCode.ReplaceAllStringFunc(effect, func(name string) string {
		code, ok := numbers["ws."+name]
		if !ok {
			t.Errorf("package ws has no %s", name)
		}
		kind := map[string]string{"Close": "disconnect", "Err": "error reply", "Unsubscribe": "unsubscribe"}[protocolCode.FindStringSubmatch(name)[1]]
		return fmt.Sprintf("%s `%d`", kind, code.value)
	})
}
