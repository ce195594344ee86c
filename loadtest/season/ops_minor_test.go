package season_test

import (
	"slices"
	"strconv"
)

// setGuestsQuietly asks nobody or only her to confirm. The others must stay confirmed.
func (t *turn) setGuestsQuietly() {
	guests := t.wedding.view.GuestCount + pick(t.dice, -1, 1)
	confirm, who := []string{}, "nobody"
	if t.oneIn(2) {
		confirm, who = []string{t.her.participant}, t.her.name
	}
	t.tell("there are %d guests, which %s must confirm", guests, who)
	before := t.wedding.view.Version
	t.patch(object{"guestCount": guests, "confirm": confirm})
	t.expect(facts{factGuests: strconv.Itoa(guests)})

	t.wedding.asked = confirm
	t.observe()
	t.wedding.asked = nil
	for _, b := range t.wedding.team() {
		if b.name != who && b.answer.version == before {
			b.answer.version = t.wedding.view.Version
		}
	}
}

// moveCeremonyQuietly must have no effect on who is told, because the start is never minor.
func (t *turn) moveCeremonyQuietly() {
	if t.wedding.view.moveCanBeMinor() {
		t.moveCeremony()
		return
	}
	start := t.someTime()
	t.tell("the ceremony moves to %s, and nobody is named to confirm", start.Format(timeOfDay))
	t.patch(object{"start": start, "confirm": []string{}})
	t.expect(facts{factStart: instant(start)})
}

// moveCanBeMinor reports whether a new start may change only an item for everybody, for a supplier who is not at the ceremony.
// The checks allow for no minor change but the guest count.
func (v view) moveCanBeMinor() bool {
	namesPeople := func(i item) bool { return i.ID == ceremonyID && len(i.Participants) > 0 }
	movesForEverybody := func(i item) bool { return i.After != "" && i.forEverybody() }
	return slices.ContainsFunc(v.RunSheet.Items, namesPeople) && slices.ContainsFunc(v.RunSheet.Items, movesForEverybody)
}

func (t *turn) toggleMinorGuests() {
	t.minorGuests = !t.minorGuests
	minorFacts := []string{}
	if t.minorGuests {
		minorFacts = []string{"guestCount", "couple"}
	}
	t.world.tell("The minor facts are %v", minorFacts)
	t.call("PATCH /api/settings", object{"minorFacts": minorFacts}).ok()
}

// weighGuests notes for whom a former guest count is still good enough.
func (w *world) weighGuests(wed *wedding, former int) {
	for _, b := range wed.bookings {
		isMinor := w.minorGuests
		if wed.asked != nil {
			isMinor = !slices.Contains(wed.asked, b.participant)
		}
		if isMinor {
			b.closeGuests = append(b.closeGuests, strconv.Itoa(former))
		} else {
			b.closeGuests = nil
		}
	}
}

// majorMistakes is like mistakes, without a guest count that only minor changes have replaced.
func (b *booking) majorMistakes(held facts) []string {
	return filter(mistakes(held, b.truth), func(name string) bool {
		return name != factGuests || !slices.Contains(b.closeGuests, held[name])
	})
}

func (t *turn) choosePreference() {
	t.her.prefers = pick(t.dice, "email", "sms", "sms", "")
	t.tell("%s prefers %q", t.her.name, t.her.prefers)
	for _, c := range list[struct{ ID, Name string }](&t.stage, "/api/contacts") {
		if c.Name == t.her.name {
			t.call("PATCH /api/contacts/"+c.ID, object{"prefers": t.her.prefers}).ok()
		}
	}
}
