package outbox

import (
	"slices"
	"strings"
)

// leadingEvents returns the rows before the first write.
func leadingEvents(rows []row) []row {
	if at := slices.IndexFunc(rows, func(r row) bool { return r.Writes }); at >= 0 {
		return rows[:at]
	}
	return rows
}

// transaction returns the ID of the transaction that has inserted a write, or "" if that is unknown.
func (r row) transaction() string {
	if r.Change == nil {
		return ""
	}
	id, _, _ := strings.Cut(*r.Change, " ")
	return id
}

// arrange prepares a batch for the transactions that have several changes. It marks those that change several weddings. It also puts a
// transaction's weddings after its contacts, so that their messages go to the new addresses. No row that depends on the commit is passed.
func arrange(rows []row) []row {
	lastContact, weddings, ofWedding := map[string]int{}, map[string]int{}, make([]bool, len(rows))
	for i, r := range rows {
		if r.transaction() == "" {
			continue
		}
		w, _ := r.write() // an invalid row is set aside wherever it is
		if ofWedding[i] = w.Wedding != ""; ofWedding[i] {
			weddings[r.transaction()]++
		} else if w.Operation != removeContact {
			lastContact[r.transaction()] = i
		}
	}
	var arranged []row
	waiting := map[int][]row{} // by the index of the row that they follow
	for i, r := range rows {
		r.oneOfMany = weddings[r.transaction()] > 1
		if last := lastContact[r.transaction()]; ofWedding[i] && i < last && r.Position == nil {
			waiting[last] = append(waiting[last], r)
		} else {
			arranged = append(append(arranged, r), waiting[i]...)
		}
	}
	return arranged
}
