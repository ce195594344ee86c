package operator

import (
	"cmp"
	"strings"
	"time"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/deliveries"
	"github.com/wedsync/wedsync/edge/service/integrations"
	"github.com/wedsync/wedsync/edge/service/mappings"
	"github.com/wedsync/wedsync/edge/service/reports"
)

const integrationPath = "/admin/integration/{id}"

func (h *Handler) routeIntegration(s *site.Router) {
	s.Page(site.Page{Path: integrationPath, Under: site.HomePath, Scope: access.IntegrationsRead, Show: site.About(pathIntegration, h.integration)})
	s.Act(integrationPath+"/test", func(v *site.Visit) (templ.Component, error) {
		attempt, err := v.Integrations.Test(v.Context(), integrations.TestInput{ID: v.PathValue("id"), Body: integrations.TestInputBody{Type: v.PostFormValue("type")}})
		return testResult(attempt), err
	})
	s.Act(integrationPath+"/pause", func(v *site.Visit) (templ.Component, error) {
		body := integrations.PauseInputBody{Reason: strings.TrimSpace(v.PostFormValue("reason"))}
		_, err := v.Integrations.Pause(v.Context(), integrations.PauseInput{ID: v.PathValue("id"), Body: body})
		return site.Done("Paused. Deliveries stay pending until you resume the integration."), err
	})
	s.Act(integrationPath+"/resume", func(v *site.Visit) (templ.Component, error) {
		_, err := v.Integrations.Resume(v.Context(), pathRef(v))
		return site.Done("Resumed. Pending deliveries are sent oldest first."), err
	})
	s.Act(integrationPath+"/reset-breaker", func(v *site.Visit) (templ.Component, error) {
		_, err := v.Integrations.ResetBreaker(v.Context(), pathRef(v))
		return site.Done("Retrying pending deliveries now."), err
	})
	s.Act(integrationPath+"/resend", resendStep)
	s.Act(integrationPath+"/delete", func(v *site.Visit) (templ.Component, error) {
		remove := func() error { return v.Integrations.Delete(v.Context(), pathRef(v)) }
		return site.GoTo(site.HomePath), v.Mappings.RemoveTarget(v.Context(), v.PathValue("id"), remove)
	})
	s.Act(integrationPath+"/reinstate", func(v *site.Visit) (templ.Component, error) {
		_, err := v.Integrations.Reinstate(v.Context(), pathRef(v))
		return site.Done("Reinstated. The integration is active again."), err
	})
}

// deletion returns the text of the dialog that confirms deleting the integration.
func (x *integrationView) deletion(v *site.Visit) string {
	words := "The integration receives no more events, and its secrets are deleted. This cannot be undone."
	if v.May(access.MappingsWrite) {
		words = "It is removed from its mappings, and those without another target are deleted. " + words
	}
	users, all := 0, v.Outlines()
	for i := range all {
		if all[i].Account == x.ID {
			users++
		}
	}
	if users > 0 {
		words = site.CountOf(users, "other integration sends", "other integrations send") + " through this account and will stop working. " + words
	}
	if n := x.Health.InLine() + x.Health.Scheduled; n > 0 {
		words = site.CountOf(n, "pending event", "pending events") + " will not be delivered. " + words
	}
	return words
}

// integrationView is the view model of an integration's page.
type integrationView struct {
	site.Member
	vendor   contract.Description
	periods  []period
	from     time.Time // start of the timeline
	chart    chart
	hourly   *reports.LiveRow // statistics of the last hour; nil if the key may not read deliveries
	tab      string
	mappings []mappings.Mapping      // mappings that target the integration; loaded only for the events tab
	last     []analytics.DeliveryRow // latest finished deliveries
	couple   site.CoupleFunc
	unknown  string // why the latest deliveries are unavailable
	now      time.Time
}

func (h *Handler) integration(v *site.Visit, x *integrationView) (_ site.Screen, err error) {
	if x.Health, err = v.Integrations.Health(v.Context(), integrations.Ref{ID: x.ID}); err != nil {
		x.Health = event.Health{State: event.Unknown, Reason: problem.Of(err).Detail}
	}
	s := site.Screen{Title: x.Title(), Charts: true, Live: []site.Part{{ID: "health", Body: healthPart(x)}, {ID: "actions", Body: actionsPart(v, x)}}}
	switch x.tab {
	case eventsTab:
		x.mappings, err = mappingsTo(v, &x.Integration)
	case settingsTab:
	default:
		s.Live, err = x.activity(h, v, s.Live)
	}
	s.Body = integrationBody(v, x)
	return s, err
}

// The tabs of an integration's page. The default tab, Activity, has an empty ID.
const (
	eventsTab   = "events"
	settingsTab = "settings"
)

type tab struct{ id, name string }

func tabs() []tab {
	return []tab{{"", "Activity"}, {eventsTab, "Events"}, {settingsTab, "Settings"}}
}

// activity loads the data of the Activity tab and appends its live parts.
func (x *integrationView) activity(h *Handler, v *site.Visit, live []site.Part) ([]site.Part, error) {
	if channel := event.HealthChannel + x.ID; v.May(access.ChannelsRead) && v.Caller().Reaches(channel) {
		var err error
		if x.periods, err = periodsOf(v, channel, x.Health, x.now); err != nil {
			return nil, err
		}
		if x.Health.State == event.Healthy { // an actor that was idle knows only when it started
			x.Health.Since = x.periods[len(x.periods)-1].from
		}
		x.from = x.now.Add(-timelineSpan)
		if first := x.periods[0].from; first.After(x.from) {
			x.from = first
		}
		live = append(live, site.Part{ID: "timeline", Body: timelinePart(x)})
	}
	if !v.May(access.DeliveriesRead) {
		return live, nil
	}
	if err := x.lastHour(v); err != nil {
		return nil, err
	}
	var err error
	x.last, _, err = h.finishedDeliveries(v, deliveries.Filter{Integration: x.ID, Limit: shownDeliveries})
	x.unknown, err = inlineError(err)
	if x.hasChart() {
		live = append(live, site.Part{ID: "latency", Body: latencyPart(x)})
	}
	return append(live, site.Part{ID: "deliveries", Body: lastPart(x)}), err
}

// isShared reports whether other integrations send through this one's account.
func (x *integrationView) isShared() bool { return x.Health.Shared.Addresses > 0 }

// hasChart reports whether the page shows latency. A shared account's chart omits its addresses, so an empty one would mislead.
func (x *integrationView) hasChart() bool { return !x.isShared() || len(x.chart.Times) > 0 }

// mappingsTo returns the mappings that send events to an integration, directly or through its category.
func mappingsTo(v *site.Visit, in *integrations.Integration) ([]mappings.Mapping, error) {
	if !v.May(access.MappingsRead) {
		return nil, nil
	}
	return v.Mappings.Feeding(v.Context(), in.ID)
}

// rulesIn describes the rules of the mapping's target for this integration.
func (x *integrationView) rulesIn(m *mappings.Mapping) string {
	for i, t := range m.Targets {
		if t.Integration == x.ID || t.Category != "" && t.Category == x.Category {
			return strings.Join(site.RulesOf(&m.Targets[i]), "; ")
		}
	}
	return ""
}

// lastHour loads the last hour's statistics from the nodes' memory.
func (x *integrationView) lastHour(v *site.Visit) error {
	report, err := v.Reports.Live(v.Context(), reports.LiveInput{By: string(model.ByIntegration), Key: x.ID, Last: 60, Minutes: true})
	if err != nil {
		return err
	}
	c := chart{Unit: "ms", Span: 3600, Lines: []line{{Name: "median (p50)"}, {Name: "p95"}, {Name: "p99"}}}
	x.hourly = &reports.LiveRow{}
	for i := range report.Rows { // at most one row
		x.hourly = &report.Rows[i]
		for _, m := range x.hourly.Minutes {
			if m.Delivered == 0 {
				continue
			}
			c.Times = append(c.Times, m.At.Unix())
			for i, d := range []event.Duration{m.P50, m.P95, m.P99} {
				c.Lines[i].Values = append(c.Lines[i].Values, new(time.Duration(d).Seconds()*1000))
			}
		}
	}
	if last := len(c.Times) - 1; last >= 0 { // repeat the last point, so that a single minute is drawn as a line
		c.Times = append(c.Times, min(c.Times[last]+60, report.Now.Unix()))
		for i := range c.Lines {
			c.Lines[i].Values = append(c.Lines[i].Values, c.Lines[i].Values[last])
		}
	}
	x.chart = c
	return nil
}

// waitsForAccount reports whether the outage of another integration's account stops this one.
func (x *integrationView) waitsForAccount() bool { return x.Account != "" && x.Health.StoppedBy != "" }

// resettable reports whether the integration's own circuit breaker stops it.
func (x *integrationView) resettable() bool {
	return !x.waitsForAccount() && (x.Health.State == event.Open || x.Health.StoppedBy != "")
}

// advice returns what an admin should know or do about the integration's problem, if anything.
func (x *integrationView) advice() string {
	switch {
	case x.Incomplete():
		return "Nothing is sent until you complete the settings."
	case x.waitsForAccount():
		return "Deliveries are pending and will be sent when the shared account works again."
	case x.Health.Condition == event.ConditionRefused:
		return "Deliveries are pending. Fix the reported problem under Settings or in the vendor's system. One delivery is retried periodically; once it succeeds, the rest are sent in order."
	case x.Health.State == event.Open:
		return "Deliveries are pending and will be sent in order when the vendor responds again."
	}
	return ""
}

// limits describes the effective limits, one per line.
func (x *integrationView) limits(defaults event.Limits) []string {
	l := x.Limits.Or(x.vendor.Limits)
	var all []string
	if l.PerSecond > 0 {
		all = append(all, site.Rate(l.PerSecond)+" requests per second")
	}
	if l.PerRecipient > 0 {
		all = append(all, "one message per recipient every "+site.FormatDuration(time.Duration(l.PerRecipient)))
	}
	if l.PerDay > 0 {
		all = append(all, site.Count(l.PerDay)+" messages per day")
	}
	if l.MaxInFlight > 0 {
		all = append(all, site.Count(l.MaxInFlight)+" concurrent requests")
	}
	return append(all, "Timeout: "+site.FormatDuration(time.Duration(cmp.Or(l.Timeout, defaults.Timeout))))
}

// shownDeliveries is the number of deliveries on an integration's page.
const shownDeliveries = 20
