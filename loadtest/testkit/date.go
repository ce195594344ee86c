package testkit

import (
	"strconv"
	"strings"
	"sync"
	"time"
)

// nextYear is read once, so that it stays the same if the tests run through New Year's Eve.
var nextYear = sync.OnceValue(func() string { return strconv.Itoa(time.Now().UTC().Year() + 1) })

// NextYear replaces each YYYY in text with next year's number. It dates the weddings of a test that runs on the real clock.
// Choose a month from April on, which is more than 90 days away, and do not rely on the weekday.
func NextYear(text string) string { return strings.ReplaceAll(text, "YYYY", nextYear()) }
