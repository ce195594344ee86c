package eventlog

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"slices"

	"github.com/nats-io/nats.go"

	"github.com/wedsync/wedsync/cluster/journal/internal/evsubject"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/internal/live"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Entry is one event of a channel. Data is the event's JSON as stored; the receiver may keep it.
type Entry = live.Entry

// Live calls fn for each event that is appended to a matching channel after Live returns. pattern is a channel
// name or a pattern with *, ** and {name}, as in event.ParsePattern. For a channel name, fn may also get events
// that were appended just before the call.
//
// The events of one subscription arrive in order, on a goroutine that is shared with other subscriptions, so fn
// must not block. No new call starts after stop returns.
//
// Events can be missed if the connection is lost or fn is too slow. The next entry's Prev then differs from the
// previous entry's Seq, and History returns the missing events.
func (el *EventStore) Live(pattern string, fn func(Entry)) (stop func(), err error) {
	if err := el.cfg.Conns.Alive(); err != nil {
		return nil, err
	}
	subject, err := evsubject.LiveFilter(pattern)
	if err != nil {
		return nil, err
	}
	stop, err = el.cfg.Hub().Listen(subject, fn)
	return stop, el.cfg.Jet.Fail("listening to "+pattern, err)
}

// Recent is like News, but responds from memory. upTo may lag behind the log by a moment, and newest may name an event
// that was erased. ok is false if this node does not know of all events above after, for example because it started
// later or was disconnected.
func (el *EventStore) Recent(channels []string, after uint64) (newest map[string]uint64, upTo uint64, ok bool) {
	return el.cfg.Hub().Recent(channels, after)
}

// newsPage is the number of channels per request. JetStream allows up to 1,024 (getDirectMulti in nats-server
// 2.15). newsBytes limits the size of the response.
const (
	newsPage  = 1000
	newsBytes = 8 << 20
)

// News returns the newest sequence of each given channel that has events above after. The result is complete up
// to the sequence upTo, which is the end of the log unless a lagging replica served the request.
func (el *EventStore) News(ctx context.Context, channels []string, after uint64) (newest map[string]uint64, upTo uint64, err error) {
	const doing = "checking channels for new events"
	tip, err := el.tip(ctx, after)
	if err != nil {
		return nil, after, el.cfg.Jet.Fail(doing, err)
	}
	newest = map[string]uint64{}
	if tip.Seq <= after || tip.Subject == "" {
		return newest, max(tip.Seq, after), nil
	}
	upTo = tip.Seq
	if len(channels) == 1 {
		idle, err := el.idleSince(ctx, channels[0], after)
		if err != nil {
			return nil, after, el.cfg.Jet.Fail(doing, err)
		}
		if idle {
			return newest, upTo, nil
		}
	}
	for page := range slices.Chunk(channels, newsPage) {
		subjects := make([]string, 0, len(page)+1)
		for _, c := range page {
			subjects = append(subjects, el.cfg.Shards.EventSubject(c))
		}
		var to uint64
		err := el.cfg.Jet.Retrier.Read(ctx, jsclient.Timeout, func(ctx context.Context) (err error) {
			to, err = el.newsOf(ctx, append(subjects, tip.Subject), after, newest)
			return err
		})
		if err != nil {
			return nil, after, el.cfg.Jet.Fail(doing, err)
		}
		upTo = min(upTo, to)
	}
	if c := evsubject.Channel(tip.Subject); !slices.Contains(channels, c) {
		delete(newest, c)
	}
	return newest, max(upTo, after), nil
}

// idleSince reports whether a channel is known to have no events above after. It reads only the end of the log. Any
// other read would load the block with the channel's last event, which is an old one if the channel is quiet.
func (el *EventStore) idleSince(ctx context.Context, channel string, after uint64) (bool, error) {
	newest, upTo, ok := el.Recent([]string{channel}, after)
	if !ok || len(newest) > 0 || upTo == math.MaxUint64 {
		return false, nil
	}
	m, err := el.cfg.Jet.Find(ctx, layout.Events, jsclient.Next(el.cfg.Shards.EventSubject(channel), upTo+1))
	return err == nil && m.Seq == 0, err
}

// newsOf asks one replica for the newest event of each subject (ADR-31, multi_last), and returns the sequence up
// to which the response is complete. One of the subjects has an event above after, so a replica that finds
// nothing is lagging.
func (el *EventStore) newsOf(ctx context.Context, subjects []string, after uint64, newest map[string]uint64) (upTo uint64, err error) {
	body, _ := json.Marshal(map[string]any{"multi_last": subjects, "seq": after + 1, "max_bytes": newsBytes}) // numbers and strings always encode
	sub, stop, err := jsclient.Ask(el.cfg.Conns.Read, "$JS.API.DIRECT.GET."+layout.Events, body)
	if err != nil {
		return 0, err
	}
	defer stop()
	for {
		m, err := sub.NextMsgWithContext(ctx)
		if err != nil {
			return 0, err
		}
		switch status := m.Header.Get("Status"); status {
		case "":
			seq, err := jsclient.HeaderNumber(m.Header, "Nats-Sequence")
			if err != nil {
				return 0, err
			}
			channel := evsubject.Channel(m.Header.Get("Nats-Subject"))
			newest[channel] = max(newest[channel], seq)
		case "204":
			return endOfNews(m.Header)
		case "404":
			return after, nil
		default:
			return 0, fmt.Errorf("%w: it responded with %s %s", stream.ErrUnavailable, status, m.Header.Get("Description"))
		}
	}
}

// endOfNews returns the sequence up to which a response is complete: the replica's last sequence or, if the
// response was truncated, the sequence of its last event.
func endOfNews(h nats.Header) (uint64, error) {
	if h.Get("Nats-Num-Pending") != "0" {
		return jsclient.HeaderNumber(h, "Nats-Last-Sequence")
	}
	return jsclient.HeaderNumber(h, "Nats-UpTo-Sequence")
}

// tip returns the log's last sequence and the subject of its last event. If that event was deleted, it returns the
// subject of another event above after, or "" if there is none.
func (el *EventStore) tip(ctx context.Context, after uint64) (jsclient.Message, error) {
	m, err := el.cfg.Jet.Find(ctx, layout.Events, jsclient.Last(">"))
	if err != nil || m.Seq > 0 {
		return m, err
	}
	last, err := el.cfg.Jet.LastSequence(ctx, layout.Events)
	if err == nil && last > after {
		m, err = el.cfg.Jet.Find(ctx, layout.Events, jsclient.Next(">", after+1))
	}
	return jsclient.Message{Subject: m.Subject, Seq: last}, err
}
