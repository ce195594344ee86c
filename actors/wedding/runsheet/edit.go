package runsheet

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// Item returns the definition of an item. The ceremony's has the time of the wedding's start.
func (sc *Schedule) Item(id string) (Item, bool) {
	if s := sc.find(id); s != nil {
		return sc.definition(s), true
	}
	if id == facts.Ceremony {
		return sc.definition(sc.ceremony()), true
	}
	return Item{}, false
}

// EditItems returns the changes that set some items, by ID, and remove those that are nil. A supplier, unlike the product and the
// couple, may change only its own items. Errors are *event.FieldError; editing.Editor.Announce finds further ones.
func (sc *Schedule) EditItems(edits map[string]*Item, author facts.Owner) (facts.Changes, error) {
	if len(edits) > 2*facts.MaxItems {
		return nil, facts.InvalidField("items", "has %d entries; a schedule can have %d items", len(edits), facts.MaxItems)
	}
	changes := facts.Changes{}
	for _, id := range slices.Sorted(maps.Keys(edits)) {
		item, old := edits[id], sc.find(id)
		invalid := sc.checkEdit(id, item, old, author)
		if invalid == nil && item != nil && id == facts.Ceremony {
			item, invalid = EditCeremony(sc.facts, *item, changes)
		}
		if invalid != nil {
			return nil, &event.FieldError{Field: ItemField(id, invalid.Field), Reason: invalid.Reason}
		}
		text, _ := event.Encode(item)
		added := old == nil && item != nil
		changed := old != nil && (!old.isDefinedAs(text) || len(old.scopes) > 0)
		if added || changed {
			changes[facts.ItemPrefix+id] = text
		}
	}
	return changes, nil
}

// ItemField returns the path of an item's field for an error, such as items.setup.time. field may be empty.
func ItemField(id, field string) string {
	return strings.TrimSuffix(fmt.Sprintf("items.%.64s.%s", id, field), ".")
}

// checkEdit returns an error if an author may not replace an item, or the new one is invalid. Either item may be nil.
func (sc *Schedule) checkEdit(id string, item *Item, old *slot, author facts.Owner) *event.FieldError {
	if len(author) > 0 && author.Couple() == "" {
		if invalid := sc.checkOwnEdit(id, item, old, author); invalid != nil {
			return invalid
		}
	}
	if item == nil {
		if id == facts.Ceremony {
			return &event.FieldError{Reason: "cannot be removed, because it is the wedding's start; postpone the wedding instead"}
		}
		return nil
	}
	for _, participant := range item.Participants {
		if sc.team.ParticipantByID(participant) == nil && (old == nil || !slices.Contains(old.Participants, participant)) {
			return facts.InvalidField("participants", "%.80q does not work on this wedding; add the participant first", participant)
		}
	}
	return item.check(id)
}

// checkOwnEdit is the part of checkEdit that applies only to a supplier.
func (sc *Schedule) checkOwnEdit(id string, item *Item, old *slot, supplier facts.Owner) *event.FieldError {
	own := func(participants []string) bool {
		return slices.ContainsFunc(sc.team.Active(), func(p *team.Participant) bool {
			return p.Owner.Includes(supplier) && slices.Contains(participants, p.ID)
		})
	}
	var roles, hired []string
	if old != nil {
		roles, hired = old.Roles, old.hired
	}
	wasOwn := old == nil || own(sc.participantsOf(old)) || own(hired)
	staysOwn := item == nil || own(item.Participants) || own(hired)
	switch {
	case id == facts.Ceremony || !wasOwn || !staysOwn:
		return facts.InvalidField("", "is not yours; you can change only the items that have you among their participants, and not the ceremony")
	case item != nil && !slices.Equal(item.Roles, roles):
		return facts.InvalidField("roles", "can be changed only by the planner; send the item's current roles")
	}
	return nil
}

// CheckItems returns an error if changed items leave the run sheet with too many, or with one that has no start.
func (sc *Schedule) CheckItems(values map[string]string) error {
	changed := func(id string) bool { _, ok := values[facts.ItemPrefix+id]; return ok }
	for _, s := range sc.slots {
		fail := func(id, field, format string, args ...any) error {
			return &event.FieldError{Field: ItemField(id, field), Reason: fmt.Sprintf(format, args...)}
		}
		switch chain, closed := sc.chain(s); {
		case s.After != "" && sc.find(s.After) == nil && changed(s.After):
			return fail(s.After, "", "cannot be removed, because %s follows it; change or remove that item too", s.id)
		case !changed(s.id):
		case len(sc.slots) > facts.MaxItems:
			return fail(s.id, "", "would make %d items; the maximum is %d", len(sc.slots), facts.MaxItems)
		case s.After != "" && sc.find(s.After) == nil:
			return fail(s.id, "after", "%.80q is not an item of this schedule; use %s or another item's id", s.After, facts.Ceremony)
		case closed:
			return fail(s.id, "after", "makes a cycle, %s; give one of these items a fixed time", strings.Join(chain, " → "))
		case s.timed && max(dayNumber(s.minutes), -dayNumber(s.minutes)) > facts.MaxItemDays:
			return fail(s.id, "offset", "puts the item more than %d days from the wedding", facts.MaxItemDays)
		}
	}
	return nil
}

// FixAt gives an item the fixed start that a time such as 2027-06-11T10:00:00+02:00 has at this wedding. Its error is an
// *event.FieldError.
func FixAt(fs facts.Set, item *Item, start string) error {
	m, invalid := event.ReadMoment(start)
	switch {
	case invalid != nil || m.AllDay:
		return facts.InvalidField("start", `%.60q must be a time with its UTC offset; for a time of day such as 09:00, use time`, start)
	case fs.Start().IsZero():
		return &event.FieldError{Field: "start", Reason: "needs a wedding with a date; use time, such as 09:00, until it has one"}
	}
	cal := calendarOf(fs, fs.Start())
	if !cal.known {
		return facts.InvalidField("start", "needs the wedding's time zone or time of day; use time, such as 09:00, until it has one")
	}
	minutes := cal.minutesOf(m.Time)
	if !cal.at(minutes).Equal(m.Truncate(time.Minute)) {
		return facts.InvalidField("start", "%s is in the hour that the clocks repeat; use after and offset instead", m.Text)
	}
	item.Day = dayNumber(minutes)
	item.Time = clockText(minutes)
	item.After = ""
	item.Offset = 0
	return nil
}

// EditCeremony moves the time of the ceremony's item to the wedding's start, and returns the rest.
func EditCeremony(fs facts.Set, item Item, changes facts.Changes) (*Item, *event.FieldError) {
	clock, timed := readClock(item.Time)
	cal := calendarOf(fs, fs.Start())
	lacksDateOrZone := fs.Start().IsZero() || fs.Start().AllDay && fact.Location(fs.Value(facts.TimeZone)) == nil
	switch {
	case item.Day != 0:
		return nil, facts.InvalidField("day", "cannot be set for the ceremony; change the wedding's start to move it to another day")
	case timed && lacksDateOrZone:
		return nil, facts.InvalidField("time", "needs the wedding's date and time zone; set its start, such as 2027-06-12T16:00:00+02:00")
	case timed && (fs.Start().AllDay || clock != cal.minutesOf(fs.Start().Time)):
		changes[facts.Start] = fact.Time.Encode(cal.at(clock).Format(time.RFC3339))
	}
	item.Time = ""
	return &item, nil
}
