package roster_test

import (
	"crypto/rand"
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/service/suppliers/roster"
)

// BenchmarkRoster measures the part of a request that grows with the number of suppliers.
func BenchmarkRoster(b *testing.B) {
	for _, n := range []int{3_000, 30_000} {
		var registered []*registry.Supplier
		workloads := map[string]int{}
		for i := range n {
			id := strings.ToLower(rand.Text())
			to := fmt.Sprintf("info@studio%d.test", i)
			s := &registry.Supplier{Owner: "supplierId=" + id, OwnerText: "supplierid=" + id, Name: "studio " + id[:8], Role: "band"}
			s.Records = []registry.SupplierRecord{{IsContact: true}, {Text: "email " + to, AddressKey: to}}
			registered, workloads[strings.Clone(s.Owner)] = append(registered, s), 25
		}
		for name, use := range map[string]func(*roster.Roster){
			"page":    func(r *roster.Roster) { r.Page("", 1, 50) },
			"search":  func(r *roster.Roster) { r.Page("studio77.", 1, 50) },
			"suggest": func(r *roster.Roster) { r.Suggest("studio a", 20) },
		} {
			b.Run(fmt.Sprint(name, "/", n), func(b *testing.B) {
				for b.Loop() {
					view := roster.View{Caller: access.Everybody("test"), Contacts: true, Integrations: true, Workloads: make(map[string]int, n)}
					maps.Copy(view.Workloads, workloads) // as the index does
					use(roster.New(view, registered))
				}
			})
		}
	}
}
