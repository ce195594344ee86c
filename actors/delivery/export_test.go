package delivery

import (
	"context"
	"net"
	"net/http"
	"reflect"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/priority"
)

// MailAddr returns the address of a message's SMTP server.
var MailAddr = mailAddr

// Held is how many keys the limiter remembers.
func Held(l *KeyedLimiter) int {
	due := reflect.ValueOf(l.due)
	return due.FieldByName("newer").Len() + due.FieldByName("older").Len()
}

// Guests is how many integrations, owners, hosts and accounts the gate remembers.
func Guests(g *Gate) int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return len(g.entries) + len(g.owners) + len(g.hosts) + len(g.accounts)
}

// Kept reports whether the lanes keep a map.
func Kept[T any](l *Lanes[T]) bool { return l.lanes != nil }

// Push appends an item of the normal class to the lane of key.
func (l *Lanes[T]) Push(key string, item T) { l.PushAs(key, item, priority.Normal) }

// InFlight returns the number of items in flight.
func (l *Lanes[T]) InFlight() int { return l.inFlight }

// Waiting returns the number of items that are not in flight.
func (l *Lanes[T]) Waiting() int { return l.items - l.inFlight }

// ResolveBy sets the sender's DNS resolver.
func (s *Sender) ResolveBy(r *net.Resolver) { s.dialer.Resolver = r }

// PingFor sets how long the proxy may take to respond to a ping.
func (s *Sender) PingFor(d time.Duration) { s.pingTimeout = d }

// DialTo makes the sender use conn for its HTTP calls.
func (s *Sender) DialTo(conn net.Conn) {
	s.hosts.newTransport = func() *http.Transport {
		transport := s.newTransport()
		transport.DialContext = func(context.Context, string, string) (net.Conn, error) { return conn, nil }
		return transport
	}
}

// TransportAt returns the transport of a call at the given time that gets the given status.
func (s *Sender) TransportAt(host string, now time.Time, status int) *http.Transport {
	pool := s.hosts.acquire(host, now)
	s.hosts.release(pool, &event.Answer{Status: status})
	return pool.transport
}

// Hosts is how many hosts the sender remembers.
func (s *Sender) Hosts() int { return len(s.hosts.current) }

// HandOver sends a message over an existing connection.
func (s *Sender) HandOver(ctx context.Context, conn net.Conn, m *event.Mail) *event.Answer {
	msg, err := s.message(m)
	if err != nil {
		return &event.Answer{Err: err}
	}
	c := &mailConn{socket: conn}
	defer c.close()
	answer, _ := s.sendMail(ctx, c, m, msg)
	return answer
}

// MailAccounts is how many accounts the sender remembers.
func (s *Sender) MailAccounts() int {
	s.mail.mu.Lock()
	defer s.mail.mu.Unlock()
	return len(s.mail.accounts)
}

// MailUsers is how many mails have a connection or wait for one.
func (s *Sender) MailUsers() (n int) {
	s.mail.mu.Lock()
	defer s.mail.mu.Unlock()
	for _, a := range s.mail.accounts {
		n += a.line.Len()
	}
	return n
}
