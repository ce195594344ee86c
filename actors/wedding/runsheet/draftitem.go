package runsheet

import (
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// DraftItem is an item of a draft. Unlike a stored item, one that follows another has its time of day in place of an offset.
type DraftItem struct {
	ID string `json:"id"`
	Item
	Check string `json:"check,omitempty" doc:"What is doubtful about a pasted item. The draft cannot be sent until the item is saved without it."`
}

// Minutes returns when an item begins, in minutes from the midnight that begins the wedding day. It reports false if it has no time.
func (item *DraftItem) Minutes() (minutes int, ok bool) {
	clock, ok := readClock(item.Time)
	return item.Day*minutesPerDay + clock, ok
}

// DraftItems returns the run sheet with its current times, which include the delay. It always has the ceremony.
func (sc *Schedule) DraftItems() (items []DraftItem) {
	sc = sc.withCeremony()
	for _, s := range sc.slots {
		item := DraftItem{ID: s.id, Item: sc.scheduled(s).Item}
		if s.timed {
			item.Time, item.Day, item.Offset = clockText(s.minutes), dayNumber(s.minutes), 0
		}
		items = append(items, item)
	}
	return items
}

// Planned returns the value of each fact and item that a draft is compared with.
func (sc *Schedule) Planned() map[string]string {
	values := sc.facts.Values()
	maps.DeleteFunc(values, func(name, _ string) bool { return facts.IsSchedulePart(name) })
	values[facts.ItemPrefix+facts.Ceremony] = StoredItem(facts.Ceremony, sc.ceremony().Item)
	for _, s := range sc.slots {
		values[facts.ItemPrefix+s.id] = StoredItem(s.id, sc.scheduled(s).Item)
	}
	return values
}

// CheckDraftItems returns an *event.FieldError if a draft has too many items or an invalid one. An item may lack its title or its time.
// It gives each time the form 15:04.
func CheckDraftItems(items []DraftItem) error {
	if len(items) > facts.MaxItems {
		return facts.InvalidField("items", "has %d entries; a schedule can have %d items", len(items), facts.MaxItems)
	}
	seen := map[string]bool{}
	for i := range items {
		item := &items[i]
		invalid := item.checkUnfinished(item.ID)
		switch {
		case invalid != nil:
		case utf8.RuneCountInString(item.Check) > maxNoteChars:
			invalid = facts.InvalidField("check", "has more than %d characters; shorten it or leave it out", maxNoteChars)
		case seen[item.ID]:
			invalid = facts.InvalidField("id", "is used twice; give each item its own")
		case item.After != "" && !isItemID(item.After):
			invalid = facts.InvalidField("after", "%.80q is not the id of an item", item.After)
		case len(item.Participants) > team.MaxParticipants || len(strings.Join(item.Participants, "")) > team.MaxParticipants*64:
			invalid = facts.InvalidField("participants", "is too long; a wedding has at most %d", team.MaxParticipants)
		}
		if invalid != nil {
			return facts.InvalidField(ItemField(item.ID, invalid.Field), "%s", invalid.Reason)
		}
		seen[item.ID] = true
	}
	return nil
}

// CopyItems returns another wedding's items for this one, whose ceremony begins at the given minutes. They keep their roles and their
// distance from the ceremony, except on other days. Places and notes are about the other couple, so they are left out.
func (sc *Schedule) CopyItems(other *Schedule, ceremony int, timed bool) (items []Item) {
	other = other.withoutDelay()
	theirs, shift := other.DraftItems(), 0
	if timed && other.hasTime() {
		shift = ceremony - other.minutesOf(other.start.Time)
	}
	for _, source := range theirs {
		item := Item{Title: source.Title, Duration: source.Duration, Roles: source.Roles, Info: source.Info || len(source.Participants) > 0}
		sc.copyTeam(&item, other, source.Participants)
		switch minutes, ok := source.Minutes(); {
		case ok && onTheDay(minutes):
			item.SetMinutes(minutes+shift, source.After == "")
		case ok:
			item.SetMinutes(minutes, true)
		case source.After == facts.Ceremony:
			item.After, item.Offset = source.After, source.Offset
		}
		if source.ID == facts.Ceremony {
			item.Title, item.Time, item.After = facts.Declared(facts.Start).Label["en"], "", ""
		}
		item.tidy()
		items = append(items, item)
	}
	return items
}

// copyTeam gives an item the roles of some of another wedding's participants. One without a role is named if the person works here too.
func (sc *Schedule) copyTeam(item *Item, other *Schedule, ids []string) {
	for _, id := range ids {
		p := other.team.ParticipantByID(id)
		switch {
		case p == nil:
		case p.Role != "":
			item.Roles = append(item.Roles, p.Role)
		case sc.team.ParticipantOf(p.Owner) != nil:
			item.Participants = append(item.Participants, sc.team.ParticipantOf(p.Owner).ID)
		}
	}
}

// ListedBefore returns the ID of an item that an undo would not restore, because a published list defined it before the
// change. It returns "" if there is none.
func (sc *Schedule) ListedBefore(undo facts.Changes) string {
	isItem := func(name string) bool { return strings.HasPrefix(name, facts.ItemPrefix) }
	isList := func(name string) bool { return !isItem(name) && name != facts.Delay }
	parts := sc.facts.ScheduleParts()
	undone := collect.Filter(parts, func(name string) bool { return isItem(name) && undo[name] != nil })
	if len(undone) == 0 || !slices.ContainsFunc(parts, isList) {
		return ""
	}
	earlier := sc.facts.With(nil)
	for _, name := range undone {
		earlier[name].Claims = earlier[name].Claims[1:]
	}
	for _, s := range Derive(earlier, sc.team).slots {
		if restored := undo[facts.ItemPrefix+s.id]; restored != nil && s.entry != nil && !s.isDefinedAs(restored) {
			return s.id
		}
	}
	return ""
}
