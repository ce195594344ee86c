package bystander_test

import (
	"fmt"
	"net/http"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// mapForms sends every form to the participants of its wedding. The bystander's forms and the strangers' share that target.
func (s *stage) mapForms() {
	s.must(s.admin.Map(s.ctx, event.Mapping{ID: "forms", Pattern: "form:response:*", Targets: []event.Target{{Participants: true}}}))
}

func (b *bystander) submitForm(n int) error {
	body := fmt.Appendf(nil, `{"type":"form.submitted","payload":{"coupleId":"june","menu":%q}}`, formMark.text(n))
	return b.product.Publish(b.ctx, "form:response:june", body)
}

// formBurst submits forms about a strangers' wedding, each of whose suppliers has a webhook. A mapping also names the bystander's, which must
// get none of them.
func (s *stage) formBurst(count int) trouble {
	const wedding = "/api/weddings/busy"
	hosts := s.hosts(vendors.Fault{})
	ids := s.connect("crew", strangers, func(id string, i int) (event.Integration, event.Secrets) {
		in, secrets := hosts[i%len(hosts)].Integration(id)
		in.Owner = map[string]string{"supplierId": id}
		return in, secrets
	})
	s.call(http.MethodPatch, wedding, object{"couple": "Ida & Max"}, nil)
	for _, id := range ids {
		s.call(http.MethodPut, wedding+"/participants/"+id+"?notify=false", object{}, nil)
		s.must(s.admin.Map(s.ctx, event.Mapping{ID: id, Pattern: "supplier:dashboard:" + id, Targets: []event.Target{{Integration: id}}}))
	}
	s.must(s.admin.Map(s.ctx, event.Mapping{ID: "stray", Pattern: "form:response:busy0", Targets: []event.Target{{Integration: bystanderWebhook}}}))
	s.host.Faults().Add(vendors.Fault{Status: http.StatusUnprocessableEntity, Contains: "Enquiry"}) // she would be blamed
	events := make([]object, count)
	for i := range events {
		events[i] = note(fmt.Sprint("form:response:busy", i), i, 0)
		events[i]["weddingId"] = "busy"
	}
	s.publishEvents(s.stranger, events)
	return trouble{backlog: count * len(ids)}
}
