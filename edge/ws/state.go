package ws

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/centrifugal/protocol"
	"github.com/cespare/xxhash/v2"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/internal/present"
	"github.com/wedsync/wedsync/edge/ws/internal/livelist"
)

// Weddings provides the records that state channels present. Lists also need Find, WatchKey and WatchIndex of weddings.Client.
type Weddings interface {
	livelist.Source
	present.RowLister
	// Watch calls changed when the record with exactly this ID may have changed. Calls can be lost.
	Watch(id string, changed func()) (stop func())
}

// stateFollower keeps a subscriber of a state channel up to date.
type stateFollower interface {
	// begin makes the subscription live.
	begin(s *subscription)
	// setViewer applies the claim of a refreshed token.
	setViewer(s *subscription, v *viewer)
	// leave ends the subscription, whether or not it has begun.
	leave(s *subscription)
}

// stateKind is a family of state channels. A state channel presents one wedding's record instead of events from the log.
type stateKind struct {
	prefix    string // followed by the wedding's ID or alias
	eventType string
	// present returns the payload for a viewer whom the wedding admits, or nil if the channel is not for that viewer.
	present func(all Weddings, w *wedding.Wedding, v *viewer) any
}

var stateKinds = []stateKind{
	{event.WeddingChannel, event.WeddingChanged, presentFacts},
	{event.RecipientsChannel, event.RecipientsChanged, presentRecipients},
}

func presentFacts(_ Weddings, w *wedding.Wedding, v *viewer) any {
	switch {
	case v == nil:
		return present.Facts(w)
	case v.Link != "": // the view has more than the link's page shows
		return map[string]any{"version": w.Version}
	}
	return w.View(v.Owner)
}

// presentRecipients has the answers and the addresses, so it is only for the planner.
func presentRecipients(all Weddings, w *wedding.Wedding, v *viewer) any {
	if v == nil || !v.Planner && !w.PlannedBy(v.Owner) {
		return nil
	}
	return present.RecipientsOf(all, w)
}

// stateOf returns the kind and the wedding ID of a state channel. The kind is nil for any other name.
func (h *hub) stateOf(name string) (*stateKind, string) {
	for i := range stateKinds {
		if id, ok := strings.CutPrefix(name, stateKinds[i].prefix); ok && h.cfg.Weddings != nil {
			return &stateKinds[i], id
		}
	}
	return nil, ""
}

// viewer is the weddingViewer claim, which decides how much of a wedding a client sees. A nil *viewer sees only the facts.
type viewer struct {
	Planner bool        `json:"planner"` // sees everything
	Owner   facts.Owner `json:"owner"`   // sees the weddings that admit this owner, with the owner's bookings; an agency sees all of its own
	Link    string      `json:"link"`    // sees the version of the wedding that accepts this confirmation link; see Server.LinkToken
}

func (v *viewer) check() error {
	if v != nil && v.Link == "" && v.Planner == (len(v.Owner) > 0) {
		return errors.New(`the weddingViewer claim must be either {"planner": true} or name an owner, as in {"owner": {"supplierId": "42"}}`)
	}
	return nil
}

// admitted reports whether the viewer may see the wedding. Without an owner, the token's channels alone decide.
func (v *viewer) admitted(w *wedding.Wedding) bool {
	if v.link() != "" {
		_, _, err := w.Verify(v.Link)
		return err == nil
	}
	return v == nil || w.Admits(v.Owner)
}

// key is the same for viewers who see the same.
func (v *viewer) key() string {
	if v == nil {
		return ""
	}
	return fmt.Sprintf("%q %q", map[string]string(v.Owner), v.Link)
}

// publication returns the state of the channel with an ID for a viewer, or nil if w is nil or the viewer may not see it.
func (k *stateKind) publication(all Weddings, id string, w *wedding.Wedding, v *viewer) (*protocol.Publication, error) {
	if w == nil || !v.admitted(w) {
		return nil, nil
	}
	state := k.present(all, w, v)
	if state == nil {
		return nil, nil
	}
	payload, err := event.Encode(state)
	if err != nil {
		return nil, err
	}
	hash := xxhash.Sum64(payload) ^ xxhash.Sum64String(fmt.Sprint(w.ID, " ", w.Changed.UnixNano()))
	p := &protocol.Publication{Offset: uint64(offsetOf(meaningOf(w, id), w.Version, hash))}
	p.Data, err = event.Encode(event.Event{
		V: event.Version, ID: fmt.Sprintf("state_%d", p.Offset), Channel: k.prefix + id, Type: k.eventType,
		OccurredAt: w.Changed, AcceptedAt: w.Changed, Source: event.SystemSource, WeddingID: w.ID, Payload: payload,
	})
	return p, err
}

// readWeddings returns the wedding that an ID leads to, if any. If that does not fit all meanings, it adds the wedding of the
// couple with the ID.
func (h *hub) readWeddings(ctx context.Context, id string, meanings ...meaning) ([]*wedding.Wedding, error) {
	first, err := h.readWedding(ctx, id)
	if first == nil {
		return nil, err
	}
	found := []*wedding.Wedding{first}
	if !slices.ContainsFunc(meanings, func(m meaning) bool { return !m.fits(first, id) }) {
		return found, nil
	}
	second, err := h.readWedding(ctx, facts.CoupleName(id).String())
	if second != nil {
		found = append(found, second)
	}
	return found, err
}

// readWedding returns the record for an ID or alias, or nil if there is none. It never returns a private record.
func (h *hub) readWedding(ctx context.Context, id string) (*wedding.Wedding, error) {
	if facts.PublicID(id) != id {
		return nil, nil
	}
	w, err := h.cfg.Weddings.Get(ctx, id)
	if errors.Is(err, facts.ErrNotFound) {
		return nil, nil
	}
	return w, err
}

// stateHistory returns the history of a state channel, which consists of the current state.
func (c *client) stateHistory(ctx context.Context, kind *stateKind, id string, req *protocol.HistoryRequest) (*protocol.HistoryResult, *protocol.Error) {
	var p *protocol.Publication
	var has stateOffset
	if req.Since.GetEpoch() == stateEpoch {
		has = stateOffset(req.Since.Offset)
	}
	m := meaningFor(c.identity.viewer, has, id)
	found, err := c.server.hub.readWeddings(ctx, id, m)
	if err == nil {
		p, err = kind.publication(c.server.hub.cfg.Weddings, id, m.choose(found, id), c.identity.viewer)
	}
	if err != nil {
		c.log().Warn().Err(err).Str("channel", req.Channel).Msg("reading a wedding failed")
		return nil, replyError(ErrInternal, "the event log is unavailable")
	}
	res := &protocol.HistoryResult{Epoch: stateEpoch, Offset: p.GetOffset()}
	if p != nil && req.Limit != 0 {
		if unseen := req.Since == nil || !req.Reverse && req.Since.Offset != p.Offset; unseen {
			res.Publications = []*protocol.Publication{p}
		}
	}
	return res, nil
}
