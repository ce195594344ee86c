package actors

// ownerShares tracks how much of the work queue and the dead letters each owner uses.
type ownerShares struct{}
