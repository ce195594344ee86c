package admin

import (
	"cmp"
	"net/url"
	"strings"

	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/problem"
)

const auditPath = "/admin/audit"

// auditShown is the number of records per page.
const auditShown = 50

// auditView is the view model of the audit page.
type auditView struct {
	filter   api.AuditFilter
	names    map[string]string // integration names by ID
	mappings map[string]string // mapping titles by ID
	couple   coupleFunc
	rows     []analytics.AuditRow
	next     string
	wrong    string // error shown instead of the rows
}

// newAuditView reads the filter from the URL. It returns the view even if the filter is invalid.
func newAuditView(v *visit) (x *auditView, err error) {
	x = &auditView{names: v.titles(), mappings: v.mappingTitles(), couple: v.couple, filter: api.AuditFilter{
		Actor: v.trimmed("actor"), Action: v.trimmed("action"), Target: v.trimmed("target"), Outcome: v.trimmed("outcome"),
		Paging: api.Paging{Since: v.trimmed("since"), Until: v.trimmed("until"), After: v.query("after"), Limit: auditShown},
	}}
	x.filter.Target, err = x.idOf(x.filter.Target)
	return x, err
}

func (a *Admin) audit(v *visit) (screen, error) {
	x, err := newAuditView(v)
	if err == nil {
		x.rows, x.next, err = v.FindAudit(v.Context(), x.filter)
	}
	x.wrong, err = inlineError(err)
	return screen{title: "Audit", body: auditBody(v, x)}, err
}

// inlineError returns the message for an error that a page shows in place of its results: an invalid filter, or
// ClickHouse being unavailable. It passes other errors on.
func inlineError(err error) (string, error) {
	switch p := problem.Of(err); p.Code {
	case problem.FieldInvalid, problem.AnalyticsMissing, problem.AnalyticsFailed:
		return sentence(p.Detail), nil
	}
	return "", err
}

// trimmed returns a query parameter without surrounding spaces.
func (v *visit) trimmed(name string) string { return strings.TrimSpace(v.query(name)) }

// older returns the URL of the next page.
func (x *auditView) older() string {
	f := &x.filter
	return address(auditPath, map[string]string{
		"actor": f.Actor, "action": f.Action, "target": f.Target, "outcome": f.Outcome, "since": f.Since, "until": f.Until, "after": x.next,
	})
}

// address builds a URL from a path and its non-empty query parameters.
func address(path string, parameters map[string]string) string {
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

// idOf resolves the text of the target filter to the ID of an integration or mapping.
func (x *auditView) idOf(text string) (string, error) {
	id, err := idIn(x.names, "integrations", text)
	if err == nil && x.names[id] == "" {
		return idIn(x.mappings, "mappings", text)
	}
	return id, err
}

// selection returns the display name of the target filter.
func (x *auditView) selection() string {
	return cmp.Or(x.names[x.filter.Target], nameOrID(x.mappings, x.filter.Target))
}

// targetName returns the display name of a record's target.
func (x *auditView) targetName(r *analytics.AuditRow) string {
	switch {
	case strings.HasPrefix(r.Action, "integration."), r.Action == "dead.replay_many":
		return nameOrID(x.names, r.Target)
	case strings.HasPrefix(r.Action, "mapping."):
		return nameOrID(x.mappings, r.Target)
	case strings.HasPrefix(r.Action, "wedding."):
		return x.couple(r.Target, "").name
	}
	return r.Target
}

// targetURL returns the page of a record's target, or "" if the target does not exist or has no page.
func (x *auditView) targetURL(r *analytics.AuditRow) string {
	kind, _, _ := strings.Cut(r.Action, ".")
	switch {
	case (kind == "integration" || r.Action == "dead.replay_many") && x.names[r.Target] != "":
		return integrationURL(r.Target)
	case kind == "mapping" && x.mappings[r.Target] != "":
		return mappingURL(r.Target, "")
	case kind == "wedding":
		return x.couple(r.Target, "").url
	}
	return ""
}
