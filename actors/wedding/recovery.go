package wedding

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/internal/times"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
)

// RestoreSource is the fact and the source of the problem that a wedding has while it awaits review after a restore.
const RestoreSource = "restore"

// Gap is a period whose changes and answers were lost, because the log was restored from an older backup.
type Gap struct {
	From time.Time `json:"from" doc:"When the backup was taken."`
	To   time.Time `json:"to" doc:"When it was restored."`
}

// Gaps lists the gap of each restore that a log has been through, oldest first.
type Gaps []Gap

// Recovery is what a stored wedding knows about the restores of its log.
type Recovery struct {
	Restores int  `json:"restores,omitempty"` // the number of gaps that the stored wedding has taken into account
	Gap      *Gap `json:"gap,omitempty"`      // set while the wedding awaits review
	Reviewed bool `json:"reviewed,omitempty"` // a planner has reviewed the wedding since the last restore
	Changed  bool `json:"changed,omitempty"`  // it has had news for people while it awaits review
	// Skipped holds the first and the last of each range of versions that the wedding may have had during a gap.
	Skipped [][2]uint64 `json:"skipped,omitempty"`
}

// versionsSkipped is how far a restore raises a version, in addition to one for each second of the gap. The seconds
// keep two restores of one backup apart.
const versionsSkipped = 1000

// Recover takes into account the restores that have happened since the wedding was stored. Its version and its sequence rise above
// those that were lost, and an upcoming wedding awaits review. The result depends only on the stored wedding and the gaps, so every
// node reads the same wedding whether or not it is stored again.
func (w *Wedding) Recover(gaps Gaps) {
	r := &w.Recovery
	for ; r.Restores < len(gaps); r.Restores++ {
		gap := gaps[r.Restores]
		if w.Version > 0 {
			last := w.Version + versionsSkipped + uint64(max(gap.To.Sub(gap.From), 0)/time.Second)
			r.Skipped, w.Version = append(r.Skipped, [2]uint64{w.Version + 1, last}), last+1
			w.Sequence = max(w.Sequence, brief.SequenceAt(gap.To)) + 1
			if w.Sequences != nil { // noteSequence would forget the earlier versions
				w.Sequences[w.Version] = w.Sequence
			}
		}
		w.Notices = slices.DeleteFunc(w.Notices, func(n messaging.Notice) bool { return n.Kind == messaging.NoticeReminder }) // the review schedules them again
		w.Recipients.Doubt()
		r.Reviewed, r.Changed = false, false
		w.awaitReview(gap)
		if r.Gap != nil {
			w.outdateConfirmations()
		}
	}
}

// Predates notes that the stored wedding has received facts that were accepted at the given time. If that was before the last restore,
// the wedding awaits review, even though it may have been stored since.
func (w *Wedding) Predates(gaps Gaps, accepted time.Time) {
	if last := len(gaps) - 1; last >= 0 && !w.Recovery.Reviewed && accepted.Before(gaps[last].To) {
		w.awaitReview(gaps[last])
	}
}

// awaitReview flags the wedding and suspends its reminders, unless it took place before the gap.
func (w *Wedding) awaitReview(gap Gap) {
	if w.Private != nil || !w.Entry().OnOrAfter(gap.From) {
		return
	}
	if old := w.Recovery.Gap; old != nil {
		gap.From = times.Earlier(gap.From, old.From)
		gap.To = times.Later(gap.To, old.To)
	}
	w.Recovery.Gap = &gap
	w.People.SuspendReminders()
}

// outdateConfirmations voids the yes of each person with a pending message, which may have arrived in the gap with any values.
func (w *Wedding) outdateConfirmations() {
	tracker := w.Tracker()
	for _, r := range w.Recipients {
		p := w.People[tracker.PersonKey(r)]
		agreed := p != nil && p.Answer != nil && !p.Answer.Declined
		if agreed && len(r.Pending) > 0 {
			p.Outdated = true
		}
	}
}

// restored returns the time of the restore that awaits review, or the zero time.
func (r *Recovery) restored() time.Time {
	if r.Gap == nil {
		return time.Time{}
	}
	return r.Gap.To
}

// Delays reports whether the messages about something that happened at a time wait for the wedding's review.
func (r *Recovery) Delays(at time.Time) bool { return at.Before(r.restored()) }

// noteChange resumes the updates if a change is new. A load does not count, because its removals may still await approval.
func (r *Recovery) noteChange(causes []*facts.Statement) {
	isNews := func(s *facts.Statement) bool { return !s.Silent && !r.Delays(time.UnixMicro(s.Stamp.Accepted)) }
	if r.Gap != nil && slices.ContainsFunc(causes, isNews) {
		r.Changed = true
	}
}

// OnOrAfter reports whether the wedding's date is unknown, or at most one day before the date of t in UTC. The day
// allows for time zones and for weddings that last past midnight.
func (e *Entry) OnOrAfter(t time.Time) bool {
	return e.Start == "" || e.Day() >= t.UTC().AddDate(0, 0, -1).Format(time.DateOnly)
}

// settled returns the value of Entry.Settled.
func (r *Recovery) settled() int {
	if r.Gap != nil {
		return 0
	}
	return r.Restores
}

// Review ends the wait for a review, and sends every recipient the current facts. It reports whether the wedding was awaiting review.
func (w *Wedding) Review(dir Directory, now time.Time) bool {
	w.Messenger().DoubtRestored(now)
	awaited := w.Recovery.Review()
	if awaited {
		w.Messenger().RepeatAfterReview(w.Bind(dir), now)
	}
	return awaited
}

// Review notes that a planner has checked the wedding. It reports whether the wedding was awaiting that.
func (r *Recovery) Review() bool {
	awaited := r.Gap != nil
	r.Gap, r.Reviewed = nil, r.Restores > 0
	r.Changed = false
	return awaited
}

const reviewRemedy = "Check the details, the answers and who has unsubscribed, enter what is missing, and mark the wedding as reviewed."

// String returns the period in words, such as "from 3 May 2027 14:00 to 4 May 2027 09:30 UTC".
func (g Gap) String() string {
	const layout = "2 January 2006 15:04"
	if g.From.Equal(g.To) { // a salvage could not date the damage
		return "from before " + g.To.UTC().Format(layout) + " UTC"
	}
	return "from " + g.From.UTC().Format(layout) + " to " + g.To.UTC().Format(layout) + " UTC"
}

func (g Gap) detail() string {
	return "Changes and answers " + g.String() + " may be missing, because a backup was restored or damaged data was repaired. " +
		"Reminders and earlier messages are paused."
}

// problems returns the problem of a wedding that awaits review, or nil.
func (r *Recovery) problems() []facts.Problem {
	if r.Gap == nil {
		return nil
	}
	return []facts.Problem{
		{Fact: RestoreSource, Source: RestoreSource, Detail: r.Gap.detail() + " " + reviewRemedy, At: r.Gap.To, Kind: facts.ProblemUnreviewed},
	}
}

// findings returns the finding for a wedding that awaits review. The result is never nil.
func (r *Recovery) findings() []readiness.Finding {
	if r.Gap == nil {
		return []readiness.Finding{}
	}
	return []readiness.Finding{{Kind: readiness.FindingUnreviewed, Subject: "backup", Detail: r.Gap.detail(), Remedy: reviewRemedy}}
}
