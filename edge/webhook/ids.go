package webhook

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/cluster/stream"
	"github.com/wedsync/wedsync/edge/problem"
)

// logDedupWindow is how long the log itself drops webhook events with a duplicate ID.
const logDedupWindow = 10 * time.Minute

// eventID derives an event ID from the vendor's message ID: "whk_" followed by 32 hex digits.
func eventID(integration, message string) string {
	sum := sha256.Sum256([]byte(integration + "\x00" + message))
	return "whk_" + hex.EncodeToString(sum[:16])
}

// messageID names message i; see also [Handler.identify]. It prefers the message's own ID, then
// the webhook ID with the index, and finally a hash of the body with the index.
func (b *decoded) messageID(i int) string {
	if id := b.Messages[i].ID; id != "" {
		return id
	}
	id := b.id
	if id == "" {
		sum := sha256.Sum256(b.body)
		id = "sha256:" + hex.EncodeToString(sum[:])
	}
	if len(b.Messages) == 1 {
		return id
	}
	return id + "\x00" + strconv.Itoa(i)
}

// logFailed converts an error from the log to a problem that makes the sender retry. Without Seen, duplicates
// could go undetected.
func logFailed(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, stream.ErrFull):
		return problem.New(problem.LogFull, "the event log is full").After(30 * time.Second).Because(err)
	case errors.Is(err, stream.ErrClosed):
		return problem.New(problem.ShuttingDown, "the node is shutting down; retry the request").After(5 * time.Second).Because(err)
	}
	return problem.New(problem.LogUnavailable, "the event log did not respond in time; retry the request").After(time.Second).Because(err)
}
