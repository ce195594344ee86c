package mirror

import (
	"maps"
	"slices"

	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
)

// plan derives the writes that bring wedsync into line with a subject's rows. It does no I/O.
//
// The baseline decides what has changed. The marks decide only if it cannot: if a kind is read for the first time, if a trigger is
// conditional, or if the subject has been erased.
type plan struct {
	*subject
	marked   map[rowKey]Fields // the values that triggers have reported as changed
	deleted  map[rowKey]bool   // the rows that triggers have reported as deleted
	load     bool              // it is a first load
	thorough bool              // triggers may have missed changes
	erased   bool              // nothing may come back unless the product writes it again
	created  bool              // a function of the product creates the wedding
	waited   removalList       // the removals that marks have kept from earlier attempts
	waiting  removalList       // the removals to leave out

	writes     []Write
	next       baseline        // after the writes; their fields are owed until they have taken effect
	unassigned map[string]bool // see mirror
}

func (p *plan) derive() {
	maps.Copy(p.next.Kinds, p.complete)
	p.hideWaiting()
	root := p.root()
	switch {
	case p.waiting.removes(root):
	case p.lacks(root) && p.wasInTables(root):
		p.remove(root)
		p.next.Existed = false
		maps.Copy(p.next.Former, p.base.Rows)
		for key, row := range p.next.Rows { // if the removal is interrupted and the row returns, all must be written again
			p.next.Rows[key] = row.as(owed)
		}
		return
	case p.lacks(root) && !p.exists() && !p.created: // the other rows wait for their wedding
		return
	}
	moves := p.deriveFacts()
	for _, key := range slices.SortedFunc(maps.Keys(p.rows), rowKey.compare) {
		if key != weddingRow {
			p.deriveRow(key, moves)
		}
	}
	for _, key := range slices.SortedFunc(maps.Keys(p.present), rowKey.compare) {
		if key != (rowKey{kindItem, facts.Ceremony}) && p.lacks(key) && p.wasInTables(key) {
			p.remove(key)
		}
	}
	p.forgetAbsent()
}

// wasInTables reports whether the product has had a row. The planner, an event or a function has added the others.
func (p *plan) wasInTables(key rowKey) bool {
	return p.lastRead(key) != nil || p.deleted[key] || p.marked[key] != nil || p.waited.removes(key)
}

// forgetAbsent drops the rows that neither side has, so that they are new if they return.
func (p *plan) forgetAbsent() {
	if !maps.Equal(p.next.Kinds, p.complete) {
		return
	}
	present := map[string]bool{}
	for _, key := range slices.AppendSeq(slices.Collect(maps.Keys(p.rows)), maps.Keys(p.present)) {
		present[p.sum(key.String())] = true
	}
	maps.DeleteFunc(p.next.Rows, func(key string, _ rowState) bool { return !present[key] })
}

// state returns a row's state in the next baseline, which it adds if necessary.
func (p *plan) state(key rowKey) rowState {
	sum := p.sum(key.String())
	if p.next.Rows[sum] == nil {
		p.next.Rows[sum] = rowState{}
	}
	return p.next.Rows[sum]
}

func (p *plan) remove(key rowKey) {
	if p.waiting.removes(key) {
		p.state(key) // only its mark may have shown that the product had the row
		return
	}
	if key.kind == kindParticipant {
		p.next.Former[p.sum(key.String())] = p.lastRead(key)
	}
	p.next.Rows[p.sum(key.String())] = p.state(key).as(owed)
	p.writes = append(p.writes, Write{Operation: "remove_" + key.kind, ID: key.id})
}

// set adds a write for the changed fields of a row, if there are any.
func (p *plan) set(operation string, key rowKey, changed Fields) {
	if len(changed) == 0 {
		return
	}
	state, unchanged := p.state(key), Fields{}
	for name := range changed {
		state[name] = state[name].as(owed)
	}
	for name, value := range p.rows[key] {
		// The addresses may have been erased, and the agency has a write of its own.
		apart := slices.Contains([]string{"email", "mobile", "phone", "addresses", agencyField, coupleAddressesField}, name)
		if changed[name] == nil && string(value) != jsonNull && !apart && !p.erased && !p.withholds(key, name) {
			unchanged[name] = value
		}
	}
	delete(changed, presence)
	p.writes = append(p.writes, Write{Operation: operation, ID: key.id, Fields: changed, Unchanged: unchanged})
}

// changes returns the fields of a row that must be written, including presence, and notes all of them in the next baseline.
func (p *plan) changes(key rowKey) Fields {
	values, changed, state := maps.Clone(p.rows[key]), Fields{}, p.state(key)
	values[presence] = encode(true)
	delete(p.next.Former, p.sum(key.String()))
	for name, value := range values {
		sum := p.currentSum(key, name)
		prefix := p.judge(key, name, sum)
		state[name] = fieldState(prefix + sum)
		if prefix != owed {
			if p.erased {
				p.next.Erased[p.currentKey(key, name)] = identifies(name)
			}
			continue
		}
		delete(p.next.Erased, p.currentKey(key, name))
		changed[name] = value
		if spelled := p.marked[key][name]; spelled != nil && canonical(spelled) == canonical(value) {
			changed[name] = spelled // it has the offset of the product's session
		}
	}
	return changed
}

// judge returns the prefix of a field's next state. It is owed if the field must be written.
func (p *plan) judge(key rowKey, name, sum string) string {
	last, marked := p.lastRead(key)[name], p.marked[key][name] != nil
	if last == "" && p.predatesBaseline(key) {
		last = fieldState(assumed + sum)
	}
	same, conditional := last.sum() == sum, p.conditional[key.kind]
	updated := marked && !p.deleted[key] && last.sum() != "" && !same
	upToDate := same && !conditional && last.is(applied)
	switch {
	case !updated && p.withholds(key, name):
		return applied
	case marked && !upToDate:
		return owed
	case p.erased, p.vanished():
		return applied
	case last == "":
		return owed
	case last.is(owed):
		if removedByPlanner := !p.present[key] && p.exists() && p.lastRead(key)[presence].is(applied); removedByPlanner && same {
			return applied
		}
		return owed
	case !same && conditional && !p.thorough:
		return assumed
	case !same:
		return owed
	case last.is(applied), key.kind == kindParticipant && p.lostContact(key.id):
		return applied
	case p.load:
		return owed
	}
	return assumed
}

// predatesBaseline reports whether wedsync may have got a row before it was first read, so that the planner may have edited it.
func (p *plan) predatesBaseline(key rowKey) bool {
	if key.kind == kindItem && !p.present[key] && p.wedding.Facts[facts.ItemPrefix+key.id] == nil {
		return false
	}
	return !p.base.Kinds[key.kind] && p.exists()
}

// deriveFacts adds the writes for the wedding's own row, and reports whether they may move its day.
func (p *plan) deriveFacts() (moves bool) {
	row := p.rows[weddingRow]
	if row == nil {
		return false
	}
	changed, state := p.changes(weddingRow), p.state(weddingRow)
	if ignoresDate(p.wedding, row) {
		for _, name := range []string{facts.Start, facts.End} {
			if row[name] != nil && (row.text(facts.Status) == facts.Postponed || state[name].is(assumed)) {
				state[name] = state[name].as(owed) // until the next status
			}
			delete(changed, name)
		}
	}
	if changed[facts.Start] != nil || changed[facts.Place] != nil {
		p.restate(changed)
	}
	for _, part := range [][2]string{{setAgency, agencyField}, {setCouple, coupleAddressesField}} {
		if operation, name := part[0], part[1]; changed[name] != nil {
			p.set(operation, weddingRow, Fields{name: changed[name]})
			delete(changed, name)
		}
	}
	p.set(setWedding, weddingRow, changed)
	return row.text(facts.Start) != "" && (changed[facts.Start] != nil || changed[facts.TimeZone] != nil)
}

// restate adds the facts on which both sides agree, and which would otherwise move with the start or go with the place.
func (p *plan) restate(changed Fields) {
	row, current := p.rows[weddingRow], p.current(weddingRow)
	for name, value := range row {
		f, _ := fact.Named(name)
		goesWithPlace := f.Within != "" && changed[f.Within] != nil
		goesWithStart := f.Type == fact.Time && changed[facts.Start] != nil
		if !goesWithPlace && !goesWithStart {
			continue
		}
		if changed[name] == nil && row.text(name) != "" && canonical(value) == canonical(current[name]) {
			changed[name] = value
		}
	}
}

// deriveRow adds the write for a participant, an item or a contact. moves is the result of deriveFacts.
func (p *plan) deriveRow(key rowKey, moves bool) {
	changed := p.changes(key)
	if key.kind == kindItem {
		p.completeItem(key, changed, moves)
	}
	p.set("set_"+key.kind, key, changed)
}

// completeItem adds the fields that an item needs although their columns are unchanged.
func (p *plan) completeItem(key rowKey, changed Fields, moves bool) {
	row, last, state := p.rows[key], p.lastRead(key), p.state(key)
	item, exists := p.wedding.Schedule().Item(key.id)
	if !exists {
		return
	}
	// An item is stored relative to its wedding's day, so its instant is converted again, unless the planner has moved the item.
	if row.text(startField) != "" && row.text("time") == "" && row.text("after") == "" {
		here := p.sum(placeOf(item))
		var wanted runsheet.Item
		if state[placement] == "" && (runsheet.FixAt(p.wedding.Facts, &wanted, row.text(startField)) != nil || placeOf(wanted) == placeOf(item)) {
			state[placement] = fieldState(here)
		}
		if moves && state[placement].sum() == here {
			changed[startField] = row[startField]
		}
	}
	if changed["time"] != nil && row["day"] == nil && last["day"] != "" { // its time has been 24:00
		changed["day"], state["day"] = encode(0), ""
	}
	if last[participantsField].is(owed) && changed[participantsField] != nil {
		p.unassigned[key.id] = !p.base.Open && last[participantsField] == state[participantsField]
		if row.text(participantsField) == "[]" && row["info"] == nil { // it is no longer for information only
			changed["info"] = encode(false)
		}
	}
}
