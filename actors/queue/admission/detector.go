package admission

import (
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/analytics/model"
)

const (
	// lastingAfter is how long work must stay late before that is an incident. It is longer than a takeover or an election.
	lastingAfter = 15 * time.Second
	// longQueue is the remaining work from which an account's delay is an incident immediately. Its pace is known in advance.
	longQueue = 30 * time.Second
	// calmAfter is how long no work must be late before a delay ends.
	calmAfter = 3 * time.Second
	// pressuresKept is the number of measurements from which a node's limit is chosen.
	pressuresKept = 20
)

// pressure says which of a node's resources are used up at one moment.
type pressure struct {
	cpu, slots bool
	shared     bool // the work of many channels is waiting
	otherNode  bool // another node lacks CPU or call slots
}

// measurement is the input of a detector.
type measurement struct {
	pressure
	backlog Backlog
	waits   map[string]alerts.Delay // see Waits.delays

	publishWait time.Duration // see State.Wait
	refusing    bool
}

// slowsPublishers reports whether a backlog is forming before the log, where no lag shows it.
func (m *measurement) slowsPublishers() bool { return m.publishWait >= behindAfter || m.refusing }

// detector decides whether a node is behind, and what limits it. The zero value is ready for use.
type detector struct {
	pressures []pressure         // of the current backlog, newest last
	episodes  map[string]episode // by account
}

// episode is a delay, and when it was first and last measured.
type episode struct {
	alerts.Delay
	first, last time.Time
}

// observe adds a measurement, and returns the node's delays. now is the real time, and shown the time that people see.
func (t *detector) observe(m measurement, now, shown time.Time) (all []alerts.Delay) {
	maps.DeleteFunc(t.episodes, func(_ string, e episode) bool { return now.Sub(e.last) > calmAfter })
	for account, d := range m.waits {
		if account != "" {
			t.extend(d, now, shown)
		}
	}
	if d, late := t.nodeDelay(m); late {
		t.extend(d, now, shown)
	}
	for _, account := range slices.Sorted(maps.Keys(t.episodes)) {
		all = append(all, t.episodes[account].Delay)
	}
	return all
}

func (t *detector) extend(d alerts.Delay, now, shown time.Time) {
	e, open := t.episodes[d.Account]
	if !open {
		e.first = now
		e.Since = shown
	}
	d.Since = e.Since
	largest := d.LargestPublishers() // the others would only enlarge the node's report
	maps.DeleteFunc(d.Publishers, func(name string, _ uint64) bool { return !slices.Contains(largest, name) })
	certain := d.Account != "" && d.Remaining >= longQueue
	d.Lasting = e.Lasting || certain || now.Sub(e.first) >= lastingAfter
	collect.Put(&t.episodes, d.Account, episode{d, e.first, now})
}

// nodeDelay returns the delay that no account causes.
func (t *detector) nodeDelay(m measurement) (_ alerts.Delay, late bool) {
	d, b := m.waits[""], m.backlog
	d.Lag = max(d.Lag, b.Oldest)
	if d.Lag <= model.LatencyLimit && !m.slowsPublishers() {
		return d, false
	}
	if _, open := t.episodes[""]; !open {
		t.pressures = nil
	}
	hasBacklog := b.Lag > 0 || d.Deliveries > 0
	m.shared = m.shared || hasBacklog || m.slowsPublishers()
	t.pressures = append(t.pressures[max(len(t.pressures)+1-pressuresKept, 0):], m.pressure)

	d.Events, d.Remaining = b.Events, b.Remaining
	for _, name := range b.publishers {
		collect.Put(&d.Publishers, name, d.Publishers[name]+max(b.Events/uint64(len(b.publishers)), 1))
	}
	d.PublishWait, d.Refusing = m.publishWait, m.refusing
	if d.Limit == alerts.LimitProxy {
		return d, true
	}
	d.Limit = t.limit()
	if b.Channel != "" && !t.mostly(func(p pressure) bool { return p.shared }) {
		d.Limit, d.Channel = alerts.LimitChannel, b.Channel
	}
	return d, true
}

// limit returns the node's recent bottleneck.
func (t *detector) limit() alerts.Limit {
	switch {
	case t.mostly(func(p pressure) bool { return p.cpu }): // it also makes calls and the log slow
		return alerts.LimitCPU
	case t.mostly(func(p pressure) bool { return p.slots }):
		return alerts.LimitSlots
	case t.mostly(func(p pressure) bool { return p.cpu || p.slots }):
		return alerts.LimitCPU
	case t.mostly(func(p pressure) bool { return p.otherNode }):
		return alerts.LimitOtherNode
	}
	return alerts.LimitLog // admitted work waits for nothing else
}

func (t *detector) mostly(holds func(pressure) bool) bool {
	return 2*len(collect.Filter(t.pressures, holds)) > len(t.pressures)
}
