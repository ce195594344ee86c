package facts

import "time"

// The kinds of problems.
const (
	ProblemUnreadable = "unreadable"    // an event stated a value in an unreadable form, so the fact has kept its value
	ProblemDate       = "unlikely_date" // the date was in the past or many years ahead when it was stated
	ProblemLimit      = "limit"         // something was left out, because the wedding has too many
	ProblemMixed      = "mixed"         // an earlier release merged the wedding with another
	ProblemUnreviewed = "unreviewed"    // the wedding has been restored from a backup and awaits review
	ProblemVacancy    = "vacancy"       // a role has lost its only supplier
)

// Problem is something wrong with a wedding's data, for the planner to look into.
type Problem struct {
	Fact   string    `json:"fact" doc:"The fact, or else what the problem is about, such as participants or role:florist."`
	Detail string    `json:"detail"`
	Source string    `json:"source"`
	At     time.Time `json:"at"`
	Kind   string    `json:"kind" enum:"unreadable,unlikely_date,limit,mixed,unreviewed,vacancy"`
	Role   string    `json:"role,omitempty" doc:"For a vacancy, the role that nobody has any more."`
}

// MaxYearsAhead limits the years until a wedding; if exceeded: the date is kept, but the wedding lists it as a likely typing error.
const MaxYearsAhead = 5
