package queries

// The statements with which release 1.5 filled its rollups from all deliveries. The recorder now rebuilds them in steps.
var (
	RollUp       = file("roll_up.sql")
	ListProblems = file("list_problems.sql")
)
