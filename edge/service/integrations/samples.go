package integrations

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/eventtypes"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/internal/vendors"
	"github.com/wedsync/wedsync/edge/op"
)

func (svc *Service) declareVendors(r op.Router) {
	op.Add(r, "vendors", "GET /api/vendors", svc.vendors, op.Needs(),
		"List vendors and the settings that each requires")
}

// describe returns a vendor's description, or the zero value for an unknown vendor. It adds a sample for each custom
// event type that has an example and that the vendor supports.
func (svc *Service) describe(vendor string) contract.Description {
	d := vendors.Describe(vendor)
	if len(d.Samples) == 0 {
		return d
	}
	d.Samples = slices.Clone(d.Samples) // do not modify the vendor's slice
	like := d.Samples[0]
	for _, t := range svc.cfg.EventTypes.All() {
		unsupported := d.Sends != nil && !slices.Contains(d.Sends, t.Name)
		if t.BuiltIn || len(t.Example) == 0 || unsupported {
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
		d := svc.describe(e.Integration.Vendor)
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

func (svc *Service) vendors(context.Context, *op.None) (*op.Page[contract.Description], error) {
	return op.Listed(lists.Map(contract.Vendors(), svc.describe), ""), nil
}

// Samples returns the event types that test-integration can send to the vendor, including custom types.
func (svc *Service) Samples(vendor string) (all []eventtypes.Type) {
	for _, sample := range svc.describe(vendor).Samples {
		t, err := svc.cfg.EventTypes.Get(sample.Type)
		if err != nil {
			t.Name = sample.Type
		}
		all = append(all, t)
	}
	return all
}
