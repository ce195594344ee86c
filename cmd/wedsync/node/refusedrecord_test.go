package node_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path"
	"sync"
	"testing"
	"time"

	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// recordStore is a system that keeps the last body that was put to each URL.
type recordStore struct {
	mu      sync.Mutex
	records map[string]string
	refused map[string]int // the status for each wedding whose requests fail
}

func (s *recordStore) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	id := path.Base(r.URL.Path)
	w.Header()["Date"] = nil // the node's clock is a manual one
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.refused[id] != 0:
		w.WriteHeader(s.refused[id])
	case r.Method != http.MethodDelete:
		s.records[id] = string(body)
	case s.records[id] == "":
		w.WriteHeader(http.StatusNotFound)
	default:
		delete(s.records, id)
	}
}

// refuse makes the requests about some weddings fail. The others succeed.
func (s *recordStore) refuse(status int, ids ...string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.refused = map[string]int{}
	for _, id := range ids {
		s.refused[id] = status
	}
}

func (s *recordStore) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return fmt.Sprint(s.records)
}

// openRecordStore returns a studio whose photographer has a system with the places of w1 and of further weddings.
func openRecordStore(t *testing.T, further ...string) (agency, *recordStore) {
	t.Helper()
	a := openStudio(t, func(c *node.Config) {
		c.Delivery.RetryWaits = []time.Duration{time.Second, 2 * time.Second, 4 * time.Second, 30 * time.Second, 2 * time.Minute, 10 * time.Minute, 10 * time.Minute}
	})
	store := &recordStore{records: map[string]string{}}
	server := httptest.NewServer(store)
	t.Cleanup(server.Close)
	a.call("PUT /api/integrations/store", `{"vendor":"webhook","category":"jobs","owner":{"supplierId":"pia"},
		"settings":{"url":%q,"method":"PUT","removal":"delete","signature":"none","body":"wedding.place"}}`, server.URL+"/{weddingId}")
	a.call("PUT /api/mappings/store", `{"pattern":"supplier:dashboard:pia","targets":[{"integration":"store"}]}`)
	a.engage("w1", "photos", "pia")
	for i, id := range further {
		a.call("PATCH /api/weddings/"+id, `{"couple":%q,"start":%q,"place":"Mill"}`, id, a.day(50+i))
		a.engage(id, "photos", "pia")
	}
	return a, store
}

func (a agency) wantHealth(id string, texts ...string) {
	a.t.Helper()
	a.wantTexts("the health", a.get("integrations/"+id+"/health").text, texts...)
}

func (a agency) wantDeadLetters(texts ...string) {
	a.t.Helper()
	a.wantTexts("the dead letters", a.get("dead-letters").text, texts...)
}

func TestARefusedRecordIsRetriedAndHoldsUpNoOtherWedding(t *testing.T) {
	t.Parallel()
	a, store := openRecordStore(t, "w2")
	for _, status := range []int{http.StatusForbidden, http.StatusNotFound, http.StatusConflict, http.StatusLocked} {
		store.refuse(status, "w1")
		a.editFacts(`{"place":"Barn %d"}`, status)
		a.editFacts(`{"place":"Loft %d"}`, status)
		a.call("PATCH /api/weddings/w2", `{"place":"Mill %d"}`, status)
		a.flush()
		a.wantTexts("the records", store.String(), fmt.Sprint("w2:Mill ", status), fmt.Sprint("!Loft ", status))
		a.wantRowTexts("w1", "store", `"state":"failed"`)
		a.wantHealth("store", `"state":"degraded"`)

		store.refuse(0)
		a.advanceTo(a.now().Add(15 * time.Minute))
		a.wantTexts("the records", store.String(), fmt.Sprint("w1:Loft ", status))
		a.wantRowTexts("w1", "store", `"state":"delivered"`)
	}
	a.wantDeadLetters("!store")
}

func TestTheRetriesOfARefusedRecordEnd(t *testing.T) {
	t.Parallel()
	a, store := openRecordStore(t)
	store.refuse(http.StatusLocked, "w1")
	a.editFacts(`{"place":"Barn"}`)
	a.advanceTo(a.now().Add(time.Hour))
	a.wantDeadLetters(`"reason":"http_423"`)
	a.wantRowTexts("w1", "store", `"state":"failed"`, "!retrying")
}

func TestADeletionBelievesOnlyALasting404(t *testing.T) {
	t.Parallel()
	a, store := openRecordStore(t, "w2")
	store.refuse(http.StatusNotFound, "w1", "w2")
	a.call("DELETE /api/weddings/w1/participants/photos", "")
	a.advanceTo(a.now().Add(16 * time.Minute))
	a.wantHealth("store", `"waiting":0`)

	a.call("DELETE /api/weddings/w2/participants/photos", "")
	a.flush()
	store.refuse(0)
	a.advanceTo(a.now().Add(15 * time.Minute))
	a.wantTexts("the records", store.String(), "w1:", "!w2:")
	a.wantDeadLetters("!store")
}

func TestASystemThatForbidsSeveralWeddingsIsPaused(t *testing.T) {
	t.Parallel()
	a, store := openRecordStore(t, "w2", "w3")
	store.refuse(http.StatusForbidden, "w1", "w2", "w3")
	for _, id := range []string{"w1", "w2", "w3"} {
		a.wantHealth("store", `!"state":"paused"`)
		a.call("PATCH /api/weddings/"+id, `{"place":"Barn"}`)
		a.advanceTo(a.now().Add(time.Minute)) // the first wedding must not use up its retries before the third is refused
	}
	a.advanceTo(a.now().Add(time.Hour))
	a.wantHealth("store", `"state":"paused"`)

	store.refuse(0)
	a.advanceTo(a.now().Add(2 * time.Hour))
	a.wantTexts("the records", store.String(), "w1:Barn w2:Barn w3:Barn")
	a.wantDeadLetters("!store")
}

func TestEachKindOfRecordOutlastsARefusal(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	systems := []vendors.Vendor{a.sims.VSCO, a.sims.ShootQ, a.sims.VenueMaster}
	for _, sim := range systems {
		a.connectSystem(sim, "pia", nil, "")
	}
	a.engage("w1", "photos", "pia")
	for _, status := range []int{http.StatusNotFound, http.StatusLocked} {
		for _, sim := range systems {
			sim.Faults().Add(vendors.Fault{Status: status, Times: 6})
		}
		a.editFacts(`{"place":"Barn %d"}`, status)
		a.advanceTo(a.now().Add(20 * time.Minute))
		for _, record := range []map[string]any{a.sims.VSCO.Entries()[0], a.sims.ShootQ.Record("w1"), a.sims.VenueMaster.Record("w1")} {
			a.wantTexts("the record", fmt.Sprint(record), fmt.Sprint("Barn ", status))
		}
	}
}

func TestABookingOutlastsARefusal(t *testing.T) {
	t.Parallel()
	v := openLinkedVenue(t, 16, 24)
	for _, status := range []int{http.StatusForbidden, http.StatusNotFound, http.StatusConflict} {
		remove := v.sim.Faults().Add(vendors.Fault{Status: status})
		v.editFacts(`{"guestCount":%d}`, status)
		v.wantHealth("tripleseat", `"state":"degraded"`)
		remove()
		v.advanceTo(v.now().Add(5 * time.Minute))
		v.wantBooking("71", fmt.Sprint("Reception, 40, 16-0, ", status))
	}
}
