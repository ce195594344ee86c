package access

import (
	"context"
	"encoding/json"
	"strings"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// usedSuffix ends the bucket key that stores when an API key was last used.
const usedSuffix = ".used"

// usedEvery is the resolution of the last-used time. A busy key causes one write per interval.
const usedEvery = time.Minute

// usage is when a key was last used, as far as this node knows.
type usage struct{ seconds atomic.Int64 } // Unix time, rounded down to usedEvery; 0 if never used

// at returns the time of the last use, or the zero time if there was none.
func (u *usage) at() time.Time {
	if s := u.seconds.Load(); s > 0 {
		return time.Unix(s, 0).UTC()
	}
	return time.Time{}
}

// raise advances the last-used time, and reports whether it changed.
func (u *usage) raise(to time.Time) bool {
	s := to.Truncate(usedEvery).Unix()
	for {
		was := u.seconds.Load()
		if s <= was {
			return false
		}
		if u.seconds.CompareAndSwap(was, s) {
			return true
		}
	}
}

// usedRecord is the last-used time as stored in the bucket.
type usedRecord struct {
	V  int       `json:"v"`
	At time.Time `json:"at"`
}

// use records that a key is being used. It never blocks, and queues a write only for the first use in each minute.
// If the queue is full, the key's next use in a later minute is recorded instead.
func (r *Keyring) use(k *cachedKey, now time.Time) {
	if k.used.raise(now) && !r.later(func(ctx context.Context) { r.recordUse(ctx, k) }) {
		r.droppedUses.Inc()
	}
}

func (r *Keyring) recordUse(ctx context.Context, k *cachedKey) {
	if r.all()[k.key.ID] == nil {
		return // revoked in the meantime
	}
	data, _ := json.Marshal(usedRecord{event.Version, k.used.at()}) // cannot fail
	if _, err := r.cfg.Bucket.Put(ctx, recordPrefix+k.key.ID+usedSuffix, data); err != nil && ctx.Err() == nil {
		r.droppedUses.Inc()
		r.cfg.Logger.Warn().Err(err).Str("key", k.key.ID).Msg("cannot store the time an API key was last used")
	}
}

// applyUse reports whether name belongs to a last-used record, and applies it. It ignores unreadable records and
// deleted keys.
func applyUse(all map[string]*cachedKey, name string, data []byte) bool {
	id, isUse := strings.CutSuffix(name, usedSuffix)
	var u usedRecord
	knownKey := isUse && all[id] != nil
	if knownKey && json.Unmarshal(data, &u) == nil && u.V == event.Version {
		all[id].used.raise(u.At)
	}
	return isUse
}
