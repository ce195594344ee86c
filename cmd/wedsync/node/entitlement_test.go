package node_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestAWeddingThatLeavesAnAgencyStopsItsPendingDeliveries(t *testing.T) {
	t.Parallel()
	for _, pattern := range []string{"couple:updates:*", "couple:updates:{coupleId}"} {
		t.Run(pattern, func(t *testing.T) {
			t.Parallel()
			product, _, _ := openAgencies(t)
			product.book("r2")
			product.call("PUT /api/weddings/r2/agency", `{"agency":"rose"}`)
			own := product.ownedLedger("own", pattern, event.AgencyOwner("rose"))
			office := product.ownedLedger("office", pattern, nil)
			for id, l := range map[string]*ledger{"own": own, "office": office} {
				l.setOpen()
				product.call("POST /api/integrations/"+id+"/pause", `{"reason":"check"}`)
			}
			product.emit("couple:updates:r1", "note.added", 0, `"receipt":"leaves"`)
			product.emit("couple:updates:r2", "note.added", 0, `"receipt":"stays"`)
			product.call("PUT /api/weddings/r1/agency", `{"agency":"lily"}`)
			for _, id := range []string{"own", "office"} {
				product.call("POST /api/integrations/"+id+"/resume", "")
			}
			product.flush()
			testkit.Eventually(t, "the deliveries that are still due", func() (string, bool) {
				got := own.receipts() + ", " + office.receipts()
				return got, got == "stays, leaves stays"
			})
		})
	}
}

func TestADeletedWeddingHasNotLeftItsAgency(t *testing.T) {
	t.Parallel()
	for _, pattern := range []string{"couple:updates:*", "couple:updates:{coupleId}"} {
		t.Run(pattern, func(t *testing.T) {
			t.Parallel()
			product, _, _ := openAgencies(t)
			product.book("r2")
			product.call("PUT /api/weddings/r2/agency", `{"agency":"rose"}`)
			own := product.ownedLedger("own", pattern, event.AgencyOwner("rose"))
			own.setOpen()
			product.call("PUT /api/mappings/own", `{"pattern":%q,"types":["note.added","wedding.cancelled"],"targets":[{"integration":"own"}]}`, pattern)
			product.call("POST /api/integrations/own/pause", `{"reason":"check"}`)
			product.emit("couple:updates:r1", "note.added", 0, `"receipt":"leaves"`)
			product.emit("couple:updates:r2", "wedding.cancelled", 0, `"coupleId":"r2","receipt":"cancelled"`)
			product.call("PUT /api/weddings/r1/agency", `{"agency":""}`)
			product.call("DELETE /api/weddings/r2", "")
			product.call("POST /api/integrations/own/resume", "")
			product.flush()
			testkit.Eventually(t, "the cancellation alone", func() (string, bool) {
				got := own.receipts()
				return got, got == "cancelled"
			})
		})
	}
}

func TestAPendingUpdateOfASystemFollowsItsOwner(t *testing.T) {
	t.Parallel()
	a := openAgency(t)
	a.call("PATCH /api/weddings/w1", `{"couple":"Ada & Bo","start":%q,"guestCount":80}`, a.day(40))
	systems := map[string]*ledger{}
	for _, id := range []string{"1", "2"} {
		systems[id] = a.ownedLedger(id, "unused:"+id, map[string]string{"supplierId": id})
		systems[id].setOpen()
		a.call("PUT /api/mappings/"+id, `{"pattern":"supplier:dashboard:%s","targets":[{"integration":%[1]q}]}`, id)
		a.call("POST /api/integrations/"+id+"/pause", `{"reason":"check"}`)
		a.call("PUT /api/weddings/w1/participants/"+id+"?notify=true", `{"name":"Supplier %s"}`, id)
	}
	a.flush()

	entry, _ := a.Registry.Lookup("1")
	sold := entry.Copy()
	sold.Owner["supplierId"] = "77"
	_, err := a.Registry.Put(t.Context(), sold)
	a.must(err)
	a.call("PUT /api/mappings/2", `{"name":"Renamed","pattern":"supplier:dashboard:{supplierId}","targets":[{"integration":"2"}]}`)
	for id := range systems {
		a.call("POST /api/integrations/"+id+"/resume", "")
	}
	a.flush()
	if got, kept := systems["1"].entries(), systems["2"].entries(); got != "" || kept == "" {
		t.Errorf("the system with a new owner got %q, and the other got %q", got, kept)
	}
}
