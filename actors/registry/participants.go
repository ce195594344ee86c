package registry

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// participantsIntegration returns the integration behind the targets for a wedding's participants. It is not stored, so only
// [Registry.Lookup] finds it. Each attempt replaces the channel in its settings with those of the participants.
func participantsIntegration() event.Integration {
	return event.Integration{
		V: event.Version, ID: event.ParticipantsID, Name: "Participants", Settings: json.RawMessage(`{"channel":"participants"}`),
		Vendor: string(event.SupplierDashboards), Category: event.SupplierDashboards,
	}
}

var errBuiltIn = errors.New("it is built in, and cannot be changed or paused; edit the mappings whose target is the participants")

// participantsOf returns the number of participants in an event's wedding.
func (r *Registry) participantsOf(ev *event.Event) int {
	weddings, names := r.weddings.Load(), r.Owners.WeddingNames(ev)
	if weddings == nil || len(names) == 0 {
		return 0
	}
	if e := (*weddings).Meant(names); e != nil {
		return len(e.Owners)
	}
	return 0
}

// OtherWedding reports whether an integration belongs to a supplier who does not work on the event's wedding, and to whom the event is
// not addressed either. vars holds the variables that the matching mapping captured. See also [Owners.DependsOnParticipants].
func (r *Registry) OtherWedding(ev *event.Event, in *event.Integration, vars map[string]string) bool {
	weddings, owner := r.weddings.Load(), in.Principal()
	if weddings == nil || ev.Source == event.SystemSource || !belongsToSupplier(in) || r.Owners.addressedTo(ev, in, vars) {
		return false
	}
	names := r.Owners.WeddingNames(ev)
	if len(names) == 0 {
		return false
	}
	switch e := (*weddings).Meant(names); {
	case e == nil:
		return true
	case strings.HasPrefix(ev.Type, "booking."): // it may name the supplier's own booking only by its ID
		return !e.Admits(owner)
	default:
		return !e.Employs(owner)
	}
}

// belongsToSupplier reports whether an integration has an owner that is neither a couple nor an agency. Those have rules of their own.
func belongsToSupplier(in *event.Integration) bool {
	for name := range in.Principal() {
		if isSupplierVar(name) && in.Owner[name] != "" { // the principal of a part of an agency has a made-up variable
			return true
		}
	}
	return false
}

func isSupplierVar(name string) bool { return !event.IsCoupleVar(name) && name != event.AgencyVar }

// addressedTo reports whether the supplier who owns an integration is an event's author, or is named by its channel or its payload.
func (o *Owners) addressedTo(ev *event.Event, in *event.Integration, vars map[string]string) bool {
	for name, id := range in.Principal() {
		switch {
		case !isSupplierVar(name):
		case vars[name] == id, name == supplierVar && ev.Channel == team.DashboardPrefix+id: // the usual cases need no search
			return true
		case slices.Contains(o.onChannel(name, strings.Split(ev.Channel, ":"), in, vars), id):
			return true
		case ev.Author[name] == id, PayloadID(ev.Payload, name) == id:
			return true
		}
	}
	return false
}

// DependsOnParticipants reports whether the result of [Registry.OtherWedding] may depend on who works on the event's wedding.
func (o *Owners) DependsOnParticipants(ev *event.Event) bool {
	if !o.mapsToSupplier(ev) { // the usual case, and the cheapest test
		return false
	}
	supplier, _ := o.Of(ev.Channel)
	return supplier == nil && len(o.WeddingNames(ev)) > 0
}

// mapsToSupplier reports whether a mapping for an event names a supplier's integration, except on her own dashboard.
// A category selects only the channel's owners.
func (o *Owners) mapsToSupplier(ev *event.Event) bool {
	var segmentBuf [event.MaxChannelSegments]string
	var routeBuf [16]*route
	id, onDashboard := strings.CutPrefix(ev.Channel, team.DashboardPrefix)
	o.r.mu.RLock()
	defer o.r.mu.RUnlock()
	return slices.ContainsFunc(o.r.index.match(split(ev.Channel, segmentBuf[:0]), ev.Type, routeBuf[:0]), func(route *route) bool {
		return slices.ContainsFunc(route.mapping.Targets, func(t event.Target) bool {
			e := o.r.index.entry(t.Integration)
			if e == nil || onDashboard && e.Integration.Owner[supplierVar] == id {
				return false
			}
			return belongsToSupplier(&e.Integration)
		})
	})
}
