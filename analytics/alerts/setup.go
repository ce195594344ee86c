package alerts

// MissingSettings has the settings that are missing although suppliers get messages.
type MissingSettings struct {
	URL      bool     // the public address
	Planner  bool     // an address at which the installation's planner can be reached
	Agencies []string // those whose planners cannot be reached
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
	return all
}
