package journal

import (
	"context"
	"encoding/json"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/retention"
	"github.com/wedsync/wedsync/cluster/progress"
)

// Expire removes what has expired at the given time.
func (j *Journal) Expire(ctx context.Context, now time.Time) error {
	return j.Retention.Expire(ctx, now)
}

// CheckEvents runs the periodic check of the event stream.
func (j *Journal) CheckEvents(ctx context.Context) error { return j.Retention.CheckEvents(ctx) }

// RetentionAt returns the retention at the given time.
func (j *Journal) RetentionAt(ctx context.Context, now time.Time) (retention.Retention, error) {
	return j.Retention.Actual(ctx, now)
}

// PutOffset stores a shard's routing offset, as its leaseholder does.
func (j *Journal) PutOffset(ctx context.Context, shard int, next uint64, open ...uint64) error {
	data, err := json.Marshal(progress.Mark{V: 1, Next: next, Open: open})
	if err == nil {
		_, err = j.Buckets.Get(layout.BucketRouted).Put(ctx, strconv.Itoa(shard), data)
	}
	return err
}

// AgeLimit returns the event stream's own age limit.
func (j *Journal) AgeLimit(ctx context.Context) (time.Duration, error) {
	info, err := j.jet.Info(ctx, layout.Events)
	if err != nil {
		return 0, err
	}
	return info.Config.MaxAge, nil
}

// SetAgeLimit gives the event stream an age limit, as earlier releases do.
func (j *Journal) SetAgeLimit(ctx context.Context, age time.Duration) error {
	info, err := j.jet.Info(ctx, layout.Events)
	if err != nil {
		return err
	}
	c := info.Config
	c.MaxAge = age
	_, err = j.conns.JS.UpdateStream(ctx, c)
	return err
}
