package registry

import (
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
)

// Agencies keeps agencies apart. An integration of an agency, or of one of its own contacts, receives no event about a wedding
// that is not the agency's. Such an event does not even match, because the record of a skipped delivery would name the wedding.
type Agencies struct{ r *Registry }

// Weddings knows the stored weddings. Its methods must not block.
type Weddings interface {
	// AgencyOfNames returns the agency of the wedding with the given [event.Event.WeddingNames].
	AgencyOfNames(names []event.WeddingName) string
	// Meant returns the wedding that an event with those names is about, or nil.
	Meant(names []event.WeddingName) *wedding.Entry
	// Has reports whether a stored wedding has the name.
	Has(name event.WeddingName) bool
}

// UseWeddings sets the stored weddings. Without them, an agency has only the weddings whose IDs it has chosen.
func (r *Registry) UseWeddings(w Weddings) { r.weddings.Store(&w) }

// Of returns the existing agency to which an integration belongs, or "".
func (as *Agencies) Of(in *event.Integration) (agency string) {
	if !as.r.Settings.hasAgencies.Load() {
		return ""
	}
	for name, id := range in.Principal() {
		if name != event.AgencyVar {
			id = event.AgencyOfID(id)
		}
		if id > agency && as.r.Settings.Stored(id) != nil { // the largest, so that the result does not depend on map order
			agency = id
		}
	}
	return agency
}

// subject says whose an event is.
type subject struct {
	channelAgency string
	authorAgency  string
	aboutWedding  bool
	weddingAgency string
}

// subjectOf returns the zero subject if there are no agencies. The caller must not hold r.mu.
func (as *Agencies) subjectOf(ev *event.Event) subject {
	if !as.r.Settings.hasAgencies.Load() || event.IsPlannerChannel(ev.Channel) { // see event.MayPlan
		return subject{}
	}
	s := subject{channelAgency: event.AgencyOfChannel(ev.Channel), authorAgency: event.AgencyOf(ev.Author)}
	names := as.r.Owners.WeddingNames(ev)
	if len(names) == 0 {
		return s
	}
	s.aboutWedding, s.weddingAgency = true, event.AgencyOfID(names[0].ID)
	if weddings := as.r.weddings.Load(); weddings != nil {
		s.weddingAgency = (*weddings).AgencyOfNames(names)
		if ev.RoutedAgency != "" && !(*weddings).Has(names[0]) { // a deleted wedding has not left its agency
			s.weddingAgency = ev.RoutedAgency
		}
	}
	return s
}

// OfWeddingOn returns the agency of the wedding that a channel names, or "".
func (as *Agencies) OfWeddingOn(channel string) string {
	return as.subjectOf(&event.Event{Channel: channel, Payload: []byte(`{}`)}).weddingAgency
}

// WeddingNames returns the names of an event's wedding, including those that only the mappings or the channel reveal.
func (o *Owners) WeddingNames(ev *event.Event) []event.WeddingName {
	_, vars := o.Of(ev.Channel)
	if names := ev.WeddingNames(vars); len(names) > 0 || vars != nil {
		return names
	}
	if ids := event.CoupleSegments(ev.Channel); len(ids) > 0 { // either may be the ID, but the channel is not everybody's
		return []event.WeddingName{{Kind: event.KindOfChannel(ev.Channel), ID: ids[0]}}
	}
	return nil
}

// updatesWedding reports whether a channel is like couple:updates:c1 or wedding:updates:7.
func updatesWedding(channel string) bool {
	kind, id, _ := strings.Cut(channel, ":updates:")
	return (kind == string(event.CoupleID) || kind == string(event.WeddingID)) && event.ValidSegment(id)
}

// OtherAgency reports whether an integration belongs to an agency that must not receive the event.
func (r *Registry) OtherAgency(ev *event.Event, in *event.Integration) bool {
	agency := r.Agencies.Of(in)
	return agency != "" && !r.Agencies.subjectOf(ev).reaches(agency, in)
}

// reaches reports whether an integration that belongs to an agency may receive the event.
func (s subject) reaches(agency string, in *event.Integration) bool {
	switch {
	case s.channelAgency != "" && s.channelAgency != agency:
		return false
	case !s.aboutWedding, s.weddingAgency == agency:
		return true
	case s.channelAgency == "":
		return false
	}
	// On its own channels, an agency gets what it has published, and a contact gets what is addressed to her, such as her
	// removal from a wedding that has since moved.
	return s.authorAgency == agency || in.Owner[event.AgencyVar] == ""
}

// filter removes the matches whose agencies must not receive the event.
func (as *Agencies) filter(s subject, found []Match) []Match {
	if s == (subject{}) {
		return found
	}
	return slices.DeleteFunc(found, func(m Match) bool {
		agency := as.Of(&m.Entry.Integration)
		return agency != "" && !s.reaches(agency, &m.Entry.Integration)
	})
}

// spanningAgency returns the agency that has stored a mapping for all of its weddings, or "" for any other mapping.
func spanningAgency(m *event.Mapping) string {
	if !event.SpansWeddings(m.Pattern) {
		return ""
	}
	return event.OwnerOfTenant(m.ChargedTo)[event.AgencyVar]
}

// takes reports whether a route applies to an event on a matching channel. An agency's mapping for all of its weddings
// applies only to their own channels, whoever owns its targets by now.
func (r *route) takes(channel string, s subject) bool {
	if r.agency == "" {
		return !event.Hides(r.mapping.Pattern, channel)
	}
	return r.agency == s.weddingAgency && updatesWedding(channel)
}

// DependsOnAssignment reports whether the matches of an event may depend on which agency its wedding is assigned to.
func (as *Agencies) DependsOnAssignment(ev *event.Event) bool {
	if !as.r.Settings.hasAgencies.Load() || event.IsPlannerChannel(ev.Channel) || !as.mapsToAgency(ev) {
		return false
	}
	names := as.r.Owners.WeddingNames(ev)
	return len(names) > 0 && event.AgencyOfID(names[0].ID) == ""
}

// mapsToAgency reports whether a mapping leads from the event to an integration that gets only its agency's weddings.
func (as *Agencies) mapsToAgency(ev *event.Event) bool {
	segments := strings.Split(ev.Channel, ":")
	foreign := subject{channelAgency: event.AgencyOfChannel(ev.Channel), aboutWedding: true}
	as.r.mu.RLock()
	defer as.r.mu.RUnlock()
	return slices.ContainsFunc(as.r.index.match(segments, ev.Type, nil), func(route *route) bool {
		if route.agency != "" {
			return updatesWedding(ev.Channel)
		}
		all := as.r.index.appendMatches(route, segments, ev.Type, nil)
		return len(as.filter(foreign, all)) < len(all)
	})
}
