package delivery

import "errors"

// ErrNoLeaseholder means that no reachable node currently owns an integration's shard.
var ErrNoLeaseholder = errors.New("actors: no reachable node owns the shard right now; try again")

// ErrCannotGiveUp means that a delivery is not waiting in its lane. The error that wraps it says why.
var ErrCannotGiveUp = errors.New("the delivery cannot be given up")
