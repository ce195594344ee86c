package ws

import (
	"context"
	"runtime/debug"

	"github.com/centrifugal/protocol"

	"github.com/wedsync/wedsync/edge/internal/bound"
)

// handle runs the commands of one message. A panic closes this connection instead of crashing the node.
func (c *client) handle(data []byte) {
	defer func() {
		if p := recover(); p != nil {
			c.log().Error().Any("panic", p).Bytes("stack", debug.Stack()).Msg("a websocket command panicked")
			c.out.close(CloseInternal)
		}
	}()
	if c.refused || c.out.closedBy() != 0 {
		return
	}
	err := c.wire.each(data, func(cmd *protocol.Command) bool {
		c.run(cmd)
		return !c.refused && c.out.closedBy() == 0
	})
	if err != nil {
		c.log().Debug().Err(bound.Error(err)).Msg("websocket client sent a malformed command")
		c.server.metrics.command("undecodable", uint32(CloseBadRequest))
		c.out.close(CloseBadRequest)
	}
}

// kindOf returns the command's name. As in Centrifuge, only the first request in a command counts.
func kindOf(cmd *protocol.Command) string {
	switch {
	case cmd.Connect != nil:
		return "connect"
	case cmd.Subscribe != nil:
		return "subscribe"
	case cmd.Unsubscribe != nil:
		return "unsubscribe"
	case cmd.Publish != nil:
		return "publish"
	case cmd.History != nil:
		return "history"
	case cmd.Refresh != nil:
		return "refresh"
	case cmd.Send != nil:
		return "send"
	case cmd.Rpc != nil:
		return "rpc"
	case cmd.Presence != nil:
		return "presence"
	case cmd.PresenceStats != nil:
		return "presence_stats"
	case cmd.SubRefresh != nil:
		return "sub_refresh"
	case cmd.Ping != nil:
		return "ping"
	case cmd.Id == 0:
		return "pong"
	default:
		return "unknown"
	}
}

// run executes one command and replies, or closes the connection if the protocol defines no reply.
func (c *client) run(cmd *protocol.Command) {
	kind := kindOf(cmd)
	if code := c.misplaced(kind, cmd.Id); code != 0 {
		c.server.metrics.command(kind, uint32(code))
		c.out.close(code)
		return
	}
	if kind == "pong" {
		return
	}
	if c.identity != nil && c.identity.viewer.link() != "" && kind == "ping" { // a call sheet checks that the node is not frozen
		c.answer(kind, &protocol.Reply{Id: cmd.Id})
		return
	}
	if c.identity != nil && c.identity.viewer.link() != "" {
		c.answer(kind, &protocol.Reply{Id: cmd.Id, Error: replyError(ErrPermissionDenied, "a call sheet can only listen; connect with another token to use "+kind)})
		return
	}
	if c.identity != nil && !c.identity.mayRun(kind) {
		c.answer(kind, &protocol.Reply{Id: cmd.Id, Error: replyError(ErrPermissionDenied, "a visitor can only subscribe and read history; connect with a token to use "+kind)})
		return
	}
	ctx, cancel := context.WithTimeout(c.server.hub.ctx, c.server.cfg.CommandTimeout)
	defer cancel()
	c.heart.command(true)
	defer c.heart.command(false)
	reply := &protocol.Reply{Id: cmd.Id}
	switch kind {
	case "connect":
		reply.Error = c.connect(ctx, cmd.Id, cmd.Connect)
		c.refused = reply.Error != nil
	case "subscribe":
		reply.Error = c.subscribe(ctx, cmd.Id, cmd.Subscribe)
	case "refresh":
		reply.Refresh, reply.Error = c.refresh(ctx, cmd.Refresh)
	case "sub_refresh":
		reply.SubRefresh, reply.Error = c.subRefresh(ctx, cmd.SubRefresh)
	case "unsubscribe":
		reply.Unsubscribe = c.unsubscribe(cmd.Unsubscribe)
	case "publish":
		if reply.Error = c.checkOrder(cmd.Id); reply.Error == nil {
			reply.Publish, reply.Error = c.publish(ctx, cmd.Publish)
		}
	case "history":
		reply.History, reply.Error = c.history(ctx, cmd.History)
	case "rpc":
		if reply.Error = c.rpc(cmd.Id, cmd.Rpc); reply.Error == nil {
			return // the reply is sent when the call finishes
		}
	case "presence":
		reply.Presence, reply.Error = c.presence(ctx, cmd.Presence)
	case "presence_stats":
		reply.PresenceStats, reply.Error = c.presenceStats(ctx, cmd.PresenceStats)
	default:
		reply.Error = replyError(ErrNotAvailable, kind+" is not supported")
	}
	c.answer(kind, reply)
}

// misplaced returns a close code if the command is not allowed in the current state, and 0 otherwise.
func (c *client) misplaced(kind string, id uint32) CloseCode {
	switch {
	case kind == "pong" && c.identity != nil:
		if !c.heart.pong() {
			return CloseBadRequest
		}
		return 0
	case (kind == "connect") != (c.identity == nil):
		return CloseBadRequest
	case kind == "send" && id == 0:
		return CloseNotAvailable // it has no reply
	case id == 0, kind == "unknown":
		return CloseBadRequest
	}
	return 0
}

func (c *client) answer(kind string, reply *protocol.Reply) {
	var code uint32
	if reply.Error != nil {
		code = reply.Error.Code
		c.log().Debug().Str("command", kind).Uint32("code", code).Str("reason", bound.Message(reply.Error.Message)).Msg("websocket command rejected")
	}
	c.server.metrics.command(kind, code)
	sent := reply.Error == nil && (kind == "connect" || kind == "subscribe") // their replies must precede the first publication
	if !sent && c.out.closedBy() == 0 {
		c.out.pushNow(c.wire.encode(reply))
	}
}
