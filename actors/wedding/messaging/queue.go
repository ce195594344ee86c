package messaging

import (
	"slices"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Queue refers to the notices that a wedding has yet to send.
type Queue struct {
	List    *[]Notice // oldest first
	Last    *uint64   // the number of the last notice
	Version uint64    // the wedding's
}

// The kinds of notices.
const (
	NoticeAsked    = "asked"       // a message with new values has reached a person
	NoticeReminder = "reminder"    // a reminder must be sent
	NoticeCall     = "call_needed" // the planner must call a participant
	NoticeAnswered = "answered"
	NoticeRemark   = "remark"
	NoticeUpdate   = "update"
	NoticeConflict = "conflict" // see wedding.Conflicts.Alert
	NoticeStanding = "standing" // see Messenger.ReportStates
	NoticeWebhook  = "webhook"  // see Messenger.ReadRecords
	NoticeChannel  = "channel"  // a participant's removal must be published on a channel

	NoticeUnreachable = "unreachable" // news could not be sent to a participant at all
)

// Notice is something that must be sent or recorded. It is stored with the change that causes it, and removed once it
// has been sent, so a crash can repeat a notice but cannot lose one.
type Notice struct {
	Number  uint64           `json:"number"` // unique within the wedding
	Kind    string           `json:"kind"`
	At      time.Time        `json:"at"`
	Version uint64           `json:"version"`
	Person  string           `json:"person"`
	To      tracking.Address `json:"to,omitzero"`
	Answer  *answers.Answer  `json:"answer,omitempty"`
	State   tracking.State   `json:"state,omitempty"` // for a call
	Phone   string           `json:"phone,omitempty"` // for a call

	Conflict *facts.Conflict `json:"conflict,omitempty"`
	Remark   *answers.Remark `json:"remark,omitempty"`
	Update   *Update         `json:"update,omitempty"`

	Standing *StateChange `json:"standing,omitempty"`
	Event    *event.Event `json:"event,omitempty"` // for a webhook or a channel

	News *event.News `json:"news,omitempty"` // for an update or a reminder, unless it is a repeat
}

const maxNotices = 300 // unsent reminders and answers of one wedding; if exceeded: the person's oldest is dropped

// Add numbers a notice and appends it. If the queue is full, it drops an older notice, preferably one about the same person.
func (q Queue) Add(n Notice) {
	*q.Last++
	n.Number = *q.Last
	n.Version = q.Version
	n.At = n.At.UTC()
	if len(*q.List) >= maxNotices { // the oldest entry of the same person is out of date
		at := slices.IndexFunc(*q.List, func(old Notice) bool { return old.Person == n.Person && old.Update == nil && old.Standing == nil })
		if at < 0 { // reported states take at most half of the room, unless weddings were merged
			at = max(slices.IndexFunc(*q.List, func(old Notice) bool { return old.Standing == nil }), 0)
		}
		*q.List = slices.Delete(*q.List, at, at+1)
	}
	*q.List = append(*q.List, n)
}

func (q Queue) newest() *Notice { return &(*q.List)[len(*q.List)-1] }

// Sent removes the notices up to the given number.
func (q Queue) Sent(number uint64) {
	*q.List = slices.DeleteFunc(*q.List, func(n Notice) bool { return n.Number <= number })
}

// NotifyAsked implements [answers.Notifier].
func (q Queue) NotifyAsked(key string, to tracking.Address, now time.Time) {
	q.Add(Notice{Kind: NoticeAsked, Person: key, To: to, At: now})
}

// NotifyAnswer implements [answers.Notifier].
func (q Queue) NotifyAnswer(key string, a *answers.Answer) {
	q.Add(Notice{Kind: NoticeAnswered, Person: key, Answer: a, At: a.At})
}

// NotifyRemark implements [answers.Notifier].
func (q Queue) NotifyRemark(r answers.Remark) {
	r.Text = answers.Excerpt(&r)
	q.Add(Notice{Kind: NoticeRemark, Person: r.Person, Remark: &r, At: r.At})
}

// reminding reports whether a reminder to a person has yet to be sent. If to is not zero, only that address counts.
func (q Queue) reminding(key string, to tracking.Address) bool {
	return slices.ContainsFunc(*q.List, func(n Notice) bool {
		addressMatches := to == tracking.Address{} || n.To == to
		return n.Kind == NoticeReminder && n.Person == key && addressMatches
	})
}

// Crowded reports whether further updates must wait until some notices have been sent.
func (q Queue) Crowded() bool { return len(*q.List) >= maxNotices/2 }

// UpdateKey returns the event.Content.Correction that identifies the delivery of the notice with a number.
func UpdateKey(notice uint64) string { return NoticeUpdate + "-" + strconv.FormatUint(notice, 10) }
