package weddings

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
	_ "time/tzdata" // the same time zones on every machine

	"github.com/wedsync/wedsync/edge/input/table"
)

// readZone returns nil if name is empty.
func readZone(name string) (*time.Location, error) {
	if name == "" {
		return nil, nil
	}
	zone, err := time.LoadLocation(strings.ReplaceAll(name, " ", "_"))
	if err != nil || !strings.Contains(name, "/") && name != "UTC" { // EST, for example, has no summer time
		return nil, fmt.Errorf("%.40q is not a time zone; use a name such as Europe/Berlin or America/New_York", name)
	}
	return zone, nil
}

// zoneAfter matches the end of "2:00 PM (GMT+1)", "3pm EDT" and "3pm Eastern time". It also matches names that namedZones lacks.
var zoneAfter = regexp.MustCompile(` \(?(?:(?:GMT|UTC)([-+]\d\d?)(?::?(\d\d))?|` +
	`([A-Z]{2}[SD]?T|MES?Z|(?i:[ecmp][sd]?t|ces?t|bst|gmt|utc|eastern|central|mountain|pacific))(?: [Tt]ime)?|\p{Lu}\pL+ [Tt]ime)\)?$`)

// namedZones has the names that people and programs write after a time. Each means the region's clocks on that day, because
// people write EST all year.
var namedZones = map[string]string{
	"America/New_York": "ET EST EDT EASTERN", "America/Chicago": "CT CST CDT CENTRAL", "America/Denver": "MT MST MDT MOUNTAIN",
	"America/Los_Angeles": "PT PST PDT PACIFIC", "America/Anchorage": "AKST AKDT", "Pacific/Honolulu": "HST", "UTC": "UTC GMT",
	"Europe/London": "BST", "Europe/Lisbon": "WET WEST", "Europe/Berlin": "CET CEST MEZ MESZ", "Europe/Athens": "EET EEST",
}

// zoneCalled returns the time zone that a name in capitals stands for, or nil. Regions share abbreviations, so home comes first. It may be nil.
func zoneCalled(name string, home *time.Location) *time.Location {
	for _, month := range []time.Month{time.January, time.July} {
		if own, _ := time.Date(2030, month, 1, 0, 0, 0, 0, cmp.Or(home, time.UTC)).Zone(); own == name {
			return cmp.Or(home, time.UTC)
		}
	}
	for region, names := range namedZones {
		if slices.Contains(strings.Fields(names), name) {
			zone, _ := readZone(region) // the regions are valid
			return zone
		}
	}
	return nil
}

// withoutZone splits a UTC offset or a known name of a time zone from a cell. The zone is nil if there is none.
func withoutZone(c table.Cell, home *time.Location) (table.Cell, *time.Location) {
	text := c.Words()
	m := zoneAfter.FindStringSubmatch(text)
	if _, isTimestamp := table.Timestamp(text); m == nil || isTimestamp {
		return c, nil
	}
	zone := zoneCalled(strings.ToUpper(m[3]), home)
	if m[1] != "" {
		offset, _ := time.ParseDuration(m[1] + "h" + cmp.Or(m[2], "0") + "m") // the pattern allows only numbers
		zone = time.FixedZone("", int(offset.Seconds()))
	}
	if zone == nil {
		return c, nil
	}
	text = strings.TrimSuffix(text, m[0])
	return table.Cell{Text: text, Raw: text}, zone
}

// cutZone returns a field's cell without the time zone that it names. That zone applies to all of the row's times.
func (r *record) cutZone(field string) table.Cell {
	c, named := withoutZone(r.Cell(field), r.zone)
	r.namedZone = cmp.Or(named, r.namedZone)
	return c
}

// inNamedZone gives a time the zone that its row names after a time, unless the row's own zone has the same offset.
func (r *record) inNamedZone(w when) when {
	if r.namedZone == nil || w.offset != nil || !w.hasClock {
		return w
	}
	local, _, _ := w.in(r.zone) // an error makes them differ
	if named, _, _ := w.in(r.namedZone); named != local {
		w.offset = r.namedZone
	}
	return w
}

// isUTC reports whether a time is written in UTC. Databases export that, so it does not say where the wedding is.
func (w when) isUTC() bool {
	_, at, err := w.in(nil)
	_, offset := at.Zone()
	return err == nil && w.hasClock && offset == 0
}

// inRowZone settles a time whose UTC offset contradicts the time zone in its row. That happens when someone changes
// the date or the zone in an export, and leaves the offset.
func (r *record) inRowZone(w when) when {
	zone := r.zone
	hasOffset := w.hasClock && w.offset != nil
	if r.options.Basic || !hasOffset || r.Text("timeZone") == "" {
		return w
	}
	_, at, err := w.in(nil)
	_, written := at.Zone()
	offsetIn := func(months int) int {
		_, offset := at.AddDate(0, months, 0).In(zone).Zone()
		return offset
	}
	otherSeason := written == offsetIn(4) || written == offsetIn(8)
	switch {
	case err != nil, written == offsetIn(0), written == 0 && !otherSeason && !r.export:
		return w
	case otherSeason && (written != 0 || r.export):
		w.offset = nil
		return w
	}
	switch r.ask(Question{
		ID: offsetQuestion, Text: fmt.Sprintf("The time %s in line %d does not fit the time zone %s. Which is meant?", at.Format(time.RFC3339), r.Line, zone),
		Choices: []Choice{
			{"clock", fmt.Sprintf("%s in %s, as it is written", at.Format("15:04"), zone)},
			{"moment", fmt.Sprintf("%s in %s, which is the same moment", at.In(zone).Format("15:04"), zone)},
		},
		Later: "the weddings whose times do not fit their time zone are left out",
	}) {
	case "clock":
		w.offset = nil
	case "":
		r.waiting = "its time does not fit its time zone"
	}
	return w
}
