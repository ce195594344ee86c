package model_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	_ "github.com/wedsync/wedsync/actors/adapter" // registers the vendors
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/actors/wedding/weddingtest"
)

var (
	from  = flag.Uint64("from", 1, "the first seed")
	seeds = flag.Uint64("seeds", 500, "the number of seeds")
)

func TestModel(t *testing.T) {
	t.Parallel()
	debug.SetGCPercent(2000) // the live heap is tiny
	var next atomic.Uint64
	var workers sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		workers.Go(func() {
			for n := next.Add(1); n <= *seeds && !t.Failed(); n = next.Add(1) {
				if seed := *from + n - 1; play(seed, nil) != "" {
					var steps strings.Builder
					found := play(seed, &steps)
					t.Errorf("seed %d: %s\n\n%s\nreplay it with: make simulate-people ARGS='-from %d -seeds 1'", seed, found, &steps, seed)
				}
			}
		})
	}
	workers.Wait()
}

// These seeds reach cases that the first 500 do not.
func TestRareCases(t *testing.T) {
	t.Parallel()
	for name, seeds := range map[string][]uint64{
		"a former address has a later value":      {7301, 72207, 87003},
		"she returns during her removal":          {59953, 67592},
		"a postponement ends a delay":             {2342, 2641, 5153},
		"the ceremony leaves a calendar":          {4717, 5227, 5641},
		"the ceremony is for everybody again":     {7427, 9200, 17276, 19619},
		"an undated wedding gets a new address":   {14160, 19587},
		"a yes arrives after her return":          {27884},
		"a message is skipped while she is away":  {28053, 33316, 55057, 79300},
		"an event reaches her without her items":  {8449, 26024},
		"she is in doubt when she returns":        {70787},
		"a removed system has only a dead letter": {6839},
		"an older update passes a system's newer": {23537},
		"she lacks a fact that no invitation has": {5487, 29261, 30613},
		"her webhook gets a change on her return": {7588},
		"a correction has a value that followed":  {17296, 29153},
		"a reminder precedes her introduction":    {22743, 57400, 66783},
		"a former address overtakes her new one":  {28024},
		"a removal is repeated after her yes":     {42255},
	} {
		for _, seed := range seeds {
			if found := play(seed, nil); found != "" {
				t.Errorf("%s, seed %d: %s", name, seed, found)
			}
		}
	}
}

// model is the world of one seed.
type model struct {
	weddingtest.Defaults
	rand  *rand.Rand
	trace *strings.Builder // nil unless the steps are printed
	now   time.Time
	last  int // see serial

	favorites []int // see step
	planning  int   // the percentage of steps that change the run sheet
	reminders messaging.Reminders
	suppliers []*supplier
	inboxes   map[tracking.Address]*inbox // including replaced ones

	w           *wedding.Wedding
	saved       []byte // its record, or nil if w has no unsaved changes
	events      []published
	routed      int
	removedAt   int // the number of events at the last removal
	queue       []*message
	history     []*message      // all that were enqueued
	enqueued    map[string]bool // by ID
	delayed     []func()        // what people have sent, and has not arrived
	failed      bool            // a message has been dead-lettered, so a restated value is worth another try
	interrupted bool            // a visit has been interrupted

	runSheet
	truth      values    // without the schedule; see truthOf
	start, end time.Time // the last ones, even while the wedding is postponed
	laterRoom  bool      // the room was stated after the place
	stated     values    // the last values that an event has had
}

type supplier struct {
	name, key, channel string
	owner              facts.Owner
	inboxes            []*inbox

	prefers   bool // one of her addresses
	active    bool
	left      bool // at any time
	notify    *bool
	read      []*message
	deeds     []deed // in the order in which they were done
	notes     []note
	dismissed time.Time // when a removal was last sent
}

// inbox is a supplier's address or system.
type inbox struct {
	tracking.Method
	knowledge
	supplier *supplier
	blocks   string // the type of event that its mapping filters
}

func (in *inbox) personal() bool               { return in.Kind != tracking.KindSystem }
func (in *inbox) passes(eventType string) bool { return eventType != in.blocks }

type finding string

// catch turns a panic into a finding. It must be deferred.
func catch(found *finding) {
	switch r := recover().(type) {
	case nil:
	case finding:
		*found = r
	default:
		*found = finding(fmt.Sprintf("panic: %v\n%s", r, debug.Stack()))
	}
}

// play runs a seed, and returns its first finding or "".
func play(seed uint64, trace *strings.Builder) (found finding) {
	defer catch(&found)
	m := newModel(seed, trace)
	for range 5 + m.rand.IntN(22) {
		m.step()
		m.checkAnswers()
	}
	m.log("things settle")
	for len(m.delayed) > 0 {
		m.arriveLate()
		m.checkAnswers()
	}
	m.settle()
	m.checkAnswers()
	m.checkSettled()

	sent := len(m.enqueued)
	m.reminders.Enabled = false
	m.command(true, func() {})
	if m.wait(time.Minute); len(m.enqueued) > sent && !m.failed {
		m.fail("rule 2: a wedding that had settled sends an update")
	}
	return ""
}

func newModel(seed uint64, trace *strings.Builder) *model {
	m := &model{
		rand: rand.New(rand.NewPCG(seed, 1)), trace: trace, now: time.Date(2027, 2, 1, 9, 0, 0, 0, time.UTC),
		w: &wedding.Wedding{V: 1, ID: "7"}, inboxes: map[tracking.Address]*inbox{}, enqueued: map[string]bool{},
	}
	m.w.SetPolicy(m)
	m.planning, m.items = pick(m, 0, 15, 30, 45), map[string]*item{}
	m.favorites = []int{m.rand.IntN(100), m.rand.IntN(100), m.rand.IntN(100), pick(m, 0, 99)}
	m.reminders = messaging.Reminders{Enabled: m.chance(30)}.WithDefaults()
	m.log("reminders: %v", m.reminders.Enabled)
	for _, name := range []string{"florist", "band", "baker"}[:pick(m, 1, 1, 1, 2, 2, 3)] {
		s := &supplier{name: name, key: "supplierId=" + name, channel: "supplier:dashboard:" + name, owner: facts.Owner{"supplierId": name}}
		for _, kind := range pick(m, []string{"email"}, []string{"email"}, []string{"email", "sms"}, []string{"email", "sms"}, []string{"email", "system"}, []string{"email", "system"}, []string{"system"}, nil) {
			in := &inbox{Kind: kind, AddressKind: contract.ReachByKind(kind).Address, Name: name + "-" + kind, supplier: s}
			in.Integration, in.blocks = in.Name, pick(m, "", "", "", "", event.TypeGuestCountChanged, event.TypeTimelineUpdated)
			if in.personal() {
				in.Contact = name + "@example.org"
				in.To = pick(m, "", in.Contact)
			}
			m.log("%s has the recipient %q and filters %q", in.Name, in.To, in.blocks)
			s.inboxes, m.inboxes[in.Address] = append(s.inboxes, in), in
		}
		if len(s.inboxes) == 2 && s.inboxes[1].personal() && m.chance(60) {
			in := pick(m, s.inboxes...)
			in.Preferred, s.prefers = true, true
			m.log("%s is preferred", in.Name)
		}
		m.suppliers = append(m.suppliers, s)
	}
	for range m.rand.IntN(5) {
		m.now = m.now.Add(time.Second)
		m.change(m.suppliers[0])
	}
	for _, s := range m.suppliers {
		if m.planning > 0 && m.chance(70) {
			m.join(s)
		}
	}
	return m
}

// settle delivers everything, until the wedding sends no more.
func (m *model) settle() {
	for range 8 {
		if m.wait(12 * time.Second); len(m.queue) == 0 {
			return
		}
		m.flush()
	}
	m.fail("rule 2: the updates never end")
}

func (m *model) supplierOf(key string) *supplier {
	return m.suppliers[slices.IndexFunc(m.suppliers, func(s *supplier) bool { return s.key == key })]
}

// serial returns a new number.
func (m *model) serial() int {
	m.last++
	return m.last
}

func (m *model) chance(percent int) bool { return m.rand.IntN(100) < percent }

func pick[T any](m *model, choices ...T) T { return choices[m.rand.IntN(len(choices))] }

func (m *model) log(format string, args ...any) {
	if m.trace != nil {
		fmt.Fprintf(m.trace, "%s v%-2d %s\n", m.now.Format("Jan _2 15:04:05.000"), m.w.Version, fmt.Sprintf(format, args...))
	}
}

func (m *model) fail(format string, args ...any) { panic(finding(fmt.Sprintf(format, args...))) }
