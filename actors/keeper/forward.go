package keeper

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/shorthash"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// Forward lets a delivery to another channel pass on who stated its facts and when, unless an owner controls it.
func Forward(r Routed, ev *event.Event, st *facts.Statement) {
	if in := &r.Match.Entry.Integration; isInternal(in.Vendor) && len(in.Owner) == 0 {
		r.Delivery.Origin = cmp.Or(ev.Origin, &event.Origin{Source: st.Source, Author: st.Author, AcceptedAt: ev.AcceptedAt, Intent: ev.Intent})
	}
}

// ToParticipants addresses the call for a delivery to the participants, as the wedding is now and after its earlier events. If the event
// reaches none of them, it returns the reason instead.
func (s *Service) ToParticipants(ctx context.Context, d *event.Delivery, call *event.Call) (skipped string, err error) {
	ev := call.Event
	ev.Channel = d.Channel
	w, err := s.weddingOf(ctx, ev, d.EventSeq)
	if err != nil {
		return "", err
	}
	if w == nil {
		return event.ReasonNoWedding, nil
	}
	published, err := s.channelsOf(ctx, d)
	if err != nil {
		return "", err
	}
	supplier := registry.PayloadID(ev.Payload, facts.SupplierVar)
	call.Channels = w.Staffing().Channels(d.Recipient, func(p *team.Participant) bool {
		hasIt := slices.ContainsFunc(p.ChannelsOrDefault(), func(channel string) bool { return slices.Contains(published, channel) })
		return !hasIt && (supplier == "" || supplier == p.Owner[facts.SupplierVar])
	})
	if len(call.Channels) == 0 {
		return event.ReasonNoParticipant, nil
	}
	// The ID is the same for every attempt, role and backfill, and for the original's copies on other channels.
	ev.ID = "evt_" + shorthash.Of(d.EventID+" "+strconv.FormatInt(d.AcceptedAt.UnixNano(), 10)+" "+d.EventType+" "+d.WeddingID, 16)
	ev.Intent = &event.Intent{Wedding: w.Name().String()} // it replaces the original's, so a declared type states no facts
	return "", nil
}

// Participants returns the channels on which a routed delivery to the participants would be published, or why it would be skipped.
func (pv Previewer) Participants(ctx context.Context, match registry.Match, d *event.Delivery, ev *event.Event) (channels []string, skipped string, err error) {
	if st := pv.s.Statement(ev); st != nil {
		Forward(Routed{Match: match, Delivery: d}, ev, st)
	}
	conn, _ := match.Entry.Connection() // it has encoded the body
	call, err := conn.Call(d, pv.s.Now())
	if err != nil {
		return nil, "", err
	}
	skipped, err = pv.s.ToParticipants(ctx, d, call)
	return call.Channels, skipped, err
}

// weddingOf returns a copy of the wedding that a forwarded event is about, with all its events before the original's position, or nil. It
// also returns nil if the original's author is an owner who does not belong to that wedding. A guest is no owner.
func (s *Service) weddingOf(ctx context.Context, ev *event.Event, seq uint64) (*wedding.Wedding, error) {
	names := s.Registry.Owners.WeddingNames(ev)
	if len(names) == 0 || ev.Origin == nil { // wedsync's own events have no origin, nor have those that an owner has forwarded
		return nil, nil
	}
	earlier, err := s.earlierStatements(ctx, seq, names)
	if err != nil {
		return nil, err
	}
	w, err := s.sharedWedding(ctx, names)
	if err != nil {
		return nil, err
	}
	if w, err = s.afterStatements(ctx, w, names, earlier); w == nil {
		return nil, err
	}
	if author := ev.Origin.Author; author[event.AuthorChannel] == "" && !w.Admits(author) {
		return nil, nil
	}
	return w, nil
}

// sharedWedding returns the stored wedding that some names mean, with the routed events that it could not save. It returns nil if there
// is none, or only a private copy.
func (s *Service) sharedWedding(ctx context.Context, names []event.WeddingName) (*wedding.Wedding, error) {
	if err := s.Index.Await(ctx); err != nil {
		return nil, err
	}
	e := s.Index.Meant(names)
	if e == nil || e.Private != "" {
		return nil, nil
	}
	w, err := s.At(ctx, e.Key)
	if w == nil || err != nil {
		return nil, err
	}
	return w, s.AddUnapplied(ctx, w)
}
