// Package runsheet says what happens when at a wedding, and for whom.
//
// Each item, each published list and the delay is a fact. [Derive] applies them in the order of their stamps, so a [Schedule] is a
// pure function of the facts and the team. Call sheets, working hours and warnings follow from it.
//
// A system gets the whole schedule, but a person gets and confirms only the items that concern that person. [Sheets] stores a hash of
// each person's items, so that a delivery need not derive the schedule.
package runsheet
