package wedding

import (
	"bytes"
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/cluster/peers"
	"github.com/wedsync/wedsync/cluster/peers/remote"
)

// The kinds of messages between the Clients of different nodes.
const (
	kindCommand = "actors.wedding"       // as JSON, or in binary form if keeper.IsFrequent
	kindSaved   = "actors.wedding.saved" // a keeper.SaveResult
)

// Serve handles the messages from the Clients of other nodes. An unknown or invalid command reaches no actor.
func (c *Client) Serve(handle func(kind string, h peers.Handler)) {
	handle(kindCommand, func(ctx context.Context, from string, body []byte) ([]byte, error) {
		if bytes.HasPrefix(body, []byte("{")) {
			return c.serveJSON(ctx, body)
		}
		return c.serveBinary(ctx, from, body)
	})
	c.Peers.Listen(kindSaved, func(_ string, body []byte) {
		var notice keeper.SaveResult
		if remote.Unmarshal(body, &notice) == nil {
			c.saves.Finish(notice)
		}
	})
}

func (c *Client) askJSON(ctx context.Context, node, id string, request keeper.Request) (result keeper.Result, err error) {
	body, err := keeper.EncodeRequest(id, request)
	if err == nil {
		body, err = c.Peers.Ask(ctx, node, kindCommand, body)
	}
	if err == nil {
		err = event.Decode(body, &result)
	}
	return result, err
}

func (c *Client) serveJSON(ctx context.Context, body []byte) ([]byte, error) {
	id, request, err := keeper.DecodeRequest(body)
	if err != nil {
		return nil, err
	}
	result, err := c.askHere(ctx, id, request)
	if err != nil {
		return nil, err
	}
	return event.Encode(result)
}

func (c *Client) askBinary(ctx context.Context, node, id string, request keeper.Request) (result keeper.Result, err error) {
	body, err := keeper.MarshalFrequent(id, request)
	if err == nil {
		body, err = c.Peers.Ask(ctx, node, kindCommand, body)
	}
	if err == nil {
		err = remote.Unmarshal(body, &result)
	}
	c.saves.Expect(&result)
	return result, err
}

func (c *Client) serveBinary(ctx context.Context, from string, body []byte) ([]byte, error) {
	id, request, err := keeper.UnmarshalFrequent(body)
	if err != nil {
		return nil, err
	}
	result, err := c.askHere(ctx, id, request)
	if err != nil {
		return nil, err
	}
	result.AnnounceSave(from, func(notice keeper.SaveResult) {
		data, _ := remote.Marshal(notice)          // numbers always encode
		_ = c.Peers.Tell(from, kindSaved, data, 0) // without it, that node asks for a checkpoint
	})
	return remote.Marshal(result)
}
