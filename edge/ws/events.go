package ws

import (
	"bytes"

	"github.com/lxzan/gws"
)

// session links a gws connection to its client.
type session struct {
	gws.SessionStorage // unused
	client             *client
}

// events implements the callbacks that gws calls from a connection's reading goroutine.
type events struct{}

// sessionOf returns the session that NewSession made for the connection.
func sessionOf(conn *gws.Conn) *session { return conn.Session().(*session) } //nolint:errcheck // the type is always *session

func (events) OnOpen(*gws.Conn) {}

func (events) OnPing(conn *gws.Conn, payload []byte) { _ = conn.WritePong(payload) }

func (events) OnPong(*gws.Conn, []byte) {}

// OnMessage runs a message's commands and waits for them. They run in a separate goroutine so that the
// long-lived reading goroutine keeps a small stack.
func (events) OnMessage(conn *gws.Conn, m *gws.Message) {
	c := sessionOf(conn).client
	data := bytes.Clone(m.Bytes()) // a decompressed message has a buffer as large as the largest before it
	_ = m.Close()
	done := make(chan struct{})
	go func() {
		defer close(done)
		growStack()
		c.handle(data)
	}()
	<-done
}

func (events) OnClose(conn *gws.Conn, err error) { sessionOf(conn).client.closed(err) }

// nopLogger discards gws's log messages. This package logs the relevant errors itself.
type nopLogger struct{}

func (nopLogger) Error(...any) {}
