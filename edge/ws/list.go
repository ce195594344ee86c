package ws

import (
	"crypto/rand"
	"fmt"
	"maps"
	"strings"
	"sync"
	"time"

	"github.com/centrifugal/protocol"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/ws/internal/livelist"
)

// listChanged is the type of the events on a list's channel. Their payload is a livelist.Update.
const listChanged = "weddings.changed"

// upcomingChannel lists the weddings that are not over, including those without a date.
const upcomingChannel = event.WeddingsChannel + ":upcoming"

const listNeedsViewer = "a list of weddings requires a weddingViewer claim in the connection token"

// isList reports whether a channel or a pattern is for lists of weddings.
func (h *hub) isList(name string) bool {
	dates, ok := strings.CutPrefix(name, event.WeddingsChannel)
	if !ok || h.lists == nil {
		return false
	}
	return dates == "" || dates[0] == ':'
}

// mayList reports whether the viewer says whose weddings a list has.
func (v *viewer) mayList() bool { return v != nil && v.Link == "" }

// listQuery returns what a viewer sees on a list's channel, which may end with "upcoming", the first date, or the first
// and the last date.
func listQuery(name string, v *viewer) (livelist.Query, *protocol.Error) {
	if !v.mayList() {
		return livelist.Query{}, replyError(ErrPermissionDenied, listNeedsViewer)
	}
	q := livelist.Query{Owner: v.Owner, Upcoming: name == upcomingChannel}
	if dates, ok := strings.CutPrefix(name, event.WeddingsChannel+":"); ok && !q.Upcoming {
		q.From, q.To, _ = strings.Cut(dates, ":")
	}
	for _, date := range []string{q.From, q.To} {
		if _, err := time.Parse(time.DateOnly, date); err != nil && date != "" {
			examples := fmt.Sprintf("%s or %s:2027-06-01:2027-06-30", upcomingChannel, event.WeddingsChannel)
			return q, replyError(ErrUnknownChannel, fmt.Sprintf("%.60q is not a date; use a channel such as %s", date, examples))
		}
	}
	if q.To != "" && q.To < q.From {
		return q, replyError(ErrUnknownChannel, fmt.Sprintf("%s is before %s; swap the dates", q.To, q.From))
	}
	return q, nil
}

// listSubscription is the stateFollower of a list's channel.
type listSubscription struct {
	hub   *hub
	query livelist.Query // used only by the client's commands

	mu      sync.Mutex
	updates *livelist.Subscription // nil unless it is live
}

// openList opens a subscription to a list. It has no position, because every subscription begins with the whole list.
func (h *hub) openList(s *subscription, req *protocol.SubscribeRequest) (pendingSubscription, *protocol.Error) {
	q, refused := listQuery(s.name, s.client.identity.viewer)
	if refused != nil {
		return pendingSubscription{}, refused
	}
	h.metrics.subscriptions.Inc()
	s.deltas = false
	s.state = &listSubscription{hub: h, query: q}
	return pendingSubscription{sub: s, result: &protocol.SubscribeResult{WasRecovering: req.Recover, Recovered: req.Recover}}, nil
}

func (l *listSubscription) begin(s *subscription) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !s.left.Load() {
		l.updates = l.hub.lists.Subscribe(l.query, func(u *livelist.Update) { l.send(s, u) })
	}
}

func (l *listSubscription) leave(*subscription) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.updates != nil {
		l.updates.Close()
		l.updates = nil
	}
}

func (l *listSubscription) setViewer(s *subscription, v *viewer) {
	switch {
	case !v.mayList():
		s.client.lose(s, UnsubscribeRevoked, listNeedsViewer)
	case !maps.Equal(v.Owner, l.query.Owner):
		l.leave(s)
		l.query.Owner = v.Owner
		l.begin(s)
	}
}

func (l *listSubscription) send(s *subscription, u *livelist.Update) {
	now := l.hub.cfg.Now().UTC()
	ev := event.Event{
		V: event.Version, ID: "list_" + rand.Text(), Channel: s.name, Type: listChanged,
		OccurredAt: now, AcceptedAt: now, Source: event.SystemSource,
	}
	ev.Payload, _ = event.Encode(u) // its rows are already JSON
	data, _ := event.Encode(ev)
	s.client.out.push(s.client.wire.encode(&protocol.Reply{Push: &protocol.Push{Channel: s.name, Pub: &protocol.Publication{Data: data}}}))
}
