package admin

// MaxViews exports the limit on open live views.
const MaxViews = maxViews

// Pages returns the route patterns of all pages.
func (a *Admin) Pages() (all []string) {
	for _, p := range a.site.pages {
		all = append(all, "GET "+p.path)
	}
	return all
}

// Endpoints returns the patterns of all other routes that need a session: fragments and actions.
func (a *Admin) Endpoints() []string { return a.site.endpoints }
