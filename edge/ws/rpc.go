package ws

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"strings"

	"github.com/centrifugal/protocol"
)

const (
	// maxRPCAnswer limits the size of the application's response.
	maxRPCAnswer = 1 << 20
	// maxCalls limits one client's concurrent RPC calls.
	maxCalls = 16
)

// rpcCall and rpcAnswer are the request to the application and its response, in the format of Centrifugo's RPC
// proxy (centrifugal.dev/docs/server/proxy, rpc). Data that is not JSON is base64-encoded.
type rpcCall struct {
	Client   string          `json:"client"`
	User     string          `json:"user"`
	Protocol string          `json:"protocol"`
	Method   string          `json:"method"`
	Data     json.RawMessage `json:"data,omitempty"`
	B64Data  string          `json:"b64data,omitempty"`
}

type rpcAnswer struct {
	Result *struct {
		Data    json.RawMessage `json:"data"`
		B64Data string          `json:"b64data"`
	} `json:"result"`
	Error *applicationError `json:"error"`
}

// applicationError is an error that the application returns for the client.
type applicationError struct {
	Code      uint32 `json:"code"`
	Message   string `json:"message"`
	Temporary bool   `json:"temporary"`
}

func (e *applicationError) reply() *protocol.Error {
	return &protocol.Error{Code: e.Code, Message: e.Message, Temporary: e.Temporary}
}

// rpc forwards command id to the application in the background, so the client's other commands are not blocked.
func (c *client) rpc(id uint32, req *protocol.RPCRequest) *protocol.Error {
	if c.server.cfg.RPC == "" {
		return replyError(ErrNotAvailable, "rpc is not enabled on this server")
	}
	if c.calls.Add(1) > maxCalls {
		c.calls.Add(-1)
		return replyError(ErrLimitExceeded, "too many concurrent rpc calls")
	}
	call := rpcCall{Client: c.id, User: c.identity.user, Protocol: c.wire.String(), Method: strings.Clone(req.Method)}
	if json.Valid(req.Data) {
		call.Data = bytes.Clone(req.Data)
	} else {
		call.B64Data = base64.StdEncoding.EncodeToString(req.Data)
	}
	c.server.hub.tasks.Go(func() {
		defer c.calls.Add(-1)
		ctx, cancel := context.WithTimeout(c.server.hub.ctx, c.server.cfg.CommandTimeout)
		defer cancel()
		reply := &protocol.Reply{Id: id}
		reply.Rpc, reply.Error = c.call(ctx, call)
		c.answer("rpc", reply)
	})
	return nil
}

// call sends an RPC call to the application and returns its result.
func (c *client) call(ctx context.Context, call rpcCall) (*protocol.RPCResult, *protocol.Error) {
	answer, err := c.server.callApplication(ctx, call)
	if err != nil {
		c.log().Warn().Err(err).Str("method", call.Method).Msg("rpc call to the application failed")
		return nil, replyError(ErrInternal, "the request to the application failed")
	}
	if e := answer.Error; e != nil {
		return nil, e.reply()
	}
	data := []byte(answer.Result.Data)
	if answer.Result.B64Data != "" {
		if data, err = base64.StdEncoding.DecodeString(answer.Result.B64Data); err != nil || c.wire == wireJSON && !json.Valid(data) {
			c.log().Warn().AnErr("cause", err).Str("method", call.Method).Msg("the application returned rpc data that cannot be sent to the client")
			return nil, replyError(ErrInternal, "the application's response cannot be sent as JSON")
		}
	}
	return &protocol.RPCResult{Data: data}, nil
}

func (s *Server) callApplication(ctx context.Context, call rpcCall) (rpcAnswer, error) {
	var answer rpcAnswer
	err := s.post(ctx, s.cfg.RPC, nil, call, &answer)
	if err == nil && answer.Result == nil && (answer.Error == nil || answer.Error.Code == 0) {
		err = errors.New("the response has neither a result nor an error with a code")
	}
	return answer, err
}

// post sends a JSON request to the application and decodes its response.
func (s *Server) post(ctx context.Context, address string, header http.Header, question, answer any) error {
	body, err := json.Marshal(question)
	if err != nil {
		return err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, address, bytes.NewReader(body)) // #nosec G704 -- the operator chooses the address
	if err != nil {
		return err
	}
	maps.Copy(req.Header, header)
	req.Header.Set("Content-Type", "application/json")
	resp, err := s.application.Do(req) // #nosec G704 -- as above
	if err != nil {
		return err
	}
	defer func() { _ = resp.Body.Close() }()
	data, err := io.ReadAll(io.LimitReader(resp.Body, maxRPCAnswer+1))
	switch {
	case err != nil:
		return err
	case resp.StatusCode != http.StatusOK:
		return fmt.Errorf("the application responded with %s", resp.Status)
	case len(data) > maxRPCAnswer:
		return fmt.Errorf("the response is larger than %d bytes", maxRPCAnswer)
	}
	if err := json.Unmarshal(data, answer); err != nil {
		return fmt.Errorf("decoding the response: %w", err)
	}
	return nil
}
