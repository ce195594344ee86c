package node

import (
	"context"
	"errors"
	"fmt"

	"github.com/wedsync/wedsync/actors/monitoring/incidents"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/fitness"
	"github.com/wedsync/wedsync/edge"
)

// ErrRestart is returned by [Node.Close] if the node has stopped itself, because only a restart can repair its copy of the log.
// Pass its [Node.Config] to [Start], as "wedsync serve" does.
var ErrRestart = errors.New("the node must be started again")

// restart is what a node that has ended with ErrRestart leaves to its successor.
type restart struct {
	judge     *fitness.Judge
	logClosed <-chan struct{}
}

// awaitOldLog waits until the log of the node before a restart has closed. It has the directory and the ports until then, however
// long that takes.
func (n *Node) awaitOldLog(ctx context.Context) error {
	if n.cfg.restart == nil {
		return nil
	}
	select {
	case <-n.cfg.restart.logClosed:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("waiting for the log to close before the restart: %w", ctx.Err())
	}
}

// openFitness creates the monitor that decides whether this node is fit. addParts starts it.
func (n *Node) openFitness(context.Context) error {
	n.judge = &fitness.Judge{}
	if n.cfg.restart != nil {
		n.judge = n.cfg.restart.judge
	}
	c := fitness.Config{
		Node: n.cfg.Node.Name, Roles: n.cfg.Cluster.roles(), Gossip: n.gossip, Judge: n.judge, Logger: n.part("fitness"),
		Measure: n.vitals, Exclude: n.Journal.Health.Exclude,
		Changed: func(v fitness.Verdict) { n.clients.Suspend(v.State == fitness.CutOff) },
	}
	if n.gossip != nil {
		leases := n.Journal.Leases()
		leases.KeepRenewing()
		c.Renewed = leases.Valid
	}
	if c.Roles.Has(cluster.Core) {
		c.Cores = len(n.cfg.Cluster.Join)
	}
	n.fitness = fitness.NewSelfCheck(c)
	return nil
}

func (n *Node) vitals() fitness.Vitals {
	return fitness.Vitals{Vitals: n.Journal.Vitals(), Damaged: n.Journal.Integrity.Damaged(), Vendors: n.System.EgressFault()}
}

// runFitness runs the monitor until ctx is done. It stops the node with ErrRestart if the verdict demands that.
func (n *Node) runFitness(ctx context.Context) error {
	err := n.jobs.Run(ctx, "log-access", n.fitness.Run) // metrics have released the job's name
	v := n.fitness.Status().Verdict
	if !v.Restart || ctx.Err() != nil {
		return err
	}
	n.prepareRestart()
	return fmt.Errorf("%w, because %s", ErrRestart, v.Fault)
}

func (n *Node) prepareRestart() {
	n.restart.Store(&restart{judge: n.judge, logClosed: n.Journal.Closed()})
	n.killed.Store(true) // a graceful stop would wait for the log
	n.Journal.Disconnect()
}

// fitnessCheck reports the verdict without its details, because /readyz is public.
func (n *Node) fitnessCheck() edge.Check {
	return edge.Check{Name: incidents.FitnessComponent, Vital: true, State: func(context.Context) string {
		return string(n.fitness.Status().Verdict.Fault.Cause)
	}}
}
