package keeper

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/recordsync"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// LinkRecord links the wedding to a record in an integration's system. An empty Record removes the link.
type LinkRecord struct {
	Integration string `json:"integration"`
	Record      string `json:"record"`
	// Implied is set if an attempt takes the record from the settings or from its event. It replaces no link, and sends nothing.
	Implied bool `json:"implied,omitempty"`
	// Replaces is the link that an implied one may replace after all, because an attempt has created or found another record.
	Replaces *string `json:"replaces,omitempty"`
}

func (c *LinkRecord) validate() error { return requireID("integration", c.Integration) }

func (c *LinkRecord) run(_ context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	switch linked, decided := k.w.Records[c.Integration]; {
	case !c.Implied:
		if entry, ok := k.Registry.Lookup(c.Integration); ok && len(entry.Integration.Principal()) > 0 {
			k.w.Recipients.Ensure(tracking.Address{Integration: c.Integration}).Owner = entry.Integration.Principal()
		}
		k.w.Systems().LinkRecord(k.Directory(), c.Integration, c.Record, k.Now())
	case decided && linked != c.Record && (c.Replaces == nil || *c.Replaces != linked):
		return Result{Changed: true}, nil
	default:
		collect.Put(&k.w.Records, c.Integration, c.Record)
	}
	return Result{}, nil
}

// ScreenWebhook notes the changes and the echoes in a stored webhook from a system that keeps a record of the wedding.
type ScreenWebhook struct {
	Integration string             `json:"integration"`
	Webhook     recordsync.Webhook `json:"webhook"`
}

func (c *ScreenWebhook) run(_ context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	screening := k.w.Systems().ScreenWebhook(c.Integration, c.Webhook, k.Now())
	if r := k.w.Recipients.Peek(tracking.Address{Integration: c.Integration}); len(screening.Changes) == 0 && k.w.Messenger().Lags(r) {
		k.reschedule()
	}
	k.alert()
	return Result{Screening: &screening}, nil
}

// ReadRecord stores a webhook about a booking, which then waits until the booking has been read.
type ReadRecord struct {
	Integration string       `json:"integration"`
	Event       *event.Event `json:"event"`
	Facts       []string     `json:"facts,omitempty"` // see record.Change
}

// readDelay lets the webhooks about one edit share a read.
const readDelay = time.Second

func (c *ReadRecord) validate() error {
	if c.Event == nil {
		return errors.New("it has no event")
	}
	return requireID("integration", c.Integration)
}

func (c *ReadRecord) run(_ context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	k.w.Recipients.Peek(tracking.Address{Integration: c.Integration}).Record.AddWebhook(c.Event, c.Facts, k.Now())
	k.wakeBy(k.Now().Add(k.Clock.Slack(readDelay)))
	return Result{}, nil
}

// RecordLinks keeps each record in a vendor's system linked to at most one wedding.
type RecordLinks struct{ s *Service }

// RecordLinks returns the links between weddings and records.
func (s *Service) RecordLinks() RecordLinks { return RecordLinks{s} }

// LinkedTo returns the weddings that are linked to a record. There are several only while two links are racing.
func (ls RecordLinks) LinkedTo(ctx context.Context, integration, id string) ([]*wedding.Entry, error) {
	return ls.s.Index.FindCurrent(ctx, wedding.Query{AllPrivate: true, Match: func(e *wedding.Entry) bool { return e.Records[integration] == id }})
}

// Store carries out a LinkRecord. It returns an *event.FieldError if the record is another wedding's.
func (ls RecordLinks) Store(ctx context.Context, w *wedding.Wedding, link LinkRecord) error {
	unlock, err := ls.lock(ctx, link.Integration)
	if err != nil {
		return err
	}
	defer unlock()
	if err := ls.CheckFree(ctx, w.Key(), link.Integration, link.Record); err != nil {
		return err
	}
	result, err := ls.s.Do(ctx, w.Key(), &link)
	return cmp.Or(err, result.Err())
}

// lock waits until this node is storing no other link to an integration's records.
func (ls RecordLinks) lock(ctx context.Context, integration string) (unlock func(), err error) {
	done := make(chan struct{})
	for {
		other, busy := ls.s.linking.LoadOrStore(integration, done)
		if !busy {
			return func() {
				ls.s.linking.Delete(integration)
				close(done)
			}, nil
		}
		ended, _ := other.(chan struct{})
		select {
		case <-ended:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// CheckFree returns an *event.FieldError if a record is linked to a wedding other than the one with a key. Two nodes can link a record
// at the same moment, so each attempt checks this too.
func (ls RecordLinks) CheckFree(ctx context.Context, key, integration, id string) error {
	if id == "" {
		return nil
	}
	linked, err := ls.LinkedTo(ctx, integration, id)
	other := func(e *wedding.Entry) bool { return facts.PublicID(e.Key) != facts.PublicID(key) }
	if slices.ContainsFunc(linked, other) { // the caller may not be allowed to know which
		return &event.FieldError{Field: "id", Reason: fmt.Sprintf("%q is linked to another wedding; check the ID, or remove that link first", id)}
	}
	return err
}

// describeRecords completes the method of a system that keeps records.
func describeRecords(m *tracking.Method, entry *registry.Entry) {
	conn, _ := entry.Connection() // nil if it is misconfigured
	if format := contract.FormatOf(conn); format != nil {
		m.Link, m.Destination = format.Link, DestinationOf(&entry.Integration)
	}
}

// DestinationOf identifies where an integration writes its records.
func DestinationOf(in *event.Integration) string {
	var settings struct {
		URL      string `json:"url"`
		Calendar string `json:"calendar_id"`
	}
	_ = json.Unmarshal(in.Settings, &settings) // the adapter reports invalid settings
	return facts.Hash(in.Vendor + " " + strings.TrimSpace(settings.URL) + " " + strings.TrimSpace(settings.Calendar))
}
