package season_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// checkIndex stops the run unless the lists, which the index selects, have each wedding under its stored date and suppliers.
func (w *world) checkIndex() {
	var ids []string
	for _, wed := range w.weddings {
		ids = append(ids, wed.id)
	}
	if problem := w.indexProblem(ids); problem != "" {
		must.Failf("%s", problem)
	}
}

// indexProblem returns the first list that lacks one of some weddings, or has it wrongly. It returns "" if there is none.
func (s *stage) indexProblem(ids []string) string {
	filters := map[string][]string{} // the IDs that each filter must return
	for _, id := range ids {
		for _, filter := range s.filtersOf(id) {
			filters[filter] = append(filters[filter], id)
		}
	}
	for filter, want := range filters {
		rows := list[struct{ ID string }](s, "/api/weddings?"+filter)
		for _, id := range ids {
			listed := slices.Contains(rows, struct{ ID string }{strings.TrimPrefix(id, "wedding:")})
			if listed != slices.Contains(want, id) {
				return fmt.Sprintf("the list with %s has %v, but the stored weddings call for %v", filter, rows, want)
			}
		}
	}
	return ""
}

// filtersOf returns the filters that must find a wedding, according to the stored wedding.
func (s *stage) filtersOf(id string) []string {
	filters := []string{"undated=true"}
	if start := decode[struct{ Start string }](s.call("GET /api/weddings/"+id, nil)).Start; start != "" {
		filters[0] = fmt.Sprintf("from=%s&to=%[1]s", start[:len(time.DateOnly)])
	}
	for _, p := range list[struct{ Owner map[string]string }](s, "/api/weddings/"+id+"/participants") {
		if supplier := p.Owner["supplierId"]; supplier != "" {
			filters = append(filters, "owner=supplierId="+supplier)
		}
	}
	return filters
}

// The seeds never give a wedding the number of another wedding's couple.
func TestIndexKeepsNumberedWeddingsApart(t *testing.T) {
	t.Parallel()
	testkit.WholeNode(t)
	testkit.Integration(t)
	s := &stage{}
	err := must.Catch(func() {
		defer s.close()
		var none featureSet
		s.open(t.Context(), 1, none)
		publish := func(channel string, payload object) {
			s.call("POST /api/channels/"+channel+"/publish", object{"type": "timeline.updated", "payload": payload}).ok()
			s.settle()
		}
		may, august := opening.AddDate(0, 2, 0), opening.AddDate(0, 5, 0)
		s.call("PATCH /api/weddings/70", object{"couple": "Ida & Jo", "start": may}).ok()
		s.settle()
		publish("couple:updates:70", object{"weddingId": 71, "coupleName": "Max & Noor", "ceremonyTime": august})
		publish("supplier:dashboard:9", object{"coupleId": 70, "ceremonyTime": august.Add(time.Hour)})
		if problem := s.indexProblem([]string{"wedding:70", "wedding:71"}); problem != "" {
			t.Error(problem)
		}
	})
	if err != nil {
		t.Fatal(err)
	}
}
