package delivery

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

const (
	defaultMailConnections = 3 // what Microsoft 365 allows a mailbox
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
	idleFor time.Duration

	mu       sync.Mutex
	accounts map[mailLogin]*mailAccount // those with users or idle connections
	closed   bool
	expiries sync.WaitGroup // timers that are set or running
}

type mailAccount struct {
	login mailLogin
	turns chan struct{} // one element for each turn that is taken
	users int           // those who have a turn or wait for one
	idle  []*idleConn   // the most recently used is last
}

type idleConn struct {
	conn   *mailConn
	expiry *time.Timer
}

// acquire waits for a turn, which the caller must release. The connection is nil if none is idle.
func (p *mailPool) acquire(ctx context.Context, login mailLogin, patience time.Duration) (*mailAccount, *mailConn, error) {
	a := p.join(login)
	err := a.awaitTurn(ctx, patience)
	p.mu.Lock()
	defer p.mu.Unlock()
	if err != nil {
		p.leave(a)
		return nil, nil, err
	}
	if len(a.idle) == 0 {
		return a, nil, nil
	}
	last := len(a.idle) - 1
	idle := a.idle[last]
	a.idle = slices.Delete(a.idle, last, last+1)
	if idle.expiry.Stop() {
		p.expiries.Done()
	}
	return a, idle.conn, nil
}

// release ends a turn. It keeps c for the next one, unless c is nil.
func (p *mailPool) release(a *mailAccount, c *mailConn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case c == nil:
	case p.closed:
		c.close()
	default:
		idle := &idleConn{conn: c}
		p.expiries.Add(1)
		idle.expiry = time.AfterFunc(p.idleFor, func() { p.expire(a, idle) })
		a.idle = append(a.idle, idle)
	}
	<-a.turns
	p.leave(a)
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
	if !a.tryTurn() { // a message is about to take a connection, but may find a newer one
		p.expiries.Add(1)
		idle.expiry.Reset(mailExpiryRetry)
		p.mu.Unlock()
		return
	}
	a.idle = slices.Delete(a.idle, i, i+1)
	a.users++
	p.mu.Unlock()
	idle.conn.quit()
	p.release(a, nil)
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

func (p *mailPool) join(login mailLogin) *mailAccount {
	p.mu.Lock()
	defer p.mu.Unlock()
	a := p.accounts[login]
	if a == nil {
		a = &mailAccount{login: login, turns: make(chan struct{}, p.limit)}
		p.accounts[login] = a
	}
	a.users++
	return a
}

// leave undoes join. The caller holds mu.
func (p *mailPool) leave(a *mailAccount) {
	if a.users--; a.users == 0 && len(a.idle) == 0 {
		delete(p.accounts, a.login)
	}
}

func (a *mailAccount) tryTurn() bool {
	select {
	case a.turns <- struct{}{}:
		return true
	default:
		return false
	}
}

func (a *mailAccount) awaitTurn(ctx context.Context, patience time.Duration) error {
	if a.tryTurn() {
		return nil
	}
	select {
	case a.turns <- struct{}{}:
		return nil
	case <-time.After(patience):
	case <-ctx.Done():
	}
	return withContextError(ctx, errAccountBusy)
}
