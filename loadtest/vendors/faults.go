package vendors

import (
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// Fault describes a simulated failure. If several faults match a request, their delays add up, and the first
// fault that fails the request decides how.
type Fault struct {
	Latency event.Duration `json:"latency,omitzero"` // a delay before the request is handled
	Jitter  event.Duration `json:"jitter,omitzero"`  // the maximum random addition to Latency
	// Delay, if set, returns an additional delay for a request.
	Delay func(*Receipt) time.Duration `json:"-"`

	Hang       bool           `json:"hang,omitempty"`       // block until the fault is removed, then handle the request normally
	Reset      bool           `json:"reset,omitempty"`      // break the connection before handling the request
	LoseAnswer bool           `json:"loseAnswer,omitempty"` // handle the request, then break the connection
	Status     int            `json:"status,omitempty"`     // respond with this HTTP status or SMTP code
	Code       string         `json:"code,omitempty"`       // the vendor's error code; the default depends on Status
	RetryAfter event.Duration `json:"retryAfter,omitzero"`  // a Retry-After header, in whole seconds
	Stage      string         `json:"stage,omitempty"`      // for mail: "rcpt", or "data" (default)
	// LaterTo makes the vendor accept the message, and then report by webhook to this URL that it failed with Code.
	// For mail, Code names the provider; see MailReport.
	LaterTo string `json:"laterTo,omitempty"`

	Times    int                 `json:"times,omitempty"`    // how many requests to affect, not counting probes; 0 means no limit
	Contains string              `json:"contains,omitempty"` // affect only requests whose ID, event ID or body contains this
	Match    func(*Receipt) bool `json:"-"`                  // affect only requests for which this returns true
}

// CanAnswer reports whether status is valid for Fault.Status. Zero, meaning no status, is valid.
func CanAnswer(status int) bool { return status == 0 || status >= 200 && status <= 599 }

func (f *Fault) failsRequest() bool {
	noResponse := f.Hang || f.Reset || f.LoseAnswer
	return noResponse || f.Status != 0 || f.Code != ""
}

func (f *Fault) matches(r *Receipt, stage string) bool {
	if f.Stage != stage && (f.Stage != "" || stage != stageData) {
		return false
	}
	notInIDs := f.Contains != "" && !strings.Contains(r.ID, f.Contains) && !strings.Contains(r.EventID, f.Contains)
	if notInIDs && !strings.Contains(string(r.Body), f.Contains) {
		return false
	}
	return f.Match == nil || f.Match(r)
}

// The stages at which a fault can apply. HTTP has only stageData.
const (
	stageData = "data"
	stageRcpt = "rcpt"
)

// WebhookFault describes a defect in the webhooks that the vendor sends.
type WebhookFault struct {
	Duplicate      bool           `json:"duplicate,omitempty"`      // each is sent twice
	WrongSignature bool           `json:"wrongSignature,omitempty"` // signed with another secret
	Age            event.Duration `json:"age,omitzero"`             // backdates the signed timestamp, if the protocol has one
}

// Faults is the set of a simulator's active faults. It is safe for concurrent use.
type Faults struct {
	mu      sync.Mutex
	active  []*activeFault
	webhook WebhookFault
}

type activeFault struct {
	Fault
	used    int
	removed chan struct{}
	remove  func() // closes removed, once
}

// spent reports whether the fault has affected all the requests it may. A spent Hang fault stays in the list
// until it is removed.
func (a *activeFault) spent() bool { return a.Times > 0 && a.used >= a.Times }

// Add activates a fault. The returned function removes it and releases the requests that hang on it.
func (f *Faults) Add(fault Fault) (remove func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	a := &activeFault{Fault: fault, removed: make(chan struct{})}
	a.remove = sync.OnceFunc(func() { close(a.removed) })
	f.active = append(f.active, a)
	return func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.active = slices.DeleteFunc(f.active, func(o *activeFault) bool { return o == a })
		a.remove()
	}
}

// Clear removes all faults, including the webhook fault, and releases hanging requests.
func (f *Faults) Clear() {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, a := range f.active {
		a.remove()
	}
	f.active, f.webhook = nil, WebhookFault{}
}

// List returns the active faults, with Times set to the number of remaining requests.
func (f *Faults) List() []Fault {
	f.mu.Lock()
	defer f.mu.Unlock()
	all := []Fault{}
	for _, a := range f.active {
		if !a.spent() {
			left := a.Fault
			left.Times -= a.used
			all = append(all, left)
		}
	}
	return all
}

// SpoilWebhooks applies a fault to all later webhooks. The zero WebhookFault turns it off.
func (f *Faults) SpoilWebhooks(w WebhookFault) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.webhook = w
}

func (f *Faults) webhooks() WebhookFault {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.webhook
}

// pick applies the matching faults to a request. It returns the total delay and the fault, if any, that fails
// the request.
func (f *Faults) pick(r *Receipt, stage string, probe bool) (delay time.Duration, end *activeFault) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, a := range slices.Clone(f.active) {
		secondFailure := end != nil && a.failsRequest()
		if a.spent() || secondFailure || !a.matches(r, stage) {
			continue
		}
		delay += time.Duration(a.Latency)
		if a.Jitter > 0 {
			delay += rand.N(time.Duration(a.Jitter))
		}
		if a.Delay != nil {
			delay += a.Delay(r)
		}
		if a.failsRequest() {
			end = a
		}
		if a.Times > 0 && !probe {
			a.used++
		}
		if a.spent() && !a.Hang {
			f.active = slices.DeleteFunc(f.active, func(o *activeFault) bool { return o == a })
		}
	}
	return delay, end
}

// pause waits for d. It returns false if ctx is done first.
func pause(ctx context.Context, d time.Duration) bool { return d <= 0 || await(ctx, time.After(d)) }

// await receives from c. It returns false if ctx is done first.
func await[T any](ctx context.Context, c <-chan T) bool {
	select {
	case <-c:
		return true
	case <-ctx.Done():
		return false
	}
}
