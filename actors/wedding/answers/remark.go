package answers

import (
	"slices"
	"time"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Remarks refers to the stored remarks of a wedding.
type Remarks struct {
	List *[]*Remark // oldest first
	Last *uint64    // the number of the last remark
}

// Remark is something that a person has written, which the planner must read.
type Remark struct {
	Number uint64    `json:"number" doc:"Rises with each remark about the wedding."`
	ID     string    `json:"id,omitempty" doc:"Identifies the vendor's message."`
	Person string    `json:"person,omitempty" hidden:"true"` // the key in Wedding.People; only in the stored wedding
	Kind   string    `json:"kind" doc:"comment (with an answer), question (from the call sheet, without an answer), reply, automatic (such as an out-of-office reply), maybe, incomplete (a yes to messages that did not have all the details, which confirms nothing), or noted (a person who has declined has acknowledged a change)."`
	Text   string    `json:"text,omitempty"`
	Via    string    `json:"via,omitempty" doc:"How it arrived, such as link, email or sms."`
	By     string    `json:"by,omitempty" doc:"Who wrote it, if that is known."`
	At     time.Time `json:"at"`

	Unverified bool      `json:"unverified,omitempty" doc:"Anyone could have sent it from the person's address."`
	Unclear    bool      `json:"unclear,omitempty" doc:"It may be about another of the person's weddings."`
	Withheld   bool      `json:"withheld,omitempty" doc:"It has no text, because it may be meant for another agency."`
	Omitted    int       `json:"omitted,omitempty" doc:"The number of the person's earlier unread remarks for which there was no room."`
	Read       time.Time `json:"read,omitzero" doc:"When the planner marked it as read."`

	SubjectOnly bool `json:"subjectOnly,omitempty" doc:"It is a mail that neither answers nor quotes one from wedsync. The text is its subject."`
	Outdated    bool `json:"outdated,omitempty" doc:"The unread reply cannot be recorded as a yes: the person may not have seen the current values, or has declined since."`
	// Version is 1 plus the version of the message that a reply answers, if that is known. It is only in the stored wedding.
	Version uint64 `json:"version,omitempty" hidden:"true"`
}

// The kinds of remarks.
const (
	RemarkComment    = "comment"
	RemarkQuestion   = "question"
	RemarkReply      = "reply"
	RemarkAutomatic  = "automatic"
	RemarkMaybe      = "maybe" // it withdraws a yes
	RemarkNoted      = "noted"
	RemarkIncomplete = "incomplete" // see messaging.Reminder.Acknowledge
)

const (
	maxPersonRemarks = 20  // comments and replies that a wedding keeps for one person; if exceeded: read ones go first, and unread ones are then only counted
	maxRemarks       = 300 // comments and replies of one wedding; if exceeded: the person with the most loses one. There are fewer people, so each keeps one.
)

// MaxRemarkChars limits the characters of a reply; if exceeded: it is cut, and its last line says so.
const MaxRemarkChars = 20_000

// maxRemarkBytes limits the total size of a wedding's replies that are longer than a comment; if exceeded: the oldest are cut to that length, read ones first.
const maxRemarkBytes = 256 << 10

// shortenedNote ends a text that has been shortened.
const shortenedNote = "…\n[the rest is only in the original message]"

// Shorten limits the text to a number of characters, including a last line that says so.
func (r *Remark) Shorten(chars int) { r.Text = clip(r.Text, chars, shortenedNote) }

// Excerpt returns the start of the text, for a message or a list. The wedding has the rest.
func Excerpt(r *Remark) string {
	return clip(r.Text, MaxCommentChars, "… [continued on the wedding's page]")
}

// clip limits a text to a number of characters. If it was longer, it ends with the note.
func clip(text string, chars int, note string) string {
	if utf8.RuneCountInString(text) <= chars {
		return text
	}
	return string([]rune(text)[:max(chars-utf8.RuneCountInString(note), 0)]) + note
}

// MayContradict reports whether the remark may contradict a confirmation.
func MayContradict(r *Remark) bool {
	return r.Read.IsZero() && (r.Kind == RemarkReply || r.Kind == RemarkMaybe)
}

// MayHaveAnswered reports whether a person has sent a reply that the planner can read, but has not.
func (rs Remarks) MayHaveAnswered(key string) bool {
	return slices.ContainsFunc(rs.Of(key), func(r *Remark) bool { return r.Kind == RemarkReply && r.Read.IsZero() && !r.Withheld })
}

// LastQuestion returns the latest question that a person has asked, or "" if there is none or the planner has read it.
func (rs Remarks) LastQuestion(key string) string {
	for _, r := range slices.Backward(rs.Of(key)) {
		if r.Kind == RemarkQuestion && r.Read.IsZero() {
			return r.Text
		}
	}
	return ""
}

// Has reports whether the vendor's message behind a remark has been stored before.
func (rs Remarks) Has(r *Remark) bool {
	return r.ID != "" && slices.ContainsFunc(*rs.List, func(old *Remark) bool { return old.ID == r.ID && old.Person == r.Person })
}

// keepComment stores the comment of an answer, unless it repeats the person's last remark.
func (rs Remarks) keepComment(key string, a *Answer) {
	own := rs.Of(key)
	repeated := len(own) > 0 && own[len(own)-1].Kind == RemarkComment && own[len(own)-1].Text == a.Comment
	if a.Comment == "" || repeated {
		return
	}
	r := &Remark{Person: key, Kind: RemarkComment, Text: a.Comment, Via: a.Via, By: a.By, At: a.At}
	if a.Via == ViaPhone { // the planner wrote it
		r.Read = a.At
	}
	rs.Add(r)
}

// Add numbers a remark and makes room for it. One person's flood costs no one else a remark.
func (rs Remarks) Add(r *Remark) {
	r.Shorten(MaxRemarkChars)
	*rs.Last++
	r.Number = *rs.Last
	r.At = r.At.UTC()
	*rs.List = append(*rs.List, r)
	rs.dropSurplus(r.Person)
	rs.shortenLong()
}

// shortenLong shortens long remarks until they fit in maxRemarkBytes: first those that are read, and the oldest first.
func (rs Remarks) shortenLong() {
	long := collect.Filter(*rs.List, func(r *Remark) bool { return utf8.RuneCountInString(r.Text) > MaxCommentChars })
	size := 0
	for _, r := range long {
		size += len(r.Text)
	}
	for _, unread := range []bool{false, true} {
		for _, r := range long {
			if size > maxRemarkBytes && r.Read.IsZero() == unread {
				size -= len(r.Text)
				r.Shorten(MaxCommentChars)
			}
		}
	}
}

// dropSurplus removes a remark if a person or the wedding has too many.
func (rs Remarks) dropSurplus(key string) {
	crowded := rs.Of(key)
	if len(crowded) <= maxPersonRemarks {
		if len(*rs.List) <= maxRemarks {
			return
		}
		crowded = rs.dropCandidates()
	}
	drop := crowded[max(slices.IndexFunc(crowded, func(r *Remark) bool { return !r.Read.IsZero() }), 0)]
	if drop.Read.IsZero() && len(crowded) > 1 {
		crowded[1].Omitted += 1 + drop.Omitted
	}
	*rs.List = slices.DeleteFunc(*rs.List, func(r *Remark) bool { return r == drop })
}

// dropCandidates returns the remarks among which the wedding must drop one: those that are read, or else those of the
// person with the most.
func (rs Remarks) dropCandidates() (most []*Remark) {
	for _, r := range *rs.List {
		if !r.Read.IsZero() {
			return []*Remark{r}
		}
		if own := rs.Of(r.Person); len(own) > len(most) {
			most = own
		}
	}
	return most
}

// Of returns a person's remarks, oldest first.
func (rs Remarks) Of(key string) []*Remark {
	return collect.Filter(*rs.List, func(r *Remark) bool { return r.Person == key })
}

// MarkRead marks the remarks up to a number as read: those of one person, or all if key is empty.
func (rs Remarks) MarkRead(key string, upTo uint64, now time.Time) {
	for _, r := range *rs.List {
		selected := key == "" || r.Person == key
		if selected && r.Number <= upTo && r.Read.IsZero() {
			r.Read = now.UTC()
		}
	}
}

// Unread returns the number of remarks that the planner has not read.
func (rs Remarks) Unread() int {
	return len(collect.Filter(*rs.List, func(r *Remark) bool { return r.Read.IsZero() }))
}

// AddRemark stores a remark and notifies the planner. It ignores a remark whose ID it has, and returns ErrNotFound if
// the wedding has never known the person.
func (bk *Book) AddRemark(r Remark) error {
	if !slices.Contains(bk.Tracker.PersonKeys(), r.Person) && bk.Team.EverWithKey(r.Person) == nil {
		return facts.ErrNotFound
	}
	if bk.Remarks.Has(&r) {
		return nil
	}
	p := bk.People.Ensure(r.Person)
	if r.Kind == RemarkMaybe {
		p.object(r.At)
		if p.Answer != nil && !p.Answer.Declined && !p.Answer.At.Truncate(time.Second).After(r.At) {
			p.forgetAnswer()
		}
	}
	bk.Remarks.Add(&r)
	if !r.SubjectOnly { // the mail is in the inbox, and each of the sender's weddings would announce it
		bk.announceRemark(p, &r)
	}
	return nil
}
