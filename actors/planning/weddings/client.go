package weddings

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/planning/preflight"
	"github.com/wedsync/wedsync/actors/queue/admission"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
)

// Client reads and changes weddings, on any node. Wherever it takes an ID, an alias or an explicit form works too. It checks no
// permissions; see [wedding.Wedding.Admits]. Its methods may be called concurrently.
type Client struct {
	s          *keeper.Service
	publishers *admission.Publishers
	agency     string
}

// NewClient returns a Client. publishers may be nil if it publishes nothing.
func NewClient(s *keeper.Service, publishers *admission.Publishers) *Client {
	return &Client{s: s, publishers: publishers}
}

// For returns a Client whose lists, preflights and reviews cover only an agency's weddings, or all if agency is empty.
// An unsubscription through it applies only to that agency.
func (c *Client) For(agency string) *Client { return &Client{c.s, c.publishers, agency} }

// Checker returns the checker that finds what the client's weddings need from the planner.
func (c *Client) Checker() preflight.Checker { return preflight.NewChecker(c.s, c.agency) }

// Assign gives a wedding to an agency; see [wedding.Wedding.Assign]. It creates the wedding if necessary.
func (c *Client) Assign(ctx context.Context, id, agency string) error {
	if err := c.s.Command(ctx, id, &keeper.Assign{Agency: agency}); err != nil {
		return err
	}
	_ = c.s.Index.Await(ctx) // for the caller's next preview or backfill; the wedding is assigned in any case
	return nil
}

// Get returns a copy of a stored wedding, or facts.ErrNotFound. It starts no actor.
func (c *Client) Get(ctx context.Context, id string) (*wedding.Wedding, error) {
	return c.s.Get(ctx, id)
}

// ReadEach calls found with the position and a copy of the wedding of each entry that still has one. The calls are concurrent.
// It fails if a wedding cannot be decoded.
func (c *Client) ReadEach(ctx context.Context, entries []*wedding.Entry, found func(int, *wedding.Wedding)) error {
	damaged, err := c.s.ReadEach(ctx, entries, found)
	return cmp.Or(err, cmp.Or(damaged...))
}

// ReadIntact calls found as [Client.ReadEach] does, but leaves out the weddings that cannot be decoded. It is for lists, and not for
// a feed or an export, whose reader takes a missing wedding for a deleted one.
func (c *Client) ReadIntact(ctx context.Context, entries []*wedding.Entry, found func(int, *wedding.Wedding)) error {
	damaged, err := c.s.ReadEach(ctx, entries, found)
	if first := cmp.Or(damaged...); first != nil {
		c.s.Log.Warn().Err(first).Msg("a list leaves out a damaged wedding until it is rebuilt")
	}
	return err
}

// WithReadCache returns a context in which each wedding is read from the log only once. It is for a request that changes
// nothing and waits for no change.
func (*Client) WithReadCache(ctx context.Context) context.Context { return keeper.WithReadCache(ctx) }

// Find returns the index entries that match a query. They include every change that was stored before the call.
func (c *Client) Find(ctx context.Context, q wedding.Query) ([]*wedding.Entry, error) {
	q.Agency = cmp.Or(c.agency, q.Agency)
	return c.s.Index.FindCurrent(ctx, q)
}

// Workloads returns, for each owner who works on a wedding, a number that changes when the owner joins or leaves one. Its keys are
// as in [wedding.Entry.Owners]. It includes every change that was stored before the call.
func (c *Client) Workloads(ctx context.Context) (map[string]int, error) {
	if err := c.s.Index.Await(ctx); err != nil {
		return nil, err
	}
	return c.s.Index.Workloads(c.agency), nil
}

// WorkedBy returns the weddings of an owner in [Client.Workloads] from memory, in the order of [Client.Find].
func (c *Client) WorkedBy(owner string) []*wedding.Entry { return c.s.Index.WorkedBy(c.agency, owner) }

// Lookup returns a wedding's index entry from memory, or nil. The entry may be a moment behind the wedding.
func (c *Client) Lookup(id string) *wedding.Entry { return c.s.Index.Lookup(id) }

// OfCouple returns the index entries of the weddings that a couple's ID can mean. Like those of Lookup, they may be a moment behind.
func (c *Client) OfCouple(id string) []*wedding.Entry { return c.s.Index.OfCouple(id) }

// Watch calls changed when a wedding that has this ID as its key may have changed, until stop is called. Aliases are not
// followed. A call can be lost while the log is unavailable. changed must not block.
func (c *Client) Watch(id string, changed func()) (stop func()) {
	keys := keeper.KeysOf(event.ParseWeddingName(id).ID)
	stops := collect.Map(keys[:], func(key string) func() { return c.WatchKey(key, changed) })
	return func() {
		for _, stop := range stops {
			stop()
		}
	}
}

// WatchKey calls changed when the wedding with a [wedding.Entry.Key] may have changed. See [Client.Watch] for the conditions.
func (c *Client) WatchKey(key string, changed func()) (stop func()) {
	return c.s.Journal.Weddings().Watch(key, changed)
}

// WatchIndex calls changed for each change of an index entry, until stop is called. before is nil for a new entry, and after
// for a removed one. changed must neither block nor use the Client.
func (c *Client) WatchIndex(changed func(before, after *wedding.Entry)) (stop func()) {
	return c.s.Index.Watch(changed)
}

// DismissConflict hides the conflict about a fact, or else the problem with that name. It returns facts.ErrNotFound if there is none.
func (c *Client) DismissConflict(ctx context.Context, id, fact string) error {
	return c.s.Command(ctx, id, &keeper.DismissConflict{Fact: fact})
}

// SetImported stores the checksums of an import, of which there must be at least one; see [wedding.Wedding.Imported].
func (c *Client) SetImported(ctx context.Context, id string, checksums map[string]string) error {
	return c.s.Command(ctx, id, &keeper.SetImported{Checksums: checksums})
}

// SetOutboxProblem shows on a wedding why some of the product's rows cannot be applied. An empty detail removes that problem.
func (c *Client) SetOutboxProblem(ctx context.Context, id, detail string) error {
	return c.s.Command(ctx, id, &keeper.SetOutboxProblem{Detail: detail})
}

// commandAt runs a command if the wedding has the given version, or if version is nil.
func (c *Client) commandAt(ctx context.Context, id string, version *uint64, cmd keeper.Command) error {
	if version == nil {
		return c.s.Command(ctx, id, cmd)
	}
	result, err := c.s.RunRequest(ctx, id, keeper.Request{Command: cmd, IfVersion: version})
	return cmp.Or(err, result.Err())
}

// AwaitLoaded returns once this node has loaded the index and the suppression list. Routing, messages and access checks read both from
// memory, and cannot tell a missing entry from one that is still loading.
//
// It gives up after a timeout, so that an unreadable index does not stop deliveries. It fails only when ctx is done.
func (c *Client) AwaitLoaded(ctx context.Context) error {
	return c.s.AwaitLoaded(ctx)
}

// WithOutboxWait returns a context whose changes come from the outbox, where they have waited for some time.
func (*Client) WithOutboxWait(ctx context.Context, waited time.Duration) context.Context {
	return keeper.WithOutboxWait(keeper.FromOutbox(ctx), event.Duration(waited))
}

// LinkURL returns the URL with which links in messages begin, or "" if they have none.
func (c *Client) LinkURL() string { return strings.TrimSuffix(c.s.URLs().LinkPrefix(), "/c/") }

// Unheard returns why the replies to the mails of the client's agency may not arrive, or nil if they do.
func (c *Client) Unheard(ctx context.Context) *readiness.Unheard {
	return c.s.UnheardAt(ctx, c.agency)
}
