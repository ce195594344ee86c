package wedding

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/fact"
)

// The facts that make up the run sheet, besides the product's list in FactSchedule.
const (
	// ItemPrefix, followed by an item's ID, names the fact that holds the item as JSON.
	ItemPrefix = "item:"
	// FactDelay says how late the day runs.
	FactDelay = "delay"
	// listPrefix, followed by an owner, names the fact that holds the list from or for that supplier.
	listPrefix = "list:"
)

// Ceremony is the ID of the item that begins at the wedding's start.
const Ceremony = "ceremony"

// The limits of a run sheet.
const (
	MaxItems     = 250
	maxItemDays  = 7 // before or after the wedding day
	maxNoteChars = 500
)

const minutesPerDay = 24 * 60

// Item is an entry of the run sheet, as it is defined. Its start is fixed by Time, or follows another item.
type Item struct {
	Title        string   `json:"title" example:"Portraits"`
	Time         string   `json:"time,omitempty" example:"09:00" doc:"A fixed start, in the wedding's local time. It keeps its time of day when the wedding moves."`
	Day          int      `json:"day,omitempty" doc:"With time, the number of days after the wedding day. The day before is -1."`
	After        string   `json:"after,omitempty" example:"ceremony" doc:"Instead of time, the id of the item that this one follows."`
	Offset       int      `json:"offset,omitempty" doc:"With after, the minutes from that item's start to this one's. It can be negative."`
	Duration     int      `json:"duration,omitempty" doc:"In minutes."`
	Place        string   `json:"place,omitempty" doc:"If it is not the wedding's place."`
	Note         string   `json:"note,omitempty"`
	Participants []string `json:"participants,omitempty" doc:"The ids of the participants whom it concerns. None means everybody."`
}

// isPart reports whether a fact is a part of the run sheet. Recipients hold the result, as FactSchedule.
func isPart(name string) bool {
	return name == FactDelay || strings.HasPrefix(name, ItemPrefix) || strings.HasPrefix(name, listPrefix)
}

// itemized reports whether the run sheet has been edited, rather than only published as lists.
func (w *Wedding) itemized() bool { return w.Sheets != nil && w.Sheets.Itemized }

var itemID = regexp.MustCompile(`^[\pL\pN][\pL\pN_.-]{0,63}$`)

func readItem(value string) (item Item, ok bool) {
	return item, value != "" && event.Decode([]byte(value), &item) == nil
}

// words describes the item for a history or a conflict.
func (item Item) words() string {
	switch {
	case item.After != "" && item.Offset < 0:
		return fmt.Sprintf("%s, %d minutes before %s", item.Title, -item.Offset, item.After)
	case item.After != "":
		return fmt.Sprintf("%s, %d minutes after %s", item.Title, item.Offset, item.After)
	case item.Day != 0:
		return fmt.Sprintf("%s, %s on day %+d", item.Title, item.Time, item.Day)
	}
	return strings.TrimSuffix(item.Title+", "+item.Time, ", ")
}

// partWords is like Item.words, for any value of a part.
func partWords(name, value string) string {
	if name == FactDelay && value != "" {
		return fmt.Sprint(readDelay(value).Minutes, " minutes")
	}
	if item, ok := readItem(value); ok {
		return item.words()
	}
	return ""
}

// check tidies an item, and returns an error if it is invalid by itself. The error's field is that of the item.
func (item *Item) check(id string) *event.FieldError {
	fail := func(field, format string, args ...any) *event.FieldError {
		return &event.FieldError{Field: field, Reason: fmt.Sprintf(format, args...)}
	}
	item.Title, item.Place, item.Note = strings.TrimSpace(item.Title), strings.TrimSpace(item.Place), strings.TrimSpace(item.Note)
	item.Participants = slices.Compact(slices.Sorted(slices.Values(item.Participants)))
	clock, timed := readClock(item.Time)
	switch {
	case !itemID.MatchString(id):
		return fail("id", "%.80q must have 1 to 64 letters, digits, dots, hyphens or underscores, such as set-up", id)
	case item.Title == "":
		return fail("title", `is missing; give one such as "Set-up"`)
	case utf8.RuneCountInString(item.Title) > fact.MaxChars:
		return fail("title", "has %d characters; the maximum is %d", utf8.RuneCountInString(item.Title), fact.MaxChars)
	case utf8.RuneCountInString(item.Place) > fact.MaxChars:
		return fail("place", "has %d characters; the maximum is %d", utf8.RuneCountInString(item.Place), fact.MaxChars)
	case utf8.RuneCountInString(item.Note) > maxNoteChars:
		return fail("note", "has %d characters; the maximum is %d", utf8.RuneCountInString(item.Note), maxNoteChars)
	case item.Time != "" && !timed:
		return fail("time", "%.40q is not a time of day; use one such as 09:00, and day for another day", item.Time)
	case id == Ceremony && item.After != "":
		return fail("after", "cannot be set for the ceremony, which begins at the wedding's start; give a time instead")
	case timed && item.After != "":
		return fail("time", "%s cannot be combined with after; leave out one of them", item.Time)
	case !timed && item.After == "" && id != Ceremony:
		return fail("time", `is missing; give a time such as "09:00", or after and offset to follow another item`)
	case item.Offset != 0 && item.After == "":
		return fail("offset", "%d needs after, the item from which it counts", item.Offset)
	case item.Day != 0 && !timed:
		return fail("day", "%d needs a time", item.Day)
	case max(item.Day, -item.Day) > maxItemDays:
		return fail("day", "%d is more than %d days from the wedding", item.Day, maxItemDays)
	case max(item.Offset, -item.Offset) > maxItemDays*minutesPerDay:
		return fail("offset", "%d minutes are more than %d days", item.Offset, maxItemDays)
	case item.Duration < 0 || item.Duration > minutesPerDay:
		return fail("duration", "%d must be from 0 to %d minutes; use one item for each day", item.Duration, minutesPerDay)
	case timed:
		item.Time = clockText(clock)
	}
	return nil
}

// readPart is readChange for an item or the delay.
func readPart(name string, raw json.RawMessage) (string, error) {
	if string(raw) == "null" {
		return "", nil
	}
	var value any = new(delay)
	id, isItem := strings.CutPrefix(name, ItemPrefix)
	if isItem {
		value = new(Item)
	}
	if strings.HasPrefix(name, listPrefix) || event.Decode(raw, value) != nil {
		return "", errors.New("cannot be set that way; change the items of the schedule")
	}
	if item, ok := value.(*Item); ok {
		if invalid := item.check(id); invalid != nil {
			return "", invalid
		}
	}
	text, err := event.Encode(value)
	return string(text), err
}

// Item returns the definition of an item. The ceremony's has the time of the wedding's start.
func (w *Wedding) Item(id string) (Item, bool) {
	p := w.plan()
	if s := p.find(id); s != nil {
		return p.definition(s), true
	}
	if id == Ceremony {
		return p.definition(p.ceremony()), true
	}
	return Item{}, false
}

// FixAt gives an item the fixed start that a time such as 2027-06-11T10:00:00+02:00 has at this wedding. Its error is an
// *event.FieldError.
func (w *Wedding) FixAt(item *Item, start string) error {
	m, invalid := event.ReadMoment(start)
	switch {
	case invalid != nil || m.AllDay:
		return &event.FieldError{Field: "start", Reason: fmt.Sprintf(`%.60q must be a time with its UTC offset; for a time of day such as 09:00, use time`, start)}
	case w.Start().IsZero():
		return &event.FieldError{Field: "start", Reason: "needs a wedding with a date; use time, such as 09:00, until it has one"}
	}
	minutes := w.calendar(w.Start()).minutesOf(m.Time)
	item.Day, item.Time, item.After, item.Offset = dayNumber(minutes), clockText(minutes), "", 0
	return nil
}

// EditItems returns the changes that set some items, by ID, and remove those that are nil. A supplier, unlike the product
// and the couple, may change only her own. Errors are *event.FieldError; [Wedding.Announce] finds further ones.
func (w *Wedding) EditItems(edits map[string]*Item, author Owner) (Changes, error) {
	if len(edits) > 2*MaxItems {
		return nil, &event.FieldError{Field: "items", Reason: fmt.Sprintf("has %d entries; a schedule can have %d items", len(edits), MaxItems)}
	}
	changes, p := Changes{}, w.plan()
	for _, id := range slices.Sorted(maps.Keys(edits)) {
		item, old := edits[id], p.find(id)
		invalid := w.checkEdit(id, item, old, author)
		if invalid == nil && item != nil && id == Ceremony {
			item, invalid = w.editCeremony(*item, changes)
		}
		if invalid != nil {
			return nil, &event.FieldError{Field: itemField(id, invalid.Field), Reason: invalid.Reason}
		}
		if text, _ := event.Encode(item); old == nil && item != nil || old != nil && (!old.isDefinedAs(text) || len(old.scopes) > 0) {
			changes[ItemPrefix+id] = text
		}
	}
	return changes, nil
}

func itemField(id, field string) string {
	return strings.TrimSuffix(fmt.Sprintf("items.%.64s.%s", id, field), ".")
}

// checkEdit returns an error if an author may not replace an item, or the new one is invalid. Either item may be nil.
func (w *Wedding) checkEdit(id string, item *Item, old *slot, author Owner) *event.FieldError {
	if len(author) > 0 && author.Couple() == "" {
		own := func(participants []string) bool {
			return slices.ContainsFunc(w.Active(), func(p *Participant) bool { return p.Owner.Includes(author) && slices.Contains(participants, p.ID) })
		}
		if id == Ceremony || old != nil && !own(old.Participants) || item != nil && !own(item.Participants) {
			return &event.FieldError{Reason: "is not yours; you can change only the items that have you among their participants, and not the ceremony"}
		}
	}
	if item == nil {
		if id == Ceremony {
			return &event.FieldError{Reason: "cannot be removed, because it is the wedding's start; postpone the wedding instead"}
		}
		return nil
	}
	for _, participant := range item.Participants {
		if w.ParticipantByID(participant) == nil && (old == nil || !slices.Contains(old.Participants, participant)) {
			return &event.FieldError{Field: "participants", Reason: fmt.Sprintf("%.80q does not work on this wedding; add the participant first", participant)}
		}
	}
	return item.check(id)
}

// editCeremony moves the time of the ceremony's item to the wedding's start, and returns the rest.
func (w *Wedding) editCeremony(item Item, changes Changes) (*Item, *event.FieldError) {
	clock, timed := readClock(item.Time)
	cal := w.calendar(w.Start())
	switch {
	case item.Day != 0:
		return nil, &event.FieldError{Field: "day", Reason: "cannot be set for the ceremony; change the wedding's start to move it to another day"}
	case timed && (w.Start().IsZero() || w.Start().AllDay && fact.Location(w.value(FactTimeZone)) == nil):
		return nil, &event.FieldError{Field: "time", Reason: "needs the wedding's date and time zone; set its start, such as 2027-06-12T16:00:00+02:00"}
	case timed && (w.Start().AllDay || clock != cal.minutesOf(w.Start().Time)):
		changes[FactStart] = fact.Time.Encode(cal.at(clock).Format(time.RFC3339))
	}
	item.Time = ""
	return &item, nil
}

// with returns a copy of the wedding's facts in which the given values are the newest.
func (w *Wedding) with(values map[string]string) *Wedding {
	trial, newest := &Wedding{Facts: map[string]*Fact{}, Participants: w.Participants}, event.Stamp{}
	for name, f := range w.Facts {
		trial.Facts[name] = &Fact{Claims: slices.Clone(f.Claims)}
		newest.At = max(newest.At, f.Current().Stamp.At+1)
	}
	for name, value := range values {
		trial.add(name, Claim{Value: value, Stamp: newest})
	}
	return trial
}

// checkItems returns an error if changed items leave the run sheet with too many, or with one that has no start.
func (p *plan) checkItems(values map[string]string) error {
	changed := func(id string) bool { _, ok := values[ItemPrefix+id]; return ok }
	for _, s := range p.slots {
		fail := func(id, field, format string, args ...any) error {
			return &event.FieldError{Field: itemField(id, field), Reason: fmt.Sprintf(format, args...)}
		}
		switch chain, closed := p.chain(s); {
		case s.After != "" && p.find(s.After) == nil && changed(s.After):
			return fail(s.After, "", "cannot be removed, because %s follows it; change or remove that item too", s.id)
		case !changed(s.id):
		case len(p.slots) > MaxItems:
			return fail(s.id, "", "would make %d items; the maximum is %d", len(p.slots), MaxItems)
		case s.After != "" && p.find(s.After) == nil:
			return fail(s.id, "after", "%.80q is not an item of this schedule; use %s or another item's id", s.After, Ceremony)
		case closed:
			return fail(s.id, "after", "makes a cycle, %s; give one of these items a fixed time", strings.Join(chain, " → "))
		case s.timed && max(dayNumber(s.minutes), -dayNumber(s.minutes)) > maxItemDays:
			return fail(s.id, "offset", "puts the item more than %d days from the wedding", maxItemDays)
		}
	}
	return nil
}

// makeRoomForPart forgets the item that was removed first, if the wedding has very many.
func (w *Wedding) makeRoomForPart() {
	if len(w.Facts) < 3*MaxItems {
		return
	}
	removed := slices.DeleteFunc(slices.Collect(maps.Keys(w.Facts)), func(name string) bool { return !isPart(name) || w.Facts[name].Current().Value != "" })
	if len(removed) > 0 {
		delete(w.Facts, slices.MinFunc(removed, func(a, b string) int {
			return cmp.Or(w.Facts[a].Current().Stamp.Compare(w.Facts[b].Current().Stamp), strings.Compare(a, b))
		}))
	}
}
