package alerts

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/model"
)

// Kind is the type of an incident.
type Kind string

// The kinds of incident, most severe first.
const (
	LogDown  Kind = "log"     // the log cannot store events
	Down     Kind = "down"    // a vendor does not respond
	Refused  Kind = "refused" // a vendor rejects our requests, and an admin must fix that
	Failing  Kind = "failing" // a vendor's error budget is burning
	Behind   Kind = "behind"  // wedsync's own limits make events or deliveries late
	Late     Kind = "late"    // a vendor responds, but deliveries to it are delayed
	Ceiling  Kind = "ceiling" // an account is near its daily ceiling, or has reached it
	NodeDown Kind = "node"    // a core node is down, or a node is unfit
	Full     Kind = "full"    // part of the log, or a node's disk, is nearly full

	Unapplied Kind = "unapplied" // accepted events are missing from their weddings
	Outbox    Kind = "outbox"    // rows of the outbox in the product's database are delayed or invalid
	Jobs      Kind = "jobs"      // background jobs of a node panic repeatedly
	Loop      Kind = "loop"      // the product writes its own changes of weddings back
	Setup     Kind = "setup"     // a setting needs an admin's attention
)

// Incident is an active problem. The admin page, the API, the command line and alerts all report the same
// incidents with the same text. A shared account or an integration without an owner has at most one, and so do all
// other integrations of a vendor together.
type Incident struct {
	ID           string         `json:"id" doc:"Stays the same for the duration of the incident."`
	Kind         Kind           `json:"kind" enum:"log,down,refused,failing,late,ceiling,node,full,unapplied,outbox,jobs,loop,behind,setup" doc:"log: the log cannot store events. down: a vendor does not respond. refused: a vendor rejects our requests. failing: a vendor's error budget is burning. late: deliveries to a vendor are delayed. ceiling: an account is near its daily ceiling, or has reached it. node: a node is down, is unfit, or is not processing all of its shards. full: part of the log or a node's disk is nearly full. unapplied: accepted events are missing from their weddings. outbox: rows of the outbox in your database are delayed or invalid. jobs: background jobs of a node panic repeatedly. loop: your webhook handler seems to write its own changes of weddings back. behind: wedsync's own limits make events or deliveries late. setup: a setting needs an admin's attention."`
	Vendor       string         `json:"vendor,omitempty" doc:"The affected vendor."`
	Integration  string         `json:"integration,omitempty" doc:"Set if the incident is about one shared account, or one integration without an owner."`
	Severity     model.Severity `json:"severity" enum:"page,ticket" doc:"page: an operator must act now. ticket: it can wait for working hours, or only a few owners are affected."`
	Text         string         `json:"text" doc:"A one-sentence description of the incident."`
	What         string         `json:"what" doc:"The part of text before the start time."`
	Since        time.Time      `json:"since"`
	Effect       string         `json:"effect,omitempty" doc:"The part of text after the start time, which describes the impact."`
	Cause        string         `json:"cause,omitempty" doc:"The most common error of the affected integrations, such as HTTP 503. For the kind behind, what limits wedsync."`
	Integrations int            `json:"integrations" doc:"The number of affected integrations."`
	Waiting      uint64         `json:"waiting" doc:"The number of events pending for the affected integrations."`
	Weddings     int            `json:"weddings" doc:"The number of weddings with pending events. It may be too low if the backlog is large."`
	Next         string         `json:"next,omitempty" doc:"The day of the next affected wedding, according to its events: a date, or a time with its UTC offset."`

	Backlog IncidentBacklog `json:"backlog,omitzero" required:"false" doc:"Set for the kind behind, if the key may see the cause."`

	vendorName string
	name       string    // of the vendor, or of the only affected integration
	affected   string    // integration IDs, separated by spaces so that Incident stays comparable
	oldest     time.Time // when the oldest pending delivery was routed; zero if unknown
	was        string    // past-tense description for the recovery notice; empty for vendor incidents
	forOwners  bool      // only the owners of a few integrations can end it, and they have been asked to
}

// Facts is the input of [Incidents].
type Facts struct {
	Now            time.Time
	Integrations   []Subject
	Fleet          map[string]int // the number of each vendor's integrations, of which Integrations may have only some
	Waits          []Wait
	Burning        []Burning
	Lost           *time.Time // when the log stopped storing events; nil if it is working
	Why            string     // why the log is down; if empty, Gone explains it
	Gone           []Gone
	Idle           []Gone // nodes that are missing some shards; Why says how many they own
	Filling        []Filling
	Spending       []Spending
	Delays         []Delay
	Outbox         OutboxHealth
	Jobs           []FailingJobs
	Damage         []Damage
	Unreviewed     Unreviewed
	Missing        MissingSettings
	Ignored        IgnoredEvents
	Unshared       UnsharedMappings
	Looping        []string             // the IDs of the weddings that change in a loop
	Stuck, Dropped Events               // the events that their weddings cannot take, and those that have left the log before they were applied
	Began          map[string]time.Time // incident start times recorded by a Watch, by id

	waitsOf map[string][]Wait // by integration
}

// Subject is an integration and its health.
type Subject struct {
	Name       string // display name
	VendorName string
	Owner      string // empty if the operator is responsible for it: it has no owner, or is a shared account
	Refused    bool   // paused automatically after an error that only an admin can fix
	Health     event.Health
}

// Wait is a wedding that has pending events for an integration.
type Wait struct {
	Integration, Wedding string
	Day                  event.Moment // the wedding day; zero if unknown
}

// Scope is what an alert is about: one integration for which the operator is responsible, or all other integrations of a vendor.
type Scope struct {
	Vendor      string `json:"vendor"`
	Integration string `json:"integration,omitempty"`
}

// key identifies the scope in the stored state.
func (s Scope) key() string { return strings.TrimSuffix(s.Vendor+":"+s.Integration, ":") }

func scopeOf(key string) (s Scope) {
	s.Vendor, s.Integration, _ = strings.Cut(key, ":")
	return s
}

func (i *Incident) scope() Scope { return Scope{i.Vendor, i.Integration} }

// Burning is a scope whose error budget is burning.
type Burning struct {
	Scope
	Severity model.Severity
	Since    time.Time
	Lately   string    // such as "31 of 300 deliveries failed in 5 min"
	At       time.Time // when Lately was measured
	Late     bool      // deliveries are late rather than failing

	describe bool // an alert needs the incident even if nothing is pending
}

// numbersKeep is how long Burning.Lately counts as current. Each evaluation refreshes it.
const numbersKeep = time.Minute

// numbers returns the failure counts, with the time of measurement if they are out of date.
func (b *Burning) numbers(now time.Time) string {
	if at := cmp.Or(b.At, b.Since); b.Lately != "" && now.Sub(at) > numbersKeep {
		return b.Lately + " until " + timeOfDay(at.UTC(), now)
	}
	return b.Lately
}

// Gone is a core node that is down, or a node that is unfit.
type Gone struct {
	Name  string
	Since time.Time // zero if unknown
	Why   string    // why it is unfit; "" if the node does not respond
}

// Filling is a disk or a part of the log that is nearly full.
type Filling struct {
	ID   string // such as "space:records"
	What string // such as "the log's part for records"
	How  string // how full it is, and what happens when it fills up
	// Refuses reports that it is already full, so that no events can be stored.
	Refuses bool
}

// wasLost describes a log outage in its recovery notice.
const wasLost = "the log was unable to store events"

// system returns the incidents of the nodes and the log.
func (f *Facts) system() (all []Incident) {
	if f.Lost != nil {
		return []Incident{{ID: string(LogDown), Kind: LogDown, What: "The log has been unable to store events", Since: *f.Lost, Effect: f.why(), was: wasLost}}
	}
	for _, g := range f.Gone {
		i := Incident{ID: string(NodeDown) + ":" + g.Name, Kind: NodeDown, What: "The node " + g.Name + " has been down", Since: g.Since, Effect: "the other nodes have taken over", was: "the node " + g.Name + " was down"}
		if g.Why != "" {
			i.What = "The node " + g.Name + " has been unfit"
			i.Effect = g.Why + "; the other nodes have taken over"
			i.was = "the node " + g.Name + " was unfit"
		}
		all = append(all, i)
	}
	for _, g := range f.Idle {
		all = append(all, Incident{
			ID: "work:" + g.Name, Kind: NodeDown, What: "The node " + g.Name + " has been missing some of its shards", Since: g.Since,
			Effect: g.Why + "; events and deliveries on the missing shards are delayed", was: "the node " + g.Name + " was missing some of its shards",
		})
	}
	for _, d := range f.Damage {
		all = append(all, d.incident())
	}
	for _, p := range f.Filling {
		all = append(all, Incident{ID: p.ID, Kind: Full, What: strings.ToUpper(p.What[:1]) + p.What[1:] + " has been nearly full", Effect: p.How, was: p.What + " was nearly full"})
	}
	for _, s := range f.Spending {
		all = append(all, s.incidents()...)
	}
	all = append(all, behind(f.Delays)...)
	all = append(all, f.unapplied()...)
	if f.Unreviewed.Weddings > 0 {
		all = append(all, f.Unreviewed.incident())
	}
	all = append(all, f.Outbox.incidents()...)
	if len(f.Looping) > 0 {
		all = append(all, loopIncident(f.Looping))
	}
	all = append(all, f.Missing.incidents()...)
	all = append(all, f.Unshared.incidents()...)
	all = append(all, f.Ignored.incidents()...)
	for _, j := range f.Jobs {
		all = append(all, j.incident())
	}
	for i := range all {
		if began, ok := f.Began[all[i].ID]; ok {
			all[i].Since = began
		}
		if all[i].Since.IsZero() {
			all[i].Since = f.Now
		}
		if all[i].Kind == Setup {
			all[i].Severity = model.SeverityTicket
		}
	}
	return all
}

// Incidents returns the active incidents, most severe first. It is the only place that decides what an incident is.
func Incidents(f Facts) []Incident {
	all := append(f.vendors(), f.system()...)
	for i := range all {
		all[i].Since = all[i].Since.UTC()
		all[i].Severity = cmp.Or(all[i].Severity, model.SeverityPage)
		all[i].Text = all[i].What + " since " + timeOfDay(all[i].Since, f.Now)
		if all[i].Effect != "" {
			all[i].Text += ": " + all[i].Effect
		}
	}
	order := []Kind{LogDown, Down, Refused, Failing, Behind, Late, Outbox, Unapplied, Loop, Jobs, Ceiling, NodeDown, Full, Setup}
	slices.SortFunc(all, func(a, b Incident) int {
		return cmp.Or(
			cmp.Compare(rank(b.Severity), rank(a.Severity)), cmp.Compare(slices.Index(order, a.Kind), slices.Index(order, b.Kind)),
			cmp.Compare(b.Waiting, a.Waiting), cmp.Compare(a.ID, b.ID),
		)
	})
	return all
}

// rank orders severities. It is 0 for none.
func rank(s model.Severity) int {
	return slices.Index([]model.Severity{model.SeverityTicket, model.SeverityPage}, s) + 1
}

// why explains why the log cannot store events.
func (f *Facts) why() string {
	if f.Why != "" {
		return f.Why
	}
	var names, all []string
	for _, g := range f.Gone {
		if g.Why != "" {
			all = append(all, "the node "+g.Name+" is unfit: "+g.Why)
			continue
		}
		names = append(names, g.Name)
	}
	last := len(names) - 1
	switch {
	case last == 0:
		all = append(all, "the node "+names[0]+" is down")
	case last > 0:
		all = append(all, "the nodes "+strings.Join(names[:last], ", ")+" and "+names[last]+" are down")
	}
	return cmp.Or(strings.Join(all, "; "), "the log does not respond")
}
