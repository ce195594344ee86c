package journal

import "github.com/wedsync/wedsync/cluster/journal/internal/health"

// Vitals describes the disk and the replica of a core node or a single node.
type Vitals = health.Vitals

// Exclusion names the nodes that have stepped aside.
type Exclusion = health.Exclusion

// Exclude applies the verdicts of the nodes, including this one, until the next call. It does not wait for the disk.
// Cutting a node off requires Cluster.TLS, and the same call on every core node.
func (j *Journal) Exclude(e Exclusion) { j.watchdog.Exclude(e) }

// Failed returns why this node of a cluster should not finish its pending work, or nil if it should: its replica has shut
// itself down, its disk is too full, or it has stepped aside (see Exclude).
func (j *Journal) Failed() error { return j.watchdog.Failed() }

// Refuses returns why this node cannot store new events, or nil if it can. It reports a full disk earlier than
// Failed does, and also applies to a single node.
func (j *Journal) Refuses() error { return j.watchdog.Refuses() }

// DiskLow returns the free bytes on the store's disk, and the threshold below which new events are refused. low
// is an early warning that becomes true well before Refuses returns an error.
func (j *Journal) DiskLow() (left, least int64, low bool) { return j.watchdog.DiskLow() }

// Damaged returns an error that wraps ErrDamaged if damage to this node's files has been confirmed since Open, and nil
// otherwise. It takes no lock.
func (j *Journal) Damaged() error { return j.checker.Damaged() }

// DamageTrouble describes the damage that this node has found, and the damaged files that it has set aside, with their
// remedies. It returns "" if there is neither.
func (j *Journal) DamageTrouble() string { return j.checker.DamageTrouble() }
