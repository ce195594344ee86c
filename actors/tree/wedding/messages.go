package wedding

import (
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/tree"
)

// Request is a command for a wedding's actor. Send it to the wedding's shard. It gets at most one reply.
// The types of commands are listed in actors/keeper/command.go.
type Request struct {
	keeper.Request
	ID        string
	Cancelled <-chan struct{} // closed when the sender no longer waits
	Reply     chan<- Reply    // must have room for the reply
}

// Reply is the result of a Request.
type Reply struct {
	Result keeper.Result
	Err    error
	// Lapsed is the shard's lease, if the command was refused only because its renewal is late.
	Lapsed tree.Lease
}
