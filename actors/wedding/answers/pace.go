package answers

import (
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cluster/backoff"
)

// Every answer is stored, but the planner's notices about one person are paced. The notice that has waited has that
// person's last answer.

// The pace of a series of messages.
const (
	// PaceBurst limits the messages in a row from one author to one person, or about one person's answers; if exceeded: later ones wait, and are combined.
	PaceBurst = 5
	// LongestPaceWait is the longest that a message waits. It is also the time after which one message is forgotten.
	LongestPaceWait = time.Hour

	firstPaceWait  = 30 * time.Second // doubles with each further message
	urgentPaceWait = time.Minute      // replaces LongestPaceWait shortly before the wedding
	topPaceLevel   = PaceBurst + 8    // enough to reach LongestPaceWait
)

// Pace spaces out a series of messages. The first few are sent immediately. Each later one waits, and everything that
// arrives meanwhile joins it. A series that never ends settles at one message each LongestPaceWait. The zero value has sent
// nothing.
type Pace struct {
	Rested int64 `json:"rested,omitempty"` // when all messages will be forgotten, in Unix seconds
	Due    int64 `json:"due,omitempty"`    // when the last message is sent, in Unix seconds; 0 if it did not wait
}

// Level returns the number of messages that are not forgotten yet.
func (p Pace) Level(now time.Time) int {
	const step = int64(LongestPaceWait / time.Second)
	return int(min(max(p.Rested-now.Unix()+step-1, 0)/step, topPaceLevel))
}

// Until returns when the last message is sent, or the zero time if it did not wait.
func (p Pace) Until() time.Time {
	if p.Due == 0 {
		return time.Time{}
	}
	return time.Unix(p.Due, 0).UTC()
}

// Add joins the message that is waiting, or else counts a new one and returns true. burst is the number of messages
// that need not wait. Something urgent joins only a message that is due soon.
func (p *Pace) Add(now time.Time, burst int, urgent bool) (counted bool) {
	longest := LongestPaceWait
	if urgent {
		longest = urgentPaceWait
	}
	if wait := p.Until().Sub(now); wait > 0 && wait <= longest+firstPaceWait { // the clocks of nodes differ
		return false
	}
	p.Due = 0
	if p.Level(now) >= burst {
		p.Due = now.Add(backoff.Double(firstPaceWait, longest, p.Level(now)-burst)).Unix()
	}
	p.Rested = min(max(p.Rested, now.Unix())+int64(LongestPaceWait/time.Second), now.Add(topPaceLevel*LongestPaceWait).Unix())
	return true
}

// announceAnswer notifies the planner of a person's new answer, now or later. A call that the planner has recorded is
// not counted.
func (bk *Book) announceAnswer(key string, p *Person) {
	p.Unannounced = p.Answer.Via != ViaPhone && bk.paced(p, p.Answer.At)
	if !p.Unannounced {
		bk.Notifier.NotifyAnswer(key, p.Answer)
	}
}

// announceRemark notifies the planner of a person's latest remark, now or later.
func (bk *Book) announceRemark(p *Person, r *Remark) {
	p.Unrelayed = bk.paced(p, r.At)
	if !p.Unrelayed {
		bk.Notifier.NotifyRemark(*r)
	}
}

// paced counts a notice about a person, and reports whether it must wait.
func (bk *Book) paced(p *Person, at time.Time) bool {
	deadline := brief.Deadline(bk.Snapshot.Summary(&facts.Statement{}), at)
	p.Pace.Add(at, PaceBurst, !deadline.IsZero() && at.Add(LongestPaceWait).After(deadline))
	return p.Pace.Until().After(at)
}

// AnnounceDue notifies the planner of the answers that have waited long enough. It leaves out a confirmation of values
// that have changed since, because the notice would show the new ones.
func (bk *Book) AnnounceDue(now time.Time) {
	for _, key := range slices.Sorted(maps.Keys(*bk.People)) {
		p := bk.People.Get(key)
		if p.Pace.Until().After(now) {
			continue
		}
		own := slices.DeleteFunc(bk.Remarks.Of(key), func(r *Remark) bool { return r.SubjectOnly })
		if p.Unrelayed && len(own) > 0 && own[len(own)-1].Read.IsZero() {
			bk.Notifier.NotifyRemark(*own[len(own)-1])
		}
		p.Unrelayed = false
		if p.Unannounced {
			p.Unannounced = false
			if p.Answer.Declined || Answered(p, bk.AskedOf(key)) {
				bk.Notifier.NotifyAnswer(key, p.Answer)
			}
		}
	}
}
