package ws

import (
	"encoding/binary"

	"github.com/wedsync/wedsync/edge/access"
)

// stranger parses the frame headers of a client that is not authenticated yet. It charges each announced payload
// size to the memory budget that all such clients share.
type stranger struct {
	*access.Stranger
	most   int // maximum message size; larger frames are rejected anyway
	header [14]byte
	have   int    // header bytes read so far
	left   uint64 // payload bytes remaining
}

// read processes the next bytes from the connection.
func (s *stranger) read(b []byte) error {
	for len(b) > 0 {
		if s.left > 0 {
			n := min(uint64(len(b)), s.left)
			s.left, b = s.left-n, b[n:]
			continue
		}
		s.header[s.have], b = b[0], b[1:]
		s.have++
		size, whole := payloadSize(s.header[:s.have])
		if !whole {
			continue
		}
		if s.left, s.have = size, 0; size <= uint64(s.most) {
			if err := s.Take(int(size)); err != nil {
				return err
			}
		}
	}
	return nil
}

// payloadSize parses a frame header (RFC 6455, section 5.2). whole is false if the header is incomplete.
func payloadSize(header []byte) (size uint64, whole bool) {
	if len(header) < 2 {
		return 0, false
	}
	extended := header[2:]
	mask := 4 * int(header[1]>>7) // the length of the masking key, which follows the size
	switch size = uint64(header[1] & 0x7f); {
	case size == 126 && len(extended) >= 2+mask:
		return uint64(binary.BigEndian.Uint16(extended)), true
	case size == 127 && len(extended) >= 8+mask:
		return binary.BigEndian.Uint64(extended), true
	case size < 126 && len(extended) >= mask:
		return size, true
	}
	return 0, false
}

// releaseBudget stops charging the connection, once the client is authenticated or gone.
func (p *pipe) releaseBudget() {
	if p.stranger != nil {
		p.stranger.Known()
		p.stranger = nil
	}
}

// releaseBudget must be called by the reading goroutine.
func (c *client) releaseBudget() {
	if s, ok := c.out.to.(socket); ok {
		s.pipe.releaseBudget()
	}
}
