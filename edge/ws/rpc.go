package ws

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/centrifugal/protocol"
)

const (
	// maxMethodBytes limits the size of an RPC method's name; if exceeded: ErrBadRequest.
	maxMethodBytes = 256
	// maxCalls limits the concurrent RPC calls of one client; if exceeded: ErrLimitExceeded.
	maxCalls = 16
)

// rpcCall and rpcResult are the request to the application and its result, in the format of Centrifugo's RPC
// proxy (centrifugal.dev/docs/server/proxy, rpc). Data that is not JSON is base64-encoded.
type rpcCall struct {
	Client   string          `json:"client"`
	User     string          `json:"user"`
	Protocol string          `json:"protocol"`
	Method   string          `json:"method"`
	Data     json.RawMessage `json:"data,omitempty"`
	B64Data  string          `json:"b64data,omitempty"`
}

type rpcResult struct {
	Data    json.RawMessage `json:"data"`
	B64Data string          `json:"b64data"`
}

// rpc forwards command id to the application in the background, so the client's other commands are not blocked.
func (c *client) rpc(id uint32, req *protocol.RPCRequest) *protocol.Error {
	if c.server.cfg.RPC == "" {
		return replyError(ErrNotAvailable, "rpc is not enabled on this server")
	}
	if len(req.Method) > maxMethodBytes {
		return replyError(ErrBadRequest, fmt.Sprintf("the method name has %d bytes; the limit is %d", len(req.Method), maxMethodBytes))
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
	var result rpcResult
	refused, err := c.server.callApplication(ctx, c.server.cfg.RPC, nil, call, &result)
	if err != nil {
		c.log().Warn().Err(err).Str("method", call.Method).Msg("rpc call to the application failed")
		return nil, replyError(ErrInternal, "the request to the application failed")
	}
	if refused != nil {
		return nil, refused
	}
	data := []byte(result.Data)
	if result.B64Data != "" {
		if data, err = base64.StdEncoding.DecodeString(result.B64Data); err != nil || c.wire == wireJSON && !json.Valid(data) {
			c.log().Warn().AnErr("cause", err).Str("method", call.Method).Msg("the application returned rpc data that cannot be sent to the client")
			return nil, replyError(ErrInternal, "the application's response cannot be sent as JSON")
		}
	}
	return &protocol.RPCResult{Data: data}, nil
}
