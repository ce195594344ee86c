package wedding

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
)

// RunSheet is a wedding's schedule as the API presents it.
type RunSheet struct {
	Items    []ScheduledItem   `json:"items,omitempty" doc:"In order of time."`
	Delay    int               `json:"delay,omitempty" doc:"The minutes by which the day runs late."`
	Warnings []ScheduleWarning `json:"warnings,omitempty" doc:"What does not fit. A supplier sees only what concerns her."`
}

// ScheduledItem is an item with its current times.
type ScheduledItem struct {
	ID string `json:"id"`
	Item
	Start string `json:"start,omitempty" doc:"A local time with its UTC offset. It is only a time of day while the wedding has no date or time zone."`
	End   string `json:"end,omitempty"`
	Late  int    `json:"late,omitempty" doc:"The minutes by which the delay has moved it."`
}

// The kinds of warnings.
const (
	WarningOverlap  = "overlap"  // a participant has two items at once
	WarningNoFit    = "no_fit"   // the delay has moved an item into a fixed one
	WarningUnplaced = "unplaced" // an item follows one that has no start
	WarningNobody   = "nobody"   // all of an item's participants have left
)

// ScheduleWarning says that something in the run sheet does not fit.
type ScheduleWarning struct {
	Kind        string `json:"kind" enum:"overlap,no_fit,unplaced,nobody"`
	Item        string `json:"item"`
	Other       string `json:"other,omitempty" doc:"The item that it collides with."`
	Participant string `json:"participant,omitempty"`
	Message     string `json:"message" example:"Portraits now ends at 20:50, after Sunset at 20:41."`
}

// Others stands for the participants of an item whom a supplier may not see.
const Others = "*"

// warningsListed limits the warnings, because every pair of items may overlap.
const warningsListed = 50

// RunSheet returns what an owner may see of the schedule. A nil owner sees everything.
func (w *Wedding) RunSheet(owner Owner) (sheet RunSheet) {
	if w.Facts[FactSchedule] == nil {
		return sheet
	}
	var roles []*Participant
	if p := w.ParticipantOf(owner); p != nil {
		roles = w.ParticipantsOf(p.PersonKey())
	}
	p := w.plan()
	for _, s := range p.slots {
		item := ScheduledItem{ID: s.id, Item: p.definition(s), Start: s.line.Start, End: s.line.End, Late: s.late}
		item.Participants = nil
		for _, participant := range w.participantsOf(s) {
			if len(owner) > 0 && owner.Couple() == "" && !slices.ContainsFunc(roles, func(p *Participant) bool { return p.ID == participant }) {
				participant = Others
			}
			item.Participants = collect.AppendNew(item.Participants, participant)
		}
		sheet.Items = append(sheet.Items, item)
	}
	sheet.Warnings = w.warnings(p, roles)
	if p.delayed() {
		sheet.Delay = p.delay.Minutes
	}
	return sheet
}

// participantsOf returns the IDs of the participants whom an item concerns, or none if it concerns everybody.
func (w *Wedding) participantsOf(s *slot) []string {
	ids := slices.Clone(s.Participants)
	for _, key := range s.scopes {
		for _, p := range w.ParticipantsOf(key) {
			ids = append(ids, p.ID)
		}
	}
	return ids
}

// warnings returns what does not fit for a person, or for anyone if there are no roles.
func (w *Wedding) warnings(p *plan, roles []*Participant) (all []ScheduleWarning) {
	people := roles
	if len(roles) == 0 {
		people = w.Active()
	}
	for i, s := range p.slots {
		switch {
		case len(all) >= warningsListed:
			return all[:warningsListed]
		case !s.concerns(roles):
			continue
		}
		if warning, ok := p.lacking(s, people); ok {
			all = append(all, warning)
		}
		busy := w.rolesIn(people, s)
		for k, other := range p.slots {
			if !s.timed || !other.timed || k == i {
				continue
			}
			overlaps := k > i && other.at.Before(s.end())
			if p.misfits(s, other) {
				verb := "starts"
				if s.Duration > 0 {
					verb = "ends"
				}
				all = append(all, ScheduleWarning{Kind: WarningNoFit, Item: s.id, Other: other.id, Message: fmt.Sprintf("%s now %s at %s, after %s at %s.",
					s.Title, verb, clockText(p.minutesOf(s.end())), other.Title, clockText(other.minutes))})
			} else if overlaps && other.names(busy) && !p.misfits(other, s) {
				who := busy[slices.IndexFunc(busy, func(p *Participant) bool { return slices.Contains(other.Participants, p.ID) })]
				all = append(all, ScheduleWarning{Kind: WarningOverlap, Item: s.id, Other: other.id, Participant: who.ID, Message: fmt.Sprintf("%s has %s until %s, but %s starts at %s.",
					cmp.Or(who.Name, who.ID), s.Title, clockText(p.minutesOf(s.end())), other.Title, clockText(other.minutes))})
			}
		}
	}
	return all
}

// lacking returns the warning for an item that has no start, or none of the given participants.
func (p *plan) lacking(s *slot, people []*Participant) (ScheduleWarning, bool) {
	switch {
	case !s.timed && s.After != "" && p.hasTime():
		return ScheduleWarning{Kind: WarningUnplaced, Item: s.id, Message: s.Title + " has no start, because it follows " + s.After + ", which has none."}, true
	case len(s.Participants) > 0 && !s.names(people):
		return ScheduleWarning{Kind: WarningNobody, Item: s.id, Message: s.Title + " has nobody, because its participants no longer work on the wedding."}, true
	}
	return ScheduleWarning{}, false
}

// scheduleFindings returns what preflight reports about the run sheet.
func (w *Wedding) scheduleFindings() (all []Finding) {
	if !w.itemized() {
		return nil
	}
	p, people := w.plan(), w.Active()
	for _, s := range p.slots {
		if warning, ok := p.lacking(s, people); ok {
			all = append(all, Finding{Kind: FindingSchedule, Subject: FactSchedule, Detail: warning.Message, Remedy: "Change the item, or remove it."})
		}
	}
	return all
}

// rolesIn returns every role of the people whom an item names, as far as they are among some participants.
func (w *Wedding) rolesIn(participants []*Participant, s *slot) (roles []*Participant) {
	for _, p := range participants {
		if slices.Contains(s.Participants, p.ID) {
			roles = append(roles, w.ParticipantsOf(p.PersonKey())...)
		}
	}
	return roles
}

// WholeDay returns every item as a line of a person's call sheet, without its changes.
func (w *Wedding) WholeDay(key string) (lines []event.SheetLine) {
	p, roles := w.plan(), w.ParticipantsOf(key)
	for _, s := range p.slots {
		l := s.line
		l.Own = s.names(roles)
		lines = append(lines, l)
	}
	return lines
}
