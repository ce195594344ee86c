package protocol

import (
	"fmt"
	"regexp"
)

// DayUID returns the UID of the entry for another day, given that of the main entry.
func DayUID(uid string, day int) string { return fmt.Sprintf("day%d.%s", day, uid) }

var dayPrefix = regexp.MustCompile(`^day-?\d+\.`)

// MainUID reverses DayUID. It returns any other UID unchanged.
func MainUID(uid string) string { return dayPrefix.ReplaceAllString(uid, "") }
