package site

import (
	"net/url"
	"strings"
)

// The paths of the pages that more than one package links to.
const (
	HomePath            = "/admin/integrations/channels" // the overview of integrations; it redirects a planner to Weddings
	StartPath           = "/admin/start"                 // leads to the page that a visitor most likely wants
	WeddingsPath        = "/admin/weddings"
	WeddingPath         = "/admin/wedding/"
	ImportPath          = "/admin/import"
	SuppliersPath       = "/admin/suppliers"
	SupplierPath        = "/admin/supplier"
	ImportSuppliersPath = SuppliersPath + "/import"
	SetupPath           = "/admin/setup"
	PeoplePath          = "/admin/people"
	DeliveriesPath      = "/admin/deliveries"
	DeadPath            = "/admin/dead-letters"
	ClusterPath         = "/admin/cluster"
	ActorsPath          = "/admin/actors"
	JobsURL             = ActorsPath + "?kind=job"
)

// URL builds a URL from a path and its non-empty query parameters.
func URL(path string, parameters map[string]string) string {
	q := url.Values{}
	for name, value := range parameters {
		if value != "" {
			q.Set(name, value)
		}
	}
	if len(q) == 0 {
		return path
	}
	return path + "?" + q.Encode()
}

// WaitingOutcome is the value of the outcome filter that selects pending deliveries.
const WaitingOutcome = "waiting"

// isDraftPath reports whether a request's body may be as large as a draft.
func isDraftPath(path string) bool {
	return strings.HasPrefix(path, WeddingPath) && strings.HasSuffix(strings.TrimSuffix(path, "/items"), "/draft")
}

// IntegrationURL returns the URL of an integration's page, followed by optional path segments.
func IntegrationURL(id string, below ...string) string {
	return strings.Join(append([]string{"/admin/integration", url.PathEscape(id)}, below...), "/")
}

// MappingURL returns the URL of a mapping's editor, followed by the suffix below.
func MappingURL(id, below string) string { return "/admin/mapping/" + url.PathEscape(id) + below }

// FailingState is the filter for all integrations that are not working, whatever their state.
const FailingState = "failing"
