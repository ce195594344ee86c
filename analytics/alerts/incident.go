package alerts

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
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
// incidents with the same text. Each vendor has at most one.
type Incident struct {
	ID           string    `json:"id" doc:"Stays the same for the duration of the incident."`
	Kind         Kind      `json:"kind" enum:"log,down,refused,failing,late,ceiling,node,full,unapplied,outbox,jobs,loop,behind,setup" doc:"log: the log cannot store events. down: a vendor does not respond. refused: a vendor rejects our requests. failing: a vendor's error budget is burning. late: deliveries to a vendor are delayed. ceiling: an account is near its daily ceiling, or has reached it. node: a node is down, is unfit, or is not processing all of its shards. full: part of the log or a node's disk is nearly full. unapplied: accepted events are missing from their weddings. outbox: rows of the outbox in your database are delayed or invalid. jobs: background jobs of a node panic repeatedly. loop: your webhook handler seems to write its own changes of weddings back. behind: wedsync's own limits make events or deliveries late. setup: a setting needs an admin's attention."`
	Vendor       string    `json:"vendor,omitempty" doc:"The affected vendor."`
	Text         string    `json:"text" doc:"A one-sentence description of the incident."`
	What         string    `json:"what" doc:"The part of text before the start time."`
	Since        time.Time `json:"since"`
	Effect       string    `json:"effect,omitempty" doc:"The part of text after the start time, which describes the impact."`
	Cause        string    `json:"cause,omitempty" doc:"The most common error of the affected integrations, such as HTTP 503. For the kind behind, what limits wedsync."`
	Integrations int       `json:"integrations" doc:"The number of affected integrations."`
	Waiting      uint64    `json:"waiting" doc:"The number of events pending for the affected integrations."`
	Weddings     int       `json:"weddings" doc:"The number of weddings with pending events. It may be too low if the backlog is large."`
	Next         string    `json:"next,omitempty" doc:"The day of the next affected wedding, according to its events: a date, or a time with its UTC offset."`

	Backlog IncidentBacklog `json:"backlog,omitzero" required:"false" doc:"Set for the kind behind, if the key may see the cause."`

	vendorName string
	affected   string    // integration IDs, separated by spaces so that Incident stays comparable
	oldest     time.Time // when the oldest pending delivery was routed; zero if unknown
	was        string    // past-tense description for the recovery notice; empty for vendor incidents
	forOwners  bool      // only the owners of a few integrations can end it, and they have been asked to
}

// Facts is the input of [Incidents].
type Facts struct {
	Now            time.Time
	Integrations   []Subject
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
}

// Subject is an integration and its health.
type Subject struct {
	Name       string // display name
	VendorName string
	Refused    bool // paused automatically after an error that only an admin can fix
	Health     event.Health
}

// Wait is a wedding that has pending events for an integration.
type Wait struct {
	Integration, Wedding string
	Day                  event.Moment // the wedding day; zero if unknown
}

// Burning is a vendor whose error budget is burning.
type Burning struct {
	Vendor string
	Since  time.Time
	Lately string    // such as "31 of 300 deliveries failed in 5 min"
	At     time.Time // when Lately was measured
	Late   bool      // deliveries are late rather than failing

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
	}
	return all
}

// stuck reports whether deliveries to the integration are stopped until it recovers.
func (s *Subject) stuck() bool {
	return s.Refused || s.Health.State == event.Open || s.Health.State == event.Suspended
}

// waiting returns the number of events pending for the integration.
func (s *Subject) waiting() uint64 { return s.Health.InLine() + uint64(max(s.Health.InFlight, 0)) }

// fewLate is the number of late deliveries at which a responsive vendor gets an incident.
const fewLate = DefaultMinFailures

// manyRefusals is the number of refused messages that must be awaiting a retry before their vendor gets an incident.
const manyRefusals = 5

// manyLapsed is the number of integrations whose access must have ended before that can be an outage.
const manyLapsed = 5

// Incidents returns the active incidents, most severe first. It is the only place that decides what an incident is.
func Incidents(f Facts) []Incident {
	all := append([]Incident{}, f.system()...)
	of := map[string][]Subject{}
	for _, s := range f.Integrations {
		of[s.Health.Vendor] = append(of[s.Health.Vendor], s)
	}
	for vendor, subjects := range of {
		if i, ok := f.vendor(vendor, subjects); ok {
			all = append(all, i)
		}
	}
	for i := range all {
		all[i].Since = all[i].Since.UTC()
		all[i].Text = all[i].What + " since " + timeOfDay(all[i].Since, f.Now)
		if all[i].Effect != "" {
			all[i].Text += ": " + all[i].Effect
		}
	}
	order := []Kind{LogDown, Down, Refused, Failing, Behind, Late, Outbox, Unapplied, Loop, Jobs, Ceiling, NodeDown, Full, Setup}
	slices.SortFunc(all, func(a, b Incident) int {
		return cmp.Or(cmp.Compare(slices.Index(order, a.Kind), slices.Index(order, b.Kind)), cmp.Compare(b.Waiting, a.Waiting), cmp.Compare(a.ID, b.ID))
	})
	return all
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

// vendor returns a vendor's incident, if it has one.
func (f *Facts) vendor(vendor string, all []Subject) (Incident, bool) {
	var down, refused, lapsed, retrying, late []Subject
	works, lates, refusals := false, uint64(0), 0
	for _, s := range all {
		h := &s.Health
		if h.Refusals > 0 && h.State == event.Degraded {
			retrying = append(retrying, s)
			refusals += h.Refusals
		}
		harmless := s.stuck() && s.waiting() == 0 && !h.NeedsConsent()
		switch {
		case h.State == event.Paused && !s.Refused, harmless: // paused on purpose, or no delivery is affected
		case s.stuck() && !s.Refused:
			down = append(down, s)
		case s.Refused && h.NeedsConsent():
			lapsed = append(lapsed, s)
		case s.Refused:
			refused = append(refused, s)
		case h.Late > 0 && !h.Behind:
			late = append(late, s)
			lates += h.Late
		default:
			works = works || h.State == event.Healthy
		}
	}
	if len(lapsed) >= manyLapsed && 2*len(lapsed) > len(all) { // the cause is likely the installation's OAuth client
		refused = append(refused, lapsed...)
	}
	i := Incident{ID: "vendor:" + vendor, Vendor: vendor, vendorName: all[0].VendorName}
	burns := slices.IndexFunc(f.Burning, func(b Burning) bool { return b.Vendor == vendor })
	name := all[0].VendorName
	// A delay is over when nothing is pending.
	stillBurning := func(b *Burning) bool { return !b.Late || len(late) > 0 || b.describe }
	switch {
	case len(down) > 0:
		whom, several := affectedName(name, down, len(all), works || len(late) > 0)
		i.Kind, i.What = Down, whom+" has been down"
		if several {
			i.What = whom + " have been down"
		}
		i.Cause = cause(down)
		f.addImpact(&i, down)
	case len(refused) > 0:
		f.describeRefusal(&i, refused)
	case refusals >= manyRefusals:
		i.Kind, i.What = Refused, name+" has been refusing some messages"
		i.Cause = cause(retrying)
		f.addImpact(&i, retrying)
	case burns >= 0 && stillBurning(&f.Burning[burns]):
		i.Kind, i.What, i.Since = Failing, "Deliveries to "+name+" have been failing", f.Burning[burns].Since
		if f.Burning[burns].Late {
			i.Kind, i.What = Late, "Deliveries to "+name+" have been late"
		}
		f.addImpact(&i, late)
		i.Effect = strings.Trim(f.Burning[burns].numbers(f.Now)+", "+i.Effect, ", ")
	case lates >= fewLate:
		whom, _ := affectedName(name, late, len(all), works)
		i.Kind, i.What = Late, "Deliveries to "+whom+" have been late"
		f.addImpact(&i, late)
	case len(lapsed) > 0:
		f.describeRefusal(&i, lapsed)
		i.forOwners = true
	default:
		return i, false
	}
	if i.Kind == Late {
		i.Effect += describeOwnLimit(late)
	}
	return i, true
}

// describeOwnLimit returns a clause about the integration whose own limits make the most deliveries late, or "".
func describeOwnLimit(late []Subject) (clause string) {
	var most uint64
	for _, s := range late {
		if h := &s.Health; h.State == event.Healthy && h.Reason != "" && h.Late > most {
			most = h.Late
			clause = "; the integration " + h.Integration + " is " + h.Reason
		}
	}
	return clause
}

func (f *Facts) describeRefusal(i *Incident, refused []Subject) {
	i.Kind, i.What = Refused, i.vendorName+" has been rejecting requests from "+refused[0].Name
	if n := len(refused); n > 1 {
		i.What = i.vendorName + " has been rejecting requests from " + number(uint64(n)) + " integrations"
	}
	i.Cause = cause(refused)
	f.addImpact(i, refused)
}

// affectedName names the affected integrations. It uses the vendor's name if none of its integrations works,
// the integration's name if only one is affected, and a count otherwise.
func affectedName(vendor string, subjects []Subject, all int, some bool) (name string, several bool) {
	switch {
	case !some && (len(subjects) > 1 || all == 1):
		return vendor, false
	case len(subjects) == 1:
		return subjects[0].Name, false
	}
	return number(uint64(len(subjects))) + " " + vendor + " integrations", true
}

// addImpact sets the incident's start time and impact from the affected integrations.
func (f *Facts) addImpact(i *Incident, subjects []Subject) {
	fails := map[string]bool{}
	var ids []string
	for _, s := range subjects {
		h := &s.Health
		fails[h.Integration] = true
		ids = append(ids, h.Integration)
		i.Waiting += s.waiting()
		if at := h.WaitingSince; !at.IsZero() && (i.oldest.IsZero() || at.Before(i.oldest)) {
			i.oldest = at
		}
		for _, at := range []time.Time{h.Since, h.WaitingSince} {
			// If deliveries are only late, use WaitingSince. Since would be when the integration became healthy.
			relevant := !at.IsZero() && (s.stuck() || at.Equal(h.WaitingSince))
			if relevant && (i.Since.IsZero() || at.Before(i.Since)) {
				i.Since = at
			}
		}
	}
	i.Integrations, i.affected = len(fails), strings.Join(ids, " ")
	parts := []string{i.Cause}
	if i.Integrations > 1 && !strings.Contains(i.What, " integrations") {
		parts = append(parts, number(uint64(i.Integrations))+" integrations")
	}
	if i.Waiting > 0 {
		parts = append(parts, counted(i.Waiting, "event waiting", "events waiting"))
	}
	i.Effect = strings.Trim(strings.Join(append(parts, f.addWeddings(i, fails)), ", "), ", ")
}

// addWeddings counts the weddings with pending events for the given integrations, and describes them.
func (f *Facts) addWeddings(i *Incident, integrations map[string]bool) string {
	weddings, today := map[string]bool{}, map[string]bool{}
	var next event.Moment
	for _, w := range f.Waits {
		if !integrations[w.Integration] || w.Wedding == "" {
			continue
		}
		weddings[w.Wedding] = true
		if w.Day.IsZero() || daysUntil(w.Day, f.Now) < 0 {
			continue
		}
		if daysUntil(w.Day, f.Now) == 0 {
			today[w.Wedding] = true
		}
		if next.IsZero() || w.Day.Before(next.Time) {
			next = w.Day
		}
	}
	i.Weddings, i.Next = len(weddings), next.Text
	text := counted(uint64(i.Weddings), "wedding affected", "weddings affected")
	switch {
	case i.Weddings == 0:
		return ""
	case next.IsZero():
		return text
	case i.Weddings == 1:
		return text + ", " + dayText(next, f.Now)
	case len(today) > 0:
		return text + ", " + number(uint64(len(today))) + " today"
	}
	return text + ", the next one " + dayText(next, f.Now)
}

// cause returns the most common last error of the integrations, or "" if none has one.
func cause(subjects []Subject) (most string) {
	times := map[string]int{}
	for _, s := range subjects {
		if e := s.Health.LastError; e != "" {
			if times[e]++; times[e] > times[most] {
				most = e
			}
		}
	}
	return strings.NewReplacer("http_", "HTTP ", "smtp_", "SMTP ", "_", " ").Replace(most)
}
