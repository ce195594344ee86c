package wedding

import (
	"iter"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Answer records a person's answer to the facts as they were at a version. It returns [ErrNotFound] if there is no such person, and
// [ErrOver] after the wedding. For a yes, it returns [ErrChanged] if any value that the person must confirm was different then, or if
// a later decline or "maybe" has overtaken it. A decline always counts, and only some kinds of yes withdraw it.
func (w *Wedding) Answer(key string, version uint64, a answers.Answer) error {
	return w.parts().book.Answer(key, version, a)
}

// Heard notes that a delivery has reached a recipient. A person who hears of another value must answer again, even if the wedding
// returns to the value that they confirmed.
func (w *Wedding) Heard(r *tracking.Recipient, c event.Content, now time.Time) {
	w.parts().book.NoteDelivered(r, c, now)
}

// Question returns what a person is asked to confirm.
func (w *Wedding) Question(key string, now time.Time) answers.Question {
	return w.parts().book.Question(key, now)
}

// Awaits reports whether a reminder that was due at the given time is still worth sending.
func (w *Wedding) Awaits(key string, due, now time.Time) bool {
	return w.parts().book.Awaits(key, due, now)
}

// Decline says whether a person has declined, and whether the wedding has had another date since.
func (w *Wedding) Decline(key string) event.Decline { return w.parts().book.Decline(key) }

// WithdrawDecline forgets a person's decline, so that they are asked again. It reports whether there was one.
func (w *Wedding) WithdrawDecline(key string) bool { return w.parts().book.WithdrawDecline(key) }

// Token returns a person's token for the current version. It has only the characters A-Za-z0-9_- and one dot. It is empty if the
// wedding has no secret.
func (w *Wedding) Token(key string) string { return w.signer().Token(key) }

// TokenAt returns a person's token for a message to one address. A mailbox gets its own token, which can be revoked separately.
func (w *Wedding) TokenAt(key, to string) string { return w.signer().TokenAt(key, to) }

// RecentTokens returns the latest versions, newest first, each with the tokens that a message to a person's address may have had.
func (w *Wedding) RecentTokens(key, to string) iter.Seq2[uint64, string] {
	return w.signer().RecentTokens(key, to)
}

// Verify returns the person and the version of a token. It returns [ErrNotFound] unless the token is valid for a current participant
// or recipient.
func (w *Wedding) Verify(token string) (key string, version uint64, err error) {
	return w.signer().Verify(token, w.parts().tracker.PersonKeys())
}

// Former returns the person of a token that would be valid if they had not been removed from the wedding.
func (w *Wedding) Former(token string) (key string, ok bool) {
	left := collect.Filter(w.Participants, func(p *team.Participant) bool { return w.ParticipantOf(p.Owner) == nil })
	key, _, err := w.signer().Verify(token, collect.Map(left, (*team.Participant).PersonKey))
	return key, err == nil
}

// Pseudonym returns a name for a person that does not reveal their key, which may contain an address. It is empty if the wedding has
// no secret.
func (w *Wedding) Pseudonym(key string) string { return w.signer().Pseudonym(key) }

// LastQuestion returns the latest question that a person has asked, or "" if there is none or the planner has read it.
func (w *Wedding) LastQuestion(key string) string { return w.remarks().LastQuestion(key) }

// ReadRemarks marks the remarks up to a number as read: those of one person, or all if key is empty.
func (w *Wedding) ReadRemarks(key string, upTo uint64, now time.Time) {
	w.remarks().MarkRead(key, upTo, now)
}

// AddRemark stores a remark and notifies the planner. It ignores a remark whose ID it has, and returns [ErrNotFound] if the wedding
// has never known the person.
func (w *Wedding) AddRemark(r answers.Remark) error { return w.parts().book.AddRemark(r) }

// Audience returns the people with the given rows, for a change that only they must confirm. It returns an error if a row is not a
// person's.
func (w *Wedding) Audience(rows []string) (*event.Audience, error) {
	return w.parts().book.Audience(rows)
}
