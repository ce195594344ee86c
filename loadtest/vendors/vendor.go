package vendors

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
)

// Vendor is a running simulator. It is safe for concurrent use.
type Vendor interface {
	// Name returns the vendor's adapter ID, such as "studiocloud".
	Name() string
	// URL returns the simulator's HTTP address. The mail server has a separate port, which appears in the
	// settings that Integration returns.
	URL() string
	// Integration returns an integration for this simulator, and its secrets, ready to be connected.
	Integration(id string) (event.Integration, event.Secrets)
	// Received returns the retained receipts, oldest first.
	Received() []Receipt
	// Counts returns the request totals.
	Counts() Counts
	// Wait blocks until n distinct deliveries have been accepted, or ctx is done. With Config.Discard, duplicates
	// count too.
	Wait(ctx context.Context, n int) error
	// Forget drops all receipts and resets the counts to zero.
	Forget()
	// Faults returns the simulator's faults, which the caller can add to and clear.
	Faults() *Faults
	// Close stops the simulator, releases hanging requests, and waits for its goroutines.
	Close() error
}

// Sender is a vendor that sends webhooks.
type Sender interface {
	Vendor
	// Send posts a signed webhook to a URL. It returns one response, or two if a WebhookFault duplicates the
	// webhook. It returns an error if there is no response.
	Send(ctx context.Context, to string, w Webhook) ([]Sent, error)
	// Webhooks returns a realistic webhook of each type that the vendor sends.
	Webhooks() []Webhook
}

// Keeper is a vendor that stores client profiles.
type Keeper interface {
	Vendor
	// Clients returns the latest profile of each client, by wedsync's client ID.
	Clients() map[string]map[string]any
}

// Webhook is a webhook to send, with the vendor's own types and field names.
type Webhook struct {
	ID   string         `json:"id"` // the vendor's message ID; generated if empty
	Type string         `json:"type"`
	Data map[string]any `json:"data"`
}

// Sent is the response to a webhook.
type Sent struct {
	ID     string      `json:"id"`
	Status int         `json:"status"`
	Header http.Header `json:"-"`
	Body   []byte      `json:"-"` // at most 64 KiB
}

// Receipt records one request as the vendor received it.
type Receipt struct {
	At        time.Time   `json:"at"`
	Vendor    string      `json:"vendor"`
	ID        string      `json:"id,omitempty"`        // the delivery ID, or whatever else the protocol deduplicates by
	EventID   string      `json:"eventId,omitempty"`   // set if the protocol carries it
	EventType string      `json:"eventType,omitempty"` // set if the protocol carries it
	Status    int         `json:"status"`              // the HTTP status or SMTP code of the response; 0 if there was none
	Taken     bool        `json:"taken"`               // the vendor accepted the request, even if the response was lost
	Repeat    int         `json:"repeat,omitempty"`    // how many times the same ID had been accepted before
	Body      []byte      `json:"-"`
	Header    http.Header `json:"-"`
	Query     string      `json:"-"` // of an HTTP request's URL
}

// Counts holds request totals. Probes are not counted.
type Counts struct {
	Calls    int `json:"calls"`
	Taken    int `json:"taken"`    // accepted requests, including duplicates
	Distinct int `json:"distinct"` // distinct IDs accepted
	Repeats  int `json:"repeats"`  // accepted duplicates
	Refused  int `json:"refused"`  // requests that were not accepted
}

// Config configures a simulator.
type Config struct {
	Host       string         // default 127.0.0.1
	Port       int            // default 0, any free port; StartAll uses consecutive ports from here
	Keep       int            // how many of the newest receipts to retain; default 10,000
	Discard    bool           // only count requests, without retaining receipts or IDs; for benchmarks
	RateLimits bool           // enforce the vendor's rate limits
	Notify     func(Receipt)  // called serially with each receipt; must not block or call the simulator
	Logger     zerolog.Logger // default: silent
	// Certificate makes the mail server offer STARTTLS and require it for authentication. The default is no TLS.
	Certificate *tls.Certificate
	Now         func() time.Time // default time.Now
}

// WithDefaults returns the config with each zero field set to its default.
func (c Config) WithDefaults() Config {
	c.Host = cmp.Or(c.Host, "127.0.0.1")
	c.Keep = cmp.Or(c.Keep, 10_000)
	if c.Now == nil {
		c.Now = time.Now
	}
	return c
}

// maxSimulators is an upper bound on the consecutive ports that StartAll uses.
const maxSimulators = 20

// Validate returns an error that names the first bad field, its value and what is allowed.
func (c Config) Validate() error {
	switch {
	case c.Port < 0 || c.Port > 65535-maxSimulators:
		return fmt.Errorf("simulator: port is %d; it must be 0, or up to %d", c.Port, 65535-maxSimulators)
	case c.Keep < 0:
		return fmt.Errorf("simulator: keep is %d; it must be at least 1", c.Keep)
	}
	return nil
}

// Set is one simulator of each vendor.
type Set struct {
	StudioCloud   *StudioCloud
	VenueMaster   *VenueMaster
	WhatsApp      *WhatsApp
	Slack         *Slack
	Email         *Email
	PartyRental   *PartyRental
	EventPlanning *EventPlanning
	Tripleseat    *Tripleseat
	AnySystem     *AnySystem
	IrisWorks     *IrisWorks
	ShootQ        *ShootQ
	VSCO          *VSCO
	SMS           *SMS
	Google        *Google

	started []Vendor
}

// StartAll starts one simulator for each vendor. If Config.Port is set, they listen on consecutive ports in the
// order of Set's fields, and the SMTP server uses the port after Email's HTTP port. ctx applies only to startup;
// call Close to stop them.
func StartAll(ctx context.Context, cfg Config) (*Set, error) {
	s := &Set{}
	for _, start := range []func(Config) error{
		func(c Config) error { return begin(ctx, s, c, StartStudioCloud, &s.StudioCloud) },
		func(c Config) error { return begin(ctx, s, c, StartVenueMaster, &s.VenueMaster) },
		func(c Config) error { return begin(ctx, s, c, StartWhatsApp, &s.WhatsApp) },
		func(c Config) error { return begin(ctx, s, c, StartSlack, &s.Slack) },
		func(c Config) error { return begin(ctx, s, c, StartEmail, &s.Email) },
		func(c Config) error { return begin(ctx, s, c, StartPartyRental, &s.PartyRental) },
		func(c Config) error { return begin(ctx, s, c, StartEventPlanning, &s.EventPlanning) },
		func(c Config) error { return begin(ctx, s, c, StartTripleseat, &s.Tripleseat) },
		func(c Config) error { return begin(ctx, s, c, StartAnySystem, &s.AnySystem) },
		func(c Config) error { return begin(ctx, s, c, StartIrisWorks, &s.IrisWorks) },
		func(c Config) error { return begin(ctx, s, c, StartShootQ, &s.ShootQ) },
		func(c Config) error { return begin(ctx, s, c, StartVSCO, &s.VSCO) },
		func(c Config) error { return begin(ctx, s, c, StartSMS, &s.SMS) },
		func(c Config) error { return begin(ctx, s, c, StartGoogle, &s.Google) },
	} {
		if err := start(cfg); err != nil {
			return nil, errors.Join(err, s.Close())
		}
		if cfg.Port != 0 {
			cfg.Port++
		}
		if _, two := s.started[len(s.started)-1].(*Email); two && cfg.Port != 0 {
			cfg.Port++
		}
	}
	return s, nil
}

// begin starts a simulator and adds it to the set.
func begin[V Vendor](ctx context.Context, s *Set, cfg Config, start func(context.Context, Config) (V, error), into *V) error {
	v, err := start(ctx, cfg)
	if err != nil {
		return err
	}
	*into = v
	s.started = append(s.started, v)
	return nil
}

// All returns the simulators in the order of Set's fields.
func (s *Set) All() []Vendor { return slices.Clone(s.started) }

// Lookup returns the simulator of a vendor, or nil.
func (s *Set) Lookup(name string) Vendor {
	for _, v := range s.All() {
		if v.Name() == name {
			return v
		}
	}
	return nil
}

// Close closes all simulators.
func (s *Set) Close() error {
	var errs []error
	for _, v := range s.All() {
		errs = append(errs, v.Close())
	}
	return errors.Join(errs...)
}
