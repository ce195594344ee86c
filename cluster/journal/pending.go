package journal

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/stream"
)

// ParkedIntegrations returns the sorted ids of a shard's integrations that have parked deliveries. A new owner
// must resume these even if no new delivery arrives for them.
func (j *Journal) ParkedIntegrations(ctx context.Context, shard int) ([]string, error) {
	prefix := fmt.Sprintf("park.%d.", shard)
	info, err := j.info(ctx, streamWork, jetstream.WithSubjectFilter(prefix+">"))
	if err != nil {
		return nil, j.fail("looking for parked deliveries", err)
	}
	ids := make([]string, 0, len(info.State.Subjects))
	for subject := range info.State.Subjects {
		ids = append(ids, strings.TrimPrefix(subject, prefix))
	}
	slices.Sort(ids)
	return ids, nil
}

// NewestWork returns the position of a shard's newest delivery in the work queue, whether or not it has been
// handed out. It returns 0 if there is none.
func (j *Journal) NewestWork(ctx context.Context, shard int) (uint64, error) {
	last, err := j.newest(ctx, streamWork, workOf(shard))
	return last, j.fail("looking for the newest delivery of shard "+strconv.Itoa(shard), err)
}

// LastWork is like NewestWork, for one integration. After a takeover, deliveries up to that position may be
// redeliveries.
func (j *Journal) LastWork(ctx context.Context, integration string) (uint64, error) {
	last, err := j.newest(ctx, streamWork, j.workSubjectOf(integration))
	return last, j.fail("looking for the newest delivery of "+integration, err)
}

// NextWork returns the position of an integration's first delivery in the work queue after the position behind,
// or 0 if there is none.
func (j *Journal) NextWork(ctx context.Context, integration string, behind uint64) (uint64, error) {
	m, err := j.getFromLeader(ctx, streamWork, fmt.Sprintf(`"seq":%d,"next_by_subj":%q`, behind+1, j.workSubjectOf(integration)))
	if errors.Is(stream.KindOf(err), ErrNotFound) {
		return 0, nil
	}
	return m.Seq, j.fail("looking for the next delivery of "+integration, err)
}

// withdrawLimit is how many of an integration's queued deliveries Withdraw examines.
const withdrawLimit = 4096

// Withdraw removes deliveries from the work queue that have already been sent by the direct path.
func (j *Journal) Withdraw(ctx context.Context, ds ...*event.Delivery) error {
	made := map[string]map[string]int{} // Replay by delivery id, by integration
	for _, d := range ds {
		if made[d.Integration] == nil {
			made[d.Integration] = map[string]int{}
		}
		made[d.Integration][d.ID] = d.Replay
	}
	for integration, ids := range made {
		queued, err := j.deliveriesOf(ctx, j.workSubjectOf(integration), 0, withdrawLimit)
		if err != nil {
			return err
		}
		for _, q := range queued {
			if replay, ok := ids[q.Delivery.ID]; ok && replay == q.Delivery.Replay {
				if err := j.Unpark(ctx, q.Seq); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// Waiting returns up to limit pending deliveries (queued, parked or held) of all integrations, with a sequence
// above after. The result may include a delivery that has just finished, and one that is being parked may appear
// twice.
func (j *Journal) Waiting(ctx context.Context, after uint64, limit int) ([]Parked, error) {
	var found []Parked
	err := j.scan(ctx, streamWork, ">", after, limit, func(m *jetstream.RawStreamMsg) {
		if d, err := decodeDelivery(m.Data); err == nil { // the shard's owner reports undecodable deliveries
			found = append(found, Parked{m.Sequence, d})
		}
	})
	return found, j.fail("reading pending deliveries", err)
}
