package journal

import (
	"github.com/wedsync/wedsync/cluster/journal/eventlog"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Appended gives the position of a stored event. Duplicate is set if an event with the same DedupKey was stored
// in the last ten minutes.
type Appended = stream.Ack

// Entry is one event of a channel. Data is the event's JSON as stored; the receiver may keep it.
type Entry = eventlog.Entry

// StopWaiting makes writes fail with ErrClosed instead of waiting for an unavailable log, including those that
// are already waiting. The node calls it during shutdown.
func (j *Journal) StopWaiting() { j.conns.Retrier.Stop() }

// Resumed returns a channel that is closed when the connection for live events next reconnects.
func (j *Journal) Resumed() <-chan struct{} { return j.jet.Resumed.Wait() }
