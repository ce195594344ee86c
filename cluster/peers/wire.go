package peers

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"
)

// version is the wire format version. Raise it only for a change that older nodes would misread, not for a
// new field.
const version = 1

// MaxBody is the largest body of a request or response, in bytes.
const MaxBody = 1 << 20

// frame is a request or response. It is sent as JSON.
type frame struct {
	V    int    `json:"v"`
	ID   uint64 `json:"id"` // copied from the request to the response
	From string `json:"from"`

	Kind string        `json:"kind,omitempty"` // set in requests
	Left time.Duration `json:"left,omitempty"` // time until the caller's deadline

	Code string `json:"code,omitempty"` // set in error responses
	Text string `json:"text,omitempty"`

	Body []byte `json:"body,omitempty"`
}

func checkSize(body []byte) error {
	if len(body) > MaxBody {
		return fmt.Errorf("%w: %d bytes, the limit is %d", ErrTooLarge, len(body), MaxBody)
	}
	return nil
}

func (f *frame) encode() []byte {
	f.V = version
	data, _ := json.Marshal(f) // numbers and strings always encode
	return data
}

func decode(data []byte) (*frame, error) {
	f := &frame{}
	if err := json.Unmarshal(data, f); err != nil {
		return nil, fmt.Errorf("malformed message from another node: %w", err)
	}
	if f.V != version {
		return f, fmt.Errorf("%w: the message has version %d, but this node supports version %d", ErrUnsupported, f.V, version)
	}
	return f, nil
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
