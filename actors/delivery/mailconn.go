package delivery

import (
	"context"
	"net"
	"time"

	"github.com/wneessen/go-mail/smtp"

	"github.com/wedsync/wedsync/actors/event"
)

const (
	maxMailsPerConnection = 100
	quitTimeout           = time.Second // timeout for the reply to QUIT
)

type newLoginKey struct{}

// WithNewLogin returns a context whose mails are sent over a new connection, so that they prove the credentials.
func WithNewLogin(ctx context.Context) context.Context {
	return context.WithValue(ctx, newLoginKey{}, true)
}

func wantsNewLogin(ctx context.Context) bool { return ctx.Value(newLoginKey{}) != nil }

// mailConn is a connection to a mail server. One goroutine at a time uses it.
type mailConn struct {
	socket net.Conn
	client *smtp.Client // nil until it has logged in
	sent   int          // messages that the server has accepted
}

// allow sets the time for the commands that follow.
func (c *mailConn) allow(d time.Duration) { _ = c.socket.SetDeadline(time.Now().Add(d)) }

// finish returns the connection if it can carry another message after this answer. Otherwise it ends it and returns nil.
// A refusal ends it too, because servers slow down or drop a session that has had errors.
func (c *mailConn) finish(answer *event.Answer) *mailConn {
	if answer.Err != nil || c.client == nil {
		c.close()
		return nil
	}
	if answer.Status != 250 || c.sent >= maxMailsPerConnection {
		c.quit()
		return nil
	}
	return c
}

// quit ends the session. Nothing depends on the reply, so it gets only a short time.
func (c *mailConn) quit() {
	c.allow(quitTimeout)
	_ = c.client.Quit()
	c.close()
}

func (c *mailConn) close() { _ = c.socket.Close() }
