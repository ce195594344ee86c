package delivery

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	netmail "net/mail"
	"net/netip"
	"net/textproto"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/wneessen/go-mail"
	"github.com/wneessen/go-mail/smtp"

	"github.com/wedsync/wedsync/actors/delivery/callhook"
	"github.com/wedsync/wedsync/actors/event"
)

const (
	// acceptTimeout is how long a mail server may take to accept a complete message (RFC 5321 section 4.5.3.2.6).
	// Giving up earlier risks sending the message twice.
	acceptTimeout = 10 * time.Minute
	// staleTimeout is how long a reused connection may take for its first reply. A firewall may have dropped it silently.
	staleTimeout = 5 * time.Second
)

// doMail sends an email to the recipients that the server accepts. The status is the server's reply code: 250, or
// an error code with the reply text as the body.
//
// It drives the protocol directly because go-mail's client has three problems. It reports an accepted message as
// failed if the following RSET fails, leaks the connection if the greeting fails, and loses the reply code if
// several recipients are rejected.
func (s *Sender) doMail(ctx context.Context, m *event.Mail) *event.Answer {
	msg, err := s.message(m)
	if err != nil {
		return &event.Answer{Err: err}
	}
	turn, c, err := s.mail.acquire(ctx, loginOf(m), partOfCall(ctx, s.cfg.CallTimeout))
	if err != nil {
		return &event.Answer{Err: err}
	}
	var kept *mailConn
	defer func() { s.mail.release(turn, kept) }()
	if err := callhook.Check(ctx); err != nil { // the server may have refused the account while this mail waited
		kept = c
		return &event.Answer{Err: err}
	}
	switch {
	case c == nil:
	case wantsNewLogin(ctx):
		c.quit()
	default:
		answer, stale := s.sendMail(ctx, c, m, msg)
		if kept = c.finish(answer); !stale {
			return answer
		}
	}
	socket, err := s.dialMail(ctx, m)
	if err != nil {
		return mailAnswer(ctx, fmt.Errorf("connect: %w", err))
	}
	c = &mailConn{socket: socket}
	answer, _ := s.sendMail(ctx, c, m, msg)
	kept = c.finish(answer)
	return answer
}

// partOfCall shortens a wait so that the server keeps most of the call's time.
func partOfCall(ctx context.Context, wait time.Duration) time.Duration {
	if deadline, ok := ctx.Deadline(); ok {
		return min(wait, time.Until(deadline)/4)
	}
	return wait
}

// sendMail sends a message over a connection. stale reports that the session failed before any of the message's text
// was sent, so that trying a new one cannot duplicate it.
func (s *Sender) sendMail(ctx context.Context, c *mailConn, m *event.Mail, msg *mail.Msg) (answer *event.Answer, stale bool) {
	// Closing the connection interrupts any read or write when ctx is done.
	defer context.AfterFunc(ctx, c.close)()
	if err := s.beginMail(ctx, c, m); err != nil {
		answer = mailAnswer(ctx, err)
		answer.General = true
		return answer, true // whatever the code: the login may have expired, or the session may have reached a limit
	}
	text, answer, err := sendEnvelope(c.client, m)
	if err != nil {
		answer = mailAnswer(ctx, err)
		return answer, answer.Status == 421 || Reason(answer.Err) == event.ReasonConnection
	}
	c.allow(acceptTimeout)
	if _, err := msg.WriteTo(text); err != nil {
		return mailAnswer(ctx, fmt.Errorf("data: %w", err)), false
	}
	if err := text.Close(); err != nil {
		return mailAnswer(ctx, fmt.Errorf("message: %w", err)), false
	}
	c.sent++
	if closed, ok := text.(*smtp.DataCloser); ok && len(answer.Body) == 0 {
		answer.Body = []byte(closed.ServerResponse())
	}
	return answer, false
}

// beginMail logs in if the connection is new, and names the sender.
func (s *Sender) beginMail(ctx context.Context, c *mailConn, m *event.Mail) (err error) {
	if c.client != nil {
		c.allow(partOfCall(ctx, min(staleTimeout, s.cfg.CallTimeout)))
		defer c.allow(s.cfg.CallTimeout)
		return sendMailFrom(c.client, m)
	}
	c.allow(s.cfg.CallTimeout)
	if c.client, err = s.greet(c.socket, m); err != nil {
		return err
	}
	return sendMailFrom(c.client, m)
}

// mailAnswer converts an error to an Answer. An SMTP error reply becomes a status, and any other error becomes Err.
func mailAnswer(ctx context.Context, err error) *event.Answer {
	if reply, ok := errors.AsType[*textproto.Error](err); ok {
		return &event.Answer{Status: reply.Code, Body: []byte(reply.Msg)}
	}
	return &event.Answer{Err: withContextError(ctx, err)}
}

// dialMail connects through the guard, using implicit TLS if m requests it.
func (s *Sender) dialMail(ctx context.Context, m *event.Mail) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	socket, err := s.Dial(ctx, "tcp", mailAddr(m))
	if err != nil || m.TLS != "implicit" {
		return socket, err
	}
	conn := tls.Client(socket, s.tlsFor(m.Host))
	if err := conn.HandshakeContext(ctx); err != nil {
		_ = socket.Close() // err says why
		return nil, err
	}
	return conn, nil
}

// mailAddr returns the server's address. The default port is 587, or 465 for implicit TLS (RFC 8314 section 3).
func mailAddr(m *event.Mail) string {
	port := 587
	if m.TLS == "implicit" {
		port = 465
	}
	return net.JoinHostPort(m.Host, strconv.Itoa(cmp.Or(m.Port, port)))
}

func (s *Sender) tlsFor(host string) *tls.Config {
	cfg := s.tls.Clone()
	cfg.ServerName = host
	return cfg
}

// greet performs the greeting, STARTTLS and authentication on a new connection.
func (s *Sender) greet(conn net.Conn, m *event.Mail) (*smtp.Client, error) {
	client, err := smtp.NewClient(conn, m.Host)
	if err != nil {
		return nil, fmt.Errorf("greeting: %w", err)
	}
	if err := client.Hello(cmp.Or(s.cfg.Hostname, addressLiteral(conn.LocalAddr()))); err != nil {
		return nil, err
	}
	if m.TLS == "" || m.TLS == "starttls" {
		if ok, _ := client.Extension("STARTTLS"); !ok {
			return nil, errNoTLS
		}
		if err := client.StartTLS(s.tlsFor(m.Host)); err != nil {
			return nil, fmt.Errorf("STARTTLS: %w", err)
		}
	}
	if m.Username == "" {
		return client, nil
	}
	if _, secure := client.TLSConnectionState(); !secure && m.Token.Reveal() != "" && !isLoopback(conn.RemoteAddr()) {
		return nil, errNoPassword
	}
	auth, err := chooseAuth(client, m)
	if err != nil {
		return nil, err
	}
	switch err := client.Auth(auth); {
	case errors.Is(err, smtp.ErrUnencrypted):
		return nil, errNoPassword
	case err != nil:
		return nil, fmt.Errorf("authentication: %w", err)
	}
	return client, nil
}

// addressLiteral formats addr as an address literal, which hosts without a name use in EHLO (RFC 5321 section 4.1.3).
func addressLiteral(addr net.Addr) string {
	ap, err := netip.ParseAddrPort(addr.String())
	if err != nil {
		return "localhost"
	}
	ip := ap.Addr().Unmap().WithZone("")
	if ip.Is4() {
		return "[" + ip.String() + "]"
	}
	return "[IPv6:" + ip.String() + "]"
}

func isLoopback(addr net.Addr) bool {
	ap, err := netip.ParseAddrPort(addr.String())
	return err == nil && ap.Addr().Unmap().IsLoopback()
}

var errNoPassword = &CallError{Field: "tls", Reason: "refusing to send a password without TLS; use starttls or implicit"}

// chooseAuth picks the strongest mechanism that the server offers. The PLAIN and LOGIN implementations refuse to
// send the password without TLS, except on loopback.
func chooseAuth(client *smtp.Client, m *event.Mail) (smtp.Auth, error) {
	if token := m.Token.Reveal(); token != "" {
		return smtp.XOAuth2Auth(m.Username, token), nil
	}
	_, offered := client.Extension("AUTH")
	user, password := m.Username, m.Password.Reveal()
	switch offers := strings.Fields(strings.ToUpper(offered)); {
	case slices.Contains(offers, "SCRAM-SHA-256"):
		return smtp.ScramSHA256Auth(user, password), nil
	case slices.Contains(offers, "PLAIN"):
		return smtp.PlainAuth("", user, password, m.Host, false), nil
	case slices.Contains(offers, "LOGIN"):
		return smtp.LoginAuth(user, password, m.Host, false), nil
	case slices.Contains(offers, "CRAM-MD5"):
		return smtp.CRAMMD5Auth(user, password), nil
	}
	return nil, &CallError{Field: "username", Reason: fmt.Sprintf(
		"the server offers no supported authentication mechanism (it offers %q); remove the username if none is needed", offered)}
}

// sendMailFrom sends MAIL FROM. It requests SMTPUTF8 only if an address needs it (RFC 6531 section 3.4), because some
// servers advertise the extension and then reject it.
func sendMailFrom(client *smtp.Client, m *event.Mail) error {
	from := bareAddress(m.From)
	client.SkipSMTPUTF8(isASCII(from) && !slices.ContainsFunc(m.To, func(to string) bool { return !isASCII(bareAddress(to)) }))
	if err := client.Mail("<" + from + ">"); err != nil {
		return fmt.Errorf("sender: %w", err)
	}
	return nil
}

// sendEnvelope names the recipients and sends DATA. It returns the writer for the message, and the answer that applies
// if the server accepts that. It fails if the server accepts no recipient.
func sendEnvelope(client *smtp.Client, m *event.Mail) (io.WriteCloser, *event.Answer, error) {
	var left, refusals []string
	code := 0
	for _, to := range m.To {
		to = bareAddress(to)
		if slices.Contains(m.Later, to) {
			left = append(left, to)
			continue
		}
		refused, err := sendRcptTo(client, to)
		if err != nil {
			return nil, nil, fmt.Errorf("recipient: %w", err)
		}
		if refused != nil {
			left = append(left, to)
			refusals = append(refusals, fmt.Sprintf("<%s>: %d %s", to, refused.Code, refused.Msg))
			if code == 0 || refused.Code < 500 { // prefer a temporary code, so that the message is retried if no recipient is accepted
				code = refused.Code
			}
		}
	}
	if len(left) == len(m.To) {
		return nil, nil, &textproto.Error{Code: cmp.Or(code, 450), Msg: strings.Join(refusals, "; ")}
	}
	text, err := client.Data()
	if err != nil {
		return nil, nil, fmt.Errorf("data: %w", err)
	}
	return text, &event.Answer{Status: 250, Body: []byte(strings.Join(refusals, "; ")), Left: left}, nil
}

// sendRcptTo sends RCPT TO. It returns the server's reply if the server rejects that particular recipient.
func sendRcptTo(client *smtp.Client, to string) (refused *textproto.Error, err error) {
	if able, _ := client.Extension("SMTPUTF8"); !able && !isASCII(to) {
		return &textproto.Error{Code: 553, Msg: "the server does not support non-ASCII addresses (no SMTPUTF8)"}, nil
	}
	err = client.Rcpt("<" + to + ">")
	if errors.As(err, &refused) && refused.Code != 421 { // 421 concerns the connection, not the recipient
		return refused, nil
	}
	return nil, err
}

// bareAddress strips the display name from an address. The addresses of a Mail have already been validated.
func bareAddress(address string) string {
	a, err := netmail.ParseAddress(address)
	if err != nil {
		return address
	}
	return a.Address
}

func isASCII(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool { return r > unicode.MaxASCII })
}
