package ws

import (
	"sync"
	"time"
)

// maxJoin limits the bytes of queued frames that are joined into one WebSocket message. Larger messages save few
// system calls and stall the client's parser.
const maxJoin = 64 << 10

// keepFrames is the largest capacity at which an empty buffer is reused. Larger buffers are freed, so that ten
// thousand clients do not each keep the memory from a burst.
const keepFrames = 32

// outbox is one client's send queue. Frames are written in the order in which they were pushed. The shared
// writers or the caller of pushNow do that; if the client's socket is full, a temporary goroutine takes over. It is
// safe for concurrent use.
type outbox struct {
	to           transport
	limit        int
	closeTimeout time.Duration
	metrics      *metrics
	writers      *writers
	behind       *outbox // next in the writers' queue; only writers uses it

	mu      sync.Mutex
	frames  [][]byte
	spare   [][]byte      // swapped with frames for each batch
	bytes   int           // queued or being written
	room    chan struct{} // closed when offer can queue again; nil if no caller is waiting
	closing CloseCode     // 0: open
	busy    bool          // a write is running or scheduled
	dead    bool          // the connection is gone
}

func newOutbox(to transport, cfg Config, m *metrics, w *writers) *outbox {
	return &outbox{to: to, limit: cfg.QueueBytes, closeTimeout: cfg.CloseTimeout, metrics: m, writers: w}
}

// push queues frames. When the client's queue is full, the connection is closed as slow.
func (o *outbox) push(frames ...[]byte) {
	if o.queue(frames) {
		o.writers.add(o)
	}
}

// pushNow is like push, but if no write is running, the caller writes the frames itself. It never blocks on the
// client. For a few clients, that is cheaper than waking a writer.
func (o *outbox) pushNow(frames ...[]byte) {
	if o.queue(frames) {
		o.write()
	}
}

// queue appends frames to the queue, and reports whether the caller must start a write.
func (o *outbox) queue(frames [][]byte) (start bool) {
	o.mu.Lock()
	if o.closing != 0 || o.dead {
		o.mu.Unlock()
		return false
	}
	for _, frame := range frames {
		// One frame of any size may be queued behind the current write.
		if o.bytes+len(frame) > o.limit && (len(o.frames) > 0 || o.bytes > o.limit) {
			o.mu.Unlock()
			o.close(CloseSlow)
			return false
		}
		o.frames = append(o.frames, frame)
		o.bytes += len(frame)
	}
	start = !o.busy
	o.busy = true
	o.mu.Unlock()
	return start
}

// catchUpBytes limits how much of a client's queue is filled with missed events. The rest is reserved for live
// events.
const catchUpBytes = 2 * maxJoin

// offer queues as many frames as fit now, and returns their number. The room channel is closed when more will
// fit. It is nil if all frames were queued or the connection is closing.
func (o *outbox) offer(frames [][]byte) (n int, room <-chan struct{}) {
	o.mu.Lock()
	if o.closing != 0 || o.dead {
		o.mu.Unlock()
		return len(frames), nil
	}
	for n < len(frames) && o.fits(len(frames[n]), catchUpBytes) {
		o.frames = append(o.frames, frames[n])
		o.bytes += len(frames[n])
		n++
	}
	if n < len(frames) {
		if o.room == nil {
			o.room = make(chan struct{})
		}
		room = o.room
	}
	start := !o.busy && n > 0
	o.busy = o.busy || start
	o.mu.Unlock()
	if start {
		o.writers.add(o)
	}
	return n, room
}

// fits reports whether size more bytes keep the queue within most and within half of its limit. An empty queue
// always has room. The caller must hold mu.
func (o *outbox) fits(size, most int) bool {
	return o.bytes == 0 || o.bytes+size <= min(most, o.limit/2)
}

// takes reports whether a reply of the given size leaves room for other frames.
func (o *outbox) takes(size int) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.fits(size, o.limit)
}

// close flushes the queue (except for CloseSlow) and sends a close frame. The client then has closeTimeout to
// close its side. Later calls do nothing.
func (o *outbox) close(code CloseCode) {
	o.mu.Lock()
	if o.closing != 0 || o.dead {
		o.mu.Unlock()
		return
	}
	o.closing = code
	if code == CloseSlow {
		o.drop()
	}
	start := !o.busy
	o.busy = true
	o.mu.Unlock()
	o.to.expire(time.Now().Add(o.closeTimeout))
	if start {
		o.writers.add(o)
	}
}

// closedBy returns the code that close was called with, or 0.
func (o *outbox) closedBy() CloseCode {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.closing
}

// kill discards the queue after the connection is gone.
func (o *outbox) kill() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.dead = true
	o.drop()
}

func (o *outbox) drop() {
	clear(o.frames)
	o.frames = o.frames[:0]
	o.bytes = 0
	o.admit()
}

// admit wakes the callers waiting for room, once a full message fits. The caller must hold mu.
func (o *outbox) admit() {
	if o.room != nil && o.fits(maxJoin, catchUpBytes) {
		close(o.room)
		o.room = nil
	}
}

// write writes the queued frames without blocking on the client.
func (o *outbox) write() {
	batch, code := o.take()
	switch {
	case batch != nil:
		o.flush(batch)
	case code != 0:
		go o.to.end(code)
	}
}

// flush writes a batch, and reschedules the outbox if more frames arrived meanwhile.
func (o *outbox) flush(batch [][]byte) {
	for len(batch) > 0 {
		n, size := joinable(batch)
		rest, err := o.to.send(batch[:n])
		if rest != nil {
			go func() { o.flush(o.wrote(batch, n, size, rest())) }()
			return
		}
		batch = o.wrote(batch, n, size, err)
	}
	if o.hasMore() {
		o.writers.again(o)
	}
}

// take returns the queued frames. If there are none, it returns the pending close code, if any.
func (o *outbox) take() (batch [][]byte, code CloseCode) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.dead {
		return nil, 0
	}
	if len(o.frames) == 0 {
		return nil, o.closing
	}
	batch = o.frames
	o.frames, o.spare = o.spare[:0], nil
	if cap(batch) <= keepFrames {
		o.spare = batch
	}
	return batch, 0
}

// wrote accounts for the first n frames of a batch, and returns the frames that remain to be written.
func (o *outbox) wrote(batch [][]byte, n, size int, err error) [][]byte {
	if err != nil {
		o.kill()
		return nil
	}
	o.metrics.wrote(n, size)
	clear(batch[:n])
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.closing == CloseSlow {
		return nil
	}
	o.bytes -= size
	o.admit()
	return batch[n:]
}

// hasMore reports whether frames or a close frame remain to be written.
func (o *outbox) hasMore() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.busy = len(o.frames) > 0 || o.closing != 0
	return o.busy && !o.dead
}

// joinable returns how many of the frames fit in one message, and their total size.
func joinable(frames [][]byte) (n, size int) {
	for _, f := range frames {
		if n > 0 && size+len(f) > maxJoin {
			break
		}
		n++
		size += len(f)
	}
	return n, size
}
