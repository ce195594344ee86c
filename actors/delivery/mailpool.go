package delivery

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/turns"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/priority"
)

const (
	defaultMailConnections = 3 // SMTP connections per account and node (setting delivery.mailConnections); if exceeded: the other mails wait. Microsoft 365 allows no more.
	maxMailIdle            = 10 * time.Second
	mailExpiryRetry        = 10 * time.Millisecond
)

var errAccountBusy = errors.New("all connections of the mail account are in use; see delivery.mailConnections")

// mailLogin identifies an account. Only mails with the same login share connections.
type mailLogin struct{ addr, tls, username, password, grant string }

func loginOf(m *event.Mail) mailLogin {
	return mailLogin{mailAddr(m), m.TLS, m.Username, m.Password.Reveal(), cmp.Or(m.Grant.Reveal(), m.Token.Reveal())}
}

// mailPool limits the connections of each account, and keeps the idle ones. It belongs to one Sender, so all of them have
// passed the same guard.
//
// Using, opening or ending a connection takes one of the account's turns. A turn comes with an idle connection if there is
// one, so an account never has more connections than turns.
type mailPool struct {
	limit   int
	maxIdle int // of all accounts
	idleFor time.Duration

	mu       sync.Mutex
	accounts map[mailLogin]*mailAccount // those with users or idle connections
	idle     int
	closed   bool
	expiries sync.WaitGroup // timers that are set or running
}

type mailAccount struct {
	login mailLogin
	line  turns.Line
	idle  []*idleConn // the most recently used is last
}

type idleConn struct {
	conn   *mailConn
	expiry *time.Timer
}

// mailTurn is a turn of an account, or the wait for one.
type mailTurn struct {
	account *mailAccount
	place   *turns.Place
}

// acquire waits for a turn in the class of ctx. The caller must release it. The connection is nil if none is idle.
func (p *mailPool) acquire(ctx context.Context, login mailLogin, patience time.Duration) (mailTurn, *mailConn, error) {
	called := make(chan struct{})
	turn := p.join(login, priority.FromContext(ctx), func() { close(called) })
	select {
	case <-called:
	case <-time.After(patience):
	case <-ctx.Done():
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if !turn.place.Called() {
		p.leave(turn)
		return mailTurn{}, nil, withContextError(ctx, errAccountBusy)
	}
	a := turn.account
	if len(a.idle) == 0 {
		return turn, nil, nil
	}
	last := len(a.idle) - 1
	idle := a.idle[last]
	a.idle = slices.Delete(a.idle, last, last+1)
	p.idle--
	if idle.expiry.Stop() {
		p.expiries.Done()
	}
	return turn, idle.conn, nil
}

// release ends a turn. It keeps c for the next one, unless c is nil or too many connections are idle.
func (p *mailPool) release(turn mailTurn, c *mailConn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	wanted := turn.account.line.Len() > p.limit // a mail is waiting for this turn
	switch {
	case c == nil:
	case p.closed, p.idle >= p.maxIdle && !wanted:
		c.close()
	default:
		a, idle := turn.account, &idleConn{conn: c}
		p.expiries.Add(1)
		idle.expiry = time.AfterFunc(p.idleFor, func() { p.expire(a, idle) })
		a.idle = append(a.idle, idle)
		p.idle++
	}
	p.leave(turn)
}

// expire ends a connection, unless a message has taken it.
func (p *mailPool) expire(a *mailAccount, idle *idleConn) {
	defer p.expiries.Done()
	p.mu.Lock()
	i := slices.Index(a.idle, idle)
	if i < 0 {
		p.mu.Unlock()
		return
	}
	if a.line.Len() >= p.limit { // a message is about to take a connection, but may find a newer one
		p.expiries.Add(1)
		idle.expiry.Reset(mailExpiryRetry)
		p.mu.Unlock()
		return
	}
	a.idle = slices.Delete(a.idle, i, i+1)
	p.idle--
	turn := mailTurn{a, a.line.Join(turns.RankOf(priority.Normal, false), func() {})}
	p.mu.Unlock()
	idle.conn.quit()
	p.release(turn, nil)
}

// close ends all idle connections concurrently and waits for them. The pool keeps none afterwards.
func (p *mailPool) close() {
	p.mu.Lock()
	p.closed = true
	for _, a := range p.accounts {
		for _, idle := range a.idle {
			if idle.expiry.Stop() {
				idle.expiry.Reset(0)
			}
		}
	}
	p.mu.Unlock()
	p.expiries.Wait()
}

func (p *mailPool) join(login mailLogin, class priority.Class, call func()) mailTurn {
	p.mu.Lock()
	defer p.mu.Unlock()
	a := p.accounts[login]
	if a == nil {
		a = &mailAccount{login: login, line: turns.Line{Limit: p.limit}}
		p.accounts[login] = a
	}
	return mailTurn{a, a.line.Join(turns.RankOf(class, false), call)}
}

// leave undoes join. The caller holds mu.
func (p *mailPool) leave(turn mailTurn) {
	a := turn.account
	a.line.Leave(turn.place)
	if a.line.Len() == 0 && len(a.idle) == 0 {
		delete(p.accounts, a.login)
	}
}
