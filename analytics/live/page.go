package live

import (
	"maps"
	"slices"

	"github.com/wedsync/wedsync/analytics/model"
)

// page contains the counts for one minute.
type page struct {
	minute       int64 // minutes since 1970
	vendors      sheet
	integrations sheet
}

// bytes returns the size of a closed page. It excludes the key strings, which are shared.
func (p *page) bytes() int { return p.vendors.bytes() + p.integrations.bytes() }

// sheet contains one minute's counts by key. They are in open during that minute, and afterward in rows,
// which is sorted and immutable.
type sheet struct {
	open map[string]*entry
	rows []row
	bins []byte // the latency bins of all rows, concatenated
}

// row takes 48 bytes.
type row struct {
	key                                                 string
	delivered, dead, inTime, excluded, attempts, failed uint32
	lateFailures                                        uint32
	end                                                 uint32 // where the row's part of bins ends; it starts at the previous row's end
}

const rowBytes = 48

// entry contains one key's counts for the current minute.
type entry struct {
	delivered, dead, inTime, excluded, attempts, failed uint32
	lateFailures                                        uint32
	bins                                                []bin // ascending
}

type bin struct {
	at    uint16
	count uint32
}

func (s *sheet) entry(key string) *entry {
	e := s.open[key]
	if e == nil {
		if s.open == nil {
			s.open = map[string]*entry{}
		}
		e = &entry{}
		s.open[key] = e
	}
	return e
}

func (e *entry) attempted(ok bool) {
	e.attempts++
	if !ok {
		e.failed++
	}
}

func (e *entry) delivery(at int, inTime bool) {
	e.delivered++
	if inTime {
		e.inTime++
	}
	i, found := slices.BinarySearchFunc(e.bins, at, func(b bin, at int) int { return int(b.at) - at })
	if !found {
		e.bins = slices.Insert(e.bins, i, bin{at: uint16(at)}) // #nosec G115 -- below numBins
	}
	e.bins[i].count++
}

func (e *entry) appendTo(bins []byte) []byte {
	last := -1
	for _, b := range e.bins {
		bins = appendBin(bins, int(b.at)-last, uint64(b.count))
		last = int(b.at)
	}
	return bins
}

// closed returns an immutable snapshot of the sheet. If the sheet is open and only is not empty, the snapshot
// has just that key.
func (s *sheet) closed(only string) sheet {
	if s.open == nil {
		return *s
	}
	keys := []string{only}
	if only == "" {
		keys = slices.Sorted(maps.Keys(s.open))
	} else if s.open[only] == nil {
		return sheet{}
	}
	c := sheet{rows: make([]row, 0, len(keys))}
	for _, key := range keys {
		e := s.open[key]
		c.bins = e.appendTo(c.bins)
		c.rows = append(c.rows, row{key, e.delivered, e.dead, e.inTime, e.excluded, e.attempts, e.failed, e.lateFailures, uint32(len(c.bins))}) // #nosec G115 -- one minute's bins are small
	}
	c.bins = slices.Clip(c.bins)
	return c
}

func (s *sheet) bytes() int { return rowBytes*len(s.rows) + cap(s.bins) }

// figures returns a row of a closed sheet.
func (s *sheet) figures(at int) Figures {
	r, begin := &s.rows[at], uint32(0)
	if at > 0 {
		begin = s.rows[at-1].end
	}
	ended := model.Tally{
		Total: uint64(r.delivered) + uint64(r.dead), Delivered: uint64(r.delivered), Dead: uint64(r.dead),
		InTime: uint64(r.inTime), Excluded: uint64(r.excluded),
	}
	return Figures{Counts{ended, uint64(r.attempts), uint64(r.failed), uint64(r.lateFailures)}, s.bins[begin:r.end:r.end]}
}
