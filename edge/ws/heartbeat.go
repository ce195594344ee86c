package ws

import (
	"math/rand/v2"
	"sync"
	"time"
)

// heartbeat enforces a connection's deadlines: first for the connect command, then for each pong. It is safe for
// concurrent use.
type heartbeat struct {
	pongs             bool // whether the client is expected to send pongs
	interval, timeout time.Duration
	ping              func()
	expire            func(CloseCode)

	mu    sync.Mutex
	timer *time.Timer
	phase phase
	busy  bool // a command is running, so later messages are not read yet
	late  bool // the pong deadline passed while busy
}

type phase uint8

const (
	connecting phase = iota // waiting for the connect command
	resting                 // until the next ping
	waiting                 // for a pong
	answered                // the pong arrived; resting follows when the pong timeout ends
	stopped
)

func newHeartbeat(cfg Config, pongs bool, ping func(), expire func(CloseCode)) *heartbeat {
	h := &heartbeat{pongs: pongs, interval: cfg.PingInterval, timeout: cfg.PongTimeout, ping: ping, expire: expire}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.timer = time.AfterFunc(cfg.ConnectTimeout, h.beat)
	return h
}

// connected starts the pings. The first ping is early by a random amount of up to half an interval, so that
// clients that connected together are not pinged together.
func (h *heartbeat) connected() {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.phase != connecting {
		return
	}
	h.phase = resting
	h.timer.Reset(h.interval/2 + rand.N(h.interval/2))
}

// pong records a pong and reports whether one was expected.
func (h *heartbeat) pong() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.phase == stopped {
		return true
	}
	due := h.phase == waiting
	if due {
		h.phase = answered
	}
	return due
}

// command records whether a command is running. A pong cannot be read during a command, so a deadline that
// passes meanwhile is extended.
func (h *heartbeat) command(underWay bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.busy = underWay
	if h.late && h.phase == waiting {
		h.late = false
		h.timer.Reset(h.timeout)
	}
}

func (h *heartbeat) stop() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.phase = stopped
	h.timer.Stop()
}

func (h *heartbeat) beat() {
	h.mu.Lock()
	was := h.phase
	h.late = was == waiting && h.busy
	late := h.late
	switch was {
	case resting:
		h.timer.Reset(h.interval)
		if h.pongs {
			h.phase = waiting
			h.timer.Reset(h.timeout)
		}
	case answered:
		h.phase = resting
		h.timer.Reset(h.interval - h.timeout)
	}
	h.mu.Unlock()
	switch {
	case was == connecting:
		h.expire(CloseConnectTimeout)
	case was == resting:
		h.ping()
	case was == waiting && !late:
		h.expire(CloseNoPong)
	}
}
