package delivery_test

import (
	"io"
	"net"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emersion/go-smtp"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

type mailCounts struct{ mails, conns, quits int }

func (m *mailServer) counts() mailCounts {
	m.mu.Lock()
	defer m.mu.Unlock()
	return mailCounts{len(m.got), len(m.conns), m.quits}
}

func (m *mailServer) want(t *testing.T, want mailCounts) {
	t.Helper()
	testkit.EventuallyEqual(t, "the server's counts", want, m.counts)
}

func wantMailStatus(t *testing.T, s *delivery.Sender, m *event.Mail, status int) {
	t.Helper()
	if a := s.Do(within(t, time.Minute), &event.Call{Mail: m}); a.Status != status {
		t.Errorf("status %d, body %q, %v; want %d", a.Status, a.Body, a.Err, status)
	}
}

func TestMailsShareAFewConnections(t *testing.T) {
	t.Parallel()
	m, s := newMailServer(t, nil, false, nil), newSender(t, delivery.SenderConfig{})
	var all sync.WaitGroup
	for i := range 15 {
		mail := m.mail()
		mail.Grant, mail.Token = event.SecretOf("office"), event.SecretOf(strconv.Itoa(i))
		all.Go(func() { wantMailStatus(t, s, mail, 250) })
	}
	all.Wait()
	s.Close()
	if n := s.MailAccounts(); n != 0 {
		t.Errorf("%d accounts are left", n)
	}
	conns := min(m.counts().conns, 3)
	m.want(t, mailCounts{mails: 15, conns: conns, quits: conns})
}

func TestIdleMailConnectionsHaveOneBound(t *testing.T) {
	t.Parallel()
	m, s := newMailServer(t, nil, false, nil), newSender(t, delivery.SenderConfig{MaxIdle: 8})
	for i := range 10 {
		mail := m.mail()
		mail.Grant, mail.Token = event.SecretOf(strconv.Itoa(i)), event.SecretOf("token")
		wantMailStatus(t, s, mail, 250)
	}
	if n := s.MailAccounts(); n != 2 {
		t.Errorf("%d accounts have an idle connection, want a quarter of 8", n)
	}
}

func TestMailConnectionEndsAfterAHundredMails(t *testing.T) {
	t.Parallel()
	m, s := newMailServer(t, nil, false, nil), newSender(t, delivery.SenderConfig{})
	for range 101 {
		wantMailStatus(t, s, m.mail(), 250)
	}
	m.want(t, mailCounts{mails: 101, conns: 2, quits: 1})
}

// The connections expire while other mails want them.
func TestMailConnectionsEndWhenIdle(t *testing.T) {
	t.Parallel()
	m, s := newMailServer(t, nil, false, nil), newSender(t, delivery.SenderConfig{IdleTimeout: time.Microsecond})
	var all sync.WaitGroup
	for range 4 {
		all.Go(func() {
			for range 10 {
				wantMailStatus(t, s, m.mail(), 250)
			}
		})
	}
	all.Wait()
	testkit.EventuallyEqual(t, "the accounts with connections", 0, s.MailAccounts)
	conns := m.counts().conns
	m.want(t, mailCounts{mails: 40, conns: conns, quits: conns})
}

func TestMailConnectionServesOnlyItsLogin(t *testing.T) {
	t.Parallel()
	m := newMailServer(t, nil, false, func(m *mailServer) { m.password = "right" })
	s, right := newSender(t, delivery.SenderConfig{}), m.mail()
	right.Username, right.Password = "ann", event.SecretOf("right")
	for name, change := range map[string]func(*event.Mail){
		"user":       func(m *event.Mail) { m.Username = "ben" },
		"password":   func(m *event.Mail) { m.Password = event.SecretOf("wrong") },
		"token":      func(m *event.Mail) { m.Token = event.SecretOf("wrong") },
		"encryption": func(m *event.Mail) { m.TLS = "starttls" },
	} {
		wantMailStatus(t, s, right, 250)
		other := *right
		change(&other)
		if a := s.Do(within(t, time.Minute), &event.Call{Mail: &other}); !a.General {
			t.Errorf("with another %s: %+v, want a failed login", name, a)
		}
	}
}

func TestMailWithNewLogin(t *testing.T) {
	t.Parallel()
	m, s := newMailServer(t, nil, false, nil), newSender(t, delivery.SenderConfig{})
	wantMailStatus(t, s, m.mail(), 250)
	wantAnswer(t, s.Do(delivery.WithNewLogin(t.Context()), &event.Call{Mail: m.mail()}), 250, "")
	m.want(t, mailCounts{mails: 2, conns: 2, quits: 1})
}

// The second of three mails meets a fault. It is repeated only if the session failed before its text was sent.
func TestMailOverAFailingConnection(t *testing.T) {
	t.Parallel()
	reply := func(code int) func(net.Conn) error {
		return func(net.Conn) error { return &smtp.SMTPError{Code: code, Message: "no"} }
	}
	hangUp := func(c net.Conn) error { _ = c.Close(); return io.EOF }
	ignore := func(c net.Conn) error { _, _ = io.Copy(io.Discard, c); return io.EOF }
	for name, c := range map[string]struct {
		command       string
		fault         func(net.Conn) error
		status, mails int
	}{
		"closed":                   {"MAIL", hangUp, 250, 3},
		"closing":                  {"MAIL", reply(421), 250, 3},
		"dropped silently":         {"MAIL", ignore, 250, 3},
		"login expired":            {"MAIL", reply(530), 250, 3},
		"closed at the recipient":  {"RCPT", hangUp, 250, 3},
		"closing at the recipient": {"RCPT", reply(421), 250, 3},
		"recipient refused":        {"RCPT", reply(550), 550, 2},
		"text refused":             {"DATA", reply(554), 554, 2},
		"closing after the text":   {"DATA", reply(421), 421, 2},
		"closed after the text":    {"DATA", hangUp, 0, 2},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var seen atomic.Int32
			m := newMailServer(t, nil, false, func(m *mailServer) {
				m.before = func(command string, conn net.Conn) error {
					if command == c.command && seen.Add(1) == 2 {
						return c.fault(conn)
					}
					return nil
				}
			})
			s := newSender(t, delivery.SenderConfig{MailConnections: 1})
			for _, status := range []int{250, c.status, 250} {
				wantMailStatus(t, s, m.mail(), status)
			}
			if got := m.counts(); got.mails != c.mails || got.conns != 2 {
				t.Errorf("the server counted %+v, want %d mails over 2 connections", got, c.mails)
			}
		})
	}
}

func TestMailAfterTheServerClosedAnIdleConnection(t *testing.T) {
	t.Parallel()
	cert, roots := testCert(t)
	m, s := newMailServer(t, cert, true, nil), newSender(t, delivery.SenderConfig{RootCAs: roots})
	mail := m.mail()
	mail.TLS = "implicit"
	wantMailStatus(t, s, mail, 250)
	m.mu.Lock()
	_ = m.conns[0].Close()
	m.mu.Unlock()
	wantMailStatus(t, s, mail, 250)
	wantMailStatus(t, s, mail, 250)
	m.want(t, mailCounts{mails: 3, conns: 2})
}

func TestMailAccountThatIsBusyDelaysNoOther(t *testing.T) {
	t.Parallel()
	var first atomic.Bool
	hanging, resume := make(chan struct{}), make(chan struct{})
	m := newMailServer(t, nil, false, func(m *mailServer) {
		m.password = "right"
		m.before = func(string, net.Conn) error {
			if first.CompareAndSwap(false, true) {
				close(hanging)
				<-resume
			}
			return nil
		}
	})
	s := newSender(t, delivery.SenderConfig{MailConnections: 1})
	var slow sync.WaitGroup
	slow.Go(func() { wantMailStatus(t, s, m.mail(), 250) })
	<-hanging
	wantReason(t, s.Do(within(t, 40*time.Millisecond), &event.Call{Mail: m.mail()}), delivery.ReasonBusy)
	other := m.mail()
	other.Username, other.Password = "ann", event.SecretOf("right")
	wantMailStatus(t, s, other, 250)
	close(resume)
	slow.Wait()
	m.want(t, mailCounts{mails: 2, conns: 2})
}

func TestMailAccountLeavesCallSlotsToOthers(t *testing.T) {
	t.Parallel()
	g, woken := delivery.NewGate(delivery.GateConfig{}), 0
	for i := range 200 {
		if id := strconv.Itoa(i); !g.TryAcquire(delivery.Call{ID: id, Owner: id, Host: "smtp", Account: "office"}) {
			g.Wait(id, func() { woken++ })
		}
	}
	if g.Release("0"); g.InUse() != 8 || woken != 1 {
		t.Errorf("%d slots are in use and %d are offered, want 8 and 1", g.InUse(), woken)
	}
	if !g.TryAcquire(delivery.Call{ID: "200", Host: "smtp", Account: "studio"}) {
		t.Error("another account on the same server got no slot")
	}
	for i := range 201 {
		g.Leave(strconv.Itoa(i))
		g.Release(strconv.Itoa(i))
	}
	if n := delivery.Guests(g); n != 0 {
		t.Errorf("the gate still has %d entries", n)
	}
}

func TestMailConnectionServesClassesInOrderAndStarvesNone(t *testing.T) {
	t.Parallel()
	m := newMailServer(t, nil, false, func(m *mailServer) { m.hang = make(chan struct{}) })
	s := newSender(t, delivery.SenderConfig{MailConnections: 1, CallTimeout: time.Minute})
	classes := map[rune]priority.Class{'b': priority.Bulk, 'n': priority.Normal, 'u': priority.Urgent}
	var all sync.WaitGroup
	for i, letter := range "bbbnnuuuuuuuuuuu" {
		mail := m.mail()
		mail.To = []string{string(letter) + "@example.org"}
		all.Go(func() { s.Do(priority.NewContext(within(t, time.Hour), classes[letter]), &event.Call{Mail: mail}) })
		testkit.EventuallyEqual(t, "the waiting mails", i+1, s.MailUsers)
	}
	close(m.hang)
	all.Wait()
	m.mu.Lock()
	defer m.mu.Unlock()
	var order []byte
	for _, mail := range m.got {
		order = append(order, mail.to[0][0])
	}
	if want := "buuuuuuuuubnuunb"; string(order) != want {
		t.Errorf("the classes arrived in the order %s, want %s", order, want)
	}
}
