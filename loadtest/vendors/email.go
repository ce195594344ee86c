package vendors

import (
	"bytes"
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/mail"
	"strconv"
	"strings"
	"time"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"

	"github.com/wedsync/wedsync/actors/event"
)

// Email simulates a mail server that requires a user name and a password or access token. It offers STARTTLS if
// [Config].Certificate is set. It accepts only well-formed mails and invitations; see [InvitationOf].
type Email struct {
	*web
	accessTokens
	smtp     *smtp.Server
	listener net.Listener
	port     int
	tls      string // the value for the integration's tls setting
	password string
	keys     mailKeys
}

const (
	emailUser = "weddings"
	emailFrom = "Weddings <weddings@planner.test>"
	emailTo   = "Amélie <amelie@couple.test>, jonas@couple.test"
)

// StartEmail starts the simulator. If Config.Port is set, the SMTP server listens on the next port. ctx applies
// only to startup.
func StartEmail(ctx context.Context, cfg Config) (*Email, error) {
	v := &Email{web: newWeb("email", cfg), keys: newMailKeys(), tls: "none", password: secret("email", "password")}
	v.route("POST /oauth2/token", endpoint{take: v.grant, fail: signedFailure, probe: true})
	if _, err := listen(ctx, v.web, v); err != nil {
		return nil, err
	}
	port := cfg.Port
	if port != 0 {
		port++
	}
	ln, err := new(net.ListenConfig).Listen(ctx, "tcp", net.JoinHostPort(v.cfg.Host, strconv.Itoa(port)))
	if err != nil {
		return nil, errors.Join(fmt.Errorf("start the email simulator: %w", err), v.web.Close())
	}
	if at, ok := ln.Addr().(*net.TCPAddr); ok {
		v.port = at.Port
	}
	v.smtp = smtp.NewServer(smtp.BackendFunc(func(c *smtp.Conn) (smtp.Session, error) {
		return &mailSession{v: v, conn: c.Conn()}, nil
	}))
	v.smtp.Domain, v.smtp.AllowInsecureAuth, v.smtp.EnableSMTPUTF8 = emailServer, cfg.Certificate == nil, true
	if cfg.Certificate != nil {
		v.tls, v.smtp.TLSConfig = "starttls", &tls.Config{Certificates: []tls.Certificate{*cfg.Certificate}}
	}
	v.smtp.MaxMessageBytes, v.smtp.MaxRecipients = 10*maxCallBytes, 100
	v.smtp.ReadTimeout, v.smtp.WriteTimeout = time.Minute, time.Minute
	v.smtp.ErrorLog = quiet{}
	v.listener = ln
	v.serve(func() error { return v.smtp.Serve(ln) })
	return v, nil
}

// quiet discards go-smtp's log messages about broken connections, which the simulator breaks on purpose.
type quiet struct{}

func (quiet) Printf(string, ...any) {}
func (quiet) Println(...any)        {}

// Integration returns an integration for this simulator, and its secrets.
func (v *Email) Integration(id string) (event.Integration, event.Secrets) {
	return v.integrationAs(id, emailUser)
}

// SeparateAccount is like Integration, with a user name that no other integration has.
func (v *Email) SeparateAccount(id string) (event.Integration, event.Secrets) {
	return v.integrationAs(id, emailUser+"+"+id)
}

func (v *Email) integrationAs(id, user string) (event.Integration, event.Secrets) {
	in := v.integrationOf(id, "E-mail", event.EmailService, map[string]any{
		"host": v.cfg.Host, "port": v.port, "tls": v.tls, "username": user, "from": emailFrom, "to": emailTo,
		"inbound_server": emailServer,
	})
	return in, event.Secrets{
		"password": {event.SecretOf(v.password)}, "webhook_password": {event.SecretOf(v.keys.password)},
		"mailgun_signing_key": {event.SecretOf(v.keys.mailgun)}, "sendgrid_verification_key": {event.SecretOf(v.keys.sendGridPublic)},
	}
}

// Close stops the simulator, releases hanging requests, and waits for its goroutines.
func (v *Email) Close() error {
	v.shut() // first, to release hanging sessions and so that the SMTP server's exit is not logged as an error
	err := v.smtp.Close()
	if errors.Is(err, smtp.ErrServerClosed) {
		err = nil
	}
	// The SMTP server closes the listener only if Serve has already started.
	if closing := v.listener.Close(); !errors.Is(closing, net.ErrClosed) {
		err = errors.Join(err, closing)
	}
	return errors.Join(err, v.web.Close())
}

// mailSession is one connection of a mail client.
type mailSession struct {
	v      *Email
	conn   net.Conn
	authed bool
	token  string // the access token of the login, if any
	to     []string
}

var _ smtp.AuthSession = (*mailSession)(nil)

// AuthMechanisms offers PLAIN and XOAUTH2.
func (s *mailSession) AuthMechanisms() []string { return []string{sasl.Plain, xoauth2} }

// Auth checks the user name and password, or access token.
func (s *mailSession) Auth(mechanism string) (sasl.Server, error) {
	if mechanism == xoauth2 {
		return &bearer{session: s}, nil
	}
	return sasl.NewPlainServer(func(_, username, password string) error {
		if user, _, _ := strings.Cut(username, "+"); user != emailUser || !hmac.Equal([]byte(password), []byte(s.v.password)) {
			return smtp.ErrAuthFailed
		}
		s.authed = true
		return nil
	}), nil
}

// Mail begins a message. A login ends with its access token.
func (s *mailSession) Mail(string, *smtp.MailOptions) error {
	expired := s.token != "" && !s.v.valid(s.token, s.v.cfg.Now())
	if !s.authed || expired {
		return &smtp.SMTPError{Code: 530, EnhancedCode: smtp.EnhancedCode{5, 7, 0}, Message: "Authentication required"}
	}
	return nil
}

// Rcpt adds a recipient, unless a fault with the stage "rcpt" rejects it.
func (s *mailSession) Rcpt(to string, _ *smtp.RcptOptions) error {
	r := &Receipt{At: s.v.cfg.Now(), Vendor: s.v.name, Body: []byte(to)}
	if _, end := s.v.faults.pick(r, stageRcpt, false); end != nil {
		return s.fail(r, end)
	}
	s.to = append(s.to, to)
	return nil
}

// Data receives the message.
func (s *mailSession) Data(body io.Reader) error {
	if !s.v.enter() {
		return &smtp.SMTPError{Code: 421, EnhancedCode: smtp.EnhancedCode{4, 3, 2}, Message: "shutting down"}
	}
	defer s.v.running.Done()
	raw, err := io.ReadAll(body)
	if err != nil {
		return err
	}
	r := &Receipt{At: s.v.cfg.Now(), Vendor: s.v.name, Body: raw}
	msg, err := mail.ReadMessage(bytes.NewReader(raw))
	if err != nil {
		return s.refuse(r, "the message cannot be read: "+err.Error())
	}
	r.Header = http.Header(msg.Header)
	r.Header["Delivered-To"] = s.to
	r.ID, _, _ = strings.Cut(strings.Trim(msg.Header.Get("Message-Id"), "<>"), "@")
	delay, end := s.v.faults.pick(r, stageData, false)
	if !pause(s.v.life, delay) {
		return s.drop(r)
	}
	switch {
	case end == nil:
	case end.Hang && !await(s.v.life, end.removed), end.Reset:
		return s.drop(r)
	case end.LoseAnswer, end.Hang, end.LaterTo != "":
	default:
		return s.fail(r, end)
	}
	if !s.v.cfg.Discard {
		if err := checkMail(msg); err != nil {
			return s.refuse(r, err.Error())
		}
	}
	r.Taken = true
	if end != nil && end.LoseAnswer {
		return s.drop(r)
	}
	r.Status = 250
	s.v.add(r)
	if end != nil && end.LaterTo != "" {
		s.v.afterwards(func(ctx context.Context) error { return s.v.failLater(ctx, end.LaterTo, *r, end.Code) })
	}
	return nil
}

// drop records the request and breaks the connection.
func (s *mailSession) drop(r *Receipt) error {
	s.v.add(r)
	breakOff(s.conn)
	return errors.New("the simulator broke the connection")
}

// reject records the request with an SMTP error, and returns that error.
func (s *mailSession) reject(r *Receipt, err *smtp.SMTPError) error {
	r.Status = err.Code
	s.v.add(r)
	return err
}

func (s *mailSession) refuse(r *Receipt, why string) error {
	return s.reject(r, &smtp.SMTPError{Code: 554, EnhancedCode: smtp.EnhancedCode{5, 6, 0}, Message: strings.ReplaceAll(why, "\n", " ")})
}

// fail rejects a request with the SMTP error for a fault. The default code is 451.
func (s *mailSession) fail(r *Receipt, f *activeFault) error {
	code := cmp.Or(f.Status, 451)
	return s.reject(r, &smtp.SMTPError{Code: code, EnhancedCode: smtp.EnhancedCode{code / 100, 0, 0}, Message: cmp.Or(f.Code, "simulated")})
}

// Reset discards the current message.
func (s *mailSession) Reset() { s.to = nil }

// Logout ends the connection.
func (s *mailSession) Logout() error { return nil }
