package mailbox

import (
	"context"
	"crypto/x509"
	"net"
	"net/mail"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/deps"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/waits"
	"github.com/wedsync/wedsync/actors/keeper/privacy"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster/job"
)

// Service reads and tests mailboxes. Its methods may be called concurrently. It uses real time, as mail servers do.
type Service struct {
	*deps.Common
	Dial    func(ctx context.Context, network, address string) (net.Conn, error) // applies the guard
	RootCAs *x509.CertPool                                                       // nil is the system's
	Jobs    *job.Supervisor
	Do      contract.Doer // requests access tokens
	// TellTo sends a test message to a recipient.
	TellTo  func(context.Context, *registry.Entry, event.Event, string) (event.Attempt, error)
	Replies Replies
	Erased  func(context.Context) (privacy.Tombstones, error)
}

// Replies handles mail that does not have our IDs. Package replies documents the methods.
type Replies interface {
	FromParticipant(ctx context.Context, account *event.Integration, envelope *contract.Signal) (bool, error)
	Issued(ctx context.Context, token string) (bool, error)
	NoteEnvelope(ctx context.Context, account *event.Integration, envelope *contract.Signal, backlog bool) error
}

// Receiver acts on a mail from an integration's mailbox. The mail is passed again after an error.
type Receiver = func(ctx context.Context, integration string, raw []byte) error

// connection is the email adapter, which documents the methods.
type connection interface {
	contract.Connection
	Mailbox() *contract.Mailbox
	MailboxToken(ctx context.Context, now time.Time, do contract.Doer) (event.Secret, *contract.Verdict)
	AcceptsPostedMail() bool
	Own(mail.Header) (own, probe bool)
	MayAnswer(mail.Header) bool
	Answers(raw []byte) bool
	QuotedToken(raw []byte) string
	Envelope(header mail.Header, raw []byte) contract.Signal
}

// account is one version of an integration that has a mailbox.
type account struct {
	connection
	entry *registry.Entry
}

func (a *account) id() string { return a.entry.Integration.ID }

// accountOf returns nil if the integration has no mailbox of its own.
func accountOf(entry *registry.Entry) (*account, error) {
	if entry.MailAccount() != entry.Integration.ID {
		return nil, nil
	}
	conn, err := entry.Callable()
	if c, ok := conn.(connection); ok && c.Mailbox() != nil {
		return &account{c, entry}, nil
	}
	return nil, err
}

// Run keeps one job running for each mailbox, until ctx is done. Run it on only one node.
func (s *Service) Run(ctx context.Context, receive Receiver) error {
	changes := &changeSet{signal: make(chan struct{}, 1)}
	defer s.Registry.Subscribe(changes.add)()
	running := map[string]func(){} // stops the job of an integration
	defer func() {
		for _, stop := range running {
			stop()
		}
	}()
	for changed := s.Registry.MailAccounts(); ; changed = changes.take() {
		for _, id := range changed {
			if stop := running[id]; stop != nil {
				stop()
				delete(running, id)
			}
			entry, ok := s.Registry.Lookup(id)
			if !ok || entry.Integration.Disabled {
				continue
			}
			if a, _ := accountOf(entry); a != nil { // its health reports invalid settings
				running[id] = s.start(ctx, a, receive)
			}
		}
		select {
		case <-changes.signal:
		case <-ctx.Done():
			return nil
		}
	}
}

// start starts the job for a mailbox. stop waits for it.
func (s *Service) start(ctx context.Context, a *account, receive Receiver) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() {
		s.Jobs.Loop(ctx, "mailbox:"+a.id(), func(ctx context.Context) {
			r := &reader{Service: s, account: a, receive: receive, resting: restingMails{}}
			r.run(ctx)
		})
	})
	return func() {
		cancel()
		running.Wait()
	}
}

// changeSet collects the IDs of changed integrations without blocking.
type changeSet struct {
	signal chan struct{}

	mu  sync.Mutex
	ids []string
}

func (c *changeSet) add(id string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ids = append(c.ids, id)
	waits.Signal(c.signal)
}

func (c *changeSet) take() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	ids := c.ids
	c.ids = nil
	return ids
}
