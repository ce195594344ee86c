// Package wedding contains the rules for one wedding: its facts, its participants, and what each recipient has received. It has no
// locks, goroutines or I/O. The actor of a wedding owns the [Wedding] and stores it.
//
// [facts.Statement.Read] turns an event into a statement, and [Wedding.Merge] adds it. [Wedding.Route] and [Wedding.BringUpToDate]
// decide who needs a message, [Wedding.Report] notes each step of its delivery, and [Wedding.Rows] shows the result.
//
// # Parts
//
// A Wedding composes the packages in its folder. Each imports only those above it.
//
//	facts       what is true, and who said so                  Facts, History
//	team        who works on the wedding                       Participants
//	runsheet    what happens when, and for whom                Schedule()
//	brief       what one person needs to know                  Snapshot()
//	tracking    what each recipient has, and what is pending   Recipients, Tracker()
//	reach       which facts the mappings let through           Filter()
//	answers     what people must confirm, and have answered    People, Book(), Signer(), RemarkLog()
//	messaging   who must be notified or asked                  Messenger(), Reminder(), Table(), Queue()
//	editing     a planner's drafts and changes                 Editor()
//	readiness   what needs the planner's attention             Checker()
//
// The last column has the fields and methods of a Wedding that lead to each package. A part that a method returns is valid until the
// wedding's facts or participants change, so ask for it again at each use.
//
// This package keeps what concerns all parts: the wedding's IDs and versions, access, merging, recovery, [Conflicts], [Screener],
// [Staffing], [Systems] and [Privacy].
//
// # Why a participant's channel ends on the current values
//
// The wedding stores what each channel lacks with the change that causes it; see [ChannelUpdates]. Its actor appends the updates as it
// does a patch's events, so neither overtakes the other. Another update follows an event that is overwritten or loses to a newer value.
// An update's ID derives from its payload and from when it became due, so the log discards a repeat after a crash.
//
// Updates are not routed on arrival. A recipient may have the change already, or lack more than the channel does, so the wedding
// compares each recipient separately.
package wedding
