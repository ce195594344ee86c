package peers

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// batchBytes is the size at which a batch is split.
	batchBytes = 1 << 20
	// maxQueued limits the bytes that wait for one node. Further messages fail with ErrBusy.
	maxQueued = 32 << 20
	// frameOverhead is roughly the size of a frame without its body.
	frameOverhead = 64
)

// writer collects the frames for one node, and sends them in order. It is safe for concurrent use.
type writer struct {
	send      func([]*frame)
	sending   chan struct{} // has an element during a flush, which may wait for the receiver
	responses atomic.Uint64 // counts the responses to its requests and probes

	mu     sync.Mutex
	frames []*frame
	bytes  int
	due    time.Time // when timer fires, if there are frames
	timer  *time.Timer
}

// add queues a frame. It leaves with the earlier ones, when the first of them has waited for as long as it may.
func (w *writer) add(f *frame, within time.Duration) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.bytes > maxQueued {
		return fmt.Errorf("%w: %d bytes are waiting to be sent", ErrBusy, w.bytes)
	}
	w.frames = append(w.frames, f)
	w.bytes += f.size()
	due := time.Now().Add(within)
	if len(w.frames) > 1 && !due.Before(w.due) {
		return nil
	}
	w.due = due
	if w.timer == nil {
		w.timer = time.AfterFunc(within, w.flush)
	} else {
		w.timer.Reset(within)
	}
	return nil
}

// flush sends the queued frames.
func (w *writer) flush() {
	w.sending <- struct{}{}
	defer func() { <-w.sending }()
	w.mu.Lock()
	frames := w.frames
	w.frames, w.bytes = nil, 0
	w.mu.Unlock()
	for len(frames) > 0 {
		n := fitting(frames)
		w.send(frames[:n])
		frames = frames[n:]
	}
}

// fitting returns the number of leading frames for one batch, which is at least one.
func fitting(frames []*frame) int {
	size := 0
	for i, f := range frames {
		size += f.size()
		if i > 0 && size > batchBytes {
			return i
		}
	}
	return len(frames)
}

func (f *frame) size() int { return frameOverhead + len(f.Body) + len(f.Text) }
