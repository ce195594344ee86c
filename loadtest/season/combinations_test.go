package season_test

// A combination is a list of features that are played together.
type combination struct {
	features string
	seeds    uint64 // how many of them "make test" plays
	fault    string // why the combination is off, with a seed that shows it
}

// combinations lists what passes, and what is known to fail. To turn a combination on, fix its fault and clear that field.
// It must be clean for any seed, not only for the first few.
var combinations = []combination{
	{"items,ceremony,clearing,zones,undo,postponing,events,answers,sms,agencies,restarts", 3, ""},
	{"items,rehearsals,addresses,answers,sms,agencies,reminders", 2, ""},
	{"items,delays,undo,answers,reminders,several,morning", 2, ""},
	{"cancelling,postponing,undo,events,answers,sms,replies,several", 2, ""},
	{"replacing,addresses,answers,sms,replies", 2, ""},
	{"events,disorder,agencies", 2, ""},
	{"items,digests,answers,restarts", 2, ""},
	{"pacing,answers,restarts", 1, ""},
	{"items,postponing,answers,outages,restarts", 2, ""},
	{"items,refusals", 1, ""},
	{"items,events,sms,several,slo", 1, ""},

	{"quiet", 1, "a held message with the old date follows the new date (seed 47)"},
	{"items,quiet,cancelling", 1, "a held change follows the cancellation (seed 2)"},
	{"items,digests,replacing", 1, "a digest follows her removal (seed 4)"},
	{"items,pacing,replacing", 1, "a paced change follows her removal (seed 7)"},
	{"items,events,outages", 1, "a retried update with the old place follows the new place (seed 13)"},
	{"duplicates,answers", 1, "deleting a duplicate sends her away, and she stays confirmed (seed 1)"},
	{"items,merging", 1, "she loses her item, and her calendar and her CRM keep the duplicate (seed 1)"},
	{"items,sms,replies", 1, "her ok confirms a time that no text has stated (seed 14)"},
	{"items,delays,sms", 1, "a delay reaches her by SMS, and not her calendar (seed 5)"},
	{"rehearsals,ceremony", 1, "her calendar keeps the rehearsal's old time too (seed 2)"},
	{"refusals,replacing", 1, "her removal is refused, and the table does not show it (seed 2)"},
	{"refusals,answers", 1, "her invitation is refused, and her row is confirmed with an outdated calendar (seed 2)"},
	{"items,cancelling", 1, "she is never told of items that changed while the wedding was cancelled (seed 30)"},
	{"clearing,postponing,replacing", 1, "she joins while the place or the date is open, and stays not_notified (seed 9)"},
	{"items,rehearsals,replacing,addresses,answers,sms", 1, "she returns when she has no items left, and stays not_notified (seed 22)"},
	{"replacing,addresses,cancelling,answers,sms,replies", 1, "she returns to a wedding that is back on, and stays not_notified (seed 2)"},
	{"items,addresses,several,reminders", 1, "her new address never gets the guest count of her other wedding (seed 1)"},
	{"disorder,utc", 1, "her last mail has the ceremony in UTC, and an ID in place of the couple (seed 4)"},
	{"all,-slo", 1, "the faults above (seed 2)"},
}

// onThreeNodes is the combination of TestClusterSeason.
var onThreeNodes = combination{features: "items,undo,postponing,events,answers,sms,reminders,restarts", seeds: 1}
