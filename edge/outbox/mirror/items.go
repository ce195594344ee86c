package mirror

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/edge/service/weddings"
)

const (
	participantsField = "participants"
	startField        = "start"
	// shortTitle is the number of characters that an item keeps of a title that is too long.
	shortTitle = 80
)

// givenItems returns the argument of [weddings.ItemChanges] for some writes. moved is w with its new start and time zone.
func (m *mirror) givenItems(w, moved *wedding.Wedding, writes []*netChange) map[string]weddings.ItemFields {
	if moved.Facts.Start().IsZero() || m.dateWaits {
		moved = moved.Moved(m.calendar)
	}
	items := map[string]weddings.ItemFields{}
	m.placed = map[string]string{}
	for _, n := range writes {
		if n.removed {
			items[n.id] = nil
			continue
		}
		_, exists := w.Schedule().Item(n.id)
		fields := n.given(!exists)
		if n.replaced {
			fields.clearOthers("title", "time", "day", "after", "offset", "duration", "place", "note", participantsField, "roles", "info")
		}
		var item runsheet.Item
		if fields.text("time") == "" && fields.text("after") == "" && runsheet.FixAt(moved.Facts, &item, fields.text(startField)) == nil {
			delete(fields, startField)
			delete(fields, "end")
			fields["time"], fields["day"], fields["offset"] = encode(item.Time), encode(item.Day), encode(0)
			m.placed[n.id] = placeOf(item)
		}
		items[n.id] = weddings.ItemFields(fields)
	}
	return items
}

// placeOf describes where an item is in its wedding's day. Only an edit of the item changes that.
func placeOf(item runsheet.Item) string { return fmt.Sprint(item.Day, " ", item.Time) }

// itemAt returns the item and the field that a path such as items.7.title names, or nil.
func itemAt(items []*netChange, path string) (found *netChange, field string) {
	for _, n := range items {
		rest, named := strings.CutPrefix(path+".", fmt.Sprintf("items.%.64s.", n.id))
		if named && (found == nil || len(n.id) > len(found.id)) { // an ID can have dots
			found, field = n, strings.TrimSuffix(rest, ".")
		}
	}
	return found, field
}

// refuseItemField leaves out or replaces the field of an item that err names, and reports whether it has.
func (m *mirror) refuseItemField(w *wedding.Wedding, items []*netChange, err error) bool {
	n, field := itemAt(items, m.invalidField(err))
	if n == nil {
		return false
	}
	if field == "day" && !n.has(field) {
		field = startField
	}
	replacedBefore := slices.ContainsFunc(n.rows, func(i int) bool { return m.invalid[i][field] != "" })
	if !n.has(field) || replacedBefore {
		return false
	}
	var substitutes Fields
	switch given := n.given(true); field {
	case participantsField:
		substitutes = m.bookedOnly(w, n.id, given)
	case "roles":
		substitutes = Fields{"info": encode(true)} // without any role, the item would be everybody's
	case "title":
		if title := []rune(given.text(field)); len(title) > shortTitle {
			substitutes = Fields{field: encode(string(title[:shortTitle]) + "…")}
		}
	}
	m.replaceField(n, field, substitutes, m.refusalOf(err))
	return true
}

// bookedOnly returns the fields that give an item to those of its participants who work on the wedding. Without any, it is for information only.
func (m *mirror) bookedOnly(w *wedding.Wedding, id string, given Fields) Fields {
	var booked []string
	_ = json.Unmarshal(given[participantsField], &booked) // an unreadable list names nobody
	booked = slices.DeleteFunc(booked, func(participant string) bool { return w.Participants.ParticipantByID(participant) == nil })
	item, exists := w.Schedule().Item(id)
	gains := slices.ContainsFunc(booked, func(participant string) bool { return !slices.Contains(item.Participants, participant) })
	if exists && m.unassigned[id] && !gains { // the planner may have assigned it meanwhile
		return nil
	}
	return Fields{participantsField: encode(booked), "info": encode(true)}
}
