package peers

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fxamacker/cbor/v2"
	"github.com/klauspost/compress/s2"
)

// MaxBody is the largest body of a request or response, in bytes.
const MaxBody = 1 << 20

// frame is one message.
type frame struct {
	Type frameType `cbor:"1,keyasint,omitempty"`
	ID   uint64    `cbor:"2,keyasint,omitempty"` // of the request
	From string    `cbor:"-"`                    // the receiver copies it from the batch

	Kind string        `cbor:"3,keyasint,omitempty"`
	Left time.Duration `cbor:"4,keyasint,omitempty"` // time until the caller's deadline

	Code string `cbor:"5,keyasint,omitempty"` // set in error responses
	Text string `cbor:"6,keyasint,omitempty"`

	Body []byte `cbor:"7,keyasint,omitempty"`
}

// frameType says what a frame is. Nodes exchange the numbers, and ignore those that they do not know.
type frameType uint8

const (
	request frameType = iota
	response
	oneWay
	probe   // asks whether a request is being handled
	running // answers that it is
)

// batch is the frames that travel together. It is sent as CBOR (RFC 8949), compressed with S2, so that the payload that
// a change's deliveries share is sent once.
type batch struct {
	From   string   `cbor:"1,keyasint"`
	Frames []*frame `cbor:"2,keyasint"`
}

func (b batch) encode() []byte {
	data, _ := cbor.Marshal(b) // numbers and strings always encode
	return s2.Encode(nil, data)
}

func decodeBatch(data []byte) (b batch, err error) {
	if size, _ := s2.DecodedLen(data); size > maxQueued {
		return b, fmt.Errorf("%w: %d bytes", ErrTooLarge, size)
	}
	if data, err = s2.Decode(nil, data); err == nil {
		err = cbor.Unmarshal(data, &b)
	}
	if err == nil && slices.Contains(b.Frames, nil) {
		err = errors.New("a frame is null")
	}
	return b, err
}

// codeUnreachable marks a response that stands for a failure of the transport. No handler's error gets it.
const codeUnreachable = "unreachable"

func unreachableFrame(id uint64, why string) *frame {
	return &frame{Type: response, ID: id, Code: codeUnreachable, Text: why}
}

func checkSize(body []byte) error {
	if len(body) > MaxBody {
		return fmt.Errorf("%w: %d bytes, the limit is %d", ErrTooLarge, len(body), MaxBody)
	}
	return nil
}

// Errors returned by Ask.
var (
	ErrUnreachable = errors.New("peers: node is unreachable")
	ErrUnsupported = errors.New("peers: node does not support this request")
	ErrBusy        = errors.New("peers: too many concurrent requests")
	ErrTooLarge    = errors.New("peers: message is too large")
	ErrClosed      = errors.New("peers: closed")
)

// codes maps wire codes to the errors that a response can carry.
var codes = map[string]error{"unsupported": ErrUnsupported, "busy": ErrBusy, "too_large": ErrTooLarge}

// codeOf returns the wire code of an error, or "failed" if it has none.
func (p *Peers) codeOf(err error) string {
	for _, known := range []map[string]error{codes, p.cfg.Errors} {
		for code, e := range known {
			if errors.Is(err, e) {
				return code
			}
		}
	}
	return "failed"
}

// errorOf converts an error response to an error that wraps the matching sentinel, if there is one.
func (p *Peers) errorOf(f *frame) error {
	if f.Code == codeUnreachable {
		return fmt.Errorf("%w: %s", ErrUnreachable, f.Text)
	}
	err, ok := codes[f.Code]
	if !ok {
		err, ok = p.cfg.Errors[f.Code]
	}
	if !ok {
		return errors.New(f.Text)
	}
	if strings.HasPrefix(f.Text, err.Error()) {
		return fmt.Errorf("%w%s", err, f.Text[len(err.Error()):])
	}
	return fmt.Errorf("%w: %s", err, f.Text)
}
