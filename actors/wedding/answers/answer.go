package answers

import (
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Answer is a person's explicit response to a wedding's facts.
type Answer struct {
	Declined bool      `json:"declined,omitempty" doc:"The person cannot make it."`
	Comment  string    `json:"comment,omitempty"`
	Via      string    `json:"via" doc:"link, portal, calendar, phone, reply (the planner has recorded what a reply means), or the kind of the method whose button was pressed, such as whatsapp or slack."`
	By       string    `json:"by,omitempty" doc:"Who pressed the button or recorded the call, if that is known."`
	At       time.Time `json:"at"`

	Withdraws bool `json:"withdraws,omitempty" doc:"The person has said that they can make it after all."`
}

// Two values of Answer.Via.
const (
	ViaPhone    = "phone" // the planner has recorded the answer
	ViaCalendar = "calendar"
)

// MaxCommentChars limits the characters of the comment in an answer; if exceeded: field_invalid.
const MaxCommentChars = 1000

// Answer records a person's answer to the facts as they were at a version. It returns ErrNotFound if there is no such person, and
// ErrOver after the wedding. For a yes, it returns ErrChanged if any value that the person must confirm was different then, or if a
// later decline or "maybe" has overtaken it. A decline always counts, and only some kinds of yes withdraw it.
func (bk *Book) Answer(key string, version uint64, a Answer) error {
	if !slices.Contains(bk.Tracker.PersonKeys(), key) {
		return facts.ErrNotFound
	}
	if bk.Snapshot.Over(a.At) {
		return facts.ErrOver
	}
	asked := bk.AskedOf(key)
	values, changed := bk.ValuesAt(key, version, asked)
	if changed && !a.Declined {
		return facts.ErrChanged
	}
	bk.Tracker.CloseDoubtedRemovals(key)
	p := bk.People.Ensure(key)
	if a.Declined {
		p.object(a.At)
	} else if p.Objected.After(a.At) || bk.returnedAfter(key, a.At) {
		return facts.ErrChanged
	}
	if !a.Declined && DeclineOf(p) != nil && !bk.withdraws(key, version, &a) {
		if seen := Answered(p, asked); !seen || a.Comment != "" {
			p.Values, p.Outdated = values, false
			return bk.AddRemark(Remark{Person: key, Kind: RemarkNoted, Text: a.Comment, Via: a.Via, By: a.By, At: a.At})
		}
		return nil
	}
	repeated := (Answered(p, asked) || changed) && a.repeats(p.Answer)
	if repeated && version+1 < p.Version {
		return nil
	}
	if a.Declined {
		p.Declined = values[facts.Start]
	}
	p.Values = values
	p.Version = version + 1
	p.Outdated = false
	p.Question = ""
	p.Chase = nil
	if !repeated {
		a.Withdraws = !a.Declined && (DeclineOf(p) != nil || p.Unannounced && p.Answer.Withdraws) // the planner last heard of a decline
		p.Answer = &a
		bk.Remarks.keepComment(key, &a)
		bk.announceAnswer(key, p)
	}
	return nil
}

// repeats reports whether the same person has said the same in an earlier answer, which may be nil.
func (a *Answer) repeats(earlier *Answer) bool {
	if earlier == nil {
		return false
	}
	return earlier.Declined == a.Declined && earlier.Comment == a.Comment && earlier.By == a.By
}

// ValuesAt returns the answerable values of a version, as far as they are known. It reports whether any of the asked
// ones has changed since.
func (bk *Book) ValuesAt(key string, version uint64, asked map[string]string) (values map[string]string, changed bool) {
	values = bk.withNamed(maps.Clone(bk.Snapshot.Answerable()), key)
	for name, value := range values {
		if name == facts.Schedule {
			value = bk.Snapshot.ScheduleFor(key)
		}
		then, ok := bk.Snapshot.ValueAt(version, name, value)
		if sheet := bk.Snapshot.SheetOf(key); name == facts.Schedule && sheet != nil && ok {
			then, ok = runsheet.ScheduleAt(sheet, version)
		}
		if bk.minorSince(key, name, version) && (!ok || !bk.Minor(key, name, then)) { // the value of that version is forgotten
			then, ok = value, true
		}
		equivalent := ok && (facts.Same(name, then, value) || bk.Minor(key, name, then))
		if _, needed := asked[name]; needed && !equivalent {
			changed = true
		}
		if date, needed := asked[facts.Date]; needed && name == facts.Start && facts.DateOf(then) != date {
			changed = true
		}
		values[name] = then
		if !ok {
			delete(values, name)
		}
	}
	return values, changed
}

// NoteDelivered notes that a delivery has reached a recipient. A person who hears of another value must answer again, even if
// the wedding returns to the value that they confirmed.
func (bk *Book) NoteDelivered(r *tracking.Recipient, c event.Content, now time.Time) {
	key := bk.Tracker.PersonKey(r)
	if key == "" || bk.Snapshot.Private != nil {
		return
	}
	if len(bk.Team.ParticipantsOf(key)) == 0 && bk.People.Get(key) == nil {
		return
	}
	p := bk.People.Ensure(key)
	asked := bk.AskedOf(key)
	for _, f := range c.Facts {
		_, needed := asked[f.Name]
		if f.Name == facts.Start && asked[facts.Date] != "" {
			needed = facts.DateOf(bk.Facts.Local(f.Value).Text) != facts.DateOf(p.Values[facts.Start])
		}
		value, ok := p.Values[f.Name]
		if !ok || !needed || facts.Same(f.Name, value, f.Value) {
			continue
		}
		if bk.Minor(key, f.Name, value) && bk.Minor(key, f.Name, f.Value) {
			continue
		}
		// The answer may be about a value that is newer than this message, or about a time that has followed the start.
		if !facts.FollowsStart(f.Name) && max(f.Stamp.Accepted, bk.Facts[f.Name].Current().Stamp.Accepted) > p.Answer.At.UnixMicro() {
			p.Outdated = true
		}
	}
	if !Answered(p, asked) && p.Question != QuestionID(asked) && !bk.Snapshot.Over(now) {
		p.Question, p.AskedAt = QuestionID(asked), now.UTC()
		bk.Notifier.NotifyAsked(key, r.Address, now)
	}
}

// Confirms reports whether a person has said yes to the given values.
func (bk *Book) Confirms(key string, asked map[string]string) bool {
	p := bk.People.Get(key)
	return Answered(p, asked) && !p.Answer.Declined
}

// returnedAfter reports whether a person has been sent away, and has joined again since the given time. Vendors give that in seconds.
func (bk *Book) returnedAfter(key string, at time.Time) bool {
	roles := bk.Team.ParticipantsOf(key)
	return len(roles) > 0 && bk.People.Ensure(key).Outdated && at.Before(roles[0].Joined.Truncate(time.Second))
}
