package model

import (
	"cmp"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// SLOWindows returns the windows of a report, all ending at its Now.
func SLOWindows() []time.Duration {
	return []time.Duration{time.Hour, 24 * time.Hour, 7 * 24 * time.Hour, 30 * 24 * time.Hour}
}

// Dimension is what an SLO report is broken down by.
type Dimension string

// The dimensions.
const (
	ByOverall     Dimension = "overall"
	ByVendor      Dimension = "vendor"
	ByCategory    Dimension = "category"
	ByIntegration Dimension = "integration"
	ByEventType   Dimension = "event_type"
	ByWedding     Dimension = "wedding"
	ByAgency      Dimension = "agency"
	ByOwner       Dimension = "owner"
	ByPublisher   Dimension = "publisher"
)

// Dimensions returns all of them.
func Dimensions() []Dimension {
	return []Dimension{ByOverall, ByVendor, ByCategory, ByIntegration, ByEventType, ByWedding, ByAgency, ByOwner, ByPublisher}
}

// HasManyKeys reports whether the dimension's groups grow with the number of weddings.
func (d Dimension) HasManyKeys() bool { return d == ByWedding || d == ByPublisher }

// Origin is the data source of a report.
type Origin string

// The origins.
const (
	Recorded Origin = "recorded" // ClickHouse
	Live     Origin = "live"     // the nodes' memory: covers at most an hour, and is lost on restart
)

// SLOReport shows whether the objectives are met.
type SLOReport struct {
	Source Origin    `json:"source" enum:"recorded,live"`
	Why    string    `json:"why,omitempty"`    // Live only: why ClickHouse was not used
	Silent []string  `json:"silent,omitempty"` // Live only: nodes that did not respond, whose counts are missing
	By     Dimension `json:"by"`
	Since  time.Time `json:"since"` // rounded to a minute or an hour; at most an hour ago for Live
	Now    time.Time `json:"now"`
	Rows   []SLORow  `json:"rows" nullable:"false"` // by Key from a Store, worst first from the API; ByOverall has at most one row, with Key ""
	Others uint64    `json:"others,omitempty"`      // number of groups omitted because they have more error budget left
	Burnt  Burnt     `json:"burnt"`                 // what used up the success error budget since Since; empty for Live
	// PreviousSince is the start of the previous period, which ends at Since. It is set only in a comparison.
	PreviousSince time.Time `json:"previousSince,omitzero"`
	// Unsent lists the weddings with the most news that could not be sent. UnsentOthers is the number of further ones.
	Unsent       []UnsentWedding `json:"unsent,omitempty" nullable:"false"`
	UnsentOthers uint64          `json:"unsentOthers,omitempty"`
	// IncompleteBefore is set while the rollups are rebuilt, if that affects the period, the previous period or a window.
	IncompleteBefore time.Time `json:"incompleteBefore,omitzero" doc:"Set while an upgrade rebuilds the figures of the period, the previous period or a window. Deliveries that were due before this time may be missing."`
	// The API sets these.
	TimeZone string `json:"timeZone,omitempty" doc:"The time zone of the request."`
	Past     bool   `json:"past,omitempty" doc:"The period is over, so its burn rates are not current."`
}

// Standing compares a tally with the objectives.
type Standing struct {
	Tally
	Success SLI `json:"success"` // Delivered of Total against SuccessObjective
	Latency SLI `json:"latency"` // InTime of Total against LatencyObjective
}

// NewStanding compares t with both objectives.
func NewStanding(t Tally) Standing {
	return Standing{t, NewSLI(ForSuccess, t), NewSLI(ForLatency, t)}
}

// CompareStandings orders standings worst first: by the smaller of their error budgets left, and then by their
// number of deliveries.
func CompareStandings(a, b *Standing) int {
	left := func(s *Standing) float64 { return min(s.Success.BudgetLeft, s.Latency.BudgetLeft) }
	return cmp.Or(cmp.Compare(left(a), left(b)), cmp.Compare(b.Of(ForLatency), a.Of(ForLatency)))
}

// SLORow is the standing of one group over the report's period.
type SLORow struct {
	Key  string `json:"key"`
	Name string `json:"name,omitempty"` // set by the API, if the key has a name
	Standing
	Unsent
	Windows []SLOWindow `json:"windows" nullable:"false"` // one for each of SLOWindows; Live has only those of up to an hour
	Burn    []Burn      `json:"burn" nullable:"false"`    // both objectives for each of BurnPairs; Live has only pairs of up to an hour
	// Previous is the standing in the previous period. It is set only in a comparison.
	Previous *Standing `json:"previous,omitempty"`
}

// SLOWindow is the standing of a group in a window that ends at the report's Now.
type SLOWindow struct {
	Window event.Duration `json:"window"`
	Standing
}

// BurnRow holds the burn rates of one group.
type BurnRow struct {
	Key  string `json:"key"`
	Burn []Burn `json:"burn" nullable:"false"` // both objectives for each of BurnPairs
}

// Burnt shows what used up the success error budget. It lists the ten vendors, reasons and weddings with the
// most failed deliveries, in descending order.
type Burnt struct {
	Vendors  []BurntBy `json:"vendors" nullable:"false"`
	Reasons  []BurntBy `json:"reasons" nullable:"false"`
	Weddings []BurntBy `json:"weddings" nullable:"false"`
}

// BurntBy counts the failed deliveries of one vendor, reason or wedding.
type BurntBy struct {
	Key   string  `json:"key"`            // for weddings, also "" (no wedding) or event.Erased
	Name  string  `json:"name,omitempty"` // set by the API, if the key has a name
	Dead  uint64  `json:"dead"`
	Share float64 `json:"share"` // share of all failed deliveries
}

// NewBurnt returns a Burnt with empty, non-nil lists.
func NewBurnt() Burnt {
	return Burnt{Vendors: []BurntBy{}, Reasons: []BurntBy{}, Weddings: []BurntBy{}}
}

// Unsent counts news that has not arrived, although no delivery has failed. The objectives exclude it.
type Unsent struct {
	Unreachable uint64 `json:"unreachable,omitempty" doc:"Part of excluded: the recipient has no usable address, or has opted out."`
	Dropped     uint64 `json:"dropped,omitempty" doc:"Part of excluded: the integration was deleted or disabled while the delivery was pending, or was paused for too long."`
}

// UnsentWedding is a wedding with news that could not be sent.
type UnsentWedding struct {
	Key  string `json:"key"`
	Name string `json:"name,omitempty"` // set by the API, if the key has a name
	Unsent
}
