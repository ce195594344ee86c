package alerts

import "strings"

// MissingSettings has the settings that are missing although suppliers get messages or events.
type MissingSettings struct {
	URL      bool     // the public address
	Planner  bool     // an address at which the installation's planner can be reached
	Agencies []string // those whose planners cannot be reached
	Owners   []string // the systems that have neither an owner nor "everybody: true"
}

func (m MissingSettings) incidents() (all []Incident) {
	const unheard = "suppliers' refusals, replies and proposals are sent to nobody; "
	if m.URL {
		all = append(all, Incident{
			ID: "setup:url", Kind: Setup, What: "The public address has been missing", was: "the public address was missing",
			Effect: "suppliers may be unable to open the links in their messages; set portal.url",
		})
	}
	if m.Planner {
		all = append(all, Incident{
			ID: "setup:planner", Kind: Setup, What: "The planner has been unreachable", was: "the planner was unreachable",
			Effect: unheard + "set planner.email or planner.mobile, and list an account that can send there in portal.accounts",
		})
	}
	if len(m.Agencies) > 0 {
		all = append(all, Incident{
			ID: "setup:agencies", Kind: Setup, What: "Some agencies' planners have been unreachable", was: "some agencies' planners were unreachable",
			Effect: unheard + "set plannerEmail or plannerMobile for " + firstNames(m.Agencies),
		})
	}
	if len(m.Owners) > 0 {
		all = append(all, Incident{
			ID: "setup:owners", Kind: Setup, What: "Some systems have had no owner", was: "some systems had no owner",
			Effect: "they can receive every supplier's events, and their webhooks change no wedding; set owner or everybody: true for " + firstNames(m.Owners),
		})
	}
	return all
}

// UnsharedMappings has the IDs of the mappings that lead to owners' integrations from a channel that is not declared as shared.
type UnsharedMappings []string

func (ids UnsharedMappings) incidents() []Incident {
	if len(ids) == 0 {
		return nil
	}
	return []Incident{{
		ID: "setup:shared", Kind: Setup, What: "Some mappings have not reached their targets", was: "some mappings did not reach their targets",
		Effect: "their channels name another owner; if several owners share them, set shared in " + firstNames(ids),
	}}
}

// IgnoredEventsID is the ID of the incident about [IgnoredEvents].
const IgnoredEventsID = "setup:events"

// IgnoredEvents has the event types that changed weddings before an upgrade from 1.7 or earlier, and do not since.
type IgnoredEvents struct {
	Undeclared []string
	ByGuests   []string // tokens without a weddingViewer have published them
}

func (e IgnoredEvents) incidents() []Incident {
	var remedies []string
	if len(e.Undeclared) > 0 {
		remedies = append(remedies, "declare "+strings.Join(e.Undeclared, ", ")+", with statesFacts if the type should change weddings")
	}
	if len(e.ByGuests) > 0 {
		remedies = append(remedies, "add weddingViewer to the tokens that may publish "+strings.Join(e.ByGuests, ", "))
	}
	if len(remedies) == 0 {
		return nil
	}
	return []Incident{{
		ID: IgnoredEventsID, Kind: Setup, What: "Events that changed weddings before the upgrade have had no effect",
		was: "events that changed weddings before the upgrade had no effect", Effect: strings.Join(remedies, "; "),
	}}
}
