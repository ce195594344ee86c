package alerts

import "net/url"

// The admin pages that alerts link to.
const (
	nodesPage    = "/cluster"
	overviewPage = "/integrations/channels"
)

func deliveriesPage(vendor string) string { return "/deliveries?vendor=" + url.QueryEscape(vendor) }
func pendingPage(vendor string) string    { return deliveriesPage(vendor) + "&outcome=waiting" }
func failedPage(vendor string) string     { return "/dead-letters?vendor=" + url.QueryEscape(vendor) }

// pageOf returns the page for an incident that belongs to no vendor.
func pageOf(kind Kind) string {
	switch kind {
	case Ceiling:
		return ""
	case Behind:
		return overviewPage
	}
	return nodesPage
}

// details returns an alert's notes: a link to a page, or a command if the admin page has no known address.
func details(adminURL func() string, page string) string {
	if adminURL == nil {
		return `Run "wedsync incidents" for the current status.`
	}
	return "Details: " + adminURL() + page
}
