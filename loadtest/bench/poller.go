package main

import (
	"errors"
	"io"
	"net"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// poller reads all subscribers' connections from one goroutine, using epoll. When messages arrive one at a time,
// waking a goroutine per message costs a fifth more CPU, which the node needs too. The zero value is ready to
// use.
type poller struct {
	reads sync.WaitGroup // the goroutine that reads while any connection is open

	mu    sync.Mutex
	epoll int             // 0: there is none
	links map[int32]*link // by file descriptor
	open  int             // the number of open connections
}

// link is a subscriber's connection.
type link struct {
	*subscriber
	fd         int
	part       []byte      // an incomplete message
	subscribed func(error) // called with the subscribe result, and again when the connection closes
}

// socket is a file descriptor that Go's network poller does not manage.
type socket int

func (s socket) Write(b []byte) (int, error) { return unix.Write(int(s), b) }

// add takes over a subscriber's connection.
func (e *poller) add(s *subscriber, subscribed func(error)) {
	fd := detach(s.conn)
	s.conn, s.out = nil, socket(fd)
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.epoll == 0 {
		e.epoll, e.links = must.Get(unix.EpollCreate1(unix.EPOLL_CLOEXEC)), make(map[int32]*link)
	}
	must.Do(unix.EpollCtl(e.epoll, unix.EPOLL_CTL_ADD, fd, &unix.EpollEvent{Events: unix.EPOLLIN | unix.EPOLLRDHUP | edge, Fd: int32(fd)}))
	e.links[int32(fd)] = &link{subscriber: s, fd: fd, subscribed: subscribed}
	if e.open++; e.open == 1 {
		e.reads.Go(e.read)
	}
}

// edge is EPOLLET, which package unix defines as a negative number.
const edge = 1 << 31

// detach returns a duplicate of the connection's descriptor and closes the connection, so that Go's network
// poller is not woken by incoming data too.
func detach(conn *net.TCPConn) (fd int) {
	defer func() { _ = conn.Close() }()
	must.Do(must.Get(conn.SyscallConn()).Control(func(old uintptr) { fd = must.Get(unix.FcntlInt(old, unix.F_DUPFD_CLOEXEC, 0)) }))
	return fd
}

// close ends all connections.
func (e *poller) close() {
	e.mu.Lock()
	for _, l := range e.links {
		_ = unix.Shutdown(l.fd, unix.SHUT_RDWR)
	}
	e.mu.Unlock()
	e.reads.Wait()
	for _, l := range e.links {
		_ = unix.Close(l.fd)
	}
	if e.epoll != 0 {
		_ = unix.Close(e.epoll)
	}
	e.epoll, e.links = 0, nil
}

// read reads until no connection is open.
func (e *poller) read() {
	ready := make([]unix.EpollEvent, 256)
	buf := make([]byte, 128<<10) // more than one message, which has at most 64 KiB
	for {
		n, _ := unix.EpollWait(e.epoll, ready, -1) // the only possible error is EINTR
		for _, r := range ready[:max(n, 0)] {
			e.mu.Lock()
			l := e.links[r.Fd]
			e.mu.Unlock()
			if err := l.read(buf, r.Events&^unix.EPOLLIN != 0); err != nil && e.ended(l, err) {
				return
			}
		}
	}
}

// ended removes a closed connection and reports whether it was the last.
func (e *poller) ended(l *link, err error) bool {
	l.subscribed(err)
	e.mu.Lock()
	defer e.mu.Unlock()
	_ = unix.EpollCtl(e.epoll, unix.EPOLL_CTL_DEL, l.fd, nil)
	e.open--
	return e.open == 0
}

// read processes the available data. A short read means that the socket is drained, so read skips the extra
// system call unless the peer has closed.
func (l *link) read(buf []byte, ended bool) error {
	for {
		had := copy(buf, l.part)
		n, err := unix.Read(l.fd, buf[had:])
		switch {
		case errors.Is(err, unix.EINTR):
			continue
		case errors.Is(err, unix.EAGAIN):
			return nil
		case err != nil:
			return err
		case n == 0:
			return io.EOF
		}
		rest, err := l.messages(buf[:had+n], l.subscribed)
		if err != nil {
			return err
		}
		l.part = append(l.part[:0], rest...)
		if had+n < len(buf) && !ended {
			return nil
		}
	}
}
