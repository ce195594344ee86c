package runsheet

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/timeofday"
)

// The limits of an item.
const (
	maxNoteChars = 500 // characters of the note of an item or of a list's entry; if exceeded: field_invalid
	maxItemRoles = 20  // roles of an item; if exceeded: field_invalid
	maxRoleChars = 80  // characters of an item's role; if exceeded: field_invalid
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
	Participants []string `json:"participants,omitempty" doc:"The ids of the participants whom it concerns. Without participants, roles and info, it concerns everybody."`
	Roles        []string `json:"roles,omitempty" doc:"It also concerns every participant who has one of these roles, now or later. Case and accents are ignored."`
	Info         bool     `json:"info,omitempty" doc:"It is for information only: suppliers see it in the whole day, but it is not theirs. Naming a participant or a role clears it."`
}

// isItemID reports whether text can be the ID of an item.
func isItemID(text string) bool {
	for at, r := range text {
		alphanumeric := unicode.IsLetter(r) || unicode.IsNumber(r)
		if !alphanumeric && (at == 0 || !strings.ContainsRune("_.-", r)) {
			return false
		}
	}
	return text != "" && utf8.RuneCountInString(text) <= 64
}

// ReadItem decodes the value of an item's fact. It reports false if the item has been removed, or the value is not an item.
func ReadItem(value string) (item Item, ok bool) {
	return item, value != "" && event.Decode([]byte(value), &item) == nil
}

// words describes the item for a history or a conflict.
func (item Item) words() string {
	switch {
	case item.After != "" && item.Offset < 0:
		return fmt.Sprintf("%s, %s before %s", item.Title, distanceWords(-item.Offset), item.After)
	case item.After != "":
		return fmt.Sprintf("%s, %s after %s", item.Title, distanceWords(item.Offset), item.After)
	case item.Day != 0:
		return fmt.Sprintf("%s, %s (%s)", item.Title, item.Time, DayWords(item.Day))
	}
	return strings.TrimSuffix(item.Title+", "+item.Time, ", ")
}

// DayWords names the day that is some days after the wedding's, without a date.
func DayWords(day int) string {
	switch {
	case day == 0:
		return "Wedding day"
	case day == -1:
		return "1 day before"
	case day == 1:
		return "1 day after"
	case day < 0:
		return fmt.Sprint(-day, " days before")
	}
	return fmt.Sprint(day, " days after")
}

func distanceWords(minutes int) string {
	if minutes <= 120 {
		return fmt.Sprint(minutes, " minutes")
	}
	return fmt.Sprintf("%d:%02d hours", minutes/60, minutes%60)
}

// DescribePart puts the value of an item or of the delay into words. It returns "" for any other value.
func DescribePart(name, value string) string {
	if name == facts.Delay && value != "" {
		return fmt.Sprint(readDelay(value).Minutes, " minutes")
	}
	if item, ok := ReadItem(value); ok {
		return item.words()
	}
	return ""
}

// hasRole reports whether the item is for whoever has a role.
func (item *Item) hasRole(role string) bool {
	return slices.ContainsFunc(item.Roles, func(own string) bool { return team.SameRole(own, role) })
}

// tidy gives equal items the same encoding.
func (item *Item) tidy() {
	item.Title = strings.TrimSpace(item.Title)
	item.Place = strings.TrimSpace(item.Place)
	item.Note = strings.TrimSpace(item.Note)
	item.Participants = slices.Compact(slices.Sorted(slices.Values(item.Participants)))
	roles := collect.Filter(collect.Map(item.Roles, strings.TrimSpace), func(role string) bool { return role != "" })
	slices.SortStableFunc(roles, func(a, b string) int { return strings.Compare(facts.Slug(a), facts.Slug(b)) })
	item.Roles = slices.CompactFunc(roles, team.SameRole)
	item.Info = item.Info && len(item.Participants)+len(item.Roles) == 0
}

// checkUnfinished is the part of check that also applies to an unfinished item. It gives the time the form 15:04.
func (item *Item) checkUnfinished(id string) *event.FieldError {
	if !isItemID(id) {
		return facts.InvalidField("id", "%.80q must have 1 to 64 letters, digits, dots, hyphens or underscores, such as set-up", id)
	}
	if item.Time != "" {
		since, err := timeofday.Read(item.Time)
		if err != nil {
			return facts.InvalidField("time", "%.40q %v", item.Time, err)
		}
		minutes := int(since / time.Minute)
		item.Time, item.Day = clockText(minutes), item.Day+dayNumber(minutes)
	}
	return item.CheckLimits()
}

// CheckLimits returns an error if one of the item's fields is too long or out of range.
func (item *Item) CheckLimits() *event.FieldError {
	type text struct {
		field, value string
		limit        int
	}
	texts := []text{{"title", item.Title, fact.MaxChars}, {"place", item.Place, fact.MaxChars}, {"note", item.Note, maxNoteChars}}
	for _, role := range item.Roles {
		texts = append(texts, text{"roles", role, maxRoleChars})
	}
	for _, t := range texts {
		if n := utf8.RuneCountInString(t.value); n > t.limit {
			return facts.InvalidField(t.field, "has %d characters; the maximum is %d", n, t.limit)
		}
	}
	switch {
	case len(item.Roles) > maxItemRoles:
		return facts.InvalidField("roles", "has %d entries; the maximum is %d", len(item.Roles), maxItemRoles)
	case item.Day < -facts.MaxItemDays || item.Day > facts.MaxItemDays:
		return facts.InvalidField("day", "%d is more than %d days from the wedding", item.Day, facts.MaxItemDays)
	case item.Offset < -facts.MaxItemDays*minutesPerDay || item.Offset > facts.MaxItemDays*minutesPerDay:
		return facts.InvalidField("offset", "%d minutes are more than %d days", item.Offset, facts.MaxItemDays)
	case item.Duration < 0 || item.Duration > minutesPerDay:
		return facts.InvalidField("duration", "%d must be from 0 to %d minutes; use one item for each day", item.Duration, minutesPerDay)
	}
	return nil
}

// check tidies an item, and returns an error if it is invalid by itself. The error's field is that of the item.
func (item *Item) check(id string) *event.FieldError {
	item.tidy()
	if invalid := item.checkUnfinished(id); invalid != nil {
		return invalid
	}
	timed := item.Time != ""
	switch {
	case item.Title == "":
		return facts.InvalidField("title", `is missing; give one such as "Set-up"`)
	case id != facts.Ceremony && facts.Slug(item.Title) == facts.Ceremony:
		return facts.InvalidField("title",
			`%q is for the item with the id %s; use that id, or a title such as "Civil ceremony"`, item.Title, facts.Ceremony)
	case id == facts.Ceremony && item.After != "":
		return facts.InvalidField("after", "cannot be set for the ceremony, which begins at the wedding's start; give a time instead")
	case timed && item.After != "":
		return facts.InvalidField("time", "%s cannot be combined with after; leave out one of them", item.Time)
	case !timed && item.After == "" && id != facts.Ceremony:
		return facts.InvalidField("time", `is missing; give a time such as "09:00", or after and offset to follow another item`)
	case item.Offset != 0 && item.After == "":
		return facts.InvalidField("offset", "%d needs after, the item from which it counts", item.Offset)
	case item.Day != 0 && !timed:
		return facts.InvalidField("day", "%d needs a time", item.Day)
	}
	return nil
}

// ReadPart validates a change of an item or of the delay, and returns the value to store. JSON null gives "".
func ReadPart(name string, raw json.RawMessage) (string, error) {
	if string(raw) == "null" {
		return "", nil
	}
	var value any = new(delay)
	id, isItem := strings.CutPrefix(name, facts.ItemPrefix)
	if isItem {
		value = new(Item)
	}
	if facts.IsList(name) || event.Decode(raw, value) != nil {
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

// startsAt reports whether an item is fixed at some minutes, or follows a ceremony that begins at start to them.
func (item *Item) startsAt(minutes, start int) bool {
	if clock, fixed := readClock(item.Time); fixed {
		return item.Day*minutesPerDay+clock == minutes
	}
	return item.After == facts.Ceremony && start+item.Offset == minutes
}

// SetMinutes sets the item's start, in minutes from the midnight that begins the wedding day. An item on the wedding day or in the
// following night moves with the ceremony, unless it is pinned.
func (item *Item) SetMinutes(minutes int, pinned bool) {
	item.Time, item.Day, item.Offset = clockText(minutes), dayNumber(minutes), 0
	if pinned || !onTheDay(minutes) {
		item.After = ""
	} else {
		item.After = cmp.Or(item.After, facts.Ceremony)
	}
}

// StoredItem returns the value of an item's fact. The ceremony's time is the wedding's start, so it is not part of that.
func StoredItem(id string, item Item) string {
	item.tidy()
	if id == facts.Ceremony {
		item.Time, item.Day = "", 0
	}
	text, _ := event.Encode(item) // an item cannot fail
	return string(text)
}
