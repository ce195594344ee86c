package admin

import (
	"cmp"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/internal/vendors"
)

// member is an integration with its health.
type member struct {
	api.Integration
	health event.Health
	dead   uint64 // dead letters
}

// about returns the vendor and owner, unless the title already contains them.
func (m *member) about() string {
	all := slices.DeleteFunc([]string{vendorName(m.Vendor), m.OwnerTitle()}, func(word string) bool { return word == "" || strings.Contains(m.Title(), word) })
	return strings.Join(all, " · ")
}

// begun reports whether the integration's setup in the wizard is unfinished.
func (m *member) begun() bool { return m.Paused != nil && m.Paused.Reason == beingConnected }

// fails reports whether the integration is not working until an admin or the vendor fixes something.
func (m *member) fails() bool {
	switch m.health.State {
	case event.Open, event.Suspended, event.Unknown:
		return true
	case event.Paused:
		if m.Paused != nil { // nil if it is paused only because it is incomplete
			return m.Paused.By == bySystem
		}
	}
	return m.incomplete()
}

// bySystem is the Pause.By value after a response that only an admin can fix, such as a 401.
const bySystem = "system"

// incomplete reports whether the integration is enabled but has missing or invalid settings.
func (m *member) incomplete() bool { return len(m.Problems) > 0 && !m.Disabled }

// incompleteState is a display-only state for incomplete integrations. The actor's health has no such state.
const incompleteState event.State = "incomplete"

// unmapped reports whether the integration would work, but no mapping sends events to it.
func (m *member) unmapped() bool { return m.health.Reason == api.UnmappedReason && !m.incomplete() }

// unused reports whether the integration is unmapped and has no channel for incoming webhooks either.
func (m *member) unused() bool { return m.unmapped() && m.Channel == "" }

// The overview sorts integrations into three groups, which are values of its state filter.
const (
	attentionGroup = "attention"
	workingGroup   = "working"
	offGroup       = "off"
)

func (m *member) group() string {
	switch {
	case m.fails(), m.unused(), m.dead > 0, m.health.State == event.Degraded, m.health.Reason == api.TestFailedReason:
		return attentionGroup
	case m.health.State == event.Paused, m.health.State == event.DisabledState:
		return offGroup
	}
	return workingGroup
}

// state returns the state that the overview shows.
func (m *member) state() event.State {
	if m.incomplete() {
		return incompleteState
	}
	return m.health.State
}

// urgency returns the sort rank: failing integrations first, then incomplete and unused ones, then the rest by state.
func (m *member) urgency() int {
	switch {
	case m.fails() && !m.incomplete():
		return 0
	case m.fails():
		return 1
	case m.unused(), m.dead > 0:
		return 2
	}
	return 3 + slices.Index([]event.State{event.Degraded, event.Paused, event.Healthy, event.Idle, event.DisabledState}, m.health.State)
}

// stuck returns the number of pending deliveries of a failing integration, and 0 for any other.
func (m *member) stuck() uint64 {
	if !m.fails() {
		return 0
	}
	return m.health.InLine()
}

// fleet is a snapshot of all integrations that a key may see, most urgent first.
type fleet struct {
	members  []member
	vendors  []string // vendors in use, sorted by name
	failing  int
	degraded int // working, but with recent errors
	unused   int
	dead     uint64 // dead letters of all
	off      int    // paused by an admin, or disabled
	stuck    uint64 // pending deliveries of failing integrations
	late     uint64 // late deliveries of working integrations
	allLate  uint64 // late deliveries of working and failing integrations
}

func allVendors() []string { return byName(adapter.Vendors()) }

// byName returns the IDs of vendors, sorted by name.
func byName(ids []string) []string {
	return slices.SortedFunc(slices.Values(ids), func(a, b string) int { return strings.Compare(vendorName(a), vendorName(b)) })
}

func findFleet(v *visit) (*fleet, error) {
	healths, err := v.Healths(v.Context())
	if err != nil {
		return nil, err
	}
	integrations, err := v.Integrations(v.Context(), "", everything)
	if err != nil {
		return nil, err
	}
	var dead map[string]uint64
	if v.may(access.DeadRead) {
		dead, _ = v.DeadCounts(v.Context()) // the states matter most when the log is failing
	}
	f := &fleet{members: make([]member, 0, len(integrations))}
	for _, in := range integrations {
		at, ok := slices.BinarySearchFunc(healths, in.ID, func(h event.Health, id string) int { return strings.Compare(h.Integration, id) })
		m := member{Integration: in, health: event.Health{State: event.Unknown}, dead: dead[in.ID]}
		if ok {
			m.health = healths[at]
		}
		if !slices.Contains(f.vendors, in.Vendor) {
			f.vendors = append(f.vendors, in.Vendor)
		}
		f.add(&m)
	}
	f.vendors = byName(f.vendors)
	slices.SortStableFunc(f.members, func(a, b member) int {
		return cmp.Or(cmp.Compare(a.urgency(), b.urgency()), cmp.Compare(b.stuck(), a.stuck()), strings.Compare(strings.ToLower(a.Title()), strings.ToLower(b.Title())))
	})
	return f, nil
}

// add appends a member and counts it.
func (f *fleet) add(m *member) {
	f.members = append(f.members, *m)
	f.stuck += m.stuck()
	f.dead += m.dead
	switch {
	case m.fails():
		f.failing++
	case m.health.State == event.Degraded:
		f.degraded++
	case m.unused():
		f.unused++
	case m.group() == offGroup:
		f.off++
	}
	if m.fails() || m.health.State != event.Paused {
		f.allLate += m.health.Late
	}
	if !m.fails() && m.health.State != event.Paused {
		f.late += m.health.Late
	}
}

// everything is a page size large enough to list all objects.
const everything = 1 << 30

// vendorName returns a vendor's display name, or its ID if it is unknown.
func vendorName(id string) string { return cmp.Or(vendors.Describe(id).Name, id) }

// fleet returns the cached snapshot for the visitor. It is about a second old, or older if it is slow to compute.
func (v *visit) fleet() (*fleet, error) { return v.admin.fleets.get(v, liveEvery, findFleet) }

// why describes the integration's problem, or returns "" if it has none.
func (m *member) why() string {
	switch {
	case m.incomplete():
		d, _ := describe(m.Vendor) // an unknown vendor has no fields
		return wrongText(d, m.Problems[0])
	case m.health.State == event.DisabledState:
		return "" // the state needs no explanation
	}
	return reasonText(delivery.Why(&m.health))
}
