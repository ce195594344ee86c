package icalendar

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
	_ "time/tzdata" // the same time zones on every machine

	ics "github.com/arran4/golang-ical"
)

// Limits on the work for one file. Looking up a name is slow.
const (
	maxZones     = 500 // different time zones in an imported calendar; if exceeded: the events in further zones are skipped
	maxZoneParts = 8   // of a TZID, such as the cities in it
)

// zones interprets the TZIDs of one file.
type zones struct {
	home        *time.Location // may be nil
	definitions map[string]definition
	meanings    map[string]meaning
}

// meaning is what a TZID stands for.
type meaning struct {
	exact      *time.Location   // the TZID is its IANA name
	offsets    offsets          // nil if they are unknown
	candidates []*time.Location // the zones that it may be, of which the first with its offsets is used
}

// offsets returns the UTC offset, in seconds, of what a wall clock shows. The argument's own location is ignored.
type offsets func(wall time.Time) int

func offsetsIn(zone *time.Location) offsets {
	return func(wall time.Time) int {
		_, offset := onClock(wall, zone).Zone()
		return offset
	}
}

func onClock(wall time.Time, zone *time.Location) time.Time {
	return time.Date(wall.Year(), wall.Month(), wall.Day(), wall.Hour(), wall.Minute(), wall.Second(), 0, zone)
}

func newZones(blocks []block, home *time.Location) *zones {
	z := &zones{home: home, definitions: map[string]definition{}, meanings: map[string]meaning{}}
	for _, b := range blocks {
		if c, err := b.parse(); err == nil { // the TZID may be enough without its definition
			z.definitions[text(c, ics.ComponentPropertyTzid)] = readDefinition(c)
		}
	}
	return z
}

// moment is a start or an end.
type moment struct {
	time.Time
	zone     string // see Event.Zone
	floating bool   // see Event.Floating
}

// moment reads a date or a time. Its error is phrased like [Event.Err].
func (z *zones) moment(p *ics.IANAProperty) (moment, error) {
	value := strings.TrimSpace(p.Value)
	if day, err := time.Parse("20060102", value); err == nil {
		return moment{Time: day, floating: true}, nil
	}
	local, inUTC := strings.CutSuffix(value, "Z")
	wall, err := time.Parse(wallLayout, local)
	if err != nil {
		return moment{}, fmt.Errorf("has the unreadable date %.40q", value)
	}
	id := strings.Join(strings.Fields(strings.Join(p.ICalParameters["TZID"], ",")), " ")
	zone := z.named(id)
	if zone == time.UTC { // that says nothing about the place
		zone, inUTC = cmp.Or(z.home, zone), true
	}
	switch zone = cmp.Or(zone, z.home); {
	case id != "" && !inUTC:
		return z.inZone(wall, id)
	case zone == nil:
		return moment{Time: wall, floating: true}, nil
	case inUTC:
		return moment{Time: wall.In(zone), zone: zone.String()}, nil
	}
	return moment{Time: onClock(wall, zone), zone: zone.String()}, nil
}

const wallLayout = "20060102T150405"

func (z *zones) inZone(wall time.Time, id string) (moment, error) {
	m := z.meaningOf(id)
	if m.exact != nil {
		return moment{Time: onClock(wall, m.exact), zone: m.exact.String()}, nil
	}
	if m.offsets == nil {
		return moment{}, fmt.Errorf("is in the unknown time zone %.60q", id)
	}
	// One Windows zone covers several countries, so the planner's own is the likeliest if its clocks agree.
	for _, zone := range slices.Concat([]*time.Location{z.home}, m.candidates) {
		if zone != nil && agree(m.offsets, offsetsIn(zone), wall) {
			return moment{Time: onClock(wall, zone), zone: zone.String()}, nil
		}
	}
	return moment{Time: onClock(wall, time.FixedZone("", m.offsets(wall)))}, nil
}

// agree reports whether two zones have the same offset at a time, and in the winter and the summer of its year.
func agree(a, b offsets, wall time.Time) bool {
	january, july := seasons(wall.Year())
	return a(wall) == b(wall) && a(january) == b(january) && a(july) == b(july)
}

// seasons returns two times in a year, of which one is in summer time wherever there is any.
func seasons(year int) (january, july time.Time) {
	january = time.Date(year, time.January, 15, 12, 0, 0, 0, time.UTC)
	return january, january.AddDate(0, 6, 0)
}

// named returns the zone that an IANA or a Windows name stands for, or nil.
func (z *zones) named(id string) *time.Location {
	if id == "" {
		return nil
	}
	if m := z.meaningOf(id); m.exact != nil {
		return m.exact
	}
	return ics.WindowsTimezoneToIANA(id)
}

func (z *zones) meaningOf(id string) meaning {
	m, known := z.meanings[id]
	if known || len(z.meanings) == maxZones {
		return m
	}
	m.exact = ianaZone(id)
	windows := ics.WindowsTimezoneToIANA(id) // by CLDR's table
	switch {
	case m.exact != nil:
	case windows != nil:
		m.offsets, m.candidates = offsetsIn(windows), []*time.Location{windows}
	case len(z.definitions[id]) > 0:
		m.offsets, m.candidates = z.definitions[id].offsetAt, zonesMentioned(id)
	default:
		m = displayedZone(id)
	}
	z.meanings[id] = m
	return m
}

// ianaZone returns the zone that a TZID names, or nil. The name may follow a prefix, as in /mozilla.org/20050126_1/Europe/Berlin.
func ianaZone(id string) *time.Location {
	if slices.Contains([]string{"UTC", "GMT", "Z", "Etc/UTC", "Etc/GMT", "tzone://Microsoft/Utc"}, id) {
		return time.UTC
	}
	parts := strings.Split(strings.ReplaceAll(id, " ", "_"), "/")
	for n := min(len(parts), 3); n >= 2; n-- {
		if zone, err := time.LoadLocation(strings.Join(parts[len(parts)-n:], "/")); err == nil {
			return zone
		}
	}
	return nil
}

// zonesMentioned returns the zones of the cities and regions in a name such as "(UTC-05:00) Eastern Time (US & Canada)".
func zonesMentioned(id string) (all []*time.Location) {
	parts := strings.FieldsFunc(id, func(r rune) bool { return strings.ContainsRune("(),;/", r) })
	for _, part := range parts[:min(len(parts), maxZoneParts)] {
		part = strings.TrimSpace(part)
		if zone := ics.WindowsTimezoneToIANA(strings.TrimSuffix(part, " Time") + " Standard Time"); zone != nil {
			all = append(all, zone)
		}
		for _, region := range []string{"Europe", "America", "Australia", "Asia", "Africa", "Pacific", "Atlantic"} {
			if zone := ianaZone(region + "/" + part); zone != nil {
				all = append(all, zone)
			}
		}
	}
	return all
}

var displayedOffset = regexp.MustCompile(`^\((?:UTC|GMT)([+-]\d\d:\d\d)?\)`)

// displayedZone interprets the name that Windows displays. Its offset is that of the winter, so only its places tell that of the summer.
func displayedZone(id string) meaning {
	m := displayedOffset.FindStringSubmatch(id)
	if m == nil {
		return meaning{}
	}
	stated, _ := readOffset(strings.ReplaceAll(cmp.Or(m[1], "+00:00"), ":", ""))
	january, july := seasons(time.Now().Year())
	for _, zone := range zonesMentioned(id) {
		if in := offsetsIn(zone); min(in(january), in(july)) == stated {
			return meaning{offsets: in, candidates: []*time.Location{zone}}
		}
	}
	return meaning{}
}
