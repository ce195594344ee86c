package journal

import "github.com/wedsync/wedsync/cluster/journal/internal/evsubject"

// This file forwards the former names of code that has moved to the internal packages. Delete it when no caller
// is left.

var (
	channelOfEvent = evsubject.Channel
	eventsSubject  = evsubject.Filter
)
