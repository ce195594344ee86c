package journal

// upgraded reports whether the log is in format 2, so that this node may write that format. Once true, it stays true. It
// does not block. Readers must accept both formats regardless, because another node may learn of the switch first.
func (j *Journal) upgraded() bool { return j.isUpgraded.Load() }
