package fitness

import (
	"encoding/json"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/wedsync/wedsync/cluster"
)

const (
	// freshFor is how long a report shows that its witness is working.
	freshFor = 1500 * time.Millisecond
	// workerWitnesses bounds the traffic in a cluster without core nodes.
	workerWitnesses = 5
)

// witnessesIn returns the members that send reports: the core nodes or, with an external log, the first workers.
func witnessesIn(view *cluster.View) []cluster.Member {
	with := func(role cluster.Roles) []cluster.Member {
		return slices.DeleteFunc(view.Members(), func(m cluster.Member) bool { return !m.Roles.Has(role) || m.State == cluster.Joining })
	}
	if cores := with(cluster.Core); len(cores) > 0 {
		return cores
	}
	workers := with(cluster.Worker)
	return workers[:min(len(workers), workerWitnesses)]
}

// inbox has the latest report of each witness. It is safe for concurrent use.
type inbox struct {
	mu      sync.Mutex
	reports map[string]datedReport
}

type datedReport struct {
	Report
	received time.Time
}

func (in *inbox) receive(message []byte) {
	var r Report
	if json.Unmarshal(message, &r) != nil {
		return // a later release may send other messages
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	in.reports[r.Node] = datedReport{r, time.Now()}
}

// describe returns the members with their reports, and forgets all other reports.
func (in *inbox) describe(members []cluster.Member) (all []Witness) {
	in.mu.Lock()
	defer in.mu.Unlock()
	maps.DeleteFunc(in.reports, func(name string, _ datedReport) bool { return !slices.ContainsFunc(members, named(name)) })
	for _, m := range members {
		r := in.reports[m.Name]
		all = append(all, Witness{Member: m, Report: r.Report, Fresh: time.Since(r.received) < freshFor})
	}
	return all
}

func named(name string) func(cluster.Member) bool {
	return func(m cluster.Member) bool { return m.Name == name }
}
