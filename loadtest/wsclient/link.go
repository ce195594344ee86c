package wsclient

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/centrifugal/protocol"
	"github.com/lxzan/gws"
)

// link is one connection of a Client. Its reading goroutine starts in dial and has finished when wait returns.
type link struct {
	gws.BuiltinEventHandler
	client  *Client
	conn    *gws.Conn
	gone    chan struct{}  // closed after err is set
	err     error          // why it ended
	tasks   sync.WaitGroup // token refreshes
	ctx     context.Context
	cancel  context.CancelFunc
	silence atomic.Int64 // the read timeout in nanoseconds; 0: none

	mu      sync.Mutex
	lastID  uint32
	waiting map[uint32]func(*protocol.Reply, error) // nil once the link is gone
}

// dialer lets gws dial under a context.
type dialer struct {
	ctx  context.Context
	open func(ctx context.Context, network, addr string) (net.Conn, error)
	stop func() bool // detaches the connection from the context
}

func (d *dialer) Dial(network, addr string) (net.Conn, error) {
	conn, err := d.open(d.ctx, network, addr)
	if err == nil {
		d.stop = context.AfterFunc(d.ctx, func() { _ = conn.Close() })
	}
	return conn, err
}

// nopLogger discards gws's log messages. The same errors are returned to the caller.
type nopLogger struct{}

func (nopLogger) Error(...any) {}

// dial opens a connection and logs in.
func dial(ctx context.Context, c *Client) (*link, error) {
	l := &link{client: c, gone: make(chan struct{}), waiting: make(map[uint32]func(*protocol.Reply, error))}
	l.ctx, l.cancel = context.WithCancel(c.ctx)
	d := &dialer{ctx: ctx, open: c.cfg.Network, stop: func() bool { return true }}
	defer func() { d.stop() }()
	conn, resp, err := gws.NewClient(l, &gws.ClientOption{
		Addr:               c.cfg.URL,
		HandshakeTimeout:   c.cfg.DialTimeout,
		ReadMaxPayloadSize: c.cfg.MaxReadBytes,
		RequestHeader:      c.cfg.Header.Clone(),
		Logger:             nopLogger{},
		NewDialer:          func() (gws.Dialer, error) { return d, nil },
	})
	if err != nil {
		l.cancel()
		if resp != nil {
			err = errors.New("the server responded with " + resp.Status)
		}
		return nil, fmt.Errorf("connecting to %s: %w", c.cfg.URL, err)
	}
	l.conn = conn
	go conn.ReadLoop()
	if err := l.login(ctx); err != nil {
		l.close()
		_ = l.wait()
		return nil, err
	}
	return l, nil
}

func (l *link) login(ctx context.Context) error {
	reply, err := l.do(ctx, &protocol.Command{Connect: &protocol.ConnectRequest{Token: *l.client.token.Load(), Name: "wedsync-go"}})
	if err != nil {
		return err
	}
	res := reply.Connect
	if interval := time.Duration(res.GetPing()) * time.Second; interval > 0 {
		l.silence.Store(int64(interval + cmp.Or(l.client.cfg.PingSlack, interval/2)))
		l.expectMessage()
	}
	l.renewIn(res.GetExpires(), res.GetTtl())
	return nil
}

// expectMessage makes reading fail unless the server sends at least a ping in time.
func (l *link) expectMessage() {
	if silence := time.Duration(l.silence.Load()); silence > 0 {
		_ = l.conn.NetConn().SetReadDeadline(time.Now().Add(silence))
	}
}

// renewIn schedules a token refresh in ttl seconds.
func (l *link) renewIn(expires bool, ttl uint32) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !expires || l.client.cfg.NewToken == nil || l.waiting == nil {
		return
	}
	l.tasks.Go(func() {
		select {
		case <-time.After(time.Duration(ttl) * time.Second):
			l.renew()
		case <-l.ctx.Done():
		}
	})
}

// renew refreshes the token. Errors are only logged: the server will close the connection, and reconnecting gets a
// new token.
func (l *link) renew() {
	ctx, cancel := context.WithTimeout(l.ctx, l.client.cfg.CommandTimeout)
	defer cancel()
	if err := l.client.replaceToken(ctx); err != nil {
		l.client.cfg.Logger.Warn().Err(err).Msg("cannot refresh the token")
		return
	}
	if reply, err := l.do(ctx, &protocol.Command{Refresh: &protocol.RefreshRequest{Token: *l.client.token.Load()}}); err == nil {
		l.renewIn(reply.Refresh.GetExpires(), reply.Refresh.GetTtl())
	}
}

// do sends a command and waits for its reply. An error reply is returned as an *Error.
func (l *link) do(ctx context.Context, cmd *protocol.Command) (*protocol.Reply, error) {
	type answer struct {
		reply *protocol.Reply
		err   error
	}
	got := make(chan answer, 1)
	id := l.send(cmd, func(r *protocol.Reply, err error) { got <- answer{r, err} })
	select {
	case a := <-got:
		return a.reply, a.err
	case <-ctx.Done():
		l.claim(id)
		return nil, ctx.Err()
	}
}

// send sends a command. The function then is called with the reply, from the reading goroutine, or with an
// error.
func (l *link) send(cmd *protocol.Command, then func(*protocol.Reply, error)) uint32 {
	l.mu.Lock()
	if l.waiting == nil {
		l.mu.Unlock()
		then(nil, l.err)
		return 0
	}
	l.lastID++
	cmd.Id = l.lastID
	l.waiting[cmd.Id] = then
	l.mu.Unlock()
	_ = l.conn.WriteMessage(gws.OpcodeText, cmd.AppendJSON(nil)) // a write error closes the link, which calls then
	return cmd.Id
}

// claim removes and returns the function that waits for a reply, or nil.
func (l *link) claim(id uint32) func(*protocol.Reply, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	defer delete(l.waiting, id)
	return l.waiting[id]
}

// close closes the link. It may be called at any time.
func (l *link) close() {
	_ = l.conn.NetConn().SetWriteDeadline(time.Now().Add(time.Second))
	_ = l.conn.WriteClose(1000, nil)
	_ = l.conn.NetConn().Close()
}

// wait blocks until the link's goroutines have finished, and returns why the link closed.
func (l *link) wait() error {
	<-l.gone
	l.tasks.Wait()
	return l.err
}

// OnMessage implements gws.Event.
func (l *link) OnMessage(_ *gws.Conn, m *gws.Message) {
	defer func() { _ = m.Close() }()
	l.expectMessage()
	d := protocol.NewJSONReplyDecoder(m.Bytes())
	for {
		reply, err := d.Decode()
		switch {
		case errors.Is(err, io.EOF):
			return
		case err != nil: // not the protocol; perhaps a proxy's error page
			l.client.cfg.Logger.Warn().Err(err).Msg("the server sent a malformed reply")
			l.close()
			return
		}
		l.handle(reply)
	}
}

func (l *link) handle(r *protocol.Reply) {
	switch then := l.claim(r.Id); {
	case r.Push != nil:
		l.client.pushed(r.Push)
	case r.Id == 0: // a ping
		_ = l.conn.WriteString("{}")
	case then == nil:
	case r.Error != nil:
		then(nil, &Error{Code: r.Error.Code, Message: r.Error.Message, Temporary: r.Error.Temporary})
	default:
		then(r, nil)
	}
}

// OnClose implements gws.Event.
func (l *link) OnClose(_ *gws.Conn, err error) {
	if closed, ok := errors.AsType[*gws.CloseError](err); ok && closed.Code > 0 {
		l.err = &CloseError{Code: closed.Code, Reason: string(closed.Reason)}
	} else {
		l.err = fmt.Errorf("%w: %w", ErrDisconnected, err)
	}
	l.cancel()
	l.mu.Lock()
	waiting := l.waiting
	l.waiting = nil
	l.mu.Unlock()
	for _, then := range waiting {
		then(nil, l.err)
	}
	close(l.gone)
}
