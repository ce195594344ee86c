package admin

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
)

const deliveriesPath = "/admin/deliveries"

func (a *Admin) routeDeliveries(s *site) {
	s.page(page{path: deliveriesPath, name: "Deliveries", icon: "send", scope: access.DeliveriesRead, show: a.deliveries})
}

// waitingOutcome selects what has not ended.
const waitingOutcome = "waiting"

// sought is which deliveries a page lists, as its address has it.
type sought struct{ api.Sought }

// filter is one thing that they are selected by.
type filter struct {
	name  string // in the address
	label string
	value *string
}

func (s *sought) filters() []filter {
	return append(s.common(), s.seldom()...)
}

// common are the filters that most people want.
func (s *sought) common() []filter {
	return []filter{
		{"wedding", "Couple", &s.WeddingID},
		{"integration", "Integration", &s.Integration},
		{"vendor", "Vendor", &s.Vendor},
		{"type", "Event type", &s.EventType},
		{"since", "Since", &s.Since},
	}
}

// seldom are the others; nothing that waits has a reason or a latency yet.
func (s *sought) seldom() []filter {
	return []filter{
		{"category", "Category", &s.Category},
		{"channel", "Channel", &s.Channel},
		{"event", "Event ID", &s.EventID},
		{"reason", "Reason", &s.Reason},
		{"slower", "Slower than", &s.SlowerThan},
	}
}

// narrowed reports whether one of the filters that seldom are used is.
func (s *sought) narrowed() bool {
	for _, f := range s.seldom() {
		if *f.value != "" {
			return true
		}
	}
	return false
}

// url is where they are listed.
func (s sought) url() string {
	q := map[string]string{"after": s.After, "outcome": string(s.Outcome)}
	for _, f := range s.filters() {
		q[f.name] = *f.value
	}
	return address(deliveriesPath, q)
}

// with is url with something else for one filter.
func (s sought) with(name, value string) string {
	for _, f := range s.filters() {
		if f.name == name {
			*f.value = value
		}
	}
	if name == "outcome" {
		s.Outcome = event.Outcome(value)
	}
	s.After = ""
	return s.url()
}

// next is url of the page behind the cursor.
func (s sought) next(after string) string {
	s.After = after
	return s.url()
}

// deliveriesShown is how many are listed at once.
const deliveriesShown = 50

// deliveriesView is what the page lists: what ended, or what waits.
type deliveriesView struct {
	sought
	rows     []analytics.DeliveryRow
	waiting  []api.Waits
	next     string
	wrong    string
	names    map[string]string // of integrations
	couples  map[string]string // by wedding
	weddings []api.Wedding     // several are called like what was asked for
	inLine   uint64            // deliveries wait for all integrations
	hurt     []hurtWedding     // by what waits, where no wedding was asked for
}

// hurtWedding is one that something waits for.
type hurtWedding struct {
	id, couple string
	day        event.Moment
	waiting    int
	since      time.Time
}

const (
	hurtRead  = 1000 // deliveries tell which weddings wait
	hurtShown = 10   // of these are listed
)

// findHurt fills in which weddings wait, those to come by their day before all others.
func (x *deliveriesView) findHurt(v *visit, s api.WaitingSought) error {
	s.Limit = hurtRead
	all, _, err := v.FindWaiting(v.Context(), s)
	at := map[string]int{}
	for _, w := range all {
		if w.WeddingID == "" || !w.HeldUntil.IsZero() { // what is held back hurts nobody
			continue
		}
		i, known := at[w.WeddingID]
		if !known {
			i = len(x.hurt)
			at[w.WeddingID] = i
			day, _ := event.ReadMoment(w.WeddingDay) // one that is not known is no day
			x.hurt = append(x.hurt, hurtWedding{id: w.WeddingID, couple: cmp.Or(w.Couple, w.WeddingID), day: day, since: w.AcceptedAt})
		}
		x.hurt[i].waiting++
	}
	today := v.now().Add(-24 * time.Hour)
	slices.SortStableFunc(x.hurt, func(a, b hurtWedding) int {
		if past := a.day.Before(today); past != b.day.Before(today) {
			if past {
				return 1
			}
			return -1
		}
		return a.day.Compare(b.day.Time)
	})
	return err
}

func (a *Admin) deliveries(v *visit) (screen, error) {
	x := deliveriesView{names: v.titles(), couples: v.couples()}
	for _, m := range v.members() {
		x.inLine += m.health.InLine() + m.health.Held
	}
	for _, f := range x.filters() {
		*f.value = strings.TrimSpace(v.query(f.name))
	}
	switch outcome := event.Outcome(v.query("outcome")); outcome {
	case event.Delivered, event.Dead, event.Skipped, waitingOutcome:
		x.Outcome = outcome
	}
	x.After, x.Limit = v.query("after"), deliveriesShown
	if err := x.find(v); err != nil {
		if x.wrong = unlessOurs(err); x.wrong == "" {
			return screen{}, err
		}
	}
	return screen{title: "Deliveries", body: deliveriesBody(v, &x), live: []part{{"which", deliveriesChips(&x)}, {"deliveries", deliveriesPart(&x)}}}, nil
}

// find fills in what is selected.
func (x *deliveriesView) find(v *visit) (err error) {
	s := x.Sought
	if s.Integration, err = v.idOf(s.Integration); err != nil {
		return err
	}
	if x.Outcome == waitingOutcome {
		waiting := api.WaitingSought{
			Wedding: s.WeddingID, Integration: s.Integration, Vendor: s.Vendor, EventID: s.EventID, EventType: s.EventType, Channel: s.Channel, Paging: s.Paging,
		}
		if s.WeddingID == "" && s.After == "" {
			if err := x.findHurt(v, waiting); err != nil {
				return err
			}
		}
		x.waiting, x.next, err = v.FindWaiting(v.Context(), waiting)
		return err
	}
	x.rows, x.next, err = v.endedDeliveries(s)
	if err != nil || len(x.rows) > 0 || s.WeddingID == "" || !v.may(access.ChannelsRead) {
		return err
	}
	// No wedding has that id, so it is a name.
	x.weddings, err = v.admin.couples.about(s.WeddingID, v, time.Minute, func(v *visit) ([]api.Wedding, error) { return v.WeddingsByName(v.Context(), s.WeddingID) })
	if err == nil && len(x.weddings) == 1 {
		s.WeddingID = x.weddings[0].ID
		x.rows, x.next, err = v.endedDeliveries(s)
	}
	return err
}

// endedEvery is how often ClickHouse is asked for the same deliveries.
const endedEvery = 2 * time.Second

type endedPage struct {
	rows []analytics.DeliveryRow
	next string
}

// endedDeliveries finds what ended, once for all who look at the same.
func (v *visit) endedDeliveries(s api.Sought) ([]analytics.DeliveryRow, string, error) {
	p, err := v.admin.ended.about(sought{s}.url(), v, endedEvery, func(v *visit) (p endedPage, err error) {
		p.rows, p.next, err = v.FindDeliveries(v.Context(), s)
		return p, err
	})
	return p.rows, p.next, err
}
