package ws

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"net"
	"sync"
	"syscall"
)

// pipe is the network connection under a WebSocket. It keeps concurrently written frames from interleaving.
type pipe struct {
	net.Conn
	socket syscall.RawConn // nil if there is no raw socket, as with TLS
	mu     sync.Mutex      // held while a frame is written

	stranger *stranger // nil once the client is authenticated; used only by the reading goroutine

	// The arguments and results of writeNow, guarded by mu. Local variables would be allocated for every
	// message.
	write func(fd uintptr)
	frame []byte
	n     int
	err   error
}

func newPipe(conn net.Conn) *pipe {
	p := &pipe{Conn: conn}
	if c, ok := conn.(syscall.Conn); ok {
		p.socket, _ = c.SyscallConn() // nil on error
		p.write = func(fd uintptr) { p.n, p.err = writeSocket(fd, p.frame) }
	}
	return p
}

// readBuffer is large enough for most client messages. Larger messages bypass the buffer.
const readBuffer = 512

// reader returns a reader for the connection that starts with the bytes the HTTP server has already buffered.
// Reusing the server's reader would keep about 12 KiB of request state alive for the life of the connection.
func (p *pipe) reader(last *bufio.Reader) *bufio.Reader {
	n := last.Buffered()
	if n == 0 {
		return bufio.NewReaderSize(p, readBuffer)
	}
	ahead, _ := last.Peek(n) // cannot fail: n bytes are buffered
	if p.stranger != nil {
		_ = p.stranger.read(ahead) // an exceeded budget is reported on the next read
	}
	return bufio.NewReaderSize(io.MultiReader(bytes.NewReader(bytes.Clone(ahead)), p), readBuffer)
}

// Read reads directly from the socket, which uses about 60 bytes less stack than Conn.Read. That keeps an idle
// connection's goroutine within its initial 2 KiB stack instead of growing it to 4 KiB.
func (p *pipe) Read(b []byte) (int, error) {
	if p.socket == nil {
		n, err := p.Conn.Read(b)
		return p.counted(b, n, err)
	}
	var n int
	var failed error
	ended := p.socket.Read(func(fd uintptr) bool {
		for {
			n, failed = syscall.Read(int(fd), b)
			if failed != syscall.EINTR {
				return failed != syscall.EAGAIN
			}
		}
	})
	switch {
	case ended != nil:
		return 0, ended
	case failed != nil:
		return 0, failed
	case n == 0:
		return 0, io.EOF
	}
	return p.counted(b, n, nil)
}

// counted charges a read to the memory budget for unauthenticated clients, and fails if the budget is exceeded.
// It does so in another goroutine to keep the reading goroutine's stack small.
func (p *pipe) counted(b []byte, n int, err error) (int, error) {
	if n <= 0 || p.stranger == nil {
		return n, err
	}
	refused := make(chan error)
	go func() { refused <- p.stranger.read(b[:n]) }()
	if refused := <-refused; refused != nil {
		return 0, refused
	}
	return n, err
}

// Write writes a frame, blocking until the socket has accepted all of it.
func (p *pipe) Write(frame []byte) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.Conn.Write(frame)
}

// offer writes as much of a frame as it can without blocking. If bytes remain, it returns rest, which blocks
// until they are written. The caller must call rest exactly once; no other frame can interrupt it.
func (p *pipe) offer(frame []byte) (rest func() error, err error) {
	if p.socket == nil || !p.mu.TryLock() {
		return func() error {
			_, err := p.Write(frame)
			return err
		}, nil
	}
	n, err := p.writeNow(frame)
	if err == nil && n < len(frame) {
		return func() error {
			defer p.mu.Unlock()
			_, err := p.Conn.Write(frame[n:])
			return err
		}, nil
	}
	p.mu.Unlock()
	return nil, err
}

// writeNow writes as much as it can without blocking. The caller must hold p.mu.
func (p *pipe) writeNow(b []byte) (int, error) {
	p.frame = b
	ended := p.socket.Control(p.write)
	p.frame = nil
	switch {
	case ended != nil:
		return 0, ended
	case errors.Is(p.err, syscall.EAGAIN), errors.Is(p.err, syscall.EINTR):
		return 0, nil
	}
	return p.n, p.err
}
