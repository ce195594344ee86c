package registry

import "github.com/wedsync/wedsync/cluster/upgrade"

// Upgrade returns the gate for features that every node must understand. r may be nil.
func (r *Registry) Upgrade() *upgrade.Gate {
	if r == nil {
		return nil
	}
	return r.config.Upgrade
}
