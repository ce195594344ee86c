package node

import (
	"errors"
	"regexp"
	"strconv"
	"strings"
)

// Size is a number of bytes, written like 512KiB, 10MB or 1.5GiB. A kB has 1000 bytes, and a KiB has 1024. Zero is
// written "auto".
type Size int64

const sizeAuto = "auto"

// sizeUnits is sorted by size, largest first.
var sizeUnits = []struct {
	name  string
	bytes int64
}{{"TiB", 1 << 40}, {"TB", 1e12}, {"GiB", 1 << 30}, {"GB", 1e9}, {"MiB", 1 << 20}, {"MB", 1e6}, {"KiB", 1 << 10}, {"kB", 1e3}, {"B", 1}}

func (s Size) String() string {
	if s == 0 {
		return sizeAuto
	}
	for _, u := range sizeUnits {
		if int64(s) >= u.bytes && int64(s)%u.bytes == 0 {
			return strconv.FormatInt(int64(s)/u.bytes, 10) + u.name
		}
	}
	return strconv.FormatInt(int64(s), 10) + "B"
}

// sizeForm matches a size. Its groups are the whole part, the decimals and the unit. It allows only two decimals,
// because 1.500MB could also mean 1500MB.
var sizeForm = regexp.MustCompile(`^\s*\+?(\d+)(?:\.(\d\d?))?\s*([A-Za-z]+)$`)

// parseSize parses a size, in any letter case. Its error completes a sentence that begins with the value.
func parseSize(text string) (Size, error) {
	if strings.EqualFold(text, sizeAuto) {
		return 0, nil
	}
	m := sizeForm.FindStringSubmatch(text)
	for _, u := range sizeUnits {
		if len(m) == 0 || !strings.EqualFold(m[3], u.name) {
			continue
		}
		whole, err := strconv.ParseInt(m[1], 10, 64)
		hundredths, _ := strconv.ParseInt((m[2] + "00")[:2], 10, 64) // sizeForm has checked the digits
		wholeBytes := u.bytes > 1 || hundredths == 0
		if err == nil && whole <= (1<<62)/u.bytes && wholeBytes {
			return Size(whole*u.bytes + hundredths*u.bytes/100), nil
		}
	}
	return 0, errors.New("is not a valid size; use a value such as 512KiB, 10MB, 1.5GiB or auto")
}
