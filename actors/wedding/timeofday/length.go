package timeofday

import (
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

var (
	roughly    = regexp.MustCompile(`(?i)^(?:~ ?|(?:approx\.?|around|ca\.?) )`)
	unitLength = regexp.MustCompile(`^(?:(\d{1,2}(?:[.,]\d+)?) ?(?:hours?|hrs?|h|std|stunden?|heures?|horas?|or[ae])\.? ?)?` +
		`(?:(\d{1,4})(?:[.,]00?)? ?(?:min[a-z]*|mn|m|'|′)?\.?)?$`)
	clockLength = regexp.MustCompile(`^(\d{1,2}):(\d\d)(?::00)?(?: ?h)?$`)
)

// ParseLength returns the minutes in a text such as 45, 45 min, 1h30, 1.5 hours or 1:30. It reports false for more than a day.
func ParseLength(text string) (minutes int, ok bool) {
	text = strings.ToLower(roughly.ReplaceAllString(strings.TrimSpace(text), ""))
	m := clockLength.FindStringSubmatch(text)
	if m == nil {
		m = unitLength.FindStringSubmatch(text)
	}
	if m == nil || text == "" {
		return 0, false
	}
	hours, _ := strconv.ParseFloat(strings.Replace(m[1], ",", ".", 1), 64) // 0 if there are none
	rest, _ := strconv.Atoi(m[2])
	if n := int(math.Round(hours*60)) + rest; n <= int(fullDay/time.Minute) {
		return n, true
	}
	return 0, false
}
