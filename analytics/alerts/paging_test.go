package alerts_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/analytics/model"
)

// add adds an integration without an owner, which has had three pending events since now unless it is healthy.
func (f *fleet) add(id string, state event.State) {
	h := event.Health{Integration: id, Vendor: "studiocloud", State: state}
	if state != event.Healthy {
		h.Queued, h.LastError, h.Since, h.WaitingSince = 3, "http_401", f.now, f.now
	}
	f.subjects = append(f.subjects, alerts.Subject{Name: id, VendorName: "Studio Cloud", Refused: state == event.Paused, Health: h})
}

func TestOwnersOutagesPageOnlyIfManyFailTogether(t *testing.T) {
	t.Parallel()
	const page, ticket = model.SeverityPage, model.SeverityTicket
	for name, c := range map[string]struct {
		down, owners, fleet int
		apart               time.Duration
		want                model.Severity
	}{
		"the only owner":                {1, 1, 1, 0, ticket},
		"both owners":                   {2, 2, 2, 0, ticket},
		"all systems of one agency":     {20, 1, 20, 0, ticket},
		"four of many":                  {4, 4, 300, 0, ticket},
		"five together":                 {5, 5, 300, time.Minute, page},
		"abandoned one by one":          {30, 30, 300, time.Hour, ticket},
		"the usual few of a huge fleet": {10, 10, 5000, time.Minute, ticket},
		"one percent of a huge fleet":   {50, 50, 5000, time.Second, page},
		"most, in a quiet night":        {4, 4, 6, time.Hour, page},
	} {
		facts := alerts.Facts{Now: time.Now(), Fleet: map[string]int{"webhook": c.fleet}}
		for i := range c.down {
			h := event.Health{Integration: fmt.Sprint(i), Vendor: "webhook", State: event.Open, Queued: 1, Since: facts.Now.Add(-time.Duration(i) * c.apart)}
			facts.Integrations = append(facts.Integrations, alerts.Subject{Owner: fmt.Sprint(i % c.owners), Refused: i%2 == 1, Health: h})
		}
		if got := alerts.Incidents(facts); len(got) != 1 || got[0].Severity != c.want || got[0].Integrations != c.down {
			t.Errorf("%s: got %+v, want one %s", name, got, c.want)
		}
	}
}

func TestSuppliersOutagesDoNotHideTheBackend(t *testing.T) {
	t.Parallel()
	f := &fleet{world: newWorld(t)}
	f.set(300, event.Open, 1)
	f.run(10, 1, "300 integrations")
	f.add("backend", event.Paused)
	f.run(1, 2, `backend have been refused since 14:10 UTC: HTTP 401, 3 events waiting","vendor":"studiocloud","integration":"backend","severity":"page"`)
	f.set(300, event.Open, 1)
	f.add("backend", event.Healthy)
	f.run(30, 3, "backend has been back")
}

// The page ends although one supplier stays down, so that the next large outage is a page again.
func TestPageBecomesATicketForThoseLeft(t *testing.T) {
	t.Parallel()
	f := &fleet{world: newWorld(t), shortfall: alerts.Shortfall{Down: 1}}
	f.set(300, event.Open, 1)
	f.run(1, 1, `"severity":"page"`)
	f.set(1, event.Open, 1)
	f.run(3, 2, "1 integration is still down")
	f.run(60, 3, `"severity":"ticket"`)
	f.set(100, event.Open, 1)
	f.run(1, 4, `100 events waiting","vendor":"studiocloud","severity":"page"`)
}

func TestHundredsWithoutAnOwnerCauseFewAlerts(t *testing.T) {
	t.Parallel()
	f := &fleet{world: newWorld(t)}
	for i := range 300 {
		id := fmt.Sprint("old-", i)
		f.add(id, event.Open)
		f.deliverTo("studiocloud", id, 0, 0, 9)
	}
	f.run(20, 6, "")
	f.add("backend", event.Open)
	f.run(20, 7, `the latest first: backend"`)
	if all := alerts.Incidents(alerts.Facts{Now: f.now, Integrations: f.subjects}); len(all) != 301 {
		t.Errorf("%d integrations have an incident", len(all))
	}
	f.subjects = f.subjects[200:] // they recover in stages
	f.run(10, 12, "has been back")
	f.subjects = nil
	f.run(10, 13, "has been back")
}

func TestBurnIsAPageOnlyIfItIsNotOneOwners(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		dead map[string]int
		want []string
	}{
		"one owner": {map[string]int{"crm-0": 900}, []string{`most of them to crm-0","vendor":"studiocloud","severity":"ticket"`}},
		"one owner among the usual failures": {
			map[string]int{"crm-0": 900, "crm-1": 1, "crm-2": 1, "crm-3": 1, "crm-4": 1, "crm-5": 1, "backend": 1}, []string{`"severity":"ticket"`},
		},
		"many owners": {map[string]int{"crm-0": 99, "crm-1": 99, "crm-2": 99, "crm-3": 99, "crm-4": 99}, []string{`"vendor":"studiocloud","severity":"page"`}},
		"the backend, although the vendor's budget lasts": {map[string]int{"backend": 5}, []string{`Deliveries to backend have been failing`}},
		"the backend beside an owner":                     {map[string]int{"crm-0": 900, "backend": 5}, []string{`"severity":"ticket"`, `"integration":"backend","severity":"page"`}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := &fleet{world: newWorld(t)}
			f.set(7, event.Healthy, 0)
			f.add("backend", event.Healthy)
			f.deliverTo("studiocloud", "crm-6", 2000, 0, 0)
			for id, dead := range c.dead {
				f.deliverTo("studiocloud", id, 0, dead, 0)
			}
			f.run(3, len(c.want), "")
			for i, want := range c.want {
				if got := string(f.told[i].Payload); !strings.Contains(got, want) {
					t.Errorf("got %s, want %s", got, want)
				}
			}
			f.run(130, 2*len(c.want), "slo.burn_ended")
		})
	}
}

func TestNewOutageIsNamedWhileAnOldOneLasts(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		recovered, notices int
		want               string
	}{
		"most have recovered": {7, 11, `"integration":"backend","severity":"page"`},
		"five are still down": {2, 6, `the latest first: backend"`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := &fleet{world: newWorld(t)}
			for i := range 8 {
				f.add(fmt.Sprint("old-", i), event.Open)
			}
			f.run(10, 6, "")
			f.subjects = slices.Delete(f.subjects, 7-c.recovered, 7)
			f.run(10, c.notices, "")
			f.add("backend", event.Open)
			f.run(30, c.notices+1, c.want)
		})
	}
}

func TestSharedAlertNamesAnIntegrationThatFailsAgain(t *testing.T) {
	t.Parallel()
	f := &fleet{world: newWorld(t)}
	for i := range 7 {
		f.add(fmt.Sprint("old-", i), event.Open)
	}
	f.run(10, 6, "")
	f.subjects = f.subjects[:6]
	f.run(10, 6, "")
	f.add("old-6", event.Open)
	f.run(10, 7, `the latest first: old-6"`)
}

func TestSharedAlertHidesNoOtherDelay(t *testing.T) {
	t.Parallel()
	f := &fleet{world: newWorld(t)}
	for i := range 6 {
		f.add(fmt.Sprint("old-", i), event.Open)
	}
	f.add("backend", event.Healthy)
	f.run(1, 6, "")
	f.deliverTo("studiocloud", "old-5", 0, 0, 9)
	f.deliverTo("studiocloud", "backend", 0, 0, 9)
	f.run(1, 7, "Deliveries to backend have been late")
}

// abandon gives the fleet 300 owners, the first of whom is down.
func (f *fleet) abandon(late uint64) {
	f.set(300, event.Healthy, late)
	h := &f.subjects[0].Health
	h.State, h.Queued = event.Open, 1
}

func TestAbandonedSupplierHidesNoDelayOfMany(t *testing.T) {
	t.Parallel()
	f := &fleet{world: newWorld(t)}
	f.abandon(0)
	f.run(10, 1, `"severity":"ticket"`)
	f.abandon(1)
	for range 10 {
		for i := range 200 {
			f.deliverTo("studiocloud", fmt.Sprint("crm-", i+1), 0, 0, 1)
		}
		f.run(1, 2, `"severity":"page"`)
	}
	f.run(0, 2, "Deliveries to Studio Cloud have been late")
	f.abandon(0)
	f.run(70, 3, "on time again")
}

func TestOneOwnersBacklogNeverPages(t *testing.T) {
	t.Parallel()
	f := &fleet{world: newWorld(t)}
	slow := model.BurnPairs()[1]
	slow.Long = time.Hour // the book holds no more
	f.pairs = append(f.pairs, slow)
	f.abandon(0)
	f.run(1, 1, `"severity":"ticket"`)
	f.deliverTo("studiocloud", "crm-0", 0, 0, 900)
	for range 40 { // a few of the others are always late
		for i := range 6 {
			f.deliverTo("studiocloud", fmt.Sprint("crm-", i+1), 30, 0, 1)
		}
		f.run(1, 1, `"severity":"ticket"`)
	}
}

func TestAbandonedSupplierHidesNoRefusalsOfMany(t *testing.T) {
	t.Parallel()
	f := &fleet{world: newWorld(t)}
	refuse := func(owners int) {
		f.abandon(0)
		for i := range owners {
			h := &f.subjects[i+1].Health
			h.State, h.Refusals, h.Queued = event.Degraded, 5, 5
		}
	}
	refuse(1)
	f.run(10, 1, `"severity":"ticket"`)
	refuse(2)
	f.run(10, 2, `"severity":"page"`)
	f.run(0, 2, "Studio Cloud has been refusing some messages")
}
