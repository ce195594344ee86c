package node

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/journal"
)

// election decides which of the members does a job.
type election struct {
	self    string // this node's name
	members cluster.Membership
	journal *journal.Journal
}

func (n *Node) election() election {
	return election{self: n.cfg.Node.Name, members: n.members, journal: n.Journal}
}

// lead is like Leases.Lead, but competes for the lease only while this node is fit.
func (e election) lead(ctx context.Context, name string, run func(context.Context) error) error {
	for ctx.Err() == nil {
		fit := e.isFit()
		term, end := context.WithCancel(ctx)
		check := func() {
			if e.isFit() != fit {
				end()
			}
		}
		stop := e.members.Subscribe(check)
		check()
		var err error
		if fit {
			err = e.journal.Leases().Lead(term, name, run)
		} else {
			<-term.Done()
		}
		finished := term.Err() == nil
		stop()
		end()
		if finished {
			return err
		}
	}
	return ctx.Err()
}

func (e election) isFit() bool {
	self, _ := e.members.View().Member(e.self)
	return !self.Failed
}

// isFirst reports whether this node comes first by name among the nodes that are up and fit, preferring core nodes.
func (e election) isFirst() bool {
	first := cluster.Member{Name: e.self}
	for _, m := range e.members.View().Members() { // by name
		preferred := first.State != cluster.Up || m.Roles.Has(cluster.Core) && !first.Roles.Has(cluster.Core)
		if m.State == cluster.Up && !m.Failed && preferred {
			first = m
		}
	}
	return first.Name == e.self
}

// successors returns the nodes that would own the shards without this node. For the only worker, those are the core nodes.
func (e election) successors() (names []string) {
	others := slices.DeleteFunc(e.members.View().Members(), func(m cluster.Member) bool { return m.Name == e.self })
	view := cluster.NewView(others...)
	for shard := range e.journal.Shards() {
		if name := view.Owner(shard); name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}
