package admission

import (
	"maps"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/analytics/model"
)

const (
	// fewDeliveries is the number of waiting deliveries from which a limit causes a delay.
	fewDeliveries = alerts.DefaultMinFailures
	// flowLife is how long a mail account is followed after its last wait, because its calls in flight still wait for connections.
	flowLife = 15 * time.Second
)

// Resource is something of wedsync's own for which an integration can wait.
type Resource int

// The resources.
const (
	SendingWindow Resource = iota + 1
	CallSlot
	AccountRate
	Proxy
)

// Wait describes an integration that is waiting for a Resource. The zero value means that it is not.
type Wait struct {
	For        Resource
	Deliveries uint64
	Oldest     time.Time // when the latency of its oldest delivery began to count
	Publisher  string    // of that delivery

	Account, Vendor string  // the rate-limited account or, for a CallSlot, the mail account
	PerSecond       float64 // set for AccountRate
}

// Waits has the waits of a node's integrations, so that no actor needs to be asked during overload. The zero value is ready
// for use. Its methods may be called concurrently.
type Waits struct {
	mu    sync.Mutex
	waits map[*Wait]struct{}
	flows map[string]*flow // by mail account
}

// flow counts the mails that an account has sent while others were waiting.
type flow struct {
	since, waitedAt, sentAt time.Time
	sent                    int
}

func (f *flow) moving(now time.Time) bool {
	return f != nil && now.Sub(f.sentAt) <= model.LatencyLimit
}

// Update sets an integration's wait. Each actor has its own variable, and changes it in no other way.
func (w *Waits) Update(own *Wait, to Wait) {
	if *own == to {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	*own = to
	if to.For == 0 {
		delete(w.waits, own)
	} else {
		collect.Put(&w.waits, own, struct{}{})
	}
}

// MailSent notes that an account's server has accepted a mail.
func (w *Waits) MailSent(account string, now time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if f := w.flows[account]; f != nil {
		f.sent++
		f.sentAt = now
	}
}

// LacksConnections reports whether an account's mails are queueing although its server is accepting them.
func (w *Waits) LacksConnections(account string, now time.Time) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.flows[account].moving(now)
}

// delays sums up the waits that make deliveries late, by account. The key "" has those for the node's resources, with a Limit only
// if that is the proxy.
func (w *Waits) delays(slotsFull bool, now time.Time) map[string]alerts.Delay {
	w.mu.Lock()
	defer w.mu.Unlock()
	found := map[string]alerts.Delay{}
	for wait := range w.waits {
		limit, perSecond := w.accountLimit(wait, slotsFull, now)
		var d alerts.Delay
		switch {
		case limit != "":
			d = found[wait.Account]
			d.Account, d.Vendor = wait.Account, wait.Vendor
			if d.Limit != alerts.LimitConnections { // mails queue for connections only if the rate limit allows more than those carry
				d.Limit = limit
			}
			d.Remaining += time.Duration(float64(wait.Deliveries) / perSecond * float64(time.Second))
		case wait.For == Proxy:
			d = found[""]
			d.Limit = alerts.LimitProxy
		case wait.For == SendingWindow, slotsFull:
			d = found[""]
		default:
			continue // its owner or its vendor has used up a share of the slots
		}
		d.Deliveries += wait.Deliveries
		collect.Put(&d.Publishers, wait.Publisher, d.Publishers[wait.Publisher]+wait.Deliveries)
		d.Lag = max(d.Lag, now.Sub(wait.Oldest))
		found[d.Account] = d
	}
	maps.DeleteFunc(w.flows, func(_ string, f *flow) bool { return now.Sub(f.waitedAt) > flowLife })
	maps.DeleteFunc(found, func(_ string, d alerts.Delay) bool {
		few := d.Deliveries < fewDeliveries && d.Limit != alerts.LimitProxy
		return few || d.Lag <= model.LatencyLimit
	})
	return found
}

// accountLimit returns the limit of an account that causes a wait, or "", and the rate that it allows.
func (w *Waits) accountLimit(wait *Wait, slotsFull bool, now time.Time) (_ alerts.Limit, perSecond float64) {
	if wait.For == AccountRate {
		return alerts.LimitRate, wait.PerSecond
	}
	if wait.Account == "" || slotsFull {
		return "", 0
	}
	f := w.flows[wait.Account]
	if f == nil {
		f = &flow{since: now}
		collect.Put(&w.flows, wait.Account, f)
	}
	f.waitedAt = now
	if !f.moving(now) {
		return "", 0
	}
	return alerts.LimitConnections, float64(f.sent) / max(now.Sub(f.since), time.Second).Seconds()
}
