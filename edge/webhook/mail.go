package webhook

import (
	"bytes"
	"io"
	"net/http"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/edge/problem"
)

// A mail with a photo is larger than any other webhook, and providers repeat a refused one for days. Its words come
// before its attachments, and the provider's other fields may come after them, so its middle is left out.
const (
	maxMailBytes  = 128 << 20 // size of an inbound mail, of which only the beginning and the end are read; if exceeded: body_too_large
	mailTailBytes = 64 << 10
)

// rawMail serves the URL for Mailgun, which posts raw mail only to one that ends in "mime".
func rawMail(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		r.SetPathValue("vendor", "email")
		next(w, r)
	}
}

// mayBeLargeMail reports whether a request has a password for mail, and may exceed the limit.
func (h *Handler) mayBeLargeMail(r *http.Request) bool {
	_, _, password := r.BasicAuth()
	large := r.ContentLength < 0 || r.ContentLength > int64(h.cfg.MaxBytes)
	plainMail := r.PathValue("vendor") == "email" && r.Header.Get("Content-Encoding") == ""
	return large && password && plainMail
}

// receiveMail is like receive, but checks the password first, and returns the start and the end of a body that is too large.
func (h *Handler) receiveMail(c *call, receiver contract.Receiver, lookupErr error) ([]byte, error) {
	if lookupErr != nil {
		return nil, lookupErr
	}
	if _, _, err := h.verify(c, receiver, nil); err != nil {
		return nil, err
	}
	c.markVerified()
	tail := min(mailTailBytes, h.cfg.MaxBytes/4)
	body := &abridged{headSize: h.cfg.MaxBytes - tail, tailSize: tail}
	if _, err := io.Copy(body, http.MaxBytesReader(c.w, c.r.Body, maxMailBytes)); err != nil {
		if p := problem.Of(err); p.Code != problem.Internal {
			return nil, p
		}
		return nil, problem.New(problem.BodyUnreadable, "the body was truncated or arrived too slowly").Because(err)
	}
	if body.cut && bytes.HasPrefix(bytes.TrimSpace(body.head), []byte("[")) { // no event of a batch may be left out
		return nil, problem.New(problem.BodyTooLarge, "the body is larger than %d bytes; send the events in parts", h.cfg.MaxBytes)
	}
	return body.bytes(), nil
}

// abridged keeps the start and the end of what is written to it.
type abridged struct {
	headSize, tailSize int
	head, tail         []byte
	cut                bool
}

func (a *abridged) Write(p []byte) (int, error) {
	n := min(len(p), a.headSize-len(a.head))
	a.head, a.tail = append(a.head, p[:n]...), append(a.tail, p[n:]...)
	if extra := len(a.tail) - a.tailSize; extra > 0 {
		a.tail, a.cut = a.tail[:copy(a.tail, a.tail[extra:])], true
	}
	return len(p), nil
}

// bytes joins the two, without half an escape sequence of a form or of JSON between them.
func (a *abridged) bytes() []byte {
	head := a.head
	if last := max(len(head)-len(`\u0000`), 0); a.cut {
		if at := bytes.IndexAny(head[last:], `%\`); at >= 0 {
			head = bytes.TrimRight(head[:last+at], `\`)
		}
	}
	return append(head, a.tail...)
}
