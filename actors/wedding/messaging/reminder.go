package messaging

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/times"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/outreach"
	"github.com/wedsync/wedsync/actors/wedding/reach"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Reminder asks the participants who have not answered again, and finally asks the planner to call.
type Reminder struct{ *Messenger }

// ErrUnreachable means that a participant has no working address.
var ErrUnreachable = errors.New("wedding: the participant has no working contact method")

// Reminders says when participants who have not answered are asked again. The zero value turns reminders off.
type Reminders struct {
	Enabled bool
	// The wait before each step is a 24th of the time left until the wedding, within these limits. It is shorter if the
	// planner would otherwise be asked to call too late.
	MinWait time.Duration // default 15 min
	MaxWait time.Duration // default 7 days
	Count   int           // reminders before the planner is asked to call; default 2, but one for each contact method
	PerDay  int           // reminders that one person gets in a UTC day, across all weddings; default 6
}

const defaultPerDay = 6 // reminders to one person per UTC day (setting reminders.perDay); if exceeded: it waits a day, or the planner is asked to call

// WithDefaults returns the settings with each zero field set to its default.
func (r Reminders) WithDefaults() Reminders {
	r.MaxWait = cmp.Or(r.MaxWait, max(7*24*time.Hour, r.MinWait))
	r.MinWait = cmp.Or(r.MinWait, min(15*time.Minute, r.MaxWait))
	r.Count, r.PerDay = cmp.Or(r.Count, 2), cmp.Or(r.PerDay, defaultPerDay)
	return r
}

// Validate returns an error if a field is out of range.
func (r Reminders) Validate() error {
	validWaits := r.MinWait > 0 && r.MaxWait >= r.MinWait
	if !validWaits || r.Count < 1 || r.PerDay < 1 {
		return fmt.Errorf("MinWait %v, Count %d and PerDay %d must be greater than zero, and MaxWait %v at least MinWait",
			r.MinWait, r.Count, r.PerDay, r.MaxWait)
	}
	return nil
}

const (
	// CallBefore is how long before a wedding the planner is asked to call, at the latest. It is a day, plus time for the
	// request to arrive.
	CallBefore = 24*time.Hour + 10*time.Minute
	// earlyEnough is how long before a wedding a change leaves time for reminders ahead of CallBefore.
	earlyEnough = 26 * time.Hour
)

// callBy returns when the planner must be asked to call a person whose answer has been missing since the given time.
func (r Reminders) callBy(start, since time.Time) time.Time {
	switch left := start.Sub(since); {
	case left >= earlyEnough:
		return start.Add(-CallBefore)
	case left > 0:
		return since.Add(left / 2)
	}
	return since.Add(r.MinWait) // the wedding is under way
}

// Undelivered notes that a message did not reach a person at an address, so that the next one is tried immediately.
func (rm *Reminder) Undelivered(key string, a tracking.Address) {
	if len(rm.Team.ParticipantsOf(key)) > 0 {
		progress := rm.People.Reminders(key)
		progress.Failed = collect.AppendNew(progress.Failed, a)
	}
}

// Remind takes the steps that are due for the participants who have not answered, and returns when the next one is.
// That time is zero if nothing more will become due unless the wedding changes.
func (rm *Reminder) Remind(dir reach.Directory, policy Reminders, now time.Time) (next time.Time) {
	rm.Book.AnnounceDue(now)
	if !policy.Enabled || !rm.mayRemind(now) {
		rm.People.SuspendReminders()
		return time.Time{}
	}
	for _, p := range rm.Team.FirstRoles() {
		if row := rm.Table.personRow(dir, p); !row.assumed {
			next = times.Earlier(next, rm.remind(row, policy, now))
		}
	}
	return next
}

// mayRemind reports whether the wedding is in a state in which its people are reminded.
func (rm *Reminder) mayRemind(now time.Time) bool {
	if rm.Snapshot.Unreviewed || rm.Snapshot.Private != nil || rm.Snapshot.Over(now) {
		return false
	}
	return !rm.Facts.Start().IsZero() || rm.Facts.Deadline().After(now)
}

// send adds the notice for a reminder. The address becomes a recipient, because it may have had no delivery yet.
// astray is the result of wentAstray.
func (rm *Reminder) send(key string, to tracking.Address, astray bool, now time.Time) {
	if r := rm.Recipients.Ensure(to); rm.Tracker.PersonKey(r) != key {
		r.Owner, r.Personal = rm.Team.ParticipantsOf(key)[0].Owner, true
	}
	progress := rm.People.Reminders(key)
	progress.Used = append(progress.Used, to)
	rm.Queue.Add(Notice{Kind: NoticeReminder, Person: key, To: to, At: now, News: rm.reminderNews(key, to, astray, now)})
}

// call ends a person's reminders, and adds the notice that asks the planner to call.
func (rm *Reminder) call(row *Row, now time.Time) {
	progress := rm.People.Reminders(row.Person)
	progress.Next, progress.Called = time.Time{}, answers.QuestionID(row.asked)
	rm.Queue.Add(Notice{Kind: NoticeCall, Person: row.Person, State: row.State, Phone: row.Phone, At: now})
}

// farAhead is how long before a wedding a reminder can wait for another day.
const farAhead = 14 * 24 * time.Hour

// GiveUp handles a reminder to a person who may get no more today. It asks the planner to call, unless the person has
// answered or the planner has been asked already. A scheduled reminder about a distant wedding waits a day instead, because
// all of a supplier's imported weddings become due together.
func (rm *Reminder) GiveUp(dir reach.Directory, key string, now time.Time) {
	p := rm.People.Get(key)
	scheduled := p != nil && p.Chase != nil && p.Chase.Scheduled
	if scheduled && len(p.Chase.Used) > 0 && rm.expectedStart(key, rm.Snapshot.DeadlineOf(key, now), now).Sub(now) > farAhead {
		progress := p.Chase
		progress.Used = progress.Used[:len(progress.Used)-1]
		progress.Next = now.Add(24 * time.Hour).UTC()
		progress.Scheduled = false
		return
	}
	if roles := rm.Team.ParticipantsOf(key); len(roles) > 0 {
		if row := rm.Table.personRow(dir, roles[0]); row.Answer == nil && !row.CallNeeded {
			rm.call(row, now)
		}
	}
}

// AskAgain sends a participant a reminder now, even if reminders are off, the person has answered, or no mapping has routed the
// current values to them. id may also be that of a system's or another person's row. It returns ErrNotFound if there is no such row,
// ErrOver after the wedding, and ErrUnreachable if no address works.
func (rm *Reminder) AskAgain(dir Directory, id string, now time.Time) error {
	p := rm.Team.ParticipantByID(id)
	switch {
	case rm.Snapshot.Over(now):
		return facts.ErrOver
	case p == nil:
		return rm.askOther(dir, id, now)
	}
	row := rm.Table.personRow(dir, p)
	usable := tracking.UsableMethods(row.Methods, nil)
	if len(usable) == 0 {
		roles, sent := rm.Team.ParticipantsOf(row.Person), false
		for _, m := range row.Methods {
			if m.Kind == tracking.KindSystem && rm.Snapshot.HasPolicy && rm.updateSystem(roles, m, everything, now) {
				sent = true
			}
		}
		if !sent {
			return ErrUnreachable
		}
		return nil
	}
	if rm.Queue.reminding(row.Person, tracking.Address{}) {
		return nil
	}
	progress := rm.People.Reminders(row.Person)
	if working := tracking.UsableMethods(usable, progress.Failed); len(working) > 0 {
		usable = working
	}
	rm.restart(row.Person, usable[outreach.LeastUsed(rm.describeMethods(usable, progress))].Address, now)
	return nil
}

// reset forgets the reminders that a person has had, and that those to an address have failed.
func (rm *Reminder) reset(key string, to tracking.Address) {
	rm.Tracker.ForgetAssumed(key)
	progress := rm.People.Reminders(key)
	if progress.Called != "" {
		progress.Since = time.Time{}
	}
	*progress = answers.ReminderProgress{
		Since:  progress.Since,
		Failed: slices.DeleteFunc(progress.Failed, func(a tracking.Address) bool { return a == to }),
	}
}

// restart starts a person's reminders again, with one to the given address.
func (rm *Reminder) restart(key string, to tracking.Address, now time.Time) {
	rm.reset(key, to)
	m, roles := tracking.Method{Address: to}, rm.Team.ParticipantsOf(key)
	introduced := rm.introduce(key, []tracking.Method{m}, now)
	if !introduced && rm.Filter.Keeps(roles...) && !tracking.WasSent(rm.Recipients.Peek(to)) {
		introduced = rm.request(key, m, now)
	}
	if !introduced {
		rm.send(key, to, false, now)
	}
}

// AskAt sends the current facts to a participant who has answered an outdated message at an address, unless they have
// answered about those facts too, or the wedding awaits review.
func (rm *Reminder) AskAt(key string, to tracking.Address, now time.Time) {
	asking := rm.Queue.reminding(key, tracking.Address{})
	mayAsk := !asking && !rm.Snapshot.Unreviewed && len(rm.Team.ParticipantsOf(key)) > 0
	if mayAsk && !answers.Answered(rm.People.Get(key), rm.Book.AskedOf(key)) {
		rm.Queue.Add(Notice{Kind: NoticeReminder, Person: key, To: to, At: now})
	}
}

// Acknowledge records a yes that was given without opening the link, such as "ok" or a button. If the person's messages have left out
// anything that needs confirmation, it stores the yes as a remark instead. The link is then sent again to the given address, once for
// each question. It returns ErrNotFound, ErrOver or ErrChanged; see [answers.Book.Answer].
func (rm *Reminder) Acknowledge(version uint64, a answers.Answer, yes answers.Remark, at tracking.Address, now time.Time) error {
	key := yes.Person
	if rm.Book.Remarks.Has(&yes) { // a later message may have said the rest, but this yes is not about it
		return nil
	}
	asked := rm.Book.AskedOf(key)
	_, changed := rm.Book.ValuesAt(key, version, asked)
	open := !changed && !rm.Snapshot.Over(a.At) && !rm.Book.Confirms(key, asked)
	if !open || !rm.Book.LacksDetails(rm.Snapshot.Brief(key), asked) {
		return rm.Book.Answer(key, version, a)
	}
	yes.Kind = answers.RemarkIncomplete
	if err := rm.Book.AddRemark(yes); err != nil {
		return err
	}
	if rm.Book.ResendLink(key, asked, now) {
		rm.AskAt(key, at, now)
	}
	return nil
}
