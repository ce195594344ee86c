package season_test

import "slices"

// An operation is something that happens in one step.
type operation struct {
	feature  feature
	weight   int
	possible func(*turn) bool // nil means always
	play     func(*turn)
}

var operations = []operation{
	{edits, 2, (*turn).isOn, (*turn).moveCeremony},
	{edits, 1, (*turn).isOn, (*turn).setDate},
	{edits, 6, (*turn).isOff, (*turn).setDate},
	{edits, 2, nil, (*turn).setPlace},
	{edits, 1, nil, (*turn).setGuests},
	{edits, 1, nil, (*turn).respellCouple},
	{edits, 1, (*turn).isOn, (*turn).setSetup},
	{clearing, 1, nil, (*turn).clearPlace},
	{zones, 2, nil, (*turn).setZone},
	{undo, 3, (*turn).hasHistory, (*turn).undo},
	{postponing, 2, (*turn).isOn, (*turn).postpone},
	{cancelling, 2, nil, (*turn).cancel},
	{pacing, 3, (*turn).isOn, (*turn).changeOften},

	{minor, 3, nil, (*turn).setGuestsQuietly},
	{minor, 1, (*turn).isOn, (*turn).moveCeremonyQuietly},
	{minor, 1, nil, (*turn).toggleMinorGuests},
	{preferring, 3, (*turn).hasChoice, (*turn).choosePreference},

	{items, 3, nil, (*turn).setItem},
	{items, 1, nil, (*turn).setThreeItems},
	{items, 1, (*turn).hasItems, (*turn).dropItem},
	{rehearsals, 2, nil, (*turn).setRehearsal},
	{ceremony, 2, (*turn).isOn, (*turn).staffCeremony},
	{roles, 3, nil, (*turn).setRoleItem},
	{roles, 2, nil, (*turn).changeContactRole},
	{drafts, 3, (*turn).isOn, (*turn).editDraft},
	{drafts, 4, (*turn).hasDraft, (*turn).sendDraft},
	{drafts, 1, (*turn).isOn, (*turn).pasteNight},
	{drafts, 1, (*turn).isOn, (*turn).pasteRevision},
	{reviews, 3, (*turn).isOn, (*turn).reviewStart},
	{reviews, 2, (*turn).isOn, (*turn).reviewChurch},
	{reviews, 3, func(t *turn) bool { return t.isOn() && t.hasItems() }, (*turn).reviewItem},
	{delays, 4, (*turn).isOn, (*turn).runLate},
	{delays, 6, (*turn).isLate, (*turn).restateStart},

	{events, 2, (*turn).isOn, (*turn).publishTimeline},
	{events, 1, nil, (*turn).publishGuestsTwice},
	{events, 3, nil, (*turn).publishNote},
	{events, 2, nil, (*turn).publishBareNote},
	{disorder, 3, (*turn).isOn, (*turn).publishOutOfOrder},
	{app, 2, nil, (*turn).publishAppEvent},
	{app, 2, (*turn).isOn, (*turn).publishChat},
	{app, 1, nil, (*turn).publishDeclared},
	{app, 2, nil, (*turn).updateAsGuest},
	{app, 3, (*turn).isOn, (*turn).submitForm},

	{typos, 2, nil, (*turn).misspell},
	{typos, 2, func(t *turn) bool { return t.isNeeded() && t.her.hasCRM }, (*turn).misspellInWebhook},
	{typos, 1, (*turn).isOn, (*turn).mistypeYear},
	{overreach, 4, (*turn).isNeeded, (*turn).overreach},
	{overreach, 3, (*turn).hasCancelledBooking, (*turn).overreachAfterCancellation},
	{overreach, 1, nil, (*turn).overreachAsOutsider},

	{replacing, 1, nil, (*turn).addSupplier},
	{replacing, 1, nil, (*turn).replaceSupplier},
	{replacing, 2, (*turn).hasColleague, (*turn).removeSupplier},
	{replacing, 2, (*turn).hasFormerTeam, (*turn).rehireSupplier},
	{replacing, 1, (*turn).hasVacancy, (*turn).settleVacancy},
	{refusals, 1, (*turn).hasFormerTeam, (*turn).phoneRemoved},
	{addresses, 2, (*turn).hasEmail, (*turn).correctAddress},

	{bookings, 3, nil, (*turn).cancelBooking},
	{bookings, 1, nil, (*turn).confirmBooking},
	{bookings, 2, nil, (*turn).bookTwice},
	{bookings, 3, (*turn).hasCancelledBooking, (*turn).reinstateBooking},
	{bookings, 1, (*turn).hasColleague, (*turn).reassignBooking},
	{bookings, 1, (*turn).hasColleague, (*turn).speakForColleague},

	{merging, 2, (*turn).isOn, (*turn).mergeDuplicate},
	{duplicates, 1, (*turn).isOn, (*turn).deleteDuplicate},
	{duplicates, 1, (*turn).isOn, (*turn).cancelDuplicate},

	{answers, 3, nil, (*turn).confirmAll},
	{answers, 1, nil, (*turn).confirm},
	{answers, 1, (*turn).isOn, (*turn).decline},
	{answers, 1, nil, (*turn).ask},
	{replies, 4, (*turn).hasTexts, (*turn).replyOK},
	{replies, 1, (*turn).hasTexts, (*turn).replyInWords},
	{replies, 3, (*turn).hasMails, (*turn).mailYes},
	{replies, 1, (*turn).hasMails, (*turn).mailObjection},
	{replies, 1, (*turn).hasMails, (*turn).mailAboutInvoice},
	{replies, 2, func(t *turn) bool { return t.isOn() && t.hasMails() }, (*turn).decideReply},

	{outages, 2, nil, (*turn).breakVendor},
	{outages, 1, (*turn).hasEmail, (*turn).loseResponse},
	{outages, 1, nil, (*turn).refuseAccount},
	{outages, 1, nil, (*turn).troubleAccount},
	{records, 2, (*turn).hasOutages, (*turn).breakSystem},
	{records, 2, nil, (*turn).troubleSystem},
	{records, 2, (*turn).hasVenue, (*turn).disorderEchoes},
	{records, 3, (*turn).hasLateWebhooks, (*turn).sendLateWebhooks},
	{records, 2, (*turn).hasBooking, (*turn).editBooking},
	{records, 1, (*turn).hasBooking, (*turn).editBookingSilently},
	{records, 2, (*turn).hasJob, (*turn).moveJob},
	{recipes, 2, (*turn).hasOutages, (*turn).breakRecipeSystem},
	{recipes, 2, func(t *turn) bool { return t.isOn() && t.her.chat != nil }, (*turn).undoUnanswered},
	{resending, 3, (*turn).hasOwnCRM, (*turn).loseCRM},
	{resending, 2, nil, (*turn).resendEverything},
	{resending, 2, (*turn).hasCRMCalls, (*turn).resendOne},
	{refusals, 3, (*turn).hasEmail, (*turn).fillMailbox},
	{restarts, 2, nil, (*turn).restart},
	{kills, 1, (*turn).isOn, (*turn).killAfterChange},
	{kills, 3, (*turn).isOn, (*turn).killInFlight},
	{restores, 12, (*turn).mayBackUp, (*turn).backUp},
	{restores, 3, (*turn).mayBackUp, (*turn).move},
}

// A turn is one step's view of the world: a wedding, and one of its suppliers.
type turn struct {
	*world
	dice
	wedding *wedding
	her     *booking
}

func (w *world) newTurn(d dice, wed *wedding) *turn {
	return &turn{world: w, dice: d, wedding: wed, her: pick(d, wed.team()...)}
}

func (t *turn) choose() operation {
	if t.saved != nil {
		return t.chooseAmong(afterBackup)
	}
	return t.chooseAmong(operations)
}

// chooseAmong draws operations until one is possible. A step thus usually keeps its operation when earlier steps are omitted.
func (t *turn) chooseAmong(table []operation) operation {
	var lots []operation
	for _, op := range table {
		if t.features.has(op.feature) {
			lots = append(lots, slices.Repeat([]operation{op}, op.weight)...)
		}
	}
	for {
		if op := pick(t.dice, lots...); op.possible == nil || op.possible(t) {
			return op
		}
	}
}

func (t *turn) isOn() bool          { return t.wedding.view.status() == statusOn }
func (t *turn) isOff() bool         { return !t.isOn() }
func (t *turn) hasHistory() bool    { return t.wedding.view.Version > t.wedding.created }
func (t *turn) hasItems() bool      { return len(t.wedding.view.items()) > 0 }
func (t *turn) hasColleague() bool  { return len(t.wedding.team()) > 1 }
func (t *turn) hasFormerTeam() bool { return len(t.wedding.formerTeam()) > 0 }
func (t *turn) hasVacancy() bool    { return t.isOn() && len(t.wedding.vacancies()) > 0 }
func (t *turn) hasEmail() bool      { return t.her.email != "" }
func (t *turn) hasChoice() bool     { return t.hasEmail() && t.her.mobile != "" && !t.her.digest }
func (t *turn) hasTexts() bool {
	return slices.ContainsFunc(t.inbox(t.her.supplier, t.wedding), message.isText)
}

// tell adds a line about the wedding to the story.
func (t *turn) tell(format string, args ...any) { t.world.tell(t.wedding.id+": "+format, args...) }
