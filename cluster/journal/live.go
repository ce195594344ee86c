package journal

import "sync/atomic"

// laneSize bounds the live entries that wait for the functions given to Live. More are dropped and
// counted; who compares Entry.Prev sees that.
const laneSize = 8192

// Entry is one event of a channel. Data is the event's JSON as stored; the receiver may keep it.
type Entry struct {
	Seq     uint64
	Prev    uint64 // the channel's previous sequence; 0: none, or unknown
	Channel string
	Data    []byte
}

// live hands new events to their listeners.
type live interface {
	// listen calls fn with the events of a subject that liveSubject made, until stop is called.
	listen(subject string, fn func(Entry)) (stop func(), err error)
	// missed returns how many events were dropped because their functions were too slow.
	missed() uint64
	close()
}

type listener struct {
	fn      func(Entry)
	stopped atomic.Bool
}

// Live calls fn for each event that is appended, from the moment Live returns, to the channel or the
// channels that the pattern selects (*, ** and {name} as in event.ParsePattern). The events of one
// subscription come in order, from one goroutine; fn must not block, as it shares that goroutine
// with other subscriptions. After stop no further call begins. Events may be missed, when the
// connection is lost or fn is too slow: the next entry's Prev then is not the last one's Seq, and
// History has them.
func (j *Journal) Live(pattern string, fn func(Entry)) (stop func(), err error) {
	if err := j.alive(); err != nil {
		return nil, err
	}
	subject, err := liveSubject(pattern)
	if err != nil {
		return nil, err
	}
	stop, err = j.live.listen(subject, fn)
	return stop, j.fail("listening to "+pattern, err)
}
