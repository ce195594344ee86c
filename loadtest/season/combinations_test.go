package season_test

// A combination is a list of features that are played together.
type combination struct {
	features string
	seeds    uint64 // how many of them "make test" plays
}

// combinations is what TestSeason plays by default. Any other combination must be clean too.
var combinations = []combination{
	{"all,-slo", 8},
	{"items,quiet,digests,pacing,outages,events,cancelling,replacing", 2}, // messages that wait
	{"items,bookings,answers,replacing,cancelling,mirroring", 3},
	{"app,typos,overreach,bookings,replacing,answers", 4},
	{"records,outages,postponing,cancelling,replacing", 3},
	{"recipes,items,delays,minor,merging,postponing,cancelling,replacing,outages,answers", 2},
	{"resending,events,disorder,clearing,cancelling,postponing,replacing,bookings,outages,several", 2},
	{"items,ceremony,reviews,answers", 3},
	{"items,merging,duplicates,replacing,refusals,answers", 2},
	{"items,rehearsals,ceremony,delays,sms,preferring,minor,answers,replies", 2},
	{"restores,records,recipes,sms,quiet,items,events,cancelling,replacing", 2}, // every kind of vendor
	{"restores,several,digests,quiet,sms,answers,reminders,mirroring,items,events,replacing", 2},
	{"items,events,sms,several,slo", 1},
}

// onThreeNodes has the combinations of TestClusterSeason.
var onThreeNodes = []combination{
	{"all,-slo,-restores", 1},
	{"restores,records,recipes,sms", 1},
}
