package api

import (
	"context"

	"github.com/wedsync/wedsync/analytics"
)

// DeadLetter is the API representation of a dead letter.
type DeadLetter = buriedLetter

// Replayed is the result of [Local.ReplayMany].
type Replayed = replayedMany

// ReplayedOne is the result for one dead letter.
type ReplayedOne = replayedOne

// DeadLetters returns a page of dead letters (list-dead-letters). Pass next as after to get the next page. On
// the last page, next is 0.
func (l Local) DeadLetters(ctx context.Context, f DeadFilter, after uint64, limit int) (_ []DeadLetter, next uint64, err error) {
	p, err := bodyOf(call(ctx, l, "list-dead-letters", l.api.listDead, &deadListInput{f, after, limit}))
	return p.Items, p.Next, err
}

// DeadLetter returns a dead letter (get-dead-letter).
func (l Local) DeadLetter(ctx context.Context, seq uint64) (DeadLetter, error) {
	return bodyOf(call(ctx, l, "get-dead-letter", l.api.getDead, &deadInput{seq}))
}

// Replay replays a dead letter (replay-dead-letter).
func (l Local) Replay(ctx context.Context, seq uint64) (ReplayedOne, error) {
	done, err := bodyOf(call(ctx, l, "replay-dead-letter", l.api.replayDead, &deadInput{seq}))
	return ReplayedOne{Seq: seq, Delivery: done.Delivery, Superseded: done.Superseded}, err
}

// ReplayMany replays the dead letters that match the filter (replay-dead-letters).
func (l Local) ReplayMany(ctx context.Context, f DeadFilter, after uint64, limit int, dryRun bool) (Replayed, error) {
	in := &replayManyInput{}
	in.Body.DeadFilter, in.Body.After, in.Body.Limit, in.Body.DryRun = f, after, limit, dryRun
	return bodyOf(call(ctx, l, "replay-dead-letters", l.api.replayMany, in))
}

// Discard deletes a dead letter (discard-dead-letter).
func (l Local) Discard(ctx context.Context, seq uint64) error {
	return errOf(call(ctx, l, "discard-dead-letter", l.api.discardDead, &deadInput{seq}))
}

// AuditFilter is the filter for [Local.FindAudit].
type AuditFilter = auditInput

// FindAudit returns a page of audit records and the cursor of the next page (find-audit).
func (l Local) FindAudit(ctx context.Context, f AuditFilter) (_ []analytics.AuditRow, next string, err error) {
	p, err := bodyOf(call(ctx, l, "find-audit", l.api.findAudit, &f))
	return p.Items, p.Next, err
}
