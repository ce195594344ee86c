package integrations

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/mailbox"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/eventtypes"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/internal/vendors"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// TestInput names the integration to test.
type TestInput struct {
	ID   string `path:"id" doc:"The integration."`
	Body TestInputBody
}

// TestInputBody is the body of a [TestInput].
type TestInputBody struct {
	Type string `json:"type,omitempty" doc:"The event type of the sample; see /api/vendors. Default: the vendor's first sample."`
}

func (svc *Service) test(ctx context.Context, in *TestInput) (_ *event.Attempt, err error) {
	var result event.Attempt
	done := svc.onIntegration(ctx, "integration.test", in.ID)
	defer func() { done(strings.TrimSpace(result.Verdict+" "+result.Reason), &err) }()
	e, err := visible.Changeable(ctx, svc.cfg.Registry, in.ID)
	if err != nil {
		return nil, err
	}
	result, err = svc.sendSample(ctx, e, in.Body.Type)
	if errors.Is(err, contract.ErrUntestable) {
		return nil, problem.New(problem.FieldInvalid, "%v", err)
	}
	if err == nil && !op.CallerOf(ctx).Bound() {
		svc.cfg.Settings.NoteTest(ctx, in.ID, result.Verdict != string(event.Delivered))
	}
	return &result, err
}

// describe returns a vendor's description, or the zero value for an unknown vendor. It adds a sample for each custom
// event type that has an example and that the vendor supports. It includes internal types only if internal is set.
func (svc *Service) describe(vendor string, internal bool) contract.Description {
	d := vendors.Describe(vendor)
	if len(d.Samples) == 0 {
		return d
	}
	d.Samples = slices.Clone(d.Samples) // do not modify the vendor's slice
	like := d.Samples[0]
	for _, t := range svc.cfg.EventTypes.All() {
		unsupported := d.Sends != nil && !slices.Contains(d.Sends, t.Name)
		if t.BuiltIn || len(t.Example) == 0 || unsupported || t.Internal && !internal {
			continue
		}
		like.Type, like.Payload = t.Name, t.Example
		if i := sampleOf(d, t.Name); i >= 0 {
			d.Samples[i] = like
		} else {
			d.Samples = append(d.Samples, like)
		}
	}
	return d
}

func sampleOf(d contract.Description, eventType string) int {
	return slices.IndexFunc(d.Samples, func(ev event.Event) bool { return ev.Type == eventType })
}

// sendSample sends a sample event to the vendor.
func (svc *Service) sendSample(ctx context.Context, e *registry.Entry, eventType string) (event.Attempt, error) {
	if t, err := svc.cfg.EventTypes.Get(eventType); err == nil && !t.BuiltIn {
		if _, err := adapter.Lookup(e.Integration.Vendor); err != nil {
			return event.Attempt{}, err
		}
		if t.Internal && !event.SeesInternalTypes(e.Integration.Owner) {
			return event.Attempt{}, problem.New(problem.FieldInvalid, "the type %s is not sent to suppliers or couples; choose another type", t.Name)
		}
		d := svc.describe(e.Integration.Vendor, true)
		if i := sampleOf(d, eventType); i >= 0 && !d.Internal {
			ev := d.Samples[i]
			if id := e.Integration.Owner["supplierId"]; id != "" {
				ev.Channel = "supplier:dashboard:" + id
			}
			return svc.cfg.Engine.Tell(ctx, e, ev)
		}
	}
	return svc.cfg.Engine.Test(ctx, e.Integration.ID, eventType)
}

func (svc *Service) vendors(ctx context.Context, _ *op.None) (*op.Page[contract.Description], error) {
	describe := func(vendor string) contract.Description { return svc.describe(vendor, visible.InternalTypes(ctx)) }
	return op.Listed(lists.Map(contract.Vendors(), describe), ""), nil
}

// Samples returns the event types that a test can send to the vendor, including custom types.
func (svc *Service) Samples(vendor string) (all []eventtypes.Type) {
	for _, sample := range svc.describe(vendor, true).Samples {
		t, err := svc.cfg.EventTypes.Get(sample.Type)
		if err != nil {
			t.Name = sample.Type
		}
		all = append(all, t)
	}
	return all
}

// mailboxTestTimeout is longer than the test's own.
const mailboxTestTimeout = time.Minute

func (svc *Service) testMailbox(ctx context.Context, in *Ref) (_ *mailbox.RoundTrip, err error) {
	var result mailbox.RoundTrip
	done := svc.onIntegration(ctx, "integration.test_mailbox", in.ID)
	defer func() { done(result.Result, &err) }()
	if _, err := visible.Changeable(ctx, svc.cfg.Registry, in.ID); err != nil {
		return nil, err
	}
	result, err = svc.cfg.Engine.TestMailbox(ctx, in.ID)
	if errors.Is(err, contract.ErrUntestable) {
		return nil, problem.New(problem.FieldInvalid, "%v", err)
	}
	return &result, err
}

// Mail sends one message through an integration that is not stored and shares an account.
func (svc *Service) Mail(ctx context.Context, in event.Integration, settings map[string]string, eventType string, fields map[string]string) error {
	in.Vendor = "email"
	in.Settings, _ = json.Marshal(settings) // text cannot fail
	payload, _ := json.Marshal(fields)
	attempt, err := svc.cfg.Engine.Tell(ctx, svc.cfg.Registry.Draft(in), event.Event{Type: eventType, Payload: payload})
	if err == nil && attempt.Verdict != contract.KindDelivered.String() {
		err = fmt.Errorf("the mail account did not send it (%s)", attempt.Reason)
	}
	return err
}
