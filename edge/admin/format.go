package admin

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
)

// count formats a number with thousands separators.
func count[N int | uint64](n N) string {
	s := strconv.FormatUint(uint64(max(n, 0)), 10)
	for i := len(s) - 3; i > 0; i -= 3 {
		s = s[:i] + "," + s[i:]
	}
	return s
}

// wordsOf splits a search into words, without case and accents.
func wordsOf(search string) []string { return strings.Fields(wedding.Fold(search)) }

// hasAll reports whether text contains every word.
func hasAll(text string, words []string) bool {
	text = wedding.Fold(text)
	return !slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(text, w) })
}

func plural[N int | uint64](n N, one, many string) string {
	if n == 1 {
		return one
	}
	return many
}

// countOf formats a number with its noun, such as "3 actors".
func countOf[N int | uint64](n N, one, many string) string {
	return count(n) + " " + plural(n, one, many)
}

func countDeliveries(n uint64) string { return countOf(n, "delivery", "deliveries") }

// percent formats a share as a percentage. It never rounds up to 100.
func percent(share float64) string {
	text := strconv.FormatFloat(share*100, 'f', 2, 64)
	if text == "100.00" && share < 1 {
		return "99.99 %"
	}
	return strings.TrimSuffix(strings.TrimRight(text, "0"), ".") + " %"
}

// rate formats a number with one decimal, or with none from 100 up.
func rate(n float64) string {
	if n >= 100 {
		return count(int(n))
	}
	return strconv.FormatFloat(n, 'f', 1, 64)
}

// fraction formats a share for an HTML attribute.
func fraction(share float64) string { return strconv.FormatFloat(share, 'f', 4, 64) }

// formatDuration formats a duration for display.
func formatDuration(d time.Duration) string {
	switch {
	case d < time.Second:
		return strconv.FormatInt(d.Milliseconds(), 10) + " ms"
	case d >= 10*time.Second && d < time.Minute:
		return strconv.Itoa(int(d.Seconds())) + " s"
	case d < time.Minute:
		return strconv.FormatFloat(d.Seconds(), 'f', 1, 64) + " s"
	}
	return zeroUnits.Replace(d.Round(time.Second).String())
}

var zeroUnits = strings.NewReplacer("h0m0s", "h", "m0s", "m")

// at formats a time for the datetime attribute and for display. The zero time is shown as "never".
func at(t time.Time) (machine, person string) {
	if t.IsZero() {
		return "", "never"
	}
	return t.UTC().Format(time.RFC3339), t.UTC().Format("2006-01-02 15:04:05 UTC")
}

func ownerText(owner map[string]string) string {
	return strings.ReplaceAll(event.TenantOf(owner), ",", ", ")
}

// stateName returns a state's label.
func stateName(s event.State) string {
	if s == incompleteState {
		return "Incomplete"
	}
	return sentence(cmp.Or(s, event.Unknown).Words())
}

// hours formats a window's length in days, hours or minutes.
func hours(d time.Duration) string {
	switch {
	case d >= 24*time.Hour:
		return countOf(int(d/(24*time.Hour)), "day", "days")
	case d >= time.Hour:
		return countOf(int(d/time.Hour), "hour", "hours")
	}
	return countOf(int(d/time.Minute), "minute", "minutes")
}

// indent pretty-prints JSON. It returns any other text unchanged.
func indent(text string) string {
	var b bytes.Buffer
	if json.Indent(&b, []byte(text), "", "  ") != nil {
		return text
	}
	return unescape.Replace(b.String())
}

// unescape reverses the HTML escaping of encoding/json, because templ escapes the text itself. The first pair
// skips escaped backslashes.
var unescape = strings.NewReplacer(`\\`, `\\`, `\u0026`, "&", `\u003c`, "<", `\u003e`, ">")
