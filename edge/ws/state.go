package ws

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/centrifugal/protocol"
	"github.com/cespare/xxhash/v2"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
)

// Weddings provides the records that state channels present.
type Weddings interface {
	// Get returns the current record for an ID or alias, or wedding.ErrNotFound.
	Get(ctx context.Context, id string) (*wedding.Wedding, error)
	// Watch calls changed when the record with exactly this ID may have changed. Calls can be lost.
	Watch(id string, changed func()) (stop func())
	// Rows returns who has which of a wedding's facts.
	Rows(w *wedding.Wedding) []wedding.Row
}

// stateKind is a family of state channels. A state channel presents one wedding's record instead of events from the log.
type stateKind struct {
	prefix    string // followed by the wedding's ID or alias
	eventType string
	// present returns the payload for a viewer whom the wedding admits, or nil if the channel is not for that viewer. The
	// payload is sent again when the wedding's version or the JSON of unversioned changes.
	present func(all Weddings, w *wedding.Wedding, v *viewer) (payload, unversioned any)
}

var stateKinds = []stateKind{
	{event.WeddingChannel, event.WeddingChanged, presentFacts},
	{event.RecipientsChannel, event.RecipientsChanged, presentRecipients},
}

func presentFacts(_ Weddings, w *wedding.Wedding, v *viewer) (payload, unversioned any) {
	if v.link() != "" { // the view has more than the link's page shows
		return map[string]any{"version": w.Version}, nil
	}
	view := w.View(v.owner())
	return view, []any{view.Bookings, view.Conflicts, view.Problems}
}

// presentRecipients has the answers and the addresses, so it is only for the planner.
func presentRecipients(all Weddings, w *wedding.Wedding, v *viewer) (payload, unversioned any) {
	if v == nil || !v.Planner && !w.PlannedBy(v.Owner) {
		return nil, nil
	}
	rows := append([]wedding.Row{}, all.Rows(w)...)
	table := map[string]any{"version": w.Version, "items": rows}
	var removed []wedding.Row
	if lister, ok := all.(removalLister); ok {
		removed = lister.RemovedRows(w)
	}
	if len(removed) > 0 {
		table["removed"] = removed
	}
	return table, []any{rows, removed}
}

// removalLister is implemented by Weddings that know which removed suppliers have not been told.
type removalLister interface {
	RemovedRows(w *wedding.Wedding) []wedding.Row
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
	Planner bool          `json:"planner"` // sees everything
	Owner   wedding.Owner `json:"owner"`   // sees the weddings that admit this owner, with the owner's bookings; an agency sees all of its own
	Link    string        `json:"link"`    // sees the version of the wedding that accepts this confirmation link; see Server.LinkToken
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

// owner returns the argument for [wedding.Wedding.View].
func (v *viewer) owner() wedding.Owner {
	if v == nil {
		return wedding.Owner{"": "nobody"} // has no bookings
	}
	return v.Owner
}

const (
	// stateEpoch is the epoch of every state channel, because their positions do not refer to the log.
	stateEpoch = "state"
	// A state's offset is the wedding's version plus one, followed by hashBits bits that identify the rest of the state.
	// Any node can therefore tell whether a client has the current state. The offset fits in a JavaScript number.
	hashBits = 24
)

// publication returns the state of a channel for a viewer, or nil if w is nil or the viewer may not see it.
func (k *stateKind) publication(all Weddings, channel string, w *wedding.Wedding, v *viewer) (*protocol.Publication, error) {
	if w == nil || !v.admitted(w) {
		return nil, nil
	}
	payload, unversioned := k.present(all, w, v)
	if payload == nil {
		return nil, nil
	}
	rest, err := event.Encode([]any{w.ID, w.Changed, unversioned})
	if err != nil {
		return nil, err
	}
	p := &protocol.Publication{Offset: (w.Version+1)<<hashBits | xxhash.Sum64(rest)>>(64-hashBits)}
	ev := event.Event{
		V: event.Version, ID: fmt.Sprintf("state_%d", p.Offset), Channel: channel, Type: k.eventType,
		OccurredAt: w.Changed, AcceptedAt: w.Changed, Source: event.SystemSource, WeddingID: w.ID,
	}
	if ev.Payload, err = event.Encode(payload); err == nil {
		p.Data, err = event.Encode(ev)
	}
	return p, err
}

// readWedding returns the record for an ID or alias, or nil if there is none. It never returns a private record.
func (h *hub) readWedding(ctx context.Context, id string) (*wedding.Wedding, error) {
	if wedding.PublicID(id) != id {
		return nil, nil
	}
	w, err := h.cfg.Weddings.Get(ctx, id)
	if errors.Is(err, wedding.ErrNotFound) {
		return nil, nil
	}
	return w, err
}

// stateHistory returns the history of a state channel, which consists of the current state.
func (c *client) stateHistory(ctx context.Context, kind *stateKind, id string, req *protocol.HistoryRequest) (*protocol.HistoryResult, *protocol.Error) {
	var p *protocol.Publication
	w, err := c.server.hub.readWedding(ctx, id)
	if err == nil {
		p, err = kind.publication(c.server.hub.cfg.Weddings, req.Channel, w, c.identity.viewer)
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
