// Package wedding contains the rules for one wedding: its facts, its participants, and what each recipient has received. It has no
// locks, goroutines or I/O. The actor of a wedding owns the [Wedding] and stores it.
//
// [Statement.Read] turns an event into a statement, and [Wedding.Merge] adds it. [Wedding.Route] and [Wedding.BringUpToDate] decide
// who needs a message, [Wedding.Report] notes each step of its delivery, and [Wedding.Rows] shows the result.
//
// # Parts
//
// A Wedding composes the packages in its folder. Each imports only those above it, and documents the fields and methods
// of the types that have an alias here (aliases.go and deprecated_aliases.go).
//
//	facts       what is true, and who said so
//	team        who works on the wedding
//	runsheet    what happens when, and for whom
//	brief       what one person needs to know
//	tracking    what each recipient has, and what is on its way
//	reach       which facts the mappings let through
//	answers     what people must confirm, and have answered
//	messaging   who must be told or asked
//	editing     a planner's drafts and changes
//	readiness   what needs the planner's attention
//
// This package keeps what concerns all parts: the wedding's IDs and versions, access, merging, erasure and migrations.
//
// A method of a type that has an alias here would become public. The parts therefore share further operations on such types as
// functions.
package wedding
