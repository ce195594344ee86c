package ws

// stackBytes is about how much stack a command or a fan-out needs.
const stackBytes = 12 << 10

// growStack grows a new goroutine's stack in one step, while it has almost no frames to copy. Otherwise the stack
// would double three times in the middle of the work.
//
//go:noinline
func growStack() {
	var frame [stackBytes]byte
	keepFrame(frame[:])
}

// keepFrame prevents the compiler from removing the frame.
//
//go:noinline
func keepFrame([]byte) {}
