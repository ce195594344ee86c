package outbox

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/ingest"
)

const searchPage = 256 // events per read of the log

// publish publishes claimed rows on the channels that do not have them yet.
func (r *Reader) publish(ctx context.Context, rows []row) (done results, err error) {
	erased, err := r.tombstones(ctx)
	if err != nil {
		return done, err
	}
	stored, err := r.search(ctx, rows)
	if err != nil {
		return done, err
	}
	var sent []row
	var broadcasts []ingest.Broadcast
	for _, row := range rows {
		b, err := row.broadcast()
		b.Channels = slices.DeleteFunc(b.Channels, func(channel string) bool { return stored[placement{row.ID, channel}] })
		switch {
		case err != nil:
			done.setAside(row, err, wait{})
		case len(b.Channels) == 0, r.isErased(b, erased.Since(row.inserted)):
			done.published.add(row)
		default:
			b.Waited = time.Since(row.inserted)
			sent, broadcasts = append(sent, row), append(broadcasts, b)
		}
	}
	passed := false // a later row is published
	for i, o := range slices.Backward(r.cfg.Ingest.PublishAll(ctx, broadcasts)) {
		switch {
		case o.Refused == nil:
			done.published.add(sent[i])
			passed = true
			r.published.Inc()
		// Later events do not wait for one that fails unexpectedly, so an automatic retry could break the order.
		case o.Refused.RetryAfter == 0 && (o.Refused.Status < http.StatusInternalServerError || passed):
			done.setAside(sent[i], o.Refused, wait{})
		default:
			err = fmt.Errorf("storing events: %w", o.Refused.Err)
		}
	}
	return done, err
}

// placement is an event on one channel.
type placement struct{ id, channel string }

// search reports which channels have the events of the rows that were claimed before.
func (r *Reader) search(ctx context.Context, rows []row) (map[placement]bool, error) {
	stored, from := map[placement]bool{}, map[string]uint64{}
	for _, row := range rows {
		if row.Position == nil {
			continue
		}
		b, _ := row.broadcast() // an invalid row has no channels
		for _, channel := range b.Channels {
			stored[placement{row.ID, channel}] = false
			if _, ok := from[channel]; !ok && event.CheckChannel(channel) == nil {
				from[channel] = *row.Position // the lowest, because the rows are sorted by it
			}
		}
	}
	for channel, after := range from {
		for more := true; more; {
			entries, err := r.cfg.Log.History(ctx, channel, after, searchPage)
			if err != nil {
				return nil, err
			}
			for _, e := range entries {
				var ev struct{ ID string }
				_ = json.Unmarshal(e.Data, &ev) // an unreadable entry matches no row
				if _, wanted := stored[placement{ev.ID, channel}]; wanted {
					stored[placement{ev.ID, channel}] = true
				}
				after = e.Seq
			}
			more = len(entries) == searchPage
		}
	}
	return stored, nil
}
