package history

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
)

// page is the number of events in one history request.
const page = 1000

// Behind returns one page of a channel's events after a sequence, and whether more may follow. The id function
// extracts the ID that the checker uses for an event. The event with sequence 1 is never returned, because
// nodes of release 1.3 interpret after=0 as a request for the newest events.
func Behind(ctx context.Context, c *nodeproc.Client, channel string, after uint64, id func(event []byte) string) (entries []checker.Entry, more bool, err error) {
	var answer struct {
		Events []struct {
			Seq   uint64
			Event json.RawMessage
		}
		Next uint64
	}
	path := fmt.Sprintf("/api/channels/%s/history?limit=%d&after=%d", channel, page, max(after, 1))
	if err := c.Call(ctx, http.MethodGet, path, nil, &answer); err != nil {
		return nil, false, err
	}
	for _, e := range answer.Events {
		var stored struct{ AcceptedAt time.Time }
		if err := json.Unmarshal(e.Event, &stored); err != nil {
			return nil, false, fmt.Errorf("event %d: %w", e.Seq, err)
		}
		entries = append(entries, checker.Entry{EventID: id(e.Event), Seq: e.Seq, AcceptedAt: stored.AcceptedAt})
	}
	return entries, answer.Next != 0, nil
}

// Log returns all of a channel's events.
func Log(ctx context.Context, c *nodeproc.Client, channel string, id func(event []byte) string) (all []checker.Entry, err error) {
	for after := uint64(0); ; after = all[len(all)-1].Seq {
		entries, more, err := Behind(ctx, c, channel, after, id)
		if err != nil {
			return nil, fmt.Errorf("reading the log of %s: %w", channel, err)
		}
		if all = append(all, entries...); !more {
			return all, nil
		}
	}
}
