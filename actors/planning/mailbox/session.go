package mailbox

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/emersion/go-imap/v2"
	"github.com/emersion/go-imap/v2/imapclient"
	"github.com/emersion/go-sasl"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/internal/waits"
)

// Limits on connecting, and on each command.
const (
	dialTimeout    = 10 * time.Second
	commandTimeout = 2 * time.Minute // time for one IMAP command; if exceeded: the connection is opened again
	responseBytes  = 16 << 20
)

// errRefused means that the server or its token endpoint has rejected the credentials.
var errRefused = errors.New("the sign-in was refused")

// errUnexplained means that the server has rejected a sign-in without a standard reason. Gmail does so when it is busy, and
// Microsoft 365 when the credentials are wrong.
var errUnexplained = errors.New("the server did not accept the sign-in")

// session is a connection to a mailbox. One goroutine at a time uses it. It sends no command that changes the mailbox.
type session struct {
	conn    *boundedConn
	client  *imapclient.Client
	arrived chan struct{} // signals new mail in the open folder
	count   atomic.Uint32 // of the mails in the open folder; 0 if it is not known
	release func() bool
}

// open connects and signs in. The session ends when ctx is done.
func (s *Service) open(ctx context.Context, a *account) (*session, error) {
	box := a.Mailbox()
	asking, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	token, verdict := a.MailboxToken(asking, time.Now(), s.Do)
	if verdict != nil && verdict.Kind == contract.KindPause {
		return nil, fmt.Errorf("%w: %s", errRefused, verdict.Detail)
	}
	if verdict != nil {
		return nil, fmt.Errorf("no access token: %s %s", verdict.Reason, verdict.Detail)
	}
	dialing, stop := context.WithTimeout(ctx, dialTimeout)
	defer stop()
	socket, err := s.Dial(dialing, "tcp", net.JoinHostPort(box.Host, strconv.Itoa(box.Port)))
	if err != nil {
		return nil, fmt.Errorf("connect: %w", err)
	}
	hangUp := func() { _ = socket.Close() }
	x := &session{
		conn:    &boundedConn{Conn: socket, watchdog: time.AfterFunc(commandTimeout, hangUp)},
		arrived: make(chan struct{}, 1),
		release: context.AfterFunc(ctx, hangUp),
	}
	err = x.greet(box, &tls.Config{ServerName: box.Host, RootCAs: s.RootCAs, MinVersion: tls.VersionTLS12})
	if err == nil {
		err = x.signIn(box, token.Reveal())
	}
	if err != nil {
		x.close()
		return nil, err
	}
	return x, nil
}

// greet starts TLS, and waits for the server's greeting.
func (x *session) greet(box *contract.Mailbox, config *tls.Config) (err error) {
	options := &imapclient.Options{TLSConfig: config, UnilateralDataHandler: &imapclient.UnilateralDataHandler{
		Mailbox: func(news *imapclient.UnilateralDataMailbox) {
			if n := news.NumMessages; n != nil && x.count.Swap(*n) != *n { // some servers repeat the number
				waits.Signal(x.arrived)
			}
		},
		Expunge: func(uint32) { x.count.Store(0) },
	}}
	peer, _ := x.conn.RemoteAddr().(*net.TCPAddr)
	switch {
	case box.TLS == "implicit":
		x.client = imapclient.New(tls.Client(x.conn, config), options)
	case box.TLS == "starttls":
		if x.client, err = imapclient.NewStartTLS(x.conn, options); err != nil {
			return fmt.Errorf("STARTTLS: %w", err)
		}
	case peer.IP.IsLoopback():
		x.client = imapclient.New(x.conn, options)
	default:
		return errors.New("refusing to send a password without TLS; set imap_tls to implicit or starttls")
	}
	return x.client.WaitGreeting()
}

func (x *session) signIn(box *contract.Mailbox, token string) (err error) {
	bearer := &xoauth2{user: box.Username, token: token}
	switch c := x.next(); {
	case token != "":
		err = c.Authenticate(bearer)
	case c.Caps().Has(imap.AuthCap(sasl.Plain)): // LOGIN has no character set
		err = c.Authenticate(sasl.NewPlainClient("", box.Username, box.Password.Reveal()))
	default:
		err = c.Login(box.Username, box.Password.Reveal()).Wait()
	}
	status, responded := errors.AsType[*imap.Error](err)
	if !responded {
		return err
	}
	switch status.Code { // RFC 5530
	case imap.ResponseCodeAuthenticationFailed, imap.ResponseCodeAuthorizationFailed, imap.ResponseCodeExpired:
		return fmt.Errorf("%w: %s", errRefused, status.Text)
	case imap.ResponseCodeUnavailable, imap.ResponseCodeInUse, imap.ResponseCodeLimit, imap.ResponseCodeServerBug:
		return err
	}
	if bearer.rejected {
		return fmt.Errorf("%w: the server rejects the access token", errRefused)
	}
	return fmt.Errorf("%w: %s", errUnexplained, status.Text)
}

// next returns the client for one more command.
func (x *session) next() *imapclient.Client {
	x.conn.received.Store(0)
	x.conn.watchdog.Reset(commandTimeout)
	return x.client
}

// await returns when mail arrives in the open folder, after a time that must be less than commandTimeout, or if the connection ends.
func (x *session) await(ctx context.Context, longest time.Duration) (err error) {
	if c := x.next(); c.Caps().Has(imap.CapIdle) {
		idle, refused := c.Idle()
		if refused != nil {
			return refused
		}
		defer func() { err = errors.Join(idle.Close(), idle.Wait()) }()
	}
	select {
	case <-x.arrived:
	case <-time.After(longest):
	case <-x.client.Closed():
	case <-ctx.Done():
	}
	return nil
}

func (x *session) close() {
	x.release()
	x.conn.watchdog.Stop()
	_ = x.conn.Close()
	if x.client != nil {
		_ = x.client.Close() // waits for its goroutine
	}
}

// boundedConn ends a connection whose server responds without end, or not at all.
type boundedConn struct {
	net.Conn
	received atomic.Int64 // since the last command
	watchdog *time.Timer
}

func (c *boundedConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if c.received.Add(int64(n)) > responseBytes {
		return 0, fmt.Errorf("the response has more than %d bytes", responseBytes)
	}
	return n, err
}

// xoauth2 is the SASL mechanism of Google and Microsoft 365 (developers.google.com/workspace/gmail/imap/xoauth2-protocol).
type xoauth2 struct {
	user, token string
	rejected    bool // the server has objected to the token
}

func (a *xoauth2) Start() (mechanism string, response []byte, err error) {
	return "XOAUTH2", []byte("user=" + a.user + "\x01auth=Bearer " + a.token + "\x01\x01"), nil
}

// Next acknowledges the description of an error, after which the server refuses the sign-in.
func (a *xoauth2) Next([]byte) ([]byte, error) {
	a.rejected = true
	return []byte{}, nil
}
