package answers

import (
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// A short message may have some of its news only behind its link; see tracking.Recipient.Unsaid. A yes that is given without opening
// the link cannot be about that news.

// resentLink notes that a person was sent the link again, because the yes did not cover everything.
type resentLink struct {
	Question string    `json:"question"` // see Person.Question
	At       time.Time `json:"at"`
}

// Unsaid returns the facts and items that a person was sent only behind a link, and has neither read at another address nor
// answered about.
func (bk *Book) Unsaid(b *brief.Brief) (names []string) {
	for _, r := range bk.Tracker.RecipientsOf(b.Key) {
		for _, name := range r.Unsaid {
			names = collect.AppendNew(names, name)
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return bk.hasRead(b, name) })
}

// AddUnreadItems adds the items that the person has not read to a reminder's Unsaid. Its sheet does not show which those are, because
// it is compared with the last answer.
func (bk *Book) AddUnreadItems(b *brief.Brief, reminder *event.WeddingSummary) {
	if reminder.Sheet == nil || !reminder.Sheet.Listed {
		return
	}
	for _, line := range reminder.Sheet.Lines {
		if name := facts.ItemPrefix + line.ID; !bk.hasRead(b, name) {
			reminder.Unsaid = collect.AppendNew(reminder.Unsaid, name)
		}
	}
}

// hasRead reports whether a text has said the current value of a fact or an item, or the person has confirmed it.
func (bk *Book) hasRead(b *brief.Brief, name string) bool {
	return bk.answeredAbout(b, name) || slices.ContainsFunc(bk.Tracker.RecipientsOf(b.Key), func(r *tracking.Recipient) bool {
		delivered, ok := tracking.ValueOf(r, facts.DeliveredAs(name))
		return ok && !slices.Contains(r.Unsaid, name) && bk.stillTrue(b, name, delivered.Value)
	})
}

// stillTrue reports whether a value of a fact is still true for the person. For an item, value is that of the whole schedule.
func (bk *Book) stillTrue(b *brief.Brief, name, value string) bool {
	id, isItem := strings.CutPrefix(name, facts.ItemPrefix)
	if fact := facts.DeliveredAs(name); b.Matches(fact, value) || bk.Minor(b.Key, fact, value) {
		return true
	}
	return isItem && bk.Snapshot.Schedule().SameItem(bk.Snapshot.Sheets, id, value, b.Facts[facts.Schedule].Value)
}

// answeredAbout reports whether the person's last yes was about the current value of a fact or an item.
func (bk *Book) answeredAbout(b *brief.Brief, name string) bool {
	p, fact := bk.People.Get(b.Key), facts.DeliveredAs(name)
	return bk.YesCovers(b, fact) && !p.Outdated && bk.stillTrue(b, name, p.Values[fact])
}

// YesCovers reports whether the person's last answer is a yes to some value of a fact. A yes to a cancellation is about nothing else.
func (bk *Book) YesCovers(b *brief.Brief, name string) bool {
	p := bk.People.Get(b.Key)
	if p == nil || p.Answer == nil || p.Answer.Declined {
		return false
	}
	return facts.DecidesNeed(name) || p.Values[facts.Status] != facts.Cancelled
}

// LacksDetails reports whether a person must confirm anything that no text has said.
func (bk *Book) LacksDetails(b *brief.Brief, asked map[string]string) bool {
	if slices.ContainsFunc(b.Roles, func(p *team.Participant) bool { return p.Misled != "" }) {
		return true // the person's last text may have come from the deleted duplicate
	}
	return slices.ContainsFunc(bk.Unsaid(b), func(name string) bool {
		switch name {
		case facts.Status:
			return true
		case facts.Start:
			return b.Need == brief.Needed || b.Need == brief.NeedPostponed
		}
		_, needed := asked[facts.DeliveredAs(name)]
		return needed && b.Need == brief.Needed
	})
}

// ResendsLink reports whether a reminder that was due at a time follows a yes that messaging.Reminder.Acknowledge did not count.
func (bk *Book) ResendsLink(key string, due time.Time) bool {
	p := bk.People.Get(key)
	return p != nil && !due.IsZero() && p.Resent.At.Equal(due)
}

// ResendLink notes that a person is sent the link again. It reports false if that has happened for the same question before.
func (bk *Book) ResendLink(key string, asked map[string]string, now time.Time) bool {
	p := bk.People.Ensure(key)
	if p.Resent.Question == QuestionID(asked) {
		return false
	}
	p.Resent = resentLink{Question: QuestionID(asked), At: now.UTC()}
	return true
}
