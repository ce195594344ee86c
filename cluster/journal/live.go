package journal

import (
	"github.com/wedsync/wedsync/cluster/journal/internal/evsubject"
	"github.com/wedsync/wedsync/cluster/journal/internal/live"
)

// Entry is one event of a channel. Data is the event's JSON as stored; the receiver may keep it.
type Entry struct {
	Seq     uint64
	Prev    uint64 // sequence of the channel's previous event; 0 if none or unknown
	Channel string
	Data    []byte
}

// Live calls fn for each event that is appended to a matching channel after Live returns. pattern is a channel
// name or a pattern with *, ** and {name}, as in event.ParsePattern.
//
// The events of one subscription arrive in order, on a goroutine that is shared with other subscriptions, so fn
// must not block. No new call starts after stop returns.
//
// Events can be missed if the connection is lost or fn is too slow. The next entry's Prev then differs from the
// previous entry's Seq, and History returns the missing events.
func (j *Journal) Live(pattern string, fn func(Entry)) (stop func(), err error) {
	if err := j.alive(); err != nil {
		return nil, err
	}
	subject, err := evsubject.LiveFilter(pattern)
	if err != nil {
		return nil, err
	}
	stop, err = j.hub.Listen(subject, func(e live.Entry) { fn(Entry(e)) })
	return stop, j.fail("listening to "+pattern, err)
}
