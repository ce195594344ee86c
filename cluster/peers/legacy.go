package peers

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/cluster/internal/signal"
)

// This file serves only nodes of release 1.4, and a Log without posts. Each request is a JSON message of its own.

const (
	// legacyPrefix begins the Addr of a node of release 1.4.
	legacyPrefix = "log-"
	// version is the version of the JSON format.
	version = 1
)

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

// serveLegacy handles a request. It does not block.
func (p *Peers) serveLegacy(data []byte, answer func([]byte) error) {
	respond := func(f *frame) {
		if err := answer(f.encode()); err != nil {
			p.log.Warn().Err(err).Msg("failed to send a response to another node")
		}
	}
	switch f, err := decode(data); {
	case f == nil:
		p.log.Warn().Err(err).Msg("dropping a malformed request from another node")
	case p.alive.Err() != nil: // the caller's next ping fails
	case err != nil:
		p.reply(respond, f, nil, err)
	case f.Kind == pingKind:
		p.reply(respond, f, []byte(p.addr), nil)
	default:
		p.dispatch(f, respond)
	}
}

const (
	// pingKind is the kind of a request that a node answers immediately with its Addr.
	pingKind = ""
	// pingEvery is how often a node is pinged while a request to it is outstanding. The log connection gives no
	// other sign that the node has stopped, restarted or been cut off.
	pingEvery = time.Second
	// pingTimeout is how long a node has to answer a ping.
	pingTimeout = 3 * time.Second
)

// legacyRoundTrip sends a request and waits for the response, for as long as the node answers pings.
func (p *Peers) legacyRoundTrip(ctx context.Context, log Log, node, addr string, request []byte) (*frame, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer context.AfterFunc(p.alive, func() { cancel(ErrClosed) })()
	go func() {
		for range signal.Ticks(ctx.Done(), pingEvery) {
			if err := p.ping(ctx, log, node, addr); err != nil {
				cancel(fmt.Errorf("%w: %s", ErrUnreachable, err.Error()))
				return
			}
		}
	}()
	go func() {
		for range signal.Ticks(ctx.Done(), memberPoll) {
			if current, _ := p.cfg.Resolve(node); current != addr {
				cancel(fmt.Errorf("%w: it has left the cluster", ErrUnreachable))
			}
		}
	}()
	data, there, err := log.Request(ctx, node, request)
	switch {
	case err == nil && there:
		return decode(data)
	case ctx.Err() != nil:
		return nil, context.Cause(ctx)
	case err != nil: // not wrapped: callers would take it for an error of the handler's own use of the log
		return nil, fmt.Errorf("%w: %s", ErrUnreachable, err.Error())
	}
	return nil, fmt.Errorf("%w: it is not connected to the log", ErrUnreachable)
}

// ping returns an error unless the node responds and is still the process that addr identifies.
func (p *Peers) ping(ctx context.Context, log Log, node, addr string) error {
	ctx, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	response, there, err := log.Request(ctx, node, (&frame{From: p.cfg.Node, Kind: pingKind}).encode())
	if err != nil || !there {
		return errors.New("it stopped responding to pings")
	}
	if f, err := decode(response); err != nil || string(f.Body) != addr {
		return errors.New("it has restarted")
	}
	return nil
}
