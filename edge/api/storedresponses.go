package api

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/stream"
)

// The stored response to an idempotent write can hold a whole wedding, so an erasure removes it.

// topicsOf returns hashes of the wedding and the agency that a request was about. Its handler must have resolved the
// wedding's ID.
func topicsOf(r *http.Request, t attempt) (topics []string) {
	id := r.PathValue("id")
	switch {
	case strings.HasPrefix(r.URL.Path, "/api/weddings/"):
		topics = append(topics, weddingTopic(id))
	case strings.HasPrefix(r.URL.Path, "/api/agencies/"):
		topics = append(topics, topic(event.AgencyVar, id))
	}
	if agency := t.who.Agency(); agency != "" {
		topics = append(topics, topic(event.AgencyVar, agency))
	}
	return topics
}

func topic(kind, id string) string {
	sum := sha256.Sum256([]byte(kind + "=" + id))
	return hex.EncodeToString(sum[:8])
}

// weddingTopic ignores the kind of ID, because removing another wedding's response costs at most a replay.
func weddingTopic(id string) string {
	return topic("weddingId", strings.TrimPrefix(strings.TrimPrefix(id, "wedding:"), "couple:"))
}

// isAbout reports whether a stored response may have a data subject's data.
func (k *idempotencyRecord) isAbout(who *event.DataSubject) bool {
	switch {
	case who.IsAgency() && slices.Contains(k.Topics, topic(event.AgencyVar, who.Agency)):
		return true
	case who.Wedding != "" && slices.Contains(k.Topics, weddingTopic(who.Wedding)):
		return true
	}
	return who.InJSON(k.Body)
}

// responses are the stored responses to idempotent requests.
type responses struct{ bucket Answers }

// Erase removes the bodies of the responses about the subjects. The records stay, so that a late retry does not bring the data back.
func (r responses) Erase(ctx context.Context, who ...*event.DataSubject) error {
	emptied, err := buckets.Listed(ctx, func(ctx context.Context, found func(stream.Change), ready func()) error {
		return r.bucket.WatchKeys(ctx, "*", func(c stream.Change) { // the keys of sessions have two segments
			var k idempotencyRecord
			if json.Unmarshal(c.Data, &k) != nil || len(k.Body) == 0 || !slices.ContainsFunc(who, k.isAbout) {
				return
			}
			k.Body, k.Header, k.Topics, k.Withheld = nil, nil, nil, true
			c.Data, _ = json.Marshal(k) // cannot fail: it was decoded from JSON
			found(c)
		}, ready)
	})
	for _, v := range emptied {
		if _, failed := r.bucket.Update(ctx, v.Key, v.Data, v.Revision); !errors.Is(failed, journal.ErrConflict) { // it has expired
			err = errors.Join(err, failed)
		}
	}
	return err
}
