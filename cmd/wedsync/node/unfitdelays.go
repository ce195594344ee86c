package node

import (
	"slices"

	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/cluster"
)

// withUnfitNodes adds a delay for each node that has stepped aside since the last call, so that its late deliveries cause no
// vendor's latency alert. A node that stays unfit delays nothing. The returned function must not be called concurrently.
func withUnfitNodes(delays func() []alerts.Delay, view func() *cluster.View) func() []alerts.Delay {
	before := cluster.NewView()
	return func() []alerts.Delay {
		all, current := slices.Clone(delays()), view()
		for _, m := range current.Members() {
			if was, _ := before.Member(m.Name); m.Failed && !was.Failed {
				all = append(all, alerts.Delay{Node: m.Name, Lasting: true})
			}
		}
		before = current
		return all
	}
}
