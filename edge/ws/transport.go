package ws

import (
	"encoding/binary"
	"math"
	"sync"
	"time"

	"github.com/lxzan/gws"
)

// transport carries frames to one client. One goroutine at a time writes, with send and end; expire and
// cut may be called at any time.
type transport interface {
	// send writes frames as one message without blocking. If the write would block, it returns rest, which must
	// be called once before any other write. send may modify the slices but not their bytes.
	send(frames [][]byte) (rest func() error, err error)
	// end sends the close code and leaves closing the connection to the client. It may block.
	end(CloseCode)
	// expire sets the deadline for reads and writes, including a write that is already blocked.
	expire(time.Time)
	// cut closes the connection immediately.
	cut()
}

// socket is a WebSocket connection.
type socket struct {
	conn     *gws.Conn
	pipe     *pipe
	wire     wire
	compress bool // the client accepts compressed messages
}

// compressFrom is the size in bytes of the smallest message that is compressed.
const compressFrom = 512

func (s socket) send(frames [][]byte) (func() error, error) {
	opcode := gws.OpcodeText
	if s.wire == wireProtobuf {
		opcode = gws.OpcodeBinary
	} else {
		frames[0] = frames[0][1:]
	}
	size := 0
	for _, f := range frames {
		size += len(f)
	}
	if s.compress && size >= compressFrom {
		return func() error { return s.conn.Writev(opcode, frames...) }, nil
	}
	buf := messages.Get().(*[]byte) //nolint:errcheck // the pool holds only this type
	b := appendHeader((*buf)[:0], opcode, size)
	for _, f := range frames {
		b = append(b, f...)
	}
	rest, err := s.pipe.offer(b)
	if rest == nil && cap(b) <= 2*maxJoin {
		*buf = b
		messages.Put(buf)
	}
	return rest, err
}

// messages pools the buffers in which messages are assembled.
var messages = sync.Pool{New: func() any { return new([]byte) }}

// appendHeader appends the header of an unfragmented, unmasked message (RFC 6455, section 5.2).
func appendHeader(b []byte, opcode gws.Opcode, size int) []byte {
	const fin = 1 << 7
	b = append(b, fin|byte(opcode))
	switch {
	case size <= 125:
		return append(b, byte(size))
	case size <= math.MaxUint16:
		return binary.BigEndian.AppendUint16(append(b, 126), uint16(size))
	}
	return binary.BigEndian.AppendUint64(append(b, 127), uint64(size))
}

// end sends a close frame but keeps the connection open. Closing with unread data would reset the connection,
// and the client might never see the frame.
func (s socket) end(code CloseCode) {
	payload := binary.BigEndian.AppendUint16(nil, uint16(code))
	_ = s.conn.WriteMessage(gws.OpcodeCloseConnection, append(payload, code.Reason()...))
}

func (s socket) expire(at time.Time) {
	_ = s.pipe.SetDeadline(at)
}

func (s socket) cut() { _ = s.pipe.Close() }
