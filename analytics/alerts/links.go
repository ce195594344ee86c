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

// details returns an alert's notes, which link to a page.
func details(adminURL func() string, page string) string { return "Details: " + adminURL() + page }
