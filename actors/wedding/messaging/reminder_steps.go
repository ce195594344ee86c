package messaging

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/times"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/outreach"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// remind takes the step that is due for one person, and returns when the next one is. A newcomer is introduced to the wedding, but
// nobody is reminded of a change that was not routed to them: that is the planner's decision.
func (rm *Reminder) remind(row *Row, policy Reminders, now time.Time) time.Time {
	if row.Answer != nil || rm.Book.Decline(row.Person) == event.DeclinedThisDate || StaysAway(row) {
		rm.People.Ensure(row.Person).Chase = nil
		return time.Time{}
	}
	progress := rm.People.Reminders(row.Person)
	if row.CallNeeded {
		return time.Time{}
	}
	if progress.Called != "" { // that was about other values
		recovered := func(a tracking.Address) bool { return rm.Table.stateAt(a) != tracking.Failed }
		*progress = answers.ReminderProgress{Failed: slices.DeleteFunc(progress.Failed, recovered)}
	}
	if progress.Since.IsZero() {
		progress.Since = now.UTC()
	}
	usable := tracking.UsableMethods(row.Methods, progress.Failed)
	reminders := rm.describeReminders(row, usable, policy)
	informed := !reminders.Astray && !reminders.Newcomer && !reminders.Unasked
	if informed && rm.Book.Remarks.MayHaveAnswered(row.Person) && now.Before(reminders.CallBy) {
		progress.Next = time.Time{}
		return reminders.CallBy.UTC() // a reply that stays unread must not cost the planner the last warning
	}
	step := reminders.Next(now)
	if step.Kind == outreach.Introduction && (!rm.introduce(row.Person, usable, now) || !step.Next.After(now)) {
		reminders.Newcomer = false
		step = reminders.Next(now)
	}
	if step.Kind == outreach.Reminder { // only now is it worth asking the mappings
		usable = collect.Filter(usable, func(m tracking.Method) bool { return rm.passesAny(row.Person, m.Address) })
		reminders.Methods = rm.describeMethods(usable, progress)
		step = reminders.Next(now)
	}
	switch step.Kind {
	case outreach.Call:
		rm.call(row, now)
	case outreach.Reminder:
		rm.send(row.Person, usable[step.Method].Address, reminders.Astray, now)
		progress.Scheduled = true
	default:
	}
	progress.Next = step.Next.UTC()
	return progress.Next
}

// passesAny reports whether the mappings would send an address anything about the wedding. A phone that gets only cancellations
// still gets reminders, unless a mapping's condition excludes the wedding.
func (rm *Reminder) passesAny(key string, to tracking.Address) bool {
	if !rm.Snapshot.HasPolicy {
		return true
	}
	roles, names := rm.Team.ParticipantsOf(key), rm.Book.RemindedFacts(key)
	if slices.ContainsFunc(names, func(name string) bool { return rm.Filter.Passes(roles, to, name, rm.Facts.Previous(name).Value) }) {
		return true
	}
	a := facts.Announcement{Payload: rm.Snapshot.Payload(names, nil)}
	for _, a.Type = range facts.ChangeTypes() {
		if rm.Filter.Routes(roles, to, a) {
			return true
		}
	}
	return false
}

// describeReminders translates the stored wedding into the values on which package outreach decides about a person's reminders.
func (rm *Reminder) describeReminders(row *Row, usable []tracking.Method, policy Reminders) outreach.Reminders {
	progress := rm.People.Reminders(row.Person)
	own := rm.Snapshot.DeadlineOf(row.Person, progress.Since)
	start := rm.expectedStart(row.Person, own, progress.Since)
	callBy := times.Earlier(policy.callBy(start, progress.Since), policy.callBy(own, progress.Since))
	if ceremony := rm.Facts.Deadline(); ceremony.After(own) { // an early call time never puts off the call
		callBy = times.Earlier(callBy, policy.callBy(ceremony, progress.Since))
	}
	return outreach.Reminders{
		MinWait: policy.MinWait, MaxWait: policy.MaxWait, Count: policy.Count,
		Start: start, CallBy: callBy, Planned: progress.Next,
		Methods:  rm.describeMethods(usable, progress),
		Astray:   rm.wentAstray(progress, row, usable),
		Newcomer: row.State == tracking.NotNotified && rm.Tracker.IsNewcomer(row.Person),
		Unasked:  row.State == tracking.NotNotified && len(progress.Used) == 0,
	}
}

func (rm *Reminder) describeMethods(methods []tracking.Method, progress *answers.ReminderProgress) []outreach.Method {
	return collect.Map(methods, func(m tracking.Method) outreach.Method {
		sent := collect.Filter(progress.Used, func(used tracking.Address) bool { return used == m.Address })
		return outreach.Method{Reminders: len(sent), Carried: rm.Table.carries(m.Address), QuietUntil: m.QuietUntil}
	})
}

// expectedStart returns the earliest time after since at which a person may expect the wedding. A person who has missed a postponement
// turns up on the old date. start is the result of brief.Snapshot.DeadlineOf.
func (rm *Reminder) expectedStart(key string, start, since time.Time) time.Time {
	answer := rm.People.Get(key).Answer
	for _, c := range rm.Snapshot.History {
		if c.Fact != facts.Start || answer != nil && c.Stamp.Accepted < answer.At.UnixMicro() {
			continue
		}
		if sheet := rm.Snapshot.SheetOf(key); sheet != nil && len(sheet.Days) > 0 && facts.DateOf(c.Previous) == facts.DateOf(c.Value) {
			continue // the person goes by individual hours
		}
		if old := facts.ParseMoment(c.Previous); old.After(since) && old.Before(start) {
			start = old.Time
		}
	}
	return start
}

// wentAstray reports whether the last message to a person is known not to have arrived.
func (rm *Reminder) wentAstray(progress *answers.ReminderProgress, row *Row, usable []tracking.Method) bool {
	if len(progress.Used) > 0 {
		return !tracking.HasMethod(usable, progress.Used[len(progress.Used)-1])
	}
	failing := row.State == tracking.Failed || slices.ContainsFunc(row.Methods, func(m tracking.Method) bool { return m.Unreachable != "" })
	carries := func(m tracking.Method) bool { return rm.Table.carries(m.Address) }
	return failing && row.State != tracking.NotNotified && !slices.ContainsFunc(usable, carries)
}

// introduce sends the wedding to the methods of a person who has never been sent anything about it, and reports whether
// it has.
func (rm *Reminder) introduce(key string, methods []tracking.Method, now time.Time) (sent bool) {
	if !rm.Snapshot.HasPolicy || !rm.Tracker.IsNewcomer(key) {
		return false
	}
	for _, m := range methods {
		sent = rm.request(key, m, now) || sent
	}
	return sent
}
