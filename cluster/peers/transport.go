package peers

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/cluster/internal/signal"
)

// Log is a node's connection to the log. *journal.Journal implements it.
type Log interface {
	// Request sends a request to a node and returns the response. If the node is not listening for requests,
	// there is false.
	Request(ctx context.Context, node string, request []byte) (answer []byte, there bool, err error)
	// HandleRequests calls handle for each request to this node. handle does not block.
	HandleRequests(handle func(request []byte, answer func([]byte) error)) error
}

// UseLog starts sending and receiving requests over the log connection. Until it is called, Ask fails with
// ErrUnreachable.
func (p *Peers) UseLog(log Log) error {
	err := log.HandleRequests(func(request []byte, answer func([]byte) error) {
		p.dispatch(request, func(data []byte) {
			if err := answer(data); err != nil {
				p.log.Warn().Err(err).Msg("failed to send a response to another node")
			}
		})
	})
	if err == nil {
		p.mu.Lock()
		p.transport = log
		p.mu.Unlock()
	}
	return err
}

const (
	// pingKind is the kind of a request that a node answers immediately with its Addr.
	pingKind = ""
	// pingEvery is how often a node is pinged while a request to it is outstanding. The log connection gives no
	// other sign that the node has stopped, restarted or been cut off.
	pingEvery = time.Second
	// memberPoll is how often a request checks that its node is still a member.
	memberPoll = 100 * time.Millisecond
	// pingTimeout is how long a node has to answer a ping.
	pingTimeout = 3 * time.Second
)

// roundTrip sends a request and waits for the response, for as long as the node answers pings.
func (p *Peers) roundTrip(ctx context.Context, log Log, node, addr string, request []byte) (*frame, error) {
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
