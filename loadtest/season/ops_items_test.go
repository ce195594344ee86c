package season_test

import (
	"fmt"
	"strings"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

func (t *turn) setItem() { t.setItems(1) }

func (t *turn) setThreeItems() { t.setItems(3) }

// setItems adds or replaces some items as one change.
func (t *turn) setItems(count int) {
	entries := object{}
	var phrases []string
	for _, i := range t.Perm(len(titles))[:count] {
		entry, phrase := t.someItem(titles[i])
		entries[fmt.Sprint("item", i)] = entry
		phrases = append(phrases, phrase)
	}
	t.tell("%s", strings.Join(phrases, "; "))
	t.patch(object{"items": entries})
}

func (t *turn) someItem(title string) (entry object, phrase string) {
	entry = object{"title": title, "duration": pick(t.dice, 30, 60), "roles": nil}
	when := fmt.Sprintf("%02d:30", t.between(9, 20))
	if t.oneIn(2) {
		entry["time"] = when
	} else {
		offset := pick(t.dice, -120, 60, 90, 180)
		entry["after"], entry["offset"] = ceremonyID, offset
		when = fmt.Sprintf("the ceremony %+d min", offset)
	}
	if t.oneIn(5) {
		entry["place"], entry["note"] = "Hôtel Post", "Ring twice; ask for Jo"
		when += " in the hotel"
	}
	who := "everybody"
	if !t.oneIn(4) {
		b := pick(t.dice, t.wedding.team()...)
		entry["participants"] = []string{b.participant}
		who = b.name
	}
	return entry, fmt.Sprintf("%s is at %s for %s", title, when, who)
}

// setRoleItem gives an item to her role, to that of the next supplier to be hired, or to nobody.
func (t *turn) setRoleItem() {
	i := t.IntN(len(titles))
	entry, _ := t.someItem(titles[i])
	delete(entry, "participants")
	next := supplier{id: fmt.Sprint("s", len(t.suppliers))}
	entry["roles"], entry["info"] = pick(t.dice, []string{strings.ToUpper(t.her.role())}, []string{next.role()}, nil), true
	t.tell("%s is now %v", titles[i], entry)
	t.patchItem(fmt.Sprint("item", i), entry)
}

func (t *turn) patchItem(id string, entry object) { t.patch(object{"items": object{id: entry}}) }

func (t *turn) dropItem() {
	dropped := pick(t.dice, t.wedding.view.items()...)
	t.tell("%s is dropped", dropped.Title)
	t.patchItem(dropped.ID, nil)
}

func (t *turn) setRehearsal() {
	when := fmt.Sprintf("%d:00", t.between(10, 18))
	t.tell("%s has a rehearsal at %s on the day before", t.her.name, when)
	t.patchItem("rehearsal", object{"title": rehearsalTitle, "time": when, "day": -1, "participants": []string{t.her.participant}})
}

func (t *turn) staffCeremony() {
	t.tell("the ceremony needs only %s", t.her.name)
	t.patchItem(ceremonyID, object{"title": "Ceremony", "duration": 45, "participants": []string{t.her.participant}})
}

func (t *turn) runLate() {
	minutes := pick(t.dice, 0, 10, 20, 45)
	if t.call("PUT "+t.wedding.path()+"/delay", object{"minutes": minutes}).accepted() {
		t.tell("the day runs %d minutes late", minutes)
		delete(t.wedding.entered, factStart)
	}
	t.observe()
	if start := instant(t.wedding.view.Start); minutes == 0 && !t.wedding.chosen[start] {
		must.Failf("the day is on time at %s, which nobody has chosen", start)
	}
}
