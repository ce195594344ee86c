package season_test

import (
	"fmt"
	"maps"
	"strconv"
	"time"
)

// create enters the turn's wedding under a new ID.
func (t *turn) create(start time.Time, place string) {
	wed := t.wedding
	wed.id = t.unique(wed.surname)
	wed.entered, wed.chosen = facts{}, map[string]bool{instant(start): true}
	t.tell("entered for %s at %s", start.Format(dateAndTime), place)
	if wed.agency != "" {
		t.call("PUT "+wed.path()+"/agency", object{"agency": wed.agencyID()}).ok()
	}
	t.patch(object{"couple": t.someSpelling(), "start": start, "timeZone": berlin.String(), "place": place, "guestCount": 80})
	t.settle()
	wed.created = decode[view](t.call("GET "+wed.path(), nil)).Version
}

// patch changes the wedding as the planner's page does.
func (t *turn) patch(change object) { t.call("PATCH "+t.wedding.path()+"?together=true", change).ok() }

// expect notes values that the wedding must have from now on. If the day runs late, its planned start may leave the delay as it is.
func (t *turn) expect(values facts) {
	maps.Copy(t.wedding.entered, values)
	t.wedding.chosen[values[factStart]] = true
	if t.isLate() && values[factStart] == instant(t.wedding.view.plannedStart()) {
		delete(t.wedding.entered, factStart)
	}
}

// someDate returns a start that is later than the last rest.
func (t *turn) someDate() time.Time {
	days := t.between(26, 45)
	if t.features.has(restores) { // each can take five days
		days += 5 * roundsPerSeed
	}
	return at(t.now().AddDate(0, 0, days), t.between(13, 16), 0)
}

// someTime returns another start on the wedding day.
func (t *turn) someTime() time.Time {
	return at(t.wedding.view.Start, t.between(12, 17), pick(t.dice, 0, 15, 30))
}

func (t *turn) someSpelling() string { return fmt.Sprintf(pick(t.dice, couples...), t.wedding.surname) }

func (t *turn) moveCeremony() {
	start := t.someTime()
	t.tell("the ceremony moves to %s", start.Format(timeOfDay))
	t.change(object{"start": pick(t.dice, start, start.UTC())})
	t.expect(facts{factStart: instant(start)})
}

func (t *turn) setDate() { t.moveTo(t.someDate()) }

func (t *turn) moveTo(start time.Time) {
	t.tell("the new date is %s", start.Format(dateAndTime))
	t.change(object{"start": start, "status": "planned"})
	t.expect(facts{factStart: instant(start), factStatus: statusOn})
}

func (t *turn) setPlace() {
	place := pick(t.dice, places...)
	t.tell("the place becomes %s", place)
	t.change(object{"place": place + pick(t.dice, "", " ")})
	t.expect(facts{factPlace: place})
}

func (t *turn) setSetup() {
	setup := at(t.wedding.view.Start, t.between(7, 10), 0)
	t.tell("the set-up is at %s", setup.Format(timeOfDay))
	t.change(object{"setupTime": setup})
}

func (t *turn) clearPlace() {
	t.tell("the place is cleared")
	t.change(object{"place": nil})
	t.expect(facts{factPlace: ""})
}

func (t *turn) setGuests() {
	guests := t.between(78, 84)
	t.tell("there are %d guests", guests)
	t.change(object{"guestCount": guests})
	t.expect(facts{factGuests: strconv.Itoa(guests)})
}

func (t *turn) respellCouple() {
	name := t.someSpelling()
	t.tell("the couple is spelled %s", name)
	t.change(object{"couple": name})
}

func (t *turn) setZone() {
	zone := pick(t.dice, "Europe/Berlin", "Europe/Lisbon", "Europe/Athens")
	t.tell("the time zone becomes %s", zone)
	t.change(object{"timeZone": zone})
}

func (t *turn) undo() {
	if t.call("PATCH "+t.wedding.path()+"?together=true", object{"undo": t.wedding.view.Version}).accepted() {
		t.tell("the last change is undone")
		clear(t.wedding.entered)
	}
	t.observe()
	if t.isOn() && t.wedding.view.Start.Before(t.now()) { // nobody is told about a wedding that is over
		t.setDate()
	}
}

func (t *turn) postpone() {
	t.tell("postponed")
	t.change(object{"status": "postponed"})
	t.expect(facts{factStatus: statusPostponed, factStart: ""})
}

func (t *turn) cancel() {
	t.tell("cancelled")
	t.change(object{"status": "cancelled"})
	t.expect(facts{factStatus: statusOff})
}

// changeOften makes enough changes with the couple's key for the last ones to be paced.
func (t *turn) changeOften() {
	const changes = 7
	key := t.editorKey(t.wedding.couple())
	start := t.someTime()
	for range changes {
		t.advance(time.Second)
		start = start.Add(5 * time.Minute)
		t.callAs(key, "PATCH "+t.wedding.path(), object{"start": start}).ok()
		t.wedding.chosen[instant(start)] = true // an undo can return to it
	}
	t.tell("the couple have moved the ceremony %d times, finally to %s", changes, start.Format(timeOfDay))
	t.expect(facts{factStart: instant(start)})
}
