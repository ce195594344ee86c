package main

import (
	"context"
	"net"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// poller reads all subscribers' connections from one goroutine, using epoll. When messages arrive one at a time,
// waking a goroutine per message costs a fifth more CPU, which the node needs too.
type poller struct {
	epoll int

	mu   sync.Mutex
	byFD map[int]*subscriber
}

// startPoller starts a poller, which closes its connections when the current section ends.
func (b *bench) startPoller() *poller {
	e := &poller{epoll: must.Get(unix.EpollCreate1(unix.EPOLL_CLOEXEC)), byFD: map[int]*subscriber{}}
	var reading sync.WaitGroup
	b.Cleanup(func() {
		reading.Wait()
		for fd := range e.byFD {
			_ = unix.Close(fd)
		}
		_ = unix.Close(e.epoll)
	})
	ctx := b.sectionContext()
	reading.Go(func() { b.Try(func() { e.read(ctx) }) })
	return e
}

// socket is a file descriptor that Go's network poller does not manage.
type socket int

func (s socket) Write(b []byte) (int, error) { return unix.Write(int(s), b) }

// edge is EPOLLET, which package unix defines as a negative number.
const edge = 1 << 31

// add takes over a subscriber's connection. It keeps a duplicate of the descriptor and closes conn, so that Go's network
// poller is not woken by incoming data too.
func (e *poller) add(s *subscriber, conn *net.TCPConn) {
	var fd int
	must.Do(must.Get(conn.SyscallConn()).Control(func(old uintptr) { fd = must.Get(unix.FcntlInt(old, unix.F_DUPFD_CLOEXEC, 0)) }))
	_ = conn.Close()
	e.mu.Lock()
	defer e.mu.Unlock()
	e.byFD[fd], s.out = s, socket(fd)
	must.Do(unix.EpollCtl(e.epoll, unix.EPOLL_CTL_ADD, fd, &unix.EpollEvent{Events: unix.EPOLLIN | unix.EPOLLRDHUP | edge, Fd: int32(fd)}))
}

// read reads until ctx is done, which it notices within 100 ms.
func (e *poller) read(ctx context.Context) {
	ready, buf := make([]unix.EpollEvent, 256), new(buffer)
	for ctx.Err() == nil {
		n, _ := unix.EpollWait(e.epoll, ready, 100) // the only possible error is EINTR
		for _, r := range ready[:max(n, 0)] {
			e.mu.Lock()
			s := e.byFD[int(r.Fd)]
			e.mu.Unlock()
			must.Do(s.read(int(r.Fd), buf, r.Events&^unix.EPOLLIN != 0))
		}
	}
}
