package demo

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// Node is the external interface of the node that the demo runs against.
type Node struct {
	*nodeproc.Client
	// Token creates a WebSocket token that speaks for a couple, or for the planner if couple is empty. It lets the user subscribe to
	// and publish on the given patterns.
	Token func(user, couple string, subscribe, publish []string) (string, error)
	// Record appends to the record log, which the API cannot do. If it is nil, Serve adds no history.
	Record func(context.Context, []*event.Record) (left []*event.Record, err error)
}

// ClickHouse is the store that receives the node's delivery records.
type ClickHouse interface {
	Version(ctx context.Context) (string, error)
	Summary(ctx context.Context, since time.Time) ([]analytics.IntegrationSummary, error)
	SLO(ctx context.Context, q analytics.SLOQuery) (model.SLOReport, error)
}

var _ ClickHouse = (*analytics.Store)(nil)

// Config configures a demo run. The node must have reminders on, with a wait of a few seconds.
type Config struct {
	Node       Node
	ClickHouse ClickHouse // if nil, the node's own counts are used
	Vendors    *vendors.Set
	Receipts   *Receipts // must be the vendors' Notify target
	SDK        string    // directory with client.mjs and the Centrifuge SDK; if empty, the couple uses the Go client
	Out        io.Writer // receives the narration
	Colour     bool
	// Planner is the node's planner.email. If it is set, the node's portal.accounts must list PlannerAccount.
	Planner string
}

// PlannerAccount is the ID of the email integration that the demo connects for the planner.
const PlannerAccount = "agency-email"

// Result is the demo's summary line. Everything is counted on arrival: at the clients, at the vendors, and in
// the delivery records. The records come from ClickHouse, or from the node if there is no ClickHouse. The events
// and deliveries are those of the first three scenes.
type Result struct {
	Scenes      int     `json:"scenes"`
	Passed      int     `json:"passed"`
	Events      int     `json:"events"`     // published, and seen by the watching client
	Deliveries  uint64  `json:"deliveries"` // according to the records
	Delivered   uint64  `json:"delivered"`
	Dead        uint64  `json:"dead"`       // dead letters that were not replayed
	Superseded  int     `json:"superseded"` // skipped for newer values; not included in Deliveries
	Lost        int     `json:"lost"`       // expected but never arrived
	Duplicates  int     `json:"duplicates"` // arrived twice, at a vendor or a client
	SuccessRate float64 `json:"success_rate"`
	ClickHouse  string  `json:"clickhouse"` // its version; empty if ClickHouse was not used
}

// sceneLimit is the timeout for one scene. It is far longer than a scene normally takes.
const sceneLimit = 45 * time.Second

// Run plays the scenes and returns the result. It also returns an error if a scene fails or a delivery is
// missing.
func Run(ctx context.Context, cfg Config) (Result, error) {
	s := &stage{Config: cfg, story: &story{out: cfg.Out, colour: cfg.Colour, from: time.Now()}, begun: time.Now().Add(-time.Second)}
	var failed error
	if err := s.within(ctx, func() {
		s.setUp()
		failed = cmp.Or(
			s.play(ctx, "Timeline", "the ceremony moves from 15:00 to 16:00", s.timeline),
			s.play(ctx, "Capacity", "the venue lowers its guest capacity", s.capacity),
			s.play(ctx, "Cascade", "the date changes while vendors fail, and an older change arrives late", s.cascade),
			s.within(ctx, s.verify),
			// This scene follows the count, because its bounce is meant to fail and its reminders depend on timing.
			s.play(ctx, "Confirmations", "does everybody know the new date?", s.confirmations),
			s.play(ctx, "Form", "a guest's answers reach the wedding's suppliers", s.form),
		)
	}); err != nil {
		return Result{}, fmt.Errorf("demo: setup: %w", err)
	}
	return s.result, failed
}

// within runs a part of the demo in a scope of its own, so that its failure does not end the other parts.
func (s *stage) within(ctx context.Context, part func()) error {
	return must.InScope(ctx, func(scope *must.Scope) {
		s.Scope = scope
		part()
	})
}

// play plays the next scene and counts it in the result.
func (s *stage) play(ctx context.Context, name, about string, scene func()) error {
	s.result.Scenes++
	s.story.scene(fmt.Sprintf("Scene %d: %s", s.result.Scenes, name), about)
	ctx, cancel := context.WithTimeout(ctx, sceneLimit)
	defer cancel()
	if err := s.within(ctx, scene); err != nil {
		s.story.fail(err.Error())
		return fmt.Errorf("demo: scene %d, %s: %w", s.result.Scenes, name, err)
	}
	s.result.Passed++
	return nil
}
