package facts

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/spelling"
	"github.com/wedsync/wedsync/actors/wedding/fact"
)

// typoFrom is the length from which a name with one wrong letter counts as a typing error. A shorter one is likely to be another word.
const typoFrom = 9

// plain returns a name in lower case, and without separators.
func plain(name string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune("._- ", r) {
			return -1
		}
		return r
	}, strings.ToLower(name))
}

// resembles reports whether two plain names differ by at most a typing error.
func resembles(name, known string) bool {
	if len(known) < typoFrom {
		return name == known || spelling.Transposed(name, known)
	}
	return spelling.WithinTypo(name, known)
}

// MeantUpdate returns the built-in update of which an event type is a near miss, or "".
func MeantUpdate(eventType string) string {
	if eventType == "wedding.postponed" || eventType == "wedding.rescheduled" {
		return event.TypeWeddingDateChanged
	}
	return collect.First(updates, func(update string) bool {
		return update[0] == eventType[0] && update != eventType && resembles(plain(eventType), plain(update))
	})
}

// meantFact returns the fact of whose field a name is a near miss, or nil.
func meantFact(field string) *fact.Declaration {
	name := strings.TrimPrefix(plain(field), "new")
	return collect.First(fact.All(), func(d *fact.Declaration) bool {
		return resembles(name, plain(d.Field)) || name == plain(d.Name) || slices.Contains(d.Mistaken, name)
	})
}

// NearMisses returns, by fact, the problems of a payload's fields that seem to state a fact, but do not. A product may use such a
// field for its own purposes if the payload also has the right one. current is the wedding's status, or Postponed.
func NearMisses(eventType string, payload map[string]json.RawMessage, current string) (problems map[string]string) {
	cleared := clearedFields(payload)
	has := func(name string) bool {
		field := Declared(name).Field
		return !IsBlank(payload[field]) || slices.Contains(cleared, field)
	}
	for _, field := range slices.Sorted(maps.Keys(payload)) {
		if isMisspelledSupplier(eventType, field) && IsBlank(payload[SupplierVar]) {
			collect.Put(&problems, SupplierVar, fmt.Sprintf("%.60s names no supplier; that field is called %s", field, SupplierVar))
		}
		d := meantFact(field)
		if d == nil || IsBlank(payload[field]) || has(d.Name) {
			continue
		}
		if IsStart(d.Name) && (has(Start) || has(Date)) {
			continue
		}
		collect.Put(&problems, d.Name, fmt.Sprintf("%.60s %.80s changes nothing; in an event, that field is called %s", field, payload[field], d.Field))
	}
	if field, _ := fact.Text.Read(payload[clearedField]); field != "" && meantFact(field) != nil { // any other value is the product's own
		collect.Put(&problems, meantFact(field).Name, fmt.Sprintf("cleared must be a list, such as [%q]", meantFact(field).Field))
	}
	for _, field := range cleared {
		if d := meantFact(field); d != nil && d.Field != field {
			collect.Put(&problems, d.Name, fmt.Sprintf("cleared has %.60q; in an event, that field is called %s", field, d.Field))
		}
	}
	if problem := statusProblem(eventType, payload, current); problem != "" {
		collect.Put(&problems, Status, problem)
	}
	return problems
}

func isMisspelledSupplier(eventType, field string) bool {
	return strings.HasPrefix(eventType, "booking.") && field != SupplierVar && resembles(plain(field), plain(SupplierVar))
}

// statusProblem returns the problem of a payload whose status says what only an event's type or a cleared start can. It may repeat the
// current one, except in a change of the date, which plans the wedding again.
func statusProblem(eventType string, payload map[string]json.RawMessage, current string) string {
	status, _ := fact.Text.Read(payload[Status]) // any other value is the product's own
	changesDate := eventType == event.TypeWeddingDateChanged
	switch name := plain(status); {
	case IsCancellation(eventType), !changesDate && resembles(name, current):
	case resembles(name, Cancelled):
		return fmt.Sprintf("status %q cancels nothing in %s; publish wedding.cancelled or booking.cancelled", status, eventType)
	case name == Planned && current == Cancelled && !changesDate:
		return fmt.Sprintf("status %q changes nothing in %s; %s", status, eventType, HowToRevive)
	case name == Postponed && !slices.Contains(clearedFields(payload), Declared(Start).Field):
		return fmt.Sprintf("status %q postpones nothing; %s", status, howToPostpone)
	}
	return ""
}
