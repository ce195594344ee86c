package registry

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Inboxes stores the status of each integration's recent webhooks in the "seen" bucket, which all nodes share.
// Entries expire with the bucket's retention period. It is safe for concurrent use.
type Inboxes struct{ Bucket *buckets.Bucket }

// InboxPrefix is the prefix of inbox keys. The integration's ID follows it.
const InboxPrefix = "inbox."

// Change applies change to an integration's inbox, and retries if there is a concurrent update.
func (b Inboxes) Change(ctx context.Context, id string, change func(*event.Inbox)) error {
	for {
		old, err := b.Bucket.Get(ctx, InboxPrefix+id)
		if err != nil && !errors.Is(err, stream.ErrNotFound) {
			return err
		}
		box := DecodeInbox(old.Data)
		change(box)
		data, err := json.Marshal(box)
		if err != nil {
			return err
		}
		if old.Revision == 0 {
			_, err = b.Bucket.Create(ctx, InboxPrefix+id, data)
		} else {
			_, err = b.Bucket.Update(ctx, old.Key, data, old.Revision)
		}
		if !errors.Is(err, stream.ErrConflict) {
			return err
		}
	}
}

// Get returns an integration's inbox, or nil if it has no recent webhooks.
func (b Inboxes) Get(ctx context.Context, id string) (*event.Inbox, error) {
	v, err := b.Bucket.Get(ctx, InboxPrefix+id)
	if errors.Is(err, stream.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return DecodeInbox(v.Data), nil
}

// DecodeInbox decodes a stored inbox. It treats invalid data as empty, because an inbox is only informational and the
// next webhook overwrites it.
func DecodeInbox(data []byte) *event.Inbox {
	box := new(event.Inbox)
	if json.Unmarshal(data, box) != nil {
		return new(event.Inbox)
	}
	return box
}
