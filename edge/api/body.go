package api

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/edge/input"
	"github.com/wedsync/wedsync/edge/problem"
)

// bodyTimeout is the time limit for receiving a request body.
const bodyTimeout = 5 * time.Second

// prepareBody reads an operation's body and strips any byte-order mark. It returns a problem if the body is
// not UTF-8, because text in a legacy encoding would be stored with the wrong characters.
func prepareBody(w http.ResponseWriter, r *http.Request, operation *huma.Operation) error {
	if operation.RequestBody == nil || r.Body == nil {
		return nil
	}
	_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(bodyTimeout)) // on error, the server's timeout applies
	raw, err := problem.ReadBody(w, r, operation.MaxBodyBytes)
	if err != nil {
		return err
	}
	text, err := input.Body(raw)
	if legacy, ok := errors.AsType[*input.Error](err); ok {
		return problem.New(problem.UTF8Invalid, "%v", legacy)
	}
	r.Body = io.NopCloser(bytes.NewReader(text))
	return nil
}
