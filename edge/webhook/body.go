package webhook

import (
	"bytes"
	"compress/gzip"
	"io"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/edge/problem"
)

// byteOrderMark is the UTF-8 byte order mark, which some senders put at the start of the body.
var byteOrderMark = []byte("\xef\xbb\xbf")

// verify checks a webhook's signature and returns the webhook, decompressed and without a byte order mark. The
// signature may cover either the compressed or the decompressed body, because senders differ.
func (h *Handler) verify(c *call, receiver contract.Receiver, sent []byte) (_ *contract.Inbound, id string, err error) {
	text, err := unpack(sent, c.r.Header.Get("Content-Encoding"), h.cfg.MaxBytes)
	if err != nil {
		return nil, "", err
	}
	in := &contract.Inbound{Header: c.r.Header, Body: text, URL: c.r.Host + c.r.URL.RequestURI()}
	if id, err = receiver.Verify(in, c.now); err != nil && !bytes.Equal(text, sent) {
		id, err = receiver.Verify(&contract.Inbound{Header: c.r.Header, Body: sent, URL: in.URL}, c.now)
	}
	if err != nil {
		return nil, "", verifyFailed(err)
	}
	in.Body = bytes.TrimPrefix(text, byteOrderMark)
	return in, id, nil
}

// unpack decompresses a body according to its Content-Encoding. The result must not exceed limit bytes.
func unpack(sent []byte, encoding string, limit int) ([]byte, error) {
	switch strings.ToLower(strings.TrimSpace(encoding)) {
	case "", "identity":
		return sent, nil
	case "gzip", "x-gzip":
	default:
		return nil, problem.New(problem.BodyUnreadable, "the Content-Encoding %.40q is not supported; send the body uncompressed or with gzip", encoding)
	}
	z, err := gzip.NewReader(bytes.NewReader(sent))
	if err != nil {
		return nil, problem.New(problem.BodyUnreadable, "the Content-Encoding is gzip, but the body is not gzip data").Because(err)
	}
	text, err := io.ReadAll(io.LimitReader(z, int64(limit)+1))
	if err != nil {
		return nil, problem.New(problem.BodyUnreadable, "the body's gzip data is corrupt").Because(err)
	}
	if len(text) > limit {
		return nil, problem.New(problem.BodyTooLarge, "the body is larger than %d bytes after decompression", limit)
	}
	return text, nil
}
