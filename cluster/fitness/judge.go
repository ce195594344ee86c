package fitness

import "time"

// Tick is the interval between two steps of a Judge. It counts steps instead of reading a clock, so the time in which a
// process is paused or starved does not count against it.
const Tick = 250 * time.Millisecond

const (
	// A node returns when it has had no fault during its probation, which doubles if the same fault recurs within relapse.
	firstProbation   = 15 * time.Second
	longestProbation = 4 * time.Minute
	relapse          = 5 * time.Minute
	// rejoining is the further probation of a node that was cut off, in which it must reach the log again.
	rejoining = 2 * time.Second
	// neededAfter is how long the other nodes must need a node before it returns with its fault.
	neededAfter = 1500 * time.Millisecond
	// futileAfter is how long the other nodes may fail to write without a node that is cut off.
	futileAfter = 20 * time.Second
)

// State is how far a node has stepped aside.
type State int

// The states, in increasing order.
const (
	Fit    State = iota
	Aside        // it has no shards, leads nothing, and does not serve the log to workers and edge nodes
	CutOff       // it also has no connection to the other replicas of the log
)

// Verdict is a node's fitness. The zero value means that it is fit.
type Verdict struct {
	State   State
	Fault   Fault // why it has stepped aside
	Restart bool  // only a restart brings its replica back, and that is due
}

// streak is how long a condition has held without a break.
type streak time.Duration

func (s *streak) step(holds bool) time.Duration {
	if holds {
		*s += streak(Tick)
	} else {
		*s = 0
	}
	return time.Duration(*s)
}

// Judge decides one node's verdict. The zero value is ready to use. Keep it across restarts of the node, because it
// remembers relapses.
type Judge struct {
	verdict Verdict
	age     time.Duration // of the state
	wait    time.Duration // the time without a fault that ends the state

	lastCause Cause
	probation time.Duration // for lastCause

	replaceable, healthy, needed, restartable streak
}

// Step advances the judge by one Tick.
func (j *Judge) Step(v *Vitals, c *Cluster) Verdict {
	j.age += Tick
	fault := v.fault(c)
	if j.verdict.State == CutOff { // which causes other faults
		fault = v.diskFault()
	}
	j.stepAside(fault, v, c)
	repaired := j.restartable.step(v.Stopped != nil && v.diskWorks()) >= max(j.wait, firstProbation)
	if repaired || j.verdict.Fault.Cause == Damaged {
		return j.restart(fault)
	}
	j.returnIfHealthy(fault, v)
	j.returnIfNeeded(v, c)
	return j.verdict
}

// allowed returns how far the other nodes let this node step aside.
func (j *Judge) allowed(cause Cause, v *Vitals, c *Cluster) State {
	futile := j.verdict.State == CutOff && j.age >= futileAfter && !c.writes(futileAfter)
	switch successors := c.successors(); {
	case cause.blocksLog() && c.hasBetterQuorum(v.Sync) && !futile:
		return CutOff
	case cause == Damaged && successors > c.Size/2: // otherwise its restart would stop the log
		return CutOff
	case cause == "", cause == Damaged, successors == 0:
		return Fit
	case cause.stopsAllWork(), j.verdict.State != Fit:
		return Aside
	case !cause.blocksLog() && 2*successors >= c.Size:
		return Aside
	}
	return Fit
}

func (j *Judge) stepAside(fault Fault, v *Vitals, c *Cluster) {
	state := j.allowed(fault.Cause, v, c)
	further := state > j.verdict.State
	otherReason := state != Fit && state == j.verdict.State && fault.Cause != j.verdict.Fault.Cause
	if j.replaceable.step(further || otherReason) < fault.Cause.patience(v.Leader) {
		return
	}
	if further {
		j.beginProbation(fault.Cause)
		j.move(state)
	}
	j.verdict.Fault = fault
}

func (j *Judge) beginProbation(cause Cause) {
	if cause == j.lastCause && j.age < relapse {
		j.probation = min(2*j.probation, longestProbation)
	} else {
		j.probation = firstProbation
	}
	j.lastCause = cause
	j.wait = j.probation
}

func (j *Judge) returnIfHealthy(fault Fault, v *Vitals) {
	if j.verdict.State == Fit || j.healthy.step(fault.Cause == "") < j.wait {
		return
	}
	if j.verdict.State == Aside && v.Behind { // its shards would wait for the replica
		return
	}
	j.move(j.verdict.State - 1)
	j.wait = rejoining
}

func (j *Judge) returnIfNeeded(v *Vitals, c *Cluster) {
	state := j.allowed(j.verdict.Fault.Cause, v, c)
	if j.needed.step(state < j.verdict.State) >= neededAfter {
		j.move(state)
	}
}

// restart returns the node's last verdict. It is fit when it has started again.
func (j *Judge) restart(fault Fault) Verdict {
	if j.verdict.State == Fit { // a fault that all nodes share must not restart them all the time either
		j.beginProbation(fault.Cause)
	}
	j.move(Fit)
	j.restartable = 0
	return Verdict{State: CutOff, Fault: fault, Restart: true}
}

func (j *Judge) move(to State) {
	j.verdict.State = to
	if to == Fit {
		j.verdict.Fault = Fault{}
	}
	j.age = 0
	j.replaceable, j.healthy, j.needed = 0, 0, 0
}
