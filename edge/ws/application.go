package ws

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"

	"github.com/centrifugal/protocol"

	"github.com/wedsync/wedsync/edge/internal/bound"
)

// maxRPCAnswer limits the size of the application's response to an RPC call; if exceeded: ErrInternal.
const maxRPCAnswer = 1 << 20

// applicationResponse is the application's response to any request, in the format of Centrifugo's proxies
// (centrifugal.dev/docs/server/proxy).
type applicationResponse struct {
	Result json.RawMessage `json:"result"`
	Error  *struct {
		Code      uint32 `json:"code"`
		Message   string `json:"message"`
		Temporary bool   `json:"temporary"`
	} `json:"error"`
}

// callApplication sends a request to the application. The request succeeds only if the response has an object
// as its result and no error. In that case callApplication decodes the object into result and returns nil, nil.
// Otherwise it returns either the application's error for the client, or the reason why the response is unusable.
func (s *Server) callApplication(ctx context.Context, address string, header http.Header, request, result any) (*protocol.Error, error) {
	data, err := s.post(ctx, address, header, request)
	if err != nil {
		return nil, err
	}
	var r applicationResponse
	switch err := json.Unmarshal(data, &r); {
	case err != nil:
		return nil, fmt.Errorf("decoding the response: %w", bound.Error(err))
	case r.Error != nil && r.Error.Code == 0:
		return nil, fmt.Errorf("the response has an error without a code: %.200q", r.Error.Message)
	case r.Error != nil:
		return &protocol.Error{Code: r.Error.Code, Message: r.Error.Message, Temporary: r.Error.Temporary}, nil
	case !bytes.HasPrefix(r.Result, []byte("{")):
		return nil, errors.New("the response has neither an object as its result nor an error")
	}
	return nil, bound.Error(json.Unmarshal(r.Result, result))
}

// post sends a JSON request to the application and returns the body of its response.
func (s *Server) post(ctx context.Context, address string, header http.Header, request any) ([]byte, error) {
	body, err := json.Marshal(request)
	if err != nil {
		return nil, err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, address, bytes.NewReader(body)) // #nosec G704 -- the operator chooses the address
	if err != nil {
		return nil, err
	}
	maps.Copy(req.Header, header)
	req.Header.Set("Content-Type", "application/json")
	data, _, err := exchange(&s.application, req, maxRPCAnswer)
	return data, err
}

// exchange sends a request, and returns the response if it has status 200 and at most limit bytes.
func exchange(client *http.Client, req *http.Request, limit int) ([]byte, http.Header, error) {
	resp, err := client.Do(req) // #nosec G704 -- the operator chooses the address
	if err != nil {
		return nil, nil, err
	}
	defer func() { _ = resp.Body.Close() }()
	data, err := io.ReadAll(io.LimitReader(resp.Body, int64(limit)+1))
	switch {
	case resp.StatusCode != http.StatusOK:
		err = fmt.Errorf("the server responded with %s", resp.Status)
	case len(data) > limit:
		err = fmt.Errorf("the response is larger than %d bytes", limit)
	}
	return data, resp.Header, err
}
