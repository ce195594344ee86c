package editing

import (
	"cmp"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// ReviewRow is what a change means for one supplier. It is read from the brief, as the supplier's messages are.
type ReviewRow struct {
	Participant       string       `json:"participant" doc:"A supplier with several roles is listed under the first."`
	CallTimes         []string     `json:"callTimes,omitempty" doc:"When the supplier's work begins on each day. Omitted if the supplier is not needed."`
	PreviousCallTimes []string     `json:"previousCallTimes,omitempty" doc:"Omitted if they stay the same."`
	FirstItem         string       `json:"firstItem,omitempty" doc:"The title of the item at the first call time."`
	Place             string       `json:"place,omitempty" doc:"The place of that item, or else the wedding's."`
	Changes           []Difference `json:"changes,omitempty"`
	Told              bool         `json:"told" doc:"The supplier gets a message about the change."`
	Warning           string       `json:"warning,omitempty" doc:"Set if no item names the supplier."`
}

// Difference is an old and a new value.
type Difference struct {
	Fact     string `json:"fact" doc:"A name such as address or item:set-up."`
	Title    string `json:"title,omitempty" doc:"For an item, its title."`
	Value    string `json:"value,omitempty" doc:"For an item, the parts that differ in words, as in the message. Omitted if the fact or the item is removed."`
	Previous string `json:"previous,omitempty"`
}

// review returns a row for each supplier.
func (as *Assessor) review(before []Outlook) (rows []ReviewRow) {
	warnings := map[string]string{}
	for _, w := range as.Snapshot.Schedule().Unassigned(as.Exemptions) {
		warnings[w.Participant] = w.Message
	}
	for _, o := range before {
		if p := as.Team.ParticipantByID(o.row.ID); p != nil && o.row.Kind == tracking.KindParticipant {
			row := as.reviewRow(&o, p)
			row.Warning = warnings[p.ID]
			rows = append(rows, row)
		}
	}
	return rows
}

func (as *Assessor) reviewRow(o *Outlook, p *team.Participant) ReviewRow {
	b, changed := as.Snapshot.Brief(o.row.Person), as.changedSince(o)
	row := ReviewRow{Participant: p.ID}
	for _, name := range slices.Sorted(slices.Values(changed)) {
		if name != facts.Schedule {
			row.Changes = append(row.Changes, Difference{Fact: name, Value: b.Facts[name].Value, Previous: o.facts[name].Value})
		}
	}
	if b.Need != brief.Needed {
		return row
	}
	lines := as.linesSince(o)
	if slices.Contains(changed, facts.Schedule) {
		row.Changes = append(row.Changes, as.itemDifferences(o, lines)...)
	}
	row.CallTimes = as.Snapshot.CallTimes(p)
	if !slices.Equal(row.CallTimes, o.callTimes) {
		row.PreviousCallTimes = o.callTimes
	}
	var first event.SheetLine
	if len(row.CallTimes) > 0 {
		first = runsheet.CallLine(lines, row.CallTimes[0])
	}
	row.FirstItem = first.Title
	row.Place = cmp.Or(first.Place, as.Snapshot.Facts.Location())
	return row
}

// itemDifferences returns the old and new values in a person's changed lines.
func (as *Assessor) itemDifferences(o *Outlook, lines []event.SheetLine) (all []Difference) {
	firstSheet := o.facts[facts.Schedule].Value == "" // its lines are new, but not marked
	for _, l := range lines {
		onlyStart := l.ID == facts.Ceremony && !l.Own && l.End+l.Place+l.Note == ""
		isNew := firstSheet && !onlyStart
		if l.Change == "" && !isNew {
			continue
		}
		if l.ID == facts.Ceremony && (l.Change == "" || l.Change == event.LineAdded) {
			l.Change = event.LineEdited // its start is known, so the news is in its other values
		}
		value, previous := l.Difference(as.hours)
		d := Difference{Fact: facts.ItemPrefix + l.ID, Title: l.Title, Value: cmp.Or(value, "no time yet"), Previous: previous}
		if l.Change == event.LineRemoved {
			d.Value, d.Previous = "", value
		}
		all = append(all, d)
	}
	return all
}

// hours formats a line's start and end, with the date if that is not the wedding's.
func (as *Assessor) hours(start, end string) string {
	if at := facts.ParseMoment(start); !at.IsZero() {
		layout := "15:04"
		if !facts.DayOf(at).Equal(facts.DayOf(as.Snapshot.Facts.Start())) {
			layout = "Mon 2 Jan 15:04"
		}
		start = at.Format(layout)
	}
	if at := facts.ParseMoment(end); !at.IsZero() {
		end = at.Format("15:04")
	}
	return strings.TrimSuffix(start+"–"+end, "–")
}
