package main

import (
	"io"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"

	"github.com/emersion/go-smtp"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// mailSink is an SMTP server that only counts. It is also each of its sessions.
type mailSink struct {
	port        uint16
	mails       *counter
	connections atomic.Int64
}

func (b *bench) startMailSink() *mailSink {
	listener := must.Get(new(net.ListenConfig).Listen(b.Ctx, "tcp", "127.0.0.1:0"))
	s := &mailSink{port: netip.MustParseAddrPort(listener.Addr().String()).Port(), mails: newCounter(1)}
	server := smtp.NewServer(s)
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Serve(listener) })
	b.Cleanup(func() {
		_, _ = listener.Close(), server.Close()
		serving.Wait()
	})
	return s
}

func (s *mailSink) NewSession(*smtp.Conn) (smtp.Session, error) {
	s.connections.Add(1)
	return s, nil
}

func (s *mailSink) Data(text io.Reader) error {
	_, err := io.Copy(io.Discard, text)
	if err == nil {
		s.mails.increment()
	}
	return err
}

func (*mailSink) Mail(string, *smtp.MailOptions) error { return nil }
func (*mailSink) Rcpt(string, *smtp.RcptOptions) error { return nil }
func (*mailSink) Reset()                               {}
func (*mailSink) Logout() error                        { return nil }
