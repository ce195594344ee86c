package mirror

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// OutboxRemoval is a part of a write that sends people away, or loses something that the product cannot bring back.
type OutboxRemoval struct {
	Action string `json:"action" enum:"remove,cancel,postpone,clear"`
	Kind   string `json:"kind" enum:"wedding,participant,item,contact"`
	ID     string `json:"id,omitempty" doc:"The key of the participant, item or contact."`
	Field  string `json:"field,omitempty" doc:"Omitted if the whole row is removed."`
	Reason string `json:"reason" enum:"unreported,many,booked" doc:"Why it waits. unreported: no trigger has reported it. many: it is one of many. booked: the removal of the supplier's booking waits."`
}

// The actions of a removal.
const (
	actionRemove   = "remove"
	actionCancel   = "cancel"
	actionPostpone = "postpone"
	actionClear    = "clear"
)

// Same reports whether two removals have the same effect on a subject.
func (r OutboxRemoval) Same(other OutboxRemoval) bool {
	other.Reason = r.Reason
	return r == other
}

func (r OutboxRemoval) row() rowKey { return rowKey{r.Kind, r.ID} }

// refusal returns the text for the outbox's error column and the wedding's problem. The planner's page recognizes its beginning.
func (r OutboxRemoval) refusal() string {
	change := "its removal"
	switch r.Action {
	case actionCancel:
		change = "its cancellation"
	case actionPostpone:
		change = "its postponement"
	case actionClear:
		change = "clearing its " + r.Field
	}
	return fmt.Sprintf(`%.80s: %s may be an accident, and waits until the product undoes it or an admin runs "wedsync outbox approve"`, r.row(), change)
}

// write returns a write that carries out only the removal.
func (r OutboxRemoval) write() Write {
	w := Write{Operation: "set_" + r.Kind, ID: r.ID, Fields: Fields{r.Field: encode(nil)}}
	switch {
	case r.Action == actionRemove:
		return Write{Operation: "remove_" + r.Kind, ID: r.ID}
	case r.Action == actionCancel:
		w.Fields[r.Field] = encode(facts.Cancelled)
	case r.Field == facts.Status:
		w.Fields[r.Field] = encode(facts.Postponed)
	case r.Field == coupleAddressesField:
		w.Operation = setCouple
	}
	return w
}

// strip returns a row's fields without those that carry out the removal.
func (r OutboxRemoval) strip(fields Fields) Fields {
	fields = maps.Clone(fields)
	delete(fields, r.Field)
	for _, name := range []string{facts.Start, facts.End} {
		if r.Action != actionClear && fields.text(name) == "" {
			delete(fields, name)
		}
	}
	return fields
}

// Removals returns what a write removes, provided that wedsync has it.
func (w Write) Removals() (all []OutboxRemoval) {
	fields := Fields(w.Fields)
	add := func(action, field string) {
		all = append(all, OutboxRemoval{Action: action, Kind: w.row().kind, ID: w.ID, Field: field})
	}
	addEmpty := func(action string, names ...string) {
		for _, name := range names {
			if fields[name] != nil && slices.Contains([]string{"", "[]"}, fields.text(name)) {
				add(action, name)
			}
		}
	}
	switch w.Operation {
	case removeWedding, removeParticipant, removeItem, removeContact:
		add(actionRemove, "")
	case setWedding:
		switch fields.text(facts.Status) {
		case facts.Cancelled:
			add(actionCancel, facts.Status)
		case facts.Postponed:
			add(actionPostpone, facts.Status)
		}
		addEmpty(actionPostpone, facts.Start)
		addEmpty(actionClear, facts.Place)
	case setCouple:
		addEmpty(actionClear, coupleAddressesField)
	case setItem:
		addEmpty(actionClear, participantsField)
	case setContact:
		addEmpty(actionClear, "email", "mobile", "addresses")
	}
	return all
}

// Overrides reports whether a write undoes or repeats an earlier removal.
func (w Write) Overrides(r OutboxRemoval) bool {
	return w.row() == r.row() && (r.Field == "" || w.Fields[r.Field] != nil)
}

// loses reports whether wedsync has what a removal takes.
func (s *subject) loses(r OutboxRemoval) bool {
	switch {
	case !s.present[r.row()]:
		return false
	case r.Action == actionRemove:
		return true
	case r.Action == actionCancel:
		return s.wedding.Facts.Status() != facts.Cancelled
	case r.Action == actionPostpone:
		return s.wedding.Facts.Status() != facts.Cancelled && !s.wedding.Facts.Start().IsZero()
	case r.Kind == kindItem:
		item, _ := s.wedding.Schedule().Item(r.ID)
		return len(item.Participants) > 0
	case r.Field == "email", r.Field == "mobile":
		return slices.ContainsFunc(s.contact(r.ID).Addresses, func(a contacts.ContactAddress) bool {
			return a.Managed && !a.Verified && strings.Contains(a.Address, "@") == (r.Field == "email")
		})
	}
	return len(spellings(s.current(r.row())[r.Field])) > 0
}
