package weddings

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"net/url"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
)

// Reply is a person's answer to the facts of a version.
type Reply struct {
	Person  string         `json:"person"`
	Version uint64         `json:"version"`
	Answer  wedding.Answer `json:"answer"`
	// Delayed is set if the answer has taken time to arrive, so that a later one may be recorded already.
	Delayed bool `json:"delayed,omitempty"`
	// AskAt, if set, is where the person is asked again if the values have changed.
	AskAt *wedding.Address `json:"askAt,omitempty"`
	// Plain is set for a yes that was given without opening the link.
	Plain *PlainYes `json:"plain,omitempty"`
}

// PlainYes has what [wedding.Wedding.Acknowledge] needs if a yes does not count.
type PlainYes struct {
	Remark wedding.Remark  `json:"remark"`
	From   wedding.Address `json:"from"`
}

func (c *Reply) run(ctx context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	return refusal(k.answer(c)), k.verify(ctx)
}

// Wake makes a wedding take the steps that are due. The result has the record, with its unsent notices.
type Wake struct {
	Sent uint64 `json:"sent,omitempty"` // the notices up to this number have been sent
	// Undelivered lists the reminders among them that could not be sent.
	Undelivered []wedding.Notice `json:"undelivered,omitempty"`
	OverBudget  []string         `json:"overBudget,omitempty"` // the people who may get no more reminders today
	Lost        *Lost            `json:"lost,omitempty"`
}

// Lost is a vendor's report that a reminder which it had accepted did not arrive.
type Lost struct {
	To     wedding.Address `json:"to"`
	Reason string          `json:"reason"`
}

func (m *Wake) run(ctx context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	if err := k.verify(ctx); err != nil {
		return Result{}, err
	}
	k.entry = nil // after a crash, the index may say that the wedding is due although the record does not
	k.w.Sent(m.Sent)
	for _, n := range m.Undelivered {
		k.w.Undelivered(n.Person, n.To)
	}
	dir := k.directory()
	for _, person := range m.OverBudget {
		k.w.GiveUp(dir, person, k.Now())
	}
	if m.Lost != nil {
		k.w.ReminderLost(m.Lost.To, m.Lost.Reason, k.Now())
	}
	k.noteWays(dir)
	again := k.w.BringUpToDate(dir, k.Now())
	reminders := k.Reminders
	reminders.Enabled = k.Reminds(k.w.Agency)
	k.w.Due = k.w.Remind(dir, reminders, k.Now())
	k.w.Planned = reminders.Enabled
	k.w.Notifying = k.Notify
	k.mustSave = true
	k.wakeBy(again)
	k.alert()
	if len(k.w.Notices) == 0 {
		return Result{}, nil
	}
	k.ensureSecret()
	record, err := event.Encode(k.w) // a copy, because the Keeper goes on changing it
	result := Result{Record: new(wedding.Wedding)}
	if err == nil {
		err = event.Decode(record, result.Record)
	}
	return result, err
}

// ensureSecret lets the wedding issue tokens.
func (k *Keeper) ensureSecret() {
	if len(k.w.Secrets) == 0 {
		k.w.Secrets = []string{rand.Text()}
	}
}

// Link returns the URL of the page for a token, or "" if there is none.
func (s *Service) Link(token string) string {
	if prefix := s.links(); token != "" && prefix != "" {
		return prefix + token
	}
	return ""
}

// Page returns the URL of a wedding's admin page, which is served beside the page for confirming, or "" if it is unknown.
func (s *Service) Page(id string) string {
	if base, ok := strings.CutSuffix(s.links(), "/c/"); ok {
		return base + "/admin/wedding/" + url.PathEscape(id)
	}
	return ""
}

// SetLinkPrefix sets the URL of the page for confirming, without its token. If it is empty, messages have no link.
func (s *Service) SetLinkPrefix(prefix string) { s.linkPrefix.Store(&prefix) }

// replan makes the wedding due, because its reminders or updates may have changed.
func (k *Keeper) replan() {
	k.w.Planned, k.w.Notifying = k.Reminds(k.w.Agency), k.Notify
	sendsMessages := k.w.Planned || k.w.KeepsUpToDate()
	if sendsMessages && len(k.w.Participants) > 0 && k.w.Private == nil {
		k.w.Due = time.Unix(1, 0).UTC()
	}
}

// Wake sends a Wake command to the record with a key. It returns the record if that has unsent notices, and otherwise nil.
func (s *Service) Wake(ctx context.Context, id string, m Wake) (*wedding.Wedding, error) {
	result, err := s.do(ctx, id, &m)
	if result.Record != nil {
		result.Record.Obey(s)
	}
	return result.Record, err
}

// Rows returns who has which of a wedding's facts, with problems first.
func (c *Client) Rows(w *wedding.Wedding) []wedding.Row { return w.Rows(c.s.directory()) }

// Directory returns the current ways to reach people. It caches what it finds, so use it for one request.
func (c *Client) Directory() wedding.Directory { return c.s.directory() }

// Open returns the wedding, the person and the version of a token. It returns wedding.ErrNotFound for a token that is
// not valid.
func (c *Client) Open(ctx context.Context, token string) (w *wedding.Wedding, person string, version uint64, err error) {
	id := wedding.TokenWedding(token)
	if id == "" {
		return nil, "", 0, wedding.ErrNotFound
	}
	if w, err = c.s.At(ctx, id); w == nil {
		return nil, "", 0, cmp.Or(err, wedding.ErrNotFound)
	}
	person, version, err = w.Verify(token)
	return w, person, version, err
}

// Answer records a person's answer to the facts of a version, and sets its time. It fails like
// [wedding.Wedding.Answer], or with an *event.FieldError if the comment is too long.
func (c *Client) Answer(ctx context.Context, id, person string, version uint64, a wedding.Answer) error {
	if n := utf8.RuneCountInString(a.Comment); n > wedding.MaxCommentChars {
		return &event.FieldError{Field: "comment", Reason: fmt.Sprintf("has %d characters; the maximum is %d", n, wedding.MaxCommentChars)}
	}
	a.At = c.s.Now().UTC()
	return c.command(ctx, id, &Reply{Person: person, Version: version, Answer: a})
}

// AskAgain is the command of [Client.AskAgain].
type AskAgain struct {
	Participant string
}

func (c *AskAgain) validate() error { return requireID("participant", c.Participant) }

func (c *AskAgain) run(_ context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	return refusal(k.w.AskAgain(k.directory(), c.Participant, k.Now())), nil
}

// AskAgain sends a participant the current facts now. It fails like [wedding.Wedding.AskAgain].
func (c *Client) AskAgain(ctx context.Context, id, participant string) error {
	return c.command(ctx, id, &AskAgain{Participant: participant})
}
