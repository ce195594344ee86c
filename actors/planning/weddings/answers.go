package weddings

import (
	"context"
	"fmt"
	"time"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/shorthash"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
)

// Rows returns who has which of a wedding's facts, with problems first.
func (c *Client) Rows(w *wedding.Wedding) []messaging.Row { return w.Rows(c.s.Directory()) }

// Directory returns the current ways to reach people. It caches what it finds, so use it for one request.
func (c *Client) Directory() wedding.Directory { return c.s.Directory() }

// Open returns the wedding, the person and the version of a token. It returns facts.ErrNotFound for a token that is
// not valid.
func (c *Client) Open(ctx context.Context, token string) (w *wedding.Wedding, person string, version uint64, err error) {
	return c.s.Open(ctx, token)
}

// Answer records a person's answer to the facts of a version, and sets its time. It returns the errors of
// [answers.Book.Answer], or an *event.FieldError if the comment is too long.
func (c *Client) Answer(ctx context.Context, id, person string, version uint64, a answers.Answer) error {
	if n := utf8.RuneCountInString(a.Comment); n > answers.MaxCommentChars {
		return &event.FieldError{Field: "comment", Reason: fmt.Sprintf("has %d characters; the maximum is %d", n, answers.MaxCommentChars)}
	}
	a.At = c.s.Now().UTC()
	return c.s.Command(ctx, id, &keeper.Reply{Person: person, Version: version, Answer: a})
}

// AskAgain sends a participant the current facts now. It returns the errors of [messaging.Reminder.AskAgain].
func (c *Client) AskAgain(ctx context.Context, id, participant string) error {
	return c.s.Command(ctx, id, &keeper.AskAgain{Participant: participant})
}

// AddRemark stores what a person has written. It sets the time if that is missing or in the future, and returns the errors of
// [answers.Book.AddRemark].
func (c *Client) AddRemark(ctx context.Context, id string, r answers.Remark) error {
	return c.s.AddRemark(ctx, id, r)
}

// Ask stores a person's question, which is no answer. Asking the same twice within an hour stores it once. It returns the errors of
// [Client.AddRemark], or an *event.FieldError if the question is empty or too long.
func (c *Client) Ask(ctx context.Context, id, person string, question answers.Answer) error {
	if n := utf8.RuneCountInString(question.Comment); n == 0 || n > answers.MaxCommentChars {
		return &event.FieldError{Field: "comment", Reason: fmt.Sprintf("has %d characters; it must have from 1 to %d", n, answers.MaxCommentChars)}
	}
	return c.AddRemark(ctx, id, answers.Remark{
		ID:     shorthash.Of(c.s.Now().UTC().Truncate(time.Hour).String()+question.Comment, 12),
		Person: person, Kind: answers.RemarkQuestion, Text: question.Comment, Via: question.Via, By: question.By,
	})
}

// ReadRemarks marks the remarks up to a number as read: those of one person, or all if person is empty.
func (c *Client) ReadRemarks(ctx context.Context, id, person string, upTo uint64) error {
	return c.s.Command(ctx, id, &keeper.ReadRemarks{Person: person, UpTo: upTo})
}

// WithdrawDecline forgets a person's decline. It returns facts.ErrNotFound if there is none.
func (c *Client) WithdrawDecline(ctx context.Context, id, person string) error {
	return c.s.Command(ctx, id, &keeper.WithdrawDecline{Person: person})
}
