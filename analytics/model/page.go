package model

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// MaxFound limits the items in a page, a bulk replay or a comparison; if exceeded: field_invalid.
const MaxFound = 1000

// Page selects one page of a query's results, which are ordered newest first.
type Page struct {
	Since time.Time // default: no lower bound
	Until time.Time // exclusive; default: no upper bound
	After Cursor    // default: from the newest
	Limit int       // default 100, at most MaxFound
}

// Size returns the maximum number of records in the page.
func (p Page) Size() int {
	if p.Limit <= 0 {
		return 100
	}
	return min(p.Limit, MaxFound)
}

// Cursor identifies the record after which the next page starts. The zero Cursor starts at the newest record.
type Cursor struct {
	At         int64 // the record's time in Unix microseconds; the other fields are its position in the log
	Generation uint16
	Seq        uint64
	Pos        uint16 // distinguishes records that share a sequence number
	Epoch      string
}

// String formats the cursor for ParseCursor. The zero Cursor is "".
func (c Cursor) String() string {
	if c == (Cursor{}) {
		return ""
	}
	seq := strconv.FormatUint(c.Seq, 10)
	if c.Pos > 0 {
		seq += "-" + strconv.FormatUint(uint64(c.Pos), 10)
	}
	return fmt.Sprintf("%d.%d.%s.%s", c.At, c.Generation, seq, c.Epoch)
}

// ParseCursor parses the result of Cursor.String.
func ParseCursor(text string) (Cursor, error) {
	if text == "" {
		return Cursor{}, nil
	}
	if parts := strings.SplitN(text, ".", 4); len(parts) == 4 {
		// The errors do not matter, because a malformed number is not formatted as the same text.
		at, _ := strconv.ParseInt(parts[0], 10, 64)
		generation, _ := strconv.ParseUint(parts[1], 10, 16)
		first, second, _ := strings.Cut(parts[2], "-")
		seq, _ := strconv.ParseUint(first, 10, 64)
		pos, _ := strconv.ParseUint(second, 10, 16)
		if c := (Cursor{at, uint16(generation), seq, uint16(pos), parts[3]}); at > 0 && c.String() == text {
			return c, nil
		}
	}
	return Cursor{}, fmt.Errorf("invalid cursor %.80q; use the \"next\" value of the previous page", text)
}
